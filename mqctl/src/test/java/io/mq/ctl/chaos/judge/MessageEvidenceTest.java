package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The messages of nodes that were written for Maelstrom explain what went wrong. */
class MessageEvidenceTest {

  @TempDir Path path;
  private RunFolder folder;

  @BeforeEach
  void three_nodes_have_run() throws IOException {
    folder = new RunFolder(path);
    Files.createDirectories(folder.logs());
    Files.writeString(
        folder.events(),
        """
        {"events":1,"started":"2026-01-01T00:00:00.000001Z","nodes":["n1","n2","n3"]}
        """);
  }

  private RunResult judge() throws IOException {
    try (EvidenceLog log = new EvidenceLog(folder)) {
      log.add(new Course.Plan(0, 1, 1_000, List.of(), false, 1, 1_000, Optional.empty()));
      log.add(new Course.End(1_000, 0));
    }
    return RunResult.judge(folder);
  }

  @Test
  void dropped_messages_with_a_missing_element_are_named() throws IOException {
    Files.writeString(
        folder.history(),
        """
        {"history":1,"workload":"broadcast"}
        {"index":0,"time":10,"process":"c1","op":0,"type":"invoke","f":"add","topic":"all","value":"7"}
        {"index":1,"time":20,"process":"c1","op":0,"type":"ok","f":"add","topic":"all","value":"7"}
        {"index":2,"time":90,"process":"c2","op":1,"type":"invoke","f":"final-read","topic":"all","value":null}
        {"index":3,"time":95,"process":"c2","op":1,"type":"ok","f":"final-read","topic":"all","value":""}
        """);
    Files.createDirectories(folder.logs());
    Files.writeString(
        folder.messages(),
        """
        {"started":"2026-01-01T00:00:00Z"}
        {"time":1015,"lost":true,"delay_ms":0,"message":{"src":"n1","dest":"n2","body":{"type":"gossip","message":7}}}
        {"time":1016,"lost":false,"delay_ms":0,"message":{"src":"n1","dest":"n3","body":{"type":"gossip","message":7}}}
        {"time":1017,"lost":true,"delay_ms":0,"message":{"src":"n1","dest":"n2","body":{"type":"gossip","message":17}}}
        """);

    assertEquals(
        List.of("a fault dropped the gossip from n1 to n2 (message 7)"),
        judge().told().stream()
            .filter(it -> it.contains("dropped"))
            .map(it -> it.split(" ", 2)[1])
            .toList());
  }
}
