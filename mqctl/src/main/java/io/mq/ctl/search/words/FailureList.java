package io.mq.ctl.search.words;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.search.judge.Oddities;
import io.mq.ctl.search.judge.Oddities.Seen;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.support.Excerpt;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lists every way in which the user's tests have failed in a search, whatever its verdict. */
record FailureList(Progress progress, Oddities oddities) {

  private static final int MAX_LINES = 12;

  /**
   * Returns those that are neither a question nor part of a finding. The least like an outage come
   * first, and then the rarest.
   */
  private List<Seen> notJudged() {
    Map<List<Object>, Seen> alike = new LinkedHashMap<>();
    oddities
        .seen()
        .filter(it -> !oddities.isQuestion(it) && !isInFinding(it))
        .sorted(
            Comparator.comparing((Seen it) -> it.failure().sign())
                .reversed()
                .thenComparing(it ->
                    it.failure().numbers().stream().anyMatch(number -> number.matches("429|5..")))
                .thenComparingInt(it -> it.failure().count()))
        .forEach(it ->
            alike.merge(List.of(it.failure().shape(), it.failure().numbers()), it, Seen::plus));
    return List.copyOf(alike.values());
  }

  private boolean isInFinding(Seen seen) {
    String end = ": " + StableText.ofFailure(seen.failure().key());
    return progress.allFindings().stream()
        .flatMap(it -> it.outcome().signature().stream())
        .anyMatch(line -> line.endsWith(end));
  }

  /** Returns a heading, and a line for each of the first few. */
  List<String> lines(boolean isVerbose) {
    List<Seen> all = notJudged();
    int most = isVerbose ? MAX_LINES : MAX_LINES / 2;
    List<String> lines = new ArrayList<>();
    for (Seen it : all.subList(0, Math.min(most, all.size()))) {
      String place = it.place().isEmpty() ? "without a fault" : "first in " + it.place();
      lines.add(
          "  "
              + it.failure().counted()
              + ": "
              + it.failure().quoted()
              + (isVerbose ? ", " + place + "; " + it.failure().sign().clause + "." : ""));
    }
    if (!all.isEmpty()) {
      lines.addFirst(heading(all) + (all.size() > most ? ", which search.json lists." : "."));
    }
    return lines;
  }

  private static String heading(List<Seen> notJudged) {
    return "Not judged: " + Words.count(notJudged.size(), "kind") + " of test failure";
  }

  /** Says what an OK covers, also to a reader who sees nothing but that line. */
  String questions() {
    Map<String, Optional<String>> whyNot = new LinkedHashMap<>();
    whyNot.put("recovery", Optional.empty());
    whyNot.put(
        "wrong answers",
        progress.points().stream().anyMatch(Progress.PointResults::wasTried)
            ? oddities.asked().whyNotWrongAnswers().map(FailureList::because)
            : Optional.of("no fault was tried at a single request"));
    whyNot.put("lost work", oddities.asked().whyNotLostWork().map(FailureList::because));
    StringBuilder text =
        new StringBuilder(
            "Checked: "
                + Excerpt.and(
                    whyNot.keySet().stream().filter(it -> whyNot.get(it).isEmpty()).toList())
                + ".");
    whyNot.forEach((question, why) ->
        why.ifPresent(it -> text.append(" Not checked: " + question + ", because " + it + ".")));
    List<Seen> notJudged = notJudged();
    return text + (notJudged.isEmpty() ? "" : " " + heading(notJudged) + ".");
  }

  private static String because(Course.Unchecked reason) {
    return switch (reason) {
      case UNKNOWN -> "the trials have recorded too little to judge that";
      case NO_WAIT -> "no test gave up waiting for work";
      case NO_RECOVERY -> "the tests did not pass again";
      case MET_ERROR -> "the tests that gave up waiting had also got an error";
      case NO_CONTROL -> "the answers do not tell finished work from unfinished work";
      case POLLS_WITHOUT_GET -> "the tests wait for work with another method than GET";
      case SAME_URL -> "all runs of the tests poll the same URL";
      case ANSWERS_VARY -> "each answer to the polling differs, as with a timestamp";
      case LATER_WRITE -> "a later POST or PUT of the suite may have cancelled the work";
      case LATER_DELETE -> "a later DELETE of the suite may have cancelled the work";
      case SEVERAL_COMMANDS -> "several test commands ran side by side";
      case NOT_HTTP -> "mqctl reads only tests that speak HTTP/1 without TLS";
      case TOO_MANY_REQUESTS -> "the tests make more requests than mqctl can follow";
    };
  }

  /** Returns them all for programs. The names are stable. */
  List<Map<String, Object>> asMaps() {
    List<Map<String, Object>> maps = new ArrayList<>();
    for (Seen it : oddities.seen().toList()) {
      Map<String, Object> map = it.failure().asMap();
      map.put("trial", it.place().isEmpty() ? null : it.place());
      String excuse = isInFinding(it) ? "the result of that run says what it means" : "not judged";
      map.put("excuse", oddities.isQuestion(it) ? null : excuse);
      maps.add(map);
    }
    return maps;
  }
}
