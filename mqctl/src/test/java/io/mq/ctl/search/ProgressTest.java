package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.verdict.RunVerdict.Status;
import io.mq.ctl.report.JunitFile;
import io.mq.ctl.search.Outcome.Kind;
import io.mq.ctl.search.Progress.Step;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order of a search's steps, and the verdict at each of them. */
class ProgressTest {

  private static final Service DB = new Service(new NodeId(1), "db", "db", "db", true, true);
  private static final Outcome BACK = Outcome.without(Kind.BACK, "back in 1 s", "It is back.");
  private static final Outcome EXITS = Outcome.without(Kind.BROKEN, "web EXITS", "<web> exited.");
  private static final Outcome WRONG = Outcome.without(Kind.WRONG, "LOST", "A write is lost.");
  private static final Outcome IDLE = Outcome.without(Kind.IDLE, "no traffic", "It is idle.");

  private Progress progress =
      Progress.start(
          2,
          List.of(
              Cell.untried("db", Outage.KILL),
              Cell.untried("db", Outage.PAUSE),
              Cell.untried("db", Outage.RESET)));

  /** Takes steps, with a system that answers by the outage and whether its cluster is new. */
  private List<String> take(int most, BiFunction<Outage, Boolean, Outcome> system) {
    List<String> steps = new ArrayList<>();
    while (steps.size() < most && progress.next().isPresent()) {
      switch (progress.next().orElseThrow()) {
        case Step.Learn _ -> {
          steps.add("learn");
          progress = progress.with(Pace.of(500, 0));
        }
        case Step.Try(Cell cell) -> {
          steps.add(cell.outage().word());
          progress = progress.with(cell.with(system.apply(cell.outage(), false)));
        }
        case Step.Confirm(Cell cell) -> {
          steps.add("again " + cell.outage().word());
          progress = progress.with(cell.triedAgain(system.apply(cell.outage(), true)));
        }
        case Step.Compare compare -> {
          steps.add("control");
          progress = progress.with(compare.control());
        }
      }
    }
    return steps;
  }

  private SearchResult result() {
    Optional<String> stop = progress.next().map(_ -> "The time has ended");
    return new SearchResult(
        Path.of("runs"), List.of(DB), progress, Optional.empty(), "", Optional.of("60s"), stop);
  }

  private String verdict() {
    SearchResult.Entry first = result().entries().getFirst();
    return first.status() + " " + first.reason();
  }

  private List<JunitFile.Outcome> cases() {
    return result().cases().stream().map(JunitFile.Case::outcome).toList();
  }

  @Test
  void one_finding_is_confirmed_at_once_and_the_others_when_the_table_is_full() {
    List<String> steps = take(99, (outage, _) -> outage == Outage.PAUSE ? BACK : EXITS);

    assertEquals(
        "learn, kill, again kill, control, pause, reset, again reset, again kill, again reset",
        String.join(", ", steps));
    assertEquals("VIOLATION <web> exited. 2 of 2 new clusters.", verdict());
  }

  @Test
  void a_finding_convicts_only_after_a_new_cluster_and_a_run_without_faults() {
    take(2, (_, _) -> EXITS);
    assertEquals(
        "UNDECIDED The time has ended; the same command continues. Left: db:pause, db:reset,"
            + " confirming db:kill.",
        verdict());
    assertEquals("web EXITS?", result().rows().getFirst().get(1).text());

    take(1, (_, _) -> EXITS);
    assertTrue(verdict().startsWith("UNDECIDED"), verdict());

    take(1, (_, _) -> EXITS);
    assertEquals("VIOLATION <web> exited. 1 of 1 new clusters.", verdict());
    assertEquals(
        List.of(
            JunitFile.Outcome.VIOLATION, JunitFile.Outcome.UNDECIDED, JunitFile.Outcome.UNDECIDED),
        cases());
  }

  @Test
  void a_finding_that_no_new_cluster_repeats_neither_convicts_nor_acquits() {
    take(99, (outage, isNew) -> outage == Outage.KILL && !isNew ? EXITS : BACK);

    assertEquals("UNDECIDED <web> exited. 0 of 2 new clusters.", verdict());
  }

  @Test
  void a_wrong_result_convicts_even_if_it_does_not_come_again() {
    take(99, (outage, isNew) -> outage == Outage.KILL && !isNew ? WRONG : BACK);

    assertEquals("VIOLATION A write is lost. 0 of 2 new clusters.", verdict());
  }

  @Test
  void a_failed_run_without_faults_ends_the_search_without_a_conviction() {
    take(3, (_, _) -> EXITS);
    progress = progress.endedBy(EXITS.doubted("Without any fault, web exited."));

    assertTrue(progress.next().isEmpty());
    assertEquals("UNDECIDED Without any fault, web exited.", verdict());
    assertFalse(cases().contains(JunitFile.Outcome.VIOLATION));
  }

  @Test
  void faults_without_anything_to_act_on_are_named_and_prove_nothing() {
    Progress start = progress;
    take(99, (outage, _) -> outage == Outage.RESET ? IDLE : BACK);
    assertEquals(
        "OK The system came back from all 2 faults, within 1 s. These had nothing to act on:"
            + " db:reset.",
        verdict());

    progress = start;
    take(99, (_, _) -> IDLE);
    assertEquals(Status.UNDECIDED, result().entries().getFirst().status());
    assertEquals(JunitFile.Outcome.UNDECIDED, cases().getLast());
  }

  @Test
  void only_an_unfinished_search_of_the_same_inputs_is_continued(@TempDir Path runs)
      throws IOException {
    Progress start = progress;
    Search.Settings settings =
        new Search.Settings(new Selection(List.of(), List.of()), 1, 0, 2, 1, false, runs);
    Inputs inputs = new Inputs("command", "files");
    take(4, (_, _) -> EXITS);
    Path first;
    try (SearchFolder folder = SearchFolder.open(settings, inputs, start, false, _ -> {})) {
      first = folder.path();
      folder.save(progress, Optional.empty());
      folder.write(result());
      assertEquals(start, opened(settings, inputs, start), "another process works on it");
    }

    assertTrue(Files.readString(first.resolve("report.html")).contains("&lt;web> exited"));
    assertEquals(start, opened(settings, new Inputs("other", "files"), start));
    assertEquals(start, opened(settings, new Inputs("command", "edited"), start));
    try (SearchFolder folder = SearchFolder.open(settings, inputs, start, false, _ -> {})) {
      assertEquals(progress, folder.progress());
      take(99, (_, _) -> EXITS);
      folder.save(progress, Optional.empty());
    }
    assertEquals(start, opened(settings, inputs, start));
  }

  private static Progress opened(Search.Settings settings, Inputs inputs, Progress start)
      throws IOException {
    try (SearchFolder folder = SearchFolder.open(settings, inputs, start, false, _ -> {})) {
      return folder.progress();
    }
  }
}
