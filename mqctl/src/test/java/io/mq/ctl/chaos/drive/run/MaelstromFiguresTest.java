package io.mq.ctl.chaos.drive.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import java.util.List;
import org.junit.jupiter.api.Test;

class MaelstromFiguresTest {

  private final HistoryBuilder builder = new HistoryBuilder(History.Header.of("broadcast", 1));
  private final HistoryRecorder recorder = new HistoryRecorder(builder);

  @Test
  void an_element_is_stable_from_the_last_read_that_lacks_it() {
    perform(0, "add", 1L, null);
    perform(10, "add", 2L, null);
    perform(20, "add", 3L, null);
    perform(101, "read", null, List.of(1L, 2L));
    perform(301, "read", null, List.of(2L));
    perform(900, "final-read", null, List.of(1L, 2L));

    List<Long> millis = MaelstromFigures.stableMillis(builder.build().operations());

    assertEquals(
        List.of(
            "messages between servers: 20, per operation: 3.33",
            "stable latencies: median 300 ms, 95% 300 ms, 99% 300 ms, maximum 300 ms"),
        new MaelstromFigures(20, 6, millis).lines());
    assertEquals(List.of(0L, 300L), millis);
  }

  private void perform(long millis, String f, Object argument, Object result) {
    long op = recorder.invoke(millis * 1_000_000, "c1", f, "broadcast", argument);
    recorder.ok((millis + 1) * 1_000_000, op, result, "n0", 0);
  }
}
