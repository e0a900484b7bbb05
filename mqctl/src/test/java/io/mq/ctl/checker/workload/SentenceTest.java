package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import java.util.List;
import org.junit.jupiter.api.Test;

class SentenceTest {

  private static String marked(Sentence sentence) {
    return sentence.render(
        part -> part.kind() == Sentence.Kind.WORDS ? part.text() : "<" + part.kind() + ">");
  }

  @Test
  void a_sentence_within_a_sentence_keeps_its_nodes_and_times() {
    Sentence sentence =
        Sentence.of("%s read %d", Sentence.nodes(" and ", List.of("n1", "n2")), 7)
            .plus(" %s.", Findings.at(12_304_000));

    assertEquals("n1 and n2 read 7 at 12.30 ms.", sentence.toString());
    assertEquals("<NODE> and <NODE> read <DATA> at <TIME>.", marked(sentence));
  }

  @Test
  void an_argument_is_data_whatever_it_looks_like() {
    Sentence sentence = Sentence.of("100%% of %s", "n1 %s at 1.00 ms");

    assertEquals("100% of n1 %s at 1.00 ms", sentence.toString());
    assertEquals("100% of <DATA>", marked(sentence));
  }

  @Test
  void a_pattern_must_fit_its_arguments() {
    assertThrows(IllegalArgumentException.class, () -> Sentence.of("%s and %s", 1));
    assertThrows(IllegalArgumentException.class, () -> Sentence.of("%s", 1, 2));
    assertThrows(IllegalArgumentException.class, () -> Sentence.of("%x", 1));
  }
}
