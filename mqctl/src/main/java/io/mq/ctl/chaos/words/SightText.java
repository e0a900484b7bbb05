package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The words for the situations that storms have reached, and for those that never came. */
public final class SightText {

  /**
   * The words for one situation.
   *
   * @param seen follows its count
   * @param never a sentence without its full stop
   * @param advice what makes it possible
   */
  private record Words(String seen, String never, String advice) {}

  private static final String FOR_SNAPSHOTS =
      "let your client support the snapshot request, or log the word snapshot at each snapshot";
  private static final String FOR_TRANSFERS = "let your client answer transfer_leader";
  private static final String FOR_RESETS = "it needs the fault link-reset";

  private SightText() {}

  private static Words words(Sight sight) {
    return switch (sight) {
      case LOSSY_CATCH_UP ->
          new Words(
              "messages lost during a catch-up",
              "No message was lost during a catch-up",
              FOR_RESETS);
      case LOSSY_ELECTION ->
          new Words(
              "messages lost during an election",
              "No message was lost during an election",
              FOR_RESETS);
      case EMPTY_LOG_ELECTION ->
          new Words("an election on empty logs", "No election met an empty log", FOR_SNAPSHOTS);
      case EMPTY_LOG_RESTART ->
          new Words(
              "a restart on an empty log", "No node restarted on an empty log", FOR_SNAPSHOTS);
      case DEPOSED_RESTART ->
          new Words(
              "a restart of a deposed leader just after its return",
              "No deposed leader was restarted just after its return",
              "it needs the fault kill");
      case TRANSFER ->
          new Words(
              "a transfer of the leadership",
              "The leadership was never transferred",
              FOR_TRANSFERS);
      case DISTURBED_TRANSFER ->
          new Words("a transfer to a node under a fault", "No transfer met a fault", FOR_TRANSFERS);
      case TORN_WRITE ->
          new Words(
              "a torn write",
              "No write was torn",
              "add torn-tail to the steps of the random storm");
      case INSTALLED_SNAPSHOT ->
          new Words(
              "an installed snapshot",
              "No snapshot was seen to be installed",
              "take one every 50 to 200 entries, and log a line with the words install and"
                  + " snapshot");
      case TRUNCATED_LOG ->
          new Words(
              "a truncated log",
              "No log was seen to be truncated",
              "mqctl sees that in last_index and last_term of your answer to status");
      case DELETED_KEY ->
          new Words("a deleted key", "No key was deleted", "let your client answer delete");
      case REPEATED_WRITE ->
          new Words(
              "a repeated write",
              "No write was repeated",
              "if your server has sessions, let your client support repeat");
      case LARGE_VALUE ->
          new Words(
              "a large value", "No large value was written", "let your client support padding");
    };
  }

  /** Returns a line for what some storms have seen, and one for each situation that never came. */
  public static List<String> lines(List<Cued.Stormed> storms) {
    List<Sight.Count> counts = Cued.Stormed.sum(storms);
    List<String> seen =
        counts.stream()
            .filter(it -> it.times() > 0)
            .map(it -> words(it.sight()).seen() + " (" + it.times() + ")")
            .toList();
    List<String> lines = new ArrayList<>();
    if (!seen.isEmpty()) {
      lines.add("Situations that the storms reached: " + String.join(", ", seen) + ".");
    }
    // A named storm is not meant to reach the others.
    if (storms.stream().noneMatch(it -> it.situation() == Situation.RANDOM)) {
      return lines;
    }
    List<String> possible = new ArrayList<>();
    Map<String, List<String>> byAdvice = new LinkedHashMap<>();
    for (Sight.Count count : counts.stream().filter(it -> it.times() == 0).toList()) {
      Words words = words(count.sight());
      if (count.isPossible()) {
        possible.add(words.seen());
      } else {
        byAdvice.computeIfAbsent(words.advice(), _ -> new ArrayList<>()).add(words.never());
      }
    }
    if (!possible.isEmpty()) {
      lines.add("Not reached, although the random storm can: " + String.join(", ", possible) + ".");
    }
    byAdvice.forEach((advice, never) -> lines.add(String.join(". ", never) + ": " + advice + "."));
    return lines;
  }

  /** Returns the same for programs. The names are stable. */
  public static List<Map<String, Object>> asMaps(List<Cued.Stormed> storms) {
    return Cued.Stormed.sum(storms).stream()
        .map(it ->
            Json.object(
                "situation",
                it.sight().toString(),
                "count",
                (long) it.times(),
                "needs",
                it.isPossible() ? null : words(it.sight()).advice()))
        .toList();
  }
}
