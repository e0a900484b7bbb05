package io.mq.ctl.chaos.verdict;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.evidence.Evidence;
import io.mq.ctl.chaos.evidence.EvidenceLog;
import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.nemesis.Recovery;
import io.mq.ctl.chaos.system.Obstacle;
import io.mq.ctl.chaos.verdict.InvariantChecker.Breach;
import io.mq.shared.check.Sentence;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only a folder that lacks the parts of a sentence has its text parsed. */
class OldSentencesTest {

  private static String marked(Sentence sentence) {
    return sentence.render(
        part ->
            switch (part.kind()) {
              case WORDS, DATA -> part.text();
              case NODE -> "<" + part.text() + ">";
              case TIME -> "<" + part.nanos() + ">";
            });
  }

  @Test
  void the_nodes_and_times_of_an_old_sentence_are_found_outside_its_quotes() {
    String text = "n1 logged \"n2 at 1.00 ms\" in n3/log at 12.30 ms, for up to 5.00 ms";
    Sentence sentence = OldSentences.parse(text);

    assertEquals(text, sentence.toString());
    assertEquals(
        "<n1> logged \"n2 at 1.00 ms\" in n3/log at <12300000>, for up to 5.00 ms",
        marked(sentence));
  }

  @Test
  void an_old_recovery_waited_for_the_node_with_which_its_problem_begins() {
    assertEquals(Optional.of("n2"), nodeOfOld("n2 does not answer"));
    assertEquals(Optional.empty(), nodeOfOld("the voters are n1 n2"));
  }

  private static Optional<String> nodeOfOld(String problem) {
    return Facts.obstacle(new Recovery(9, true, problem, false, Optional.empty())).node();
  }

  @Test
  void a_new_folder_keeps_its_nodes_and_times_in_any_wording(@TempDir Path path)
      throws IOException {
    RunFolder folder = new RunFolder(path);
    Sentence sentence =
        Sentence.of("until %s, %s lacked %s", Sentence.time(7), Sentence.node("n2"), "n1");
    Obstacle obstacle = new Obstacle(Optional.of("n2"), sentence);
    try (EvidenceLog log = new EvidenceLog(folder)) {
      log.add(new Breach(InvariantChecker.Kind.STATE_DIVERGED, sentence, 8));
      log.add(new Recovery.Healed(9, Recovery.of(9, true, Optional.of(obstacle), false)));
    }

    Evidence saved = Evidence.read(folder);

    assertEquals(
        "until <7>, <n2> lacked n1", marked(saved.last(Breach.class).orElseThrow().told()));
    assertEquals(
        obstacle, Facts.obstacle(saved.last(Recovery.Healed.class).orElseThrow().recovery()));
  }
}
