package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.shared.text.Suggestions;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What people mean by the words that they try for a fault, or for ending one. These words only lead
 * to suggestions; {@link FaultNames} has those that are accepted.
 *
 * <p>Opposites are often spelled alike, as block and unblock are. So a typo is first corrected to
 * any word that is known here, and only then translated to something that the cluster can do.
 */
public final class FaultWords {

  /** A fault, and the words that people and other tools have for it. */
  private static final Map<String, String> SYNONYMS =
      inverse(
          """
          kill: crash die fail sigkill kill-leader
          terminate: shutdown sigterm
          restart: bounce
          crash-loop: flap
          pause: freeze suspend stall sigstop
          block: cut disconnect sever blackhole firewall unplug unlink
          partition: split split-brain netsplit
          delay: latency lag jitter
          drop: loss packet-loss flaky
          bandwidth: throttle
          power-loss: power-off power-cut blackout
          disk-full: enospc
          bit-flip: corrupt
          clock-jump: skew clock-skew time-jump
          transfer: step-down switchover handover
          """);

  /** A command that ends faults, and the words for it. */
  private static final Map<String, String> ENDINGS =
      inverse(
          """
          heal: heal clear undo fix repair recover restore connect reconnect merge
          resume: resume continue thaw wake sigcont
          start: start revive
          """);

  /** A fault, and those that it resembles more than a kill, a pause or an isolation does. */
  private static final Map<String, String> STAND_INS =
      inverse(
          """
          terminate: restart
          kill: new-address recreate reboot
          pause: hang client-cut
          late-start: late-boot warming-up
          terminate: maintenance transfer
          delay: slow overloaded client-delay reorder
          drop: client-drop
          link-reset: reset long-reset lost-reply duplicate
          torn-tail: truncate bit-flip
          isolate: stale-leader stale-candidate election
          """);

  private FaultWords() {}

  private static Map<String, String> inverse(String table) {
    Map<String, String> keys = new HashMap<>();
    for (String line : table.lines().toList()) {
      List<String> words = List.of(line.split(":? ", -1));
      words.stream().skip(1).forEach(word -> keys.put(word, words.getFirst()));
    }
    return Map.copyOf(keys);
  }

  /** Returns all words that name a fault or the end of one. */
  public static Set<String> all() {
    Set<String> words = new TreeSet<>(SYNONYMS.keySet());
    for (FaultKind kind : FaultCatalog.all()) {
      words.add(kind.name());
      words.addAll(FaultNames.others(kind));
    }
    List.copyOf(words).forEach(word -> words.add("un" + word));
    words.addAll(ENDINGS.keySet());
    return Collections.unmodifiableSet(words);
  }

  /** Returns the word itself if it is known, or else the known ones that it may be a typo of. */
  public static List<String> corrected(String typed) {
    Set<String> all = all();
    return all.contains(typed) ? List.of(typed) : Suggestions.of(typed, all);
  }

  /** Returns the accepted name of the fault that a word means, if it means one. */
  public static Optional<String> fault(String word) {
    return Optional.of(SYNONYMS.getOrDefault(word, word))
        .filter(name -> FaultNames.find(name).isPresent());
  }

  /** Returns the command that a word means, if it means the end of a fault. */
  public static Optional<String> ending(String word) {
    if (ENDINGS.containsKey(word) || !word.startsWith("un") || fault(word).isPresent()) {
      return Optional.ofNullable(ENDINGS.get(word));
    }
    return fault(word.substring(2)).flatMap(FaultNames::find).map(FaultWords::endingOf);
  }

  private static String endingOf(FaultKind kind) {
    if (kind.needs().contains(Need.PAUSE)) {
      return "resume";
    }
    return kind.has(Impact.RESTARTS) && kind.effect().isEmpty() ? "start" : "heal";
  }

  /** Returns this name if its fault works, or else that of the most similar one that does. */
  private static Optional<String> nearest(String name, Predicate<FaultKind> works) {
    FaultKind wanted = FaultNames.find(name).orElseThrow();
    String plainest =
        wanted.has(Impact.RESTARTS) ? "kill" : wanted.has(Impact.LINKS) ? "isolate" : "pause";
    String standIn = STAND_INS.getOrDefault(wanted.name(), plainest);
    return Stream.of(name, standIn, plainest, "isolate", "pause", "kill")
        .flatMap(each -> FaultNames.find(each).stream())
        .filter(works)
        .findFirst()
        .map(FaultKind::name);
  }

  /** Returns the faults that work and are nearest to what was typed; none for an ending. */
  public static List<String> suggestions(String typed, Predicate<FaultKind> works) {
    return corrected(typed).stream()
        .flatMap(word -> fault(word).stream())
        .flatMap(name -> nearest(name, works).stream())
        .distinct()
        .toList();
  }
}
