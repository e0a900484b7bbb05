package io.mq.ctl.chaos.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.events.Breach;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.Exit;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.shared.check.Sentence;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The evidence of earlier releases is read in today's form. */
class OldEvidenceTest {

  @TempDir private Path path;

  private Evidence old(String lines) throws IOException {
    RunFolder folder = new RunFolder(path);
    Files.writeString(folder.evidence(), "{\"evidence\":1}\n" + lines);
    return EvidenceFile.read(folder);
  }

  private static String marked(Sentence sentence) {
    return sentence.render(part ->
        switch (part.kind()) {
          case WORDS, DATA -> part.text();
          case NODE -> "<" + part.text() + ">";
          case TIME -> "<" + part.nanos() + ">";
        });
  }

  @Test
  void an_old_sentence_stays_as_it_was() throws IOException {
    String text = "n1 logged \"n2 at 1.00 ms\" in n3/log at 12.30 ms, for up to 5.00 ms";
    Evidence saved =
        old(
            """
            {"type":"breach","kind":"TWO_LEADERS","explanation":%s,"time":45}
            """
                .formatted(Json.quote(text)));
    Sentence sentence = saved.last(Breach.class).orElseThrow().sentence();

    assertEquals(text, marked(sentence));
  }

  @Test
  void an_old_reason_gets_the_names_of_its_services_but_keeps_what_it_quotes() throws IOException {
    Evidence saved =
        old(
            """
            {"type":"name","time":0,"node":"n2","name":"db"}
            {"type":"fault-missed","time":4,"index":0,"wasArmed":true,"reason":"kill of n2 before \\"sync n2\\" never struck"}
            {"type":"drain","time":5,"messages":0,"problem":"not every node returns k1: n2: refused"}
            """);

    assertEquals(
        "kill of db before \"sync n2\" never struck",
        saved.last(Cued.FaultMissed.class).orElseThrow().reason());
    assertEquals(
        "not every node returns k1: db: refused",
        saved.last(Course.Drain.class).orElseThrow().problem());
  }

  @Test
  void an_old_recovery_waited_for_the_node_with_which_its_problem_begins() throws IOException {
    assertEquals(Optional.of("n2"), nodeOfOld("n2 does not answer"));
    assertEquals(Optional.empty(), nodeOfOld("the voters are n1 n2"));
  }

  private Optional<String> nodeOfOld(String problem) throws IOException {
    Evidence saved =
        old(
            """
            {"type":"healed","time":50,"recovery":{"millis":7,"problem":"%s"}}
            """
                .formatted(problem));
    return obstacle(saved).node();
  }

  private static Obstacle obstacle(Evidence saved) {
    return saved.last(Recovery.Healed.class).orElseThrow().recovery().obstacle().orElseThrow();
  }

  @Test
  void old_lines_get_the_fields_that_they_lack_and_a_quoted_frame_is_left_out() throws IOException {
    Evidence saved =
        old(
            """
            {"type":"storm-step","time":1,"round":1,"text":"pause of n1"}
            {"type":"talks","time":2,"connections":[],"data":[]}
            {"type":"exit","time":3,"node":"n1","code":1,"isRestarted":false,"holdsTests":false,"lastLines":["panic: no log"]}
            {"type":"test-quote","time":4,"op":1,"quote":"at org.junit.Assert.fail(Assert.java:89)"}
            """);

    assertEquals("pause of n1", saved.last(Cued.StormStep.class).orElseThrow().text());
    assertEquals(List.of(), saved.last(Course.Talks.class).orElseThrow().http());
    assertEquals(Optional.of("panic: no log"), saved.last(Exit.class).orElseThrow().cause());
    assertEquals(List.of(), saved.all(Course.TestQuote.class));
  }

  @Test
  void a_new_folder_keeps_its_nodes_and_times_in_any_wording() throws IOException {
    RunFolder folder = new RunFolder(path);
    Sentence sentence =
        Sentence.of("until %s, %s lacked %s", Sentence.time(7), Sentence.node("n2"), "n1");
    Obstacle obstacle = new Obstacle(Optional.of("n2"), sentence);
    try (EvidenceLog log = new EvidenceLog(folder)) {
      log.add(new Breach(Breach.Kind.STATE_DIVERGED, sentence, 8));
      log.add(new Recovery.Healed(9, new Recovery(9, true, Optional.of(obstacle), false)));
    }

    Evidence saved = EvidenceFile.read(folder);

    assertEquals(
        "until <7>, <n2> lacked n1", marked(saved.last(Breach.class).orElseThrow().sentence()));
    assertEquals(obstacle, obstacle(saved));
  }
}
