package io.mq.ctl.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.output.Terminals;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;

/** Destructive commands need a chosen cluster, and ask for confirmation on a terminal. */
class ConfirmTest {

  private static final Terminals TERMINAL = new Terminals(true, true, true);

  @TempDir private Path state;

  private final StringWriter err = new StringWriter();
  private Path folder;

  @BeforeEach
  void create_stopped_cluster() throws Exception {
    folder = Files.createDirectories(state.resolve("mqctl/clusters/demo"));
    Files.writeString(
        folder.resolve("cluster.json"),
        """
        {"version":1,"name":"demo","clusterId":"c","secret":"s","adminToken":"t","jvmOptions":[],
         "nodes":[{"node":"n1","ip":"127.0.0.1","port":1,"internalPort":2}]}
        """);
  }

  private int purge(Terminals terminals, String typed, String... more) {
    return run(terminals, typed, "cluster down demo --purge " + String.join(" ", more));
  }

  private int run(Terminals terminals, String typed, String line) {
    List<String> words = List.of(line.split(" "));
    try (Context context =
        new Context(
            Map.of("XDG_STATE_HOME", state.toString()),
            new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)),
            new PrintWriter(new StringWriter()),
            new PrintWriter(err),
            terminals)) {
      return new CommandTree(context).run(words);
    }
  }

  @Test
  void the_only_cluster_is_not_harmed_until_it_is_named_or_selected() {
    for (String line :
        List.of(
            "cluster down --purge",
            "cluster remove n1",
            "wipe n1",
            "node rejoin n1",
            "topic purge t",
            "topic delete t",
            "topic set t --ttl 1s",
            "bench get --topic t")) {
      err.getBuffer().setLength(0);
      assertEquals(2, run(Terminals.NONE, "", "--yes " + line), line);
      assertTrue(err.toString().contains("if you mean demo, add --cluster demo"), line + err);
    }
    assertEquals(0, run(Terminals.NONE, "", "cluster down"));
    assertTrue(Files.exists(folder));

    assertEquals(0, run(Terminals.NONE, "", "cluster use demo"));
    assertEquals(0, run(Terminals.NONE, "", "cluster down --purge"));
    assertFalse(Files.exists(folder));
  }

  /** Whoever adds a command must decide here whether it is destructive. */
  @Test
  void every_command_is_destructive_or_known_to_be_harmless() {
    String harmless =
        """
        BenchPut Block Ca ChaosCheck ChaosCrash ChaosExport ChaosGrade ChaosPoints ChaosRebuild
        ChaosReport ChaosSearch CleanUp ClusterAdd ClusterAttach ClusterBackup ClusterConfigure
        ClusterDetach ClusterExport ClusterInit ClusterList ClusterRestart ClusterRotate ClusterUp
        ClusterUse Complete Completion Consume CrashLoop Demo Disable Doctor Elect Enable Entries
        Events Exec Explain FaultClear FaultList Get Heal Help Isolate Issue Kill KillLeader Logs
        MaelstromTest Man OnClientLinks OnLinks OnLinksOfNodes Partition Pause Peek Playground Put
        Repl Restart
        Resume Rotate Run Select Session Sidecar Start Status Stop TopicCreate TopicList
        TopicRedrive TopicShow TransferLeader Ui Unblock UserAdd UserGrant UserList UserRemove
        UserRevoke UserRotate UserSecret Version Wait Watch When
        """;
    try (Context context =
        new Context(
            Map.of(),
            InputStream.nullInputStream(),
            new PrintWriter(err),
            new PrintWriter(err),
            Terminals.NONE)) {
      assertEquals(
          new TreeSet<>(List.of(harmless.strip().split("\\s+"))),
          notDestructive(new CommandTree(context).model())
              .collect(Collectors.toCollection(TreeSet::new)));
    }
  }

  /** Returns classes, because all kinds of faults share a few. */
  private static Stream<String> notDestructive(CommandSpec command) {
    if (!command.subcommands().isEmpty()) {
      return command.subcommands().values().stream()
          .flatMap(each -> notDestructive(each.getCommandSpec()));
    }
    return command.userObject() instanceof Destructive
        ? Stream.empty()
        : Stream.of(command.userObject().getClass().getSimpleName().replaceFirst("Command$", ""));
  }

  @Test
  void any_answer_but_yes_cancels() {
    for (String answer : List.of("\n", "n\n", "nay\n", "")) {
      assertEquals(1, purge(TERMINAL, answer), answer);
      assertTrue(Files.exists(folder), answer);
    }
    assertTrue(
        err.toString().startsWith("Remove cluster demo with all its messages? [y/N] "),
        err.toString());
  }

  @Test
  void yes_confirms() {
    assertEquals(0, purge(TERMINAL, "Y\n"));
    assertFalse(Files.exists(folder));
  }

  @Test
  void does_not_ask_without_a_terminal() {
    assertEquals(0, purge(Terminals.NONE, ""));
    assertFalse(Files.exists(folder));
    assertFalse(err.toString().contains("?"), err.toString());
  }

  @Test
  void does_not_ask_with_no_input() {
    assertEquals(0, purge(TERMINAL, "n\n", "--no-input"));
    assertFalse(Files.exists(folder));
  }
}
