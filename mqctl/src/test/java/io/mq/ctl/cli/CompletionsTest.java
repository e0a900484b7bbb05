package io.mq.ctl.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.complete.Completions;
import io.mq.ctl.cli.complete.Completions.Completion;
import io.mq.ctl.cli.complete.Completions.Meaning;
import io.mq.ctl.cli.complete.Completions.Names;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.cluster.host.Host.RunState;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Completions of the real commands. */
class CompletionsTest {

  private static final Names THERE =
      new Names() {
        @Override
        public List<String> nodes() {
          return List.of("n1", "n2", "n3");
        }

        @Override
        public Map<String, RunState> states() {
          return Map.of("n1", RunState.PAUSED, "n2", RunState.RUNNING, "n3", RunState.DOWN);
        }

        @Override
        public List<String> topics() {
          return List.of("orders", "returns");
        }

        @Override
        public List<String> clusters() {
          return List.of("default", "demo");
        }
      };

  private final Completions completions = new Completions(tree().model(), THERE);

  private static CommandTree tree() {
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    return new CommandTree(
        new Context(Map.of(), InputStream.nullInputStream(), nowhere, nowhere, Terminals.NONE));
  }

  /** Returns the completions of the last word. */
  private List<String> offered(String line) {
    List<String> words = List.of(line.split(" ", -1));
    return completions.next(words.subList(0, words.size() - 1), words.getLast()).stream()
        .map(Completion::word)
        .toList();
  }

  private Meaning meaning(String line) {
    List<String> words = List.of(line.split(" "));
    return completions.meaning(words.subList(0, words.size() - 1), words.getLast());
  }

  @Test
  void completes_the_last_node_within_the_quotes_of_a_partition() {
    assertEquals(
        List.of("n1 n2 |leader"),
        completions.next(List.of("partition"), "n1 n2 |lea").stream()
            .map(Completion::word)
            .toList());
  }

  @Test
  void completes_commands_and_subcommands() {
    assertEquals(List.of("start", "stop", "status"), offered("st"));
    assertTrue(offered("").containsAll(List.of("cluster", "put", "watch")));
    assertEquals(List.of("up", "use"), offered("cluster u"));
    assertEquals(List.of("transfer-leader"), offered("help trans"));
    String about = completions.next(List.of(), "kill").getFirst().description();
    assertEquals("Kill nodes (SIGKILL), like a crash", about);
  }

  @Test
  void completes_nodes_and_selectors_in_lists() {
    assertEquals(
        List.of(
            "n1",
            "n2",
            "n3",
            "leader",
            "follower",
            "followers",
            "all",
            "random",
            "minority",
            "majority"),
        offered("restart "));
    assertEquals(List.of("n1,follower", "n1,followers"), offered("kill n1,f"));
    assertEquals(List.of("n2"), offered("pause n1 n2"));
    assertEquals(List.of("leader"), offered("get orders --node l"));
  }

  @Test
  void completes_topics_but_not_messages() {
    assertEquals(List.of("orders", "returns"), offered("get "));
    assertEquals(List.of("returns"), offered("put r"));
    assertEquals(List.of(), offered("put orders r"));
    assertEquals(List.of("orders"), offered("topic delete returns o"));
  }

  @Test
  void completes_clusters_and_the_dash_for_the_previous_one() {
    assertEquals(List.of("default", "demo", "-"), offered("cluster use "));
    assertEquals(List.of("demo"), offered("cluster use dem"));
    assertEquals(List.of("yaml", "rrmq"), offered("cluster export --format "));
    assertEquals(List.of("--dry-run"), offered("cluster up --dry"));
    assertEquals(Meaning.VALUE, meaning("cluster use -"));
  }

  @Test
  void completes_unused_options_and_their_values() {
    assertEquals(List.of("--follow"), offered("logs n1 --f"));
    assertEquals(List.of(), offered("logs n1 --follow --f"));
    assertEquals(List.of("default", "demo"), offered("status --cluster "));
    assertEquals(List.of("json"), offered("status -o j"));
    assertEquals(List.of("--output=json"), offered("status --output=j"));
    assertEquals(List.of(), offered("put orders -- --no"));
    assertFalse(offered("status ").isEmpty(), "options, where nothing else can stand");
  }

  @Test
  void completes_files(@TempDir Path folder) throws Exception {
    Files.createFile(folder.resolve("five.yaml"));
    Files.createDirectory(folder.resolve("five.d"));
    Files.createFile(folder.resolve(".five"));
    assertEquals(
        List.of(folder + "/five.d/", folder + "/five.yaml"), offered("run " + folder + "/fi"));
    assertFalse(completions.next(List.of("run"), folder + "/five.d").getFirst().complete());
    assertEquals(List.of(), offered("run " + folder + "/none/x"));
  }

  @Test
  void distinguishes_known_from_unknown_words() {
    assertEquals(Meaning.COMMAND, meaning("cluster"));
    assertEquals(Meaning.COMMAND, meaning("cluster up"));
    assertEquals(Meaning.UNKNOWN, meaning("clutser"));
    assertEquals(Meaning.UNKNOWN, meaning("cluster upp"));
    assertEquals(Meaning.OPTION, meaning("cluster up -n"));
    assertEquals(Meaning.OPTION, meaning("cluster up -n5"));
    assertEquals(Meaning.OPTION, meaning("cluster up --name=x"));
    assertEquals(Meaning.UNKNOWN, meaning("cluster up --nmae"));
    assertEquals(Meaning.VALUE, meaning("cluster up -n 5"));
    assertEquals(Meaning.VALUE, meaning("put t -- --nmae"));
    assertEquals(Meaning.UNKNOWN, meaning("status now"));
  }

  @Test
  void offers_only_the_nodes_that_a_command_can_change() {
    assertEquals(List.of("n1", "all"), offered("resume "));
    assertEquals(List.of("n3", "all"), offered("start "));
    assertEquals(List.of("n2"), offered("pause n"));
    assertEquals(List.of("n1", "n2"), offered("kill n"));
  }
}
