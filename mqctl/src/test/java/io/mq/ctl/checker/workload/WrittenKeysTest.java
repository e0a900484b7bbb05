package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.checker.txn.Transactions.Model;
import io.mq.shared.history.Operation.Outcome;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WrittenKeysTest {

  private final WrittenKeys written = new WrittenKeys(Model.REGISTER);

  @Test
  void either_of_two_concurrent_writes_may_be_the_last() {
    long first = written.tick();
    long second = written.tick();
    end(first, Outcome.OK, step("w", 1L));
    end(second, Outcome.OK, step("w", 2L));

    assertEquals(List.of(1L, 2L), upToDateValues());
  }

  @Test
  void a_write_that_a_concurrent_writer_has_read_is_not_the_last() {
    long first = written.tick();
    end(written.tick(), Outcome.OK, step("r", 1L), step("w", 2L));
    end(first, Outcome.OK, step("w", 1L));

    assertEquals(List.of(2L), upToDateValues());
  }

  @Test
  void a_write_of_unknown_outcome_counts_only_if_no_committed_one_began_after_it() {
    end(written.tick(), Outcome.UNKNOWN, step("w", 1L));
    end(written.tick(), Outcome.OK, step("w", 2L));
    end(written.tick(), Outcome.UNKNOWN, step("w", 3L));

    assertEquals(List.of(2L, 3L), upToDateValues());
  }

  private static List<Object> step(String f, Long value) {
    return Arrays.asList(f, 0L, value);
  }

  private void end(long began, Outcome outcome, List<?>... steps) {
    Object result = outcome == Outcome.OK ? List.of(steps) : null;
    written.add(List.of(steps), began, new Reply(outcome, result, "n1", 0, null));
  }

  private List<Long> upToDateValues() {
    return Stream.of(null, 1L, 2L, 3L)
        .filter(value -> written.isUpToDate(List.of(step("r", null)), List.of(step("r", value))))
        .toList();
  }
}
