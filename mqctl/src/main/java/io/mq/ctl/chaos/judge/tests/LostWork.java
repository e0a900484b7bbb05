package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.events.Course.Unchecked;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.judge.tests.HttpAnswers.Step;
import io.mq.ctl.chaos.judge.tests.HttpAnswers.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Chooses the runs of the tests whose work may be lost, and knows why there are no others. */
public final class LostWork {

  /**
   * Of more runs that gave up, the first and the latest are kept, since work gets lost as an outage
   * begins or ends.
   */
  private static final int MAX_RUNS = 20;

  /**
   * A run of the tests that has failed for nothing but its waits, with the last requests of one of
   * them.
   */
  public record GivenUp(
      CommandRun run, Detail detail, Quote quote, HttpAnswers http, List<Step> polls) {}

  final List<GivenUp> runs = new ArrayList<>();
  boolean wasAsked;
  Unchecked whyNotAsked = Unchecked.NO_WAIT;

  /** If each wait has failed a case of its own, one may be lost while the next is only late. */
  void add(CommandRun run, TestResult result, FailureSigns signs) {
    note(signs.whyNotRepeatable().orElse(Unchecked.NO_RECOVERY));
    List<Wait> waits = signs.repeatableWaits();
    List<Step> polls = waits.stream().map(Wait::last).toList();
    boolean areApart =
        waits.size() > 1
            && waits.size() == result.failures().size()
            && IntStream.range(1, waits.size())
                .allMatch(i -> waits.get(i).fromMillis() >= polls.get(i - 1).millis());
    for (int i = 0; areApart && i < polls.size(); i++) {
      TestResult.Failure own = result.failures().get(i);
      runs.add(
          new GivenUp(
              run,
              own.name().isEmpty() ? result.detail() : new Detail.CaseFailed(own.name(), 1),
              own.quote(),
              signs.http,
              List.of(polls.get(i))));
    }
    if (!areApart && !polls.isEmpty()) {
      runs.add(new GivenUp(run, result.detail(), result.quote(), signs.http, polls));
    }
    while (runs.size() > MAX_RUNS) {
      runs.remove(MAX_RUNS / 2);
    }
  }

  void note(Unchecked reason) {
    whyNotAsked = whyNotAsked.or(reason);
  }
}
