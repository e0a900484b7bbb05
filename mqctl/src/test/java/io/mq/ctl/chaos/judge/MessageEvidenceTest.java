package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
  void c2_reads_an_old_value_from_n2() throws IOException {
    folder = new RunFolder(path);
    Files.createDirectories(folder.logs());
    Files.writeString(
        folder.history(),
        """
        {"history":1,"workload":"lin-kv"}
        {"index":0,"time":10,"process":"c1","op":0,"type":"invoke","f":"write","topic":"k1","value":"1"}
        {"index":1,"time":20,"process":"c1","op":0,"type":"ok","f":"write","topic":"k1","value":"1","node":"n1"}
        {"index":2,"time":30,"process":"c1","op":1,"type":"invoke","f":"write","topic":"k1","value":"2"}
        {"index":3,"time":40,"process":"c1","op":1,"type":"ok","f":"write","topic":"k1","value":"2","node":"n1"}
        {"index":4,"time":50,"process":"c2","op":2,"type":"invoke","f":"read","topic":"k1","value":null}
        {"index":5,"time":90,"process":"c2","op":2,"type":"ok","f":"read","topic":"k1","value":"1","node":"n2"}
        """);
    Files.writeString(
        folder.events(),
        """
        {"events":1,"started":"2026-01-01T00:00:00.000001Z","nodes":["n1","n2","n3"]}
        """);
  }

  /** Writes messages whose times are since 1000 ns before the run. */
  private List<String> evidence(String... messages) throws IOException {
    StringBuilder file = new StringBuilder("{\"started\":\"2026-01-01T00:00:00Z\"}\n");
    for (String message : messages) {
      String[] words = message.split(" ", 4);
      file.append(
          "{'time':%d,'lost':false,'delay_ms':0,'message':{'src':'%s','dest':'%s','body':{%s}}}\n"
              .formatted(1_000 + Long.parseLong(words[0]), words[1], words[2], words[3])
              .replace('\'', '"'));
    }
    Files.writeString(folder.messages(), file);
    return judge().hints();
  }

  private RunVerdict judge() throws IOException {
    try (EvidenceLog log = new EvidenceLog(folder)) {
      log.add(new Course.Plan(0, 1, 1_000, List.of(), false, 1, 1_000, Optional.empty()));
      log.add(new Course.End(1_000, 0));
    }
    return RunVerdict.judge(folder, Rules.ALL);
  }

  private static List<String> about(String words, List<String> evidence) {
    return evidence.stream().filter(line -> line.contains(words)).toList();
  }

  @Test
  void a_read_that_was_answered_without_asking_others_is_pointed_out() throws IOException {
    List<String> evidence =
        evidence("55 c2 n2 'type':'read','key':1", "80 n2 c2 'type':'read_ok','value':1");

    assertEquals(
        List.of(
            "n2 answered c2 without hearing from another node: it could not know the latest"
                + " value"),
        about("without hearing", evidence));
  }

  @Test
  void a_read_that_was_answered_after_asking_others_is_not() throws IOException {
    List<String> evidence =
        evidence(
            "55 c2 n2 'type':'read','key':1",
            "60 n3 n2 'type':'append_entries_res','term':3",
            "80 n2 c2 'type':'read_ok','value':1");

    assertEquals(List.of(), about("without hearing", evidence));
  }

  @Test
  void a_read_that_a_follower_answered_is_pointed_out() throws IOException {
    elect("n1", 5);

    List<String> evidence =
        evidence(
            "55 c2 n2 'type':'read','key':1",
            "60 n1 n2 'type':'append_entries','term':3",
            "80 n2 c2 'type':'read_ok','value':1");

    assertEquals(
        List.of(
            "n2 answered c2 itself, although it was not the leader: it may not have had the latest"
                + " value"),
        about("answered", evidence));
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
        List.of("a fault dropped the gossip from n1 to n2 at 0.00 ms (message 7)"),
        judge().hints());
  }

  private void elect(String node, long nanos) throws IOException {
    Files.writeString(
        folder.events(),
        "{\"time\":%d,\"type\":\"role\",\"node\":\"%s\",\"role\":\"LEADER\",\"term\":3}\n"
            .formatted(nanos, node),
        StandardOpenOption.APPEND);
  }

  @Test
  void two_leaders_of_one_term_are_explained_by_their_votes() throws IOException {
    elect("n1", 5);
    elect("n2", 7);

    List<String> evidence =
        evidence(
            "1 n3 n1 'type':'request_vote_res','term':3,'vote_granted':true",
            "2 n3 n2 'type':'request_vote_res','term':3,'vote_granted':false");

    assertEquals(
        List.of(
            "n1 led term 3 with the votes of itself n3, of 3 nodes",
            "n2 led term 3 with the votes of itself, of 3 nodes"),
        about("votes", evidence));
    assertEquals("n1 and n2 both led term 3: a read missed an earlier write.", judge().reason());
  }
}
