package io.mq.shared.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SuggestionsTest {

  private static final List<String> KNOWN =
      List.of("status", "start", "stop", "kill", "kill-leader", "topic", "put", "get");

  @Test
  void suggests_similar_words_best_first() {
    assertEquals(List.of("status"), Suggestions.of("staus", KNOWN));
    assertEquals(List.of("kill"), Suggestions.of("klil", KNOWN));
    assertEquals(List.of("put"), Suggestions.of("pit", KNOWN));
    assertEquals(List.of("kill", "kill-leader"), Suggestions.of("kil", KNOWN));
    assertEquals(List.of(), Suggestions.of("frobnicate", KNOWN));
  }

  @Test
  void swapped_letters_count_as_one_edit() {
    assertEquals(1, Suggestions.distance("tpoic", "topic"));
    assertEquals(2, Suggestions.distance("tpci", "topic"));
    assertEquals(3, Suggestions.distance("", "put"));
    assertEquals(0, Suggestions.distance("put", "put"));
  }

  @Test
  void two_letters_only_match_the_start_of_a_word_and_case_does_not_matter() {
    assertEquals(List.of(), Suggestions.of("ls", List.of("tls", "ui")));
    assertEquals(List.of("topic"), Suggestions.of("to", KNOWN));
    assertEquals(List.of("get"), Suggestions.of("GET", KNOWN));
  }
}
