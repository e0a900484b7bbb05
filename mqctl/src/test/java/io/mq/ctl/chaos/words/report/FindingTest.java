package io.mq.ctl.chaos.words.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.judge.HistoryVerdict;
import io.mq.ctl.chaos.words.HistoryText;
import io.mq.ctl.chaos.words.Wording;
import io.mq.ctl.support.NodeNames;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Operation;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FindingTest {

  @Test
  void a_wrong_sum_is_drawn_as_its_read_and_not_as_all_additions() throws IOException {
    HistoryBuilder builder = new HistoryBuilder(History.Header.of("g-counter", 1));
    HistoryRecorder recorder = new HistoryRecorder(builder);
    for (int time = 0; time < 100; time++) {
      recorder.ok(time, recorder.invoke(time, "c1", "add", "sum", 1L), null, "n1", 0);
    }
    recorder.ok(101, recorder.invoke(100, "c2", "final-read", "sum", null), 99L, "n1", 0);
    History history = builder.build();
    HistoryVerdict verdict = HistoryVerdict.check(history, CheckSettings.DEFAULT);

    Highlight finding =
        Highlight.read(
                Json.parse(Json.write(new HistoryText(verdict).asMap(Path.of("sum")))),
                history,
                new Wording(history, new NodeNames(Map.of()), Instant.EPOCH))
            .getFirst();

    assertEquals(List.of("final-read"), finding.operations().stream().map(Operation::f).toList());
    assertEquals(
        "-o json lists all 101 operations of the proof",
        new HistoryText(verdict).evidence().getLast());
  }
}
