package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Cued.FaultBegun;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.words.report.JunitFile;
import io.mq.ctl.os.point.PointPattern;
import io.mq.ctl.search.judge.Suspicion;
import io.mq.ctl.search.judge.Try;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.words.SearchResult;
import io.mq.ctl.support.finding.Finding;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts the jobs that the clusters of a simulated search have run, and compares its result. */
final class Recount {
  private static final Pattern SHOWN =
      Pattern.compile(
          "It has shown (?:once, in one try|in the only try|in (\\d+) of (\\d+) tries)");

  private static final Pattern POINTS =
      Pattern.compile(
          "tried at (\\d+) of (?:at least )?(\\d+) points \\(.*?\\), in [\\d,]+ trials?([^.]*)[.]");

  private final SimulatedSearch search;
  private final SearchResult result;
  private final JsonObject json;
  private final String screen;

  private Recount(SimulatedSearch search) throws IOException {
    this.search = search;
    result = search.result();
    json = Json.parse(Json.write(result.asMap()));
    screen = String.join("\n", result.lines(false));
  }

  static void check(SimulatedSearch search) {
    assertDoesNotThrow(() -> {
      Recount recount = new Recount(search);
      recount.checkVerdict();
      recount.checkTries();
      recount.checkStorms();
      recount.checkOutages();
      recount.checkPoints();
    });
  }

  private Stream<Result> results() {
    return search.jobs.stream().flatMap(it -> it.result().stream());
  }

  private void checkVerdict() throws IOException {
    assertTrue(
        result.lines(false).getLast().startsWith("Verdict: " + json.text("verdict")), screen);
    assertEquals(result.lines(false).getLast(), result.quietLines().getLast());
    assertEquals(
        json.text("verdict").equals("VIOLATION"),
        result.cases(false).stream().anyMatch(it -> it.outcome() == JunitFile.Outcome.VIOLATION),
        screen);
  }

  /** The sentence of a finding accounts for its trial and for each of its repeats. */
  private void checkTries() {
    for (Suspicion finding : search.progress().findings()) {
      List<Result> repeats =
          search.jobs.stream()
              .filter(it ->
                  it.job().task() instanceof Task.Repeat task && task.finding() == finding.id())
              .flatMap(it -> it.result().stream())
              .toList();
      for (Finding entry : result.entries()) {
        if (entry.evidence().folder().equals(finding.outcome().run().folder())
            && entry.code().equals(finding.outcome().symptom().map(Symptom::code).orElse(""))) {
          Matcher counts = SHOWN.matcher(entry.evidence().repeat().getLast());
          assertTrue(counts.find(), screen);
          int tries = number(counts.group(2), 1);
          long missedShortenings =
              finding.tries().stream()
                  .filter(it -> it.purpose() == Try.Purpose.SHORTENING && !it.shows(finding))
                  .count();
          assertEquals(1 + repeats.size(), tries + missedShortenings, screen);
          long alike =
              repeats.stream()
                  .filter(it -> it.outcome().shows(kind -> finding.outcome().shows(kind::equals)))
                  .count();
          assertTrue(number(counts.group(1), 1) <= 1 + alike, screen);
        }
      }
    }
  }

  private static int number(String digits, int otherwise) {
    return digits == null ? otherwise : Integer.parseInt(digits);
  }

  private void checkStorms() throws IOException {
    List<Cued.Stormed> storms =
        results().flatMap(it -> it.outcome().notes().storms().stream()).toList();
    for (JsonObject row : json.objects("storms")) {
      String name = row.text("situation");
      List<Cued.Stormed> own =
          storms.stream().filter(it -> it.situation().toString().equals(name)).toList();
      assertEquals(own.stream().mapToLong(Cued.Stormed::tries).sum(), row.number("tries"), name);
      assertEquals(
          own.stream().mapToLong(Cued.Stormed::reached).sum(), row.number("reached"), name);
      assertEquals(
          own.stream().mapToLong(Cued.Stormed::elections).sum(), row.number("elections"), name);
      assertEquals(own.isEmpty(), row.text("result").matches("not (tried|possible)"), name);
    }
    assertTrue(storms.size() < 2 || screen.contains(storms.size() + " storms ran"), screen);
  }

  private void checkOutages() throws IOException {
    Set<String> struck =
        results()
            .filter(
                it -> it.outcome().kind() == Outcome.Kind.BACK && it.faults().begun().size() == 1)
            .map(it -> it.faults().begun().getFirst())
            .filter(it -> it.point().isEmpty())
            .map(FaultBegun::name)
            .collect(Collectors.toSet());
    long back = 0;
    for (JsonObject cell : json.objects("cells")) {
      if (cell.text("verdict").equals("OK") && cell.text("same_as", null) == null) {
        assertTrue(struck.contains(cell.text("fault")), cell.text("fault"));
        back++;
      }
    }
    assertTrue(
        back == 0
            || !screen.contains("from all ")
            || screen.contains("from all " + back + " faults"),
        screen);
  }

  private void checkPoints() throws IOException {
    Set<String> struck =
        results()
            .flatMap(it -> it.faults().begun().stream())
            .map(FaultBegun::point)
            .collect(Collectors.toSet());
    for (Progress.PointResults place : search.progress().points()) {
      PointPattern pattern = PointPattern.exactly(place.point().point().name());
      assertTrue(
          !place.wasTried() || struck.stream().anyMatch(pattern::matches),
          place.point().key().toString());
    }
    if (search.progress().seeksPoints() && search.progress().pace().isPresent()) {
      long planned =
          search.jobs.stream()
              .filter(it -> it.result().isPresent())
              .flatMap(it -> it.job().task().attempts().stream())
              .filter(it -> !it.isCell() && !it.isStorm())
              .count();
      assertTrue(json.object("points").number("trials") <= planned, screen);
    }
    Matcher counts = POINTS.matcher(screen.replaceAll("\\s+", " "));
    if (counts.find()) {
      int others =
          Pattern.compile("[0-9]+")
              .matcher(counts.group(3))
              .results()
              .mapToInt(it -> Integer.parseInt(it.group()))
              .sum();
      JsonObject points = json.object("points");
      assertEquals(points.number("not_reached_again") + points.number("skipped"), others, screen);
      // Only a verdict that is not OK leaves points without a result, and it counts trials instead.
      int open = number(counts.group(2), 0) - number(counts.group(1), 0) - others;
      assertTrue(json.text("verdict").equals("OK") ? open == 0 : open >= 0, screen);
    }
  }
}
