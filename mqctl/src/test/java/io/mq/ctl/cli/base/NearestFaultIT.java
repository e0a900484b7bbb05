package io.mq.ctl.cli.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.adapters.maelstrom.MaelstromSystem;
import io.mq.ctl.chaos.drive.adapters.mqnode.Mqnode;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.Offers;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.text.Suggestions;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The law of suggestions: for each name of a fault, each common word and their typos, what is
 * suggested exists and does not do the opposite. A fault that is suggested for a run works there.
 */
class NearestFaultIT {

  private static final List<String> BREAKING =
      Stream.concat(
              FaultCatalog.all().stream()
                  .flatMap(
                      it -> Stream.concat(Stream.of(it.name()), FaultNames.others(it).stream())),
              words(
                  "split netsplit split-brain disconnect unplug cut blackhole crash freeze suspend"
                      + " latency lag throttle packet-loss corrupt skew step-down shutdown")
                  .stream())
          .toList();

  private static final List<String> MENDING =
      words(
          "heal unblock unisolate unpartition uncut undelay unslow undrop reconnect connect recover"
              + " repair restore fix undo resume unpause unfreeze thaw continue unkill revive");

  private static final List<String> ALL =
      Stream.concat(BREAKING.stream(), MENDING.stream()).toList();

  private static final Traits MQNODE = Mqnode.traits(3);
  private static final Offers PROXIES = Offers.of(Need.PROCESSES, Need.PAUSE, Need.NETWORK);
  private static final Offers SANDBOX = PROXIES.with(Need.PACKETS, Need.SANDBOX);

  private CommandTree tree;
  private CommandSpec root;

  static List<Named<Traits>> clusters() {
    Offers attached =
        MQNODE.offers().without("", Need.PROCESSES, Need.PAUSE, Need.WIPE, Need.MEMBERS);
    return List.of(
        Named.of("mqnode", MQNODE),
        Named.of("attached", new Traits(3, attached, true)),
        Named.of(
            "attached, without --allow-faults", new Traits(3, Offers.of(Need.ELECTIONS), true)),
        Named.of("proxies", new Traits(3, PROXIES, false)),
        Named.of("no_network_faults", new Traits(3, PROXIES.without("", Need.NETWORK), false)),
        Named.of("sandbox", new Traits(3, SANDBOX, false)),
        Named.of(
            "compose",
            new Traits(3, SANDBOX.with(Need.DATA, Need.NAMES, Need.CONTAINERS, Need.DISKS), true)),
        Named.of("Maelstrom", MaelstromSystem.traits(3)));
  }

  @BeforeEach
  void build_the_commands(@TempDir Path state) {
    PrintWriter unread = new PrintWriter(Writer.nullWriter());
    Map<String, String> environment = Map.of("XDG_STATE_HOME", state.toString());
    tree =
        new CommandTree(
            new Context(
                environment, InputStream.nullInputStream(), unread, unread, Terminals.NONE));
    root = tree.model();
  }

  @Test
  void a_suggested_command_exists_and_goes_the_same_way() {
    Random random = new Random(0);
    Set<String> parsed = new TreeSet<>();
    for (String word : ALL) {
      for (String typed : withTypos(word, random)) {
        String group = List.of("", "", "fault", "fault add").get(random.nextInt(4));
        if (command(group).subcommands().containsKey(typed)) {
          continue;
        }
        List<String> lines = suggest(group, typed);
        String story = "%s %s -> %s".formatted(group, typed, lines);
        assertFalse(lines.isEmpty() && isLong(word, typed), story);
        for (String line : lines) {
          if (parsed.add(line)) {
            assertEquals(Optional.empty(), tree.mistake(words(line), false), story);
          }
          // To stop a fault is to clear it.
          if (isClearly(word, typed) && !(group.equals("fault") && word.equals("stop"))) {
            assertFalse(MENDING.contains(word) ? breaks(line) : mends(line), story);
          }
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("clusters")
  void a_suggested_fault_of_a_run_is_accepted_and_no_word_for_healing_gets_one(Traits cluster) {
    SupportedFaults faults = new SupportedFaults(cluster);
    Random random = new Random(lacking(cluster).size());
    for (String word : ALL) {
      for (String typed : withTypos(word, random)) {
        if (FaultNames.find(typed).filter(kind -> meets(cluster, kind)).isPresent()) {
          continue;
        }
        String said = assertThrows(ClusterException.class, () -> faults.named(typed)).getMessage();
        List<String> names = suggested(said);
        names.forEach(name -> assertTrue(meets(cluster, faults.named(name)), said));
        assertTrue(names.size() <= 3, said);
        if (isClearly(word, typed) && isLong(word, typed) && faults.names().contains("isolate")) {
          assertEquals(MENDING.contains(word), names.isEmpty(), said);
        }
      }
    }
  }

  @Test
  void common_words_get_the_command_for_their_fault() {
    assertSuggests("block", "cut n1 n2");
    assertSuggests("fault add slow", "slow n2 500ms");
    assertSuggests("fault add drop", "loss n2 35%");
    assertSuggests("fault add disk-slow", "slow-disk n2");
    assertSuggests("pause", "freeze n1");
    assertSuggests("resume", "unfreeze n2");
    assertSuggests("heal", "uncut n1 n2");
    assertSuggests("partition", "split n1 | n2 n3");
    assertSuggests("kill or chaos crash", "crash n1");
    assertSuggests("fault add vanish", "vansh");
  }

  @Test
  void a_word_below_another_subject_is_no_fault() {
    assertEquals(List.of(), suggest("topic", "drop orders"));
    assertEquals(List.of(), suggest("node", "remove n1"));
    assertEquals(List.of("fault clear"), suggest("fault", "stop"));
  }

  private void assertSuggests(String expected, String line) {
    assertEquals(expected, String.join(" or ", suggest("", line)));
  }

  private List<String> suggest(String group, String line) {
    return suggested(UnknownCommand.describe(command(group), words(line)));
  }

  private static List<String> suggested(String message) {
    return message.contains("did you mean ")
        ? List.of(message.replaceAll(".*did you mean |\\?$", "").split(" or ", -1))
        : List.of();
  }

  private CommandSpec command(String path) {
    CommandSpec command = root;
    for (String word : path.isEmpty() ? List.<String>of() : words(path)) {
      command = command.subcommands().get(word).getCommandSpec();
    }
    return command;
  }

  /** Returns a word, and the same with a letter left out, doubled, swapped and replaced. */
  private static List<String> withTypos(String word, Random random) {
    List<String> typed = new ArrayList<>(List.of(word));
    for (String edit : List.of("$2", "$1$1$2", "$2$1", "x$2")) {
      int at = random.nextInt(word.length() - 1);
      typed.add(word.substring(0, at) + word.substring(at).replaceFirst("(.)(.)", edit));
    }
    return typed;
  }

  /** Returns false for a typo such as nblock, which is as near to a word of the other side. */
  private static boolean isClearly(String word, String typed) {
    Stream<String> others =
        MENDING.contains(word)
            ? BREAKING.stream()
            : Stream.concat(MENDING.stream(), BREAKING.stream().map(it -> "un" + it));
    return typed.equals(word)
        || Stream.concat(others, Stream.of("start"))
            .noneMatch(other -> other.startsWith(typed) || Suggestions.distance(typed, other) < 2);
  }

  /** Returns false for a typo of which too little is left to guess from. */
  private static boolean isLong(String word, String typed) {
    return typed.equals(word) || typed.length() > 3;
  }

  private static Set<Need> lacking(Traits cluster) {
    return cluster.offers().lacking().keySet();
  }

  private static boolean meets(Traits cluster, FaultKind fault) {
    return fault.needs().stream().noneMatch(lacking(cluster)::contains);
  }

  /** Returns the fault that a line injects, or that it ends by acting on processes. */
  private static Optional<FaultKind> faultOf(String line) {
    String name = words(line.replaceFirst("^(fault add|chaos run --faults) ", "")).getFirst();
    return FaultNames.find(
        name.replaceFirst("^start$", "kill")
            .replace("resume", "pause")
            .replaceFirst("^(kill|pause|isolate)-leader", "$1"));
  }

  private static boolean mends(String line) {
    return line.matches("(heal|unblock|resume|start|fault clear)( .*)?");
  }

  private static boolean breaks(String line) {
    return !mends(line) && faultOf(line).isPresent();
  }

  private static List<String> words(String line) {
    return List.of(line.split(" ", -1));
  }
}
