package io.mq.ctl.chaos.words;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.support.NodeNames;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WordingTest {

  @Test
  void a_point_names_its_receiver_but_keeps_a_file_or_a_command_that_looks_like_a_node() {
    History history = new HistoryBuilder(History.Header.of("lin-kv", 1)).build();
    Wording wording = new Wording(history, new NodeNames(Map.of("n1", "web")), Instant.EPOCH);

    assertEquals("reply n1 on 7000 to web", wording.point("reply n1 on 7000 to n1"));
    assertEquals("sync n1 after write", wording.point("sync n1 after write"));
    assertEquals("log connected to n1", wording.point("log connected to n1"));
  }
}
