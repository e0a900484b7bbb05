package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.events.SeenFailure;
import io.mq.ctl.chaos.events.SeenFailure.Absence;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Topology;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A test gets a wrong answer at the edge of an outage, and then fails again on new clusters. */
class RepeatsTest {

  @ParameterizedTest
  @CsvSource({
    "order is unpaid, THROUGHOUT, VIOLATION",
    "db is away, THROUGHOUT, UNDECIDED",
    "order is unpaid, LATE_WORK, UNDECIDED"
  })
  void a_repeat_counts_if_it_has_the_same_words_and_its_work_was_not_late(
      String words, Absence absence, String verdict) {
    Model shop = Stories.soundShop();
    shop.topology =
        new Topology(List.of("n2"), List.of(), List.of(), List.of(), false, List.of(), List.of());
    UnaryOperator<Result> first =
        Stories.failing("order is unpaid", SeenFailure.Sign.ANSWERED, Absence.PARTLY);
    UnaryOperator<Result> later = Stories.failing(words, SeenFailure.Sign.UNUSUAL, absence);
    AtomicInteger trials = new AtomicInteger();

    SimulatedSearch search =
        Stories.search(shop, "db:kill", "")
            .distorting(it ->
                !it.faults().haveActed() || trials.incrementAndGet() == 1
                    ? first.apply(it)
                    : Stories.changed(
                        later.apply(it), Stories.failure(it, Symptom.Kind.TEST_FAILS), false))
            .call(Stories.HOURS);

    assertEquals(verdict, search.status().name(), search.verdict());
  }
}
