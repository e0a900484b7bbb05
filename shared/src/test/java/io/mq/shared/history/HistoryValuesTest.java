package io.mq.shared.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The values of histories, and the limits of the reader. */
class HistoryValuesTest {

  private static final long MAX_BYTES = 1 << 20;

  @Test
  void any_json_value_comes_back_unchanged() throws IOException {
    List<Object> values =
        Arrays.asList(
            1L,
            "1",
            1.0,
            true,
            null,
            List.of(),
            "a \"b\"\n\u0001 \ud83d",
            BigInteger.TWO.pow(70),
            Double.POSITIVE_INFINITY,
            Map.of("a", Arrays.asList(null, -1L)));
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    History.Header header = History.Header.of("any", 1).with(Map.of("availability", "total"));
    try (HistoryWriter writer = new HistoryWriter(file, header)) {
      HistoryRecorder recorder = new HistoryRecorder(writer);
      recorder.ok(2, recorder.invoke(1, "c1", "swap", "k", values), values.reversed(), "n1", 0);
    }

    History history = read(file.toString(UTF_8));

    assertEquals(header, history.header());
    assertEquals(values, history.operations().getFirst().argument());
    assertEquals(values.reversed(), history.operations().getFirst().result());
  }

  @Test
  void sentences_tell_a_text_from_the_value_that_it_spells() {
    assertEquals(
        List.of("1", "\"1\"", "\"null\"", "m1", "[1,\"a b\"]"),
        List.of(1L, "1", "null", "m1", List.of(1L, "a b")).stream().map(Values::show).toList());
  }

  @Test
  void input_beyond_a_limit_is_refused_even_in_the_last_line() {
    assertRefused("nesting depth (1001) exceeds the maximum allowed (1000)", "[".repeat(5_000));
    assertRefused("length (1001) exceeds the maximum allowed (1000)", "9".repeat(1_001) + "}");
    assertRefused("needs more than 1 MiB of memory", "[" + "{},".repeat(20_000) + "1]}");
  }

  private static void assertRefused(String reason, String value) {
    String text = "{\"history\":2}\n{\"index\":0,\"value\":" + value;
    String message = assertThrows(HistoryFormatException.class, () -> read(text)).getMessage();
    assertTrue(message.startsWith("h:2: too large: ") && message.contains(reason), message);
  }

  @Test
  void a_history_that_exceeds_the_memory_can_still_be_streamed() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (HistoryWriter writer = new HistoryWriter(file, History.Header.of("queue", 1))) {
      HistoryRecorder recorder = new HistoryRecorder(writer);
      for (int i = 0; i < 2_000; i++) {
        recorder.invoke(i, "c" + i, "enqueue", "q", "m".repeat(1_000));
      }
    }

    assertThrows(HistoryFormatException.class, () -> read(file.toString(UTF_8)));
    try (HistoryReader reader = reader(file.toString(UTF_8))) {
      for (int i = 0; i < 2_000; i++) {
        assertTrue(reader.next().isPresent());
      }
      assertFalse(reader.next().isPresent());
    }
  }

  private static HistoryReader reader(String text) throws IOException {
    return new HistoryReader(new ByteArrayInputStream(text.getBytes(UTF_8)), "h", MAX_BYTES);
  }

  private static History read(String text) throws IOException {
    try (HistoryReader reader = reader(text)) {
      return reader.readAll();
    }
  }
}
