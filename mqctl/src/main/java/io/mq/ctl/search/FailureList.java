package io.mq.ctl.search;

import io.mq.ctl.search.judge.Oddities.Shown;
import io.mq.ctl.search.loop.Progress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists every way in which the user's tests have failed in a search, whatever its verdict. */
record FailureList(Progress progress) {

  private static final int MAX_LINES = 12;

  /**
   * Returns those that are neither a question nor part of a finding. The least like an outage come
   * first, and then the rarest.
   */
  private List<Shown> notJudged() {
    Map<List<Object>, Shown> alike = new LinkedHashMap<>();
    progress.testFailures().stream()
        .filter(it -> !it.isQuestion() && !isInFinding(it))
        .sorted(
            Comparator.comparing((Shown it) -> it.failure().sign())
                .reversed()
                .thenComparing(
                    it ->
                        it.failure().numbers().stream()
                            .anyMatch(number -> number.matches("429|5..")))
                .thenComparingInt(it -> it.failure().count()))
        .forEach(
            it ->
                alike.merge(
                    List.of(it.failure().shape(), it.failure().numbers()),
                    it,
                    (a, b) -> new Shown(a.failure().plus(b.failure()), a.place(), false)));
    return List.copyOf(alike.values());
  }

  private boolean isInFinding(Shown shown) {
    String end = ": " + shown.failure().exact();
    return progress.allFindings().stream()
        .flatMap(it -> it.outcome().signature().stream())
        .anyMatch(line -> line.endsWith(end));
  }

  /** Returns a heading, and a row for each of the first few. */
  List<String> rows(int most) {
    List<Shown> all = notJudged();
    List<String> rows = new ArrayList<>();
    all.stream()
        .limit(most)
        .map(Shown::failure)
        .forEach(it -> rows.add("  " + it.counted() + ": " + it.quoted()));
    if (!all.isEmpty()) {
      rows.addFirst(heading(all) + (all.size() > most ? "; -v shows more." : "."));
    }
    return rows;
  }

  private static String heading(List<Shown> notJudged) {
    return "Not judged: " + Outlook.count(notJudged.size(), "kind") + " of test failure";
  }

  /** Returns a sentence for each. */
  List<String> lines() {
    List<Shown> all = notJudged();
    List<String> lines = new ArrayList<>();
    all.stream().limit(MAX_LINES).map(FailureList::sentence).forEach(lines::add);
    if (all.size() > MAX_LINES) {
      lines.add("And " + (all.size() - MAX_LINES) + " more failures, which search.json lists.");
    }
    return lines;
  }

  private static String sentence(Shown it) {
    return "Not judged: %s, %s: %s; %s."
        .formatted(
            it.failure().counted(),
            it.place().isEmpty() ? "without a fault" : "first in " + it.place(),
            it.failure().quoted(),
            it.failure().sign().clause);
  }

  /** Says what an OK covers, also to a reader who sees nothing but that line. */
  String questions() {
    List<String> asked = new ArrayList<>(List.of("Asked: Does it come back?"));
    List<String> others = new ArrayList<>();
    (progress.asked().wrongAnswers()
                && progress.places().stream().anyMatch(Progress.Place::wasTried)
            ? asked
            : others)
        .add("Does it answer wrongly?");
    (progress.asked().lostWork() ? asked : others).add("Does it lose work?");
    List<Shown> notJudged = notJudged();
    return String.join(" ", asked)
        + (others.isEmpty() ? "" : " Not asked: " + String.join(" ", others))
        + (notJudged.isEmpty() ? "" : " " + heading(notJudged) + ".");
  }

  /** Returns them all for programs. The names are stable. */
  List<Map<String, Object>> asMaps() {
    List<Map<String, Object>> maps = new ArrayList<>();
    for (Shown it : progress.testFailures()) {
      Map<String, Object> map = it.failure().asMap();
      map.put("trial", it.place().isEmpty() ? null : it.place());
      String excuse = isInFinding(it) ? "the result of that run says what it means" : "not judged";
      map.put("excuse", it.isQuestion() ? null : excuse);
      maps.add(map);
    }
    return maps;
  }
}
