package io.mq.ctl.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.HarmlessCommands;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.cluster.state.Attachment;
import io.mq.ctl.cluster.state.ClusterAccess;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.CommandSpec;

/** What commands send to an attached cluster, whose node notes each change and refuses it. */
final class ConsentTest {

  private static final String ASKS = "may be in production, so nothing was done";

  /** What commands need to get as far as the cluster. Others get n1 for each parameter. */
  private static final Map<String, String> ARGUMENTS =
      Map.ofEntries(
          Map.entry("topic set", "t --mode publish"),
          Map.entry("fault add delay", "--delay 1ms"),
          Map.entry("fault add bandwidth", "--bytes-per-second 20000"),
          Map.entry("fault add client-delay", "n1 --delay 1ms"),
          Map.entry("fault add clock-drift", "n1 --speed 2"),
          Map.entry("fault add clock-jump", "n1 --by 1s"),
          Map.entry("fault add disk-slow", "n1 --delay 1ms"),
          Map.entry("block", "n1 n2"),
          Map.entry("partition", "n1|rest"));

  @TempDir private Path home;
  private HttpServer node;
  private final List<String> changes = new CopyOnWriteArrayList<>();

  private record Ended(int status, String said) {}

  @BeforeEach
  void attach() throws IOException {
    node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/",
        exchange -> {
          if (!exchange.getRequestMethod().equals("GET")) {
            changes.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
          }
          exchange.sendResponseHeaders(401, -1);
          exchange.close();
        });
    node.start();
    int port = node.getAddress().getPort();
    List<NodeRecord> nodes =
        Stream.of(1, 2)
            .map(it -> new NodeRecord(new NodeId(it), "127.0.0.1", port, port, Optional.empty()))
            .toList();
    ClusterAccess access = ClusterAccess.PLAIN.with(new Attachment(false, List.of()));
    new ClusterFolder(home.resolve("mqctl/clusters/prod"))
        .save(ClusterState.attached("prod", "id", "token", nodes, access));
  }

  @AfterEach
  void stopNode() {
    node.stop(0);
  }

  private Context context(StringWriter said) {
    return new Context(
        Map.of("XDG_STATE_HOME", home.toString(), "MQ_CLUSTER", "prod"),
        InputStream.nullInputStream(),
        new PrintWriter(said),
        new PrintWriter(said),
        Terminals.NONE);
  }

  private Ended run(String line) {
    StringWriter said = new StringWriter();
    try (Context context = context(said)) {
      return new Ended(new CommandTree(context).run(List.of(line.split(" "))), said.toString());
    }
  }

  private List<CommandSpec> allCommands() {
    try (Context context = context(new StringWriter())) {
      return leaves(new CommandTree(context).model()).toList();
    }
  }

  private static Stream<CommandSpec> leaves(CommandSpec command) {
    return command.subcommands().isEmpty()
        ? Stream.of(command)
        : command.subcommands().values().stream()
            .distinct()
            .flatMap(it -> leaves(it.getCommandSpec()));
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().substring("mqctl ".length());
  }

  private String line(CommandSpec command) {
    long required =
        command.positionalParameters().stream().filter(it -> it.arity().min() > 0).count();
    String given = ARGUMENTS.getOrDefault(name(command), "n1 ".repeat((int) required));
    return (name(command) + " " + given).strip();
  }

  @Test
  void every_command_is_listed_as_harmless_or_changes_nothing_without_consent() {
    List<String> unguarded = new ArrayList<>();
    for (CommandSpec command : allCommands()) {
      if (name(command).equals("chaos shrink")) {
        // It needs the folder of a failed run before it opens the cluster.
        BaseCommand shrink = (BaseCommand) command.userObject();
        assertTrue(
            assertThrows(ClusterException.class, shrink::clusterOfRun).getMessage().contains(ASKS));
      } else if (!HarmlessCommands.names().contains(name(command))) {
        Ended ended = run(line(command));
        // What is impossible there is refused with consent too.
        boolean isGuarded =
            ended.said().contains(ASKS) || ended.equals(run("--yes " + line(command)));
        boolean isAboutCluster = ended.said().contains("cluster prod");
        if (ended.status() != 2 || !isGuarded || !isAboutCluster || !changes.isEmpty()) {
          unguarded.add(line(command) + ": " + ended + changes);
          changes.clear();
        }
      }
    }

    assertEquals(List.of(), unguarded);
  }

  @Test
  void every_listed_command_exists() {
    List<String> unknown = new ArrayList<>(HarmlessCommands.names());
    unknown.removeAll(allCommands().stream().map(ConsentTest::name).toList());

    assertEquals(List.of(), unknown);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "topic set t --lease 1m --mode publish",
        "topic set t --deduplicate by_content",
        "topic set t --source other",
        "topic set t --order group",
        "topic set t --faithful-seed 7",
        "topic set t --max-bytes 1",
        "bench put --topic t"
      })
  void a_harmful_change_is_sent_only_with_consent(String line) {
    assertTrue(run(line).said().contains(ASKS));
    assertEquals(List.of(), changes);

    Ended ended = run("--yes " + line);

    assertFalse(changes.isEmpty(), ended::toString);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put t m",
        "get t",
        "topic create t --source other --ttl 1h",
        "topic redrive t",
        "topic set t --ttl 0s --max-messages 0 --when-full refuse --mode queue --cluster prod",
        "topic set t --lease 1m --dead-letters failed --max-deliveries 3"
      })
  void an_ordinary_change_needs_no_consent(String line) {
    Ended ended = run(line);

    assertFalse(changes.isEmpty(), ended::toString);
  }
}
