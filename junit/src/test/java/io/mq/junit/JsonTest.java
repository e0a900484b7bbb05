package io.mq.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class JsonTest {

  @Test
  void what_is_written_is_one_line_and_is_read_back_unchanged() {
    Map<String, Object> message =
        Map.of(
            "text \"",
            "a\\b\n\u0000 ü \ud83d\ude00 \ud83d",
            "list",
            Arrays.asList(Long.MIN_VALUE, 1.5e300, null, true, List.of(), Map.of()));

    String json = Json.write(message);

    assertEquals(1, json.lines().count());
    assertEquals(message, Json.parse(json));
    assertEquals(Map.of("a", List.of("/\t\n")), Json.parse(" { \"a\" : [ \"\\/\\t\\n\" ] }"));
  }

  @Test
  void arrays_optionals_and_keys_that_are_numbers_are_written_as_json_has_them() {
    assertEquals(
        "[[1,2],null,{\"0\":3}]",
        Json.write(List.of(new int[] {1, 2}, Optional.empty(), Map.of(0, 3))));
  }

  @Test
  void values_without_an_obvious_meaning_are_refused() {
    List<Object> cycle = new ArrayList<>();
    cycle.add(List.of(cycle));
    for (Object value : List.of(new byte[1], Double.NaN, new CompletableFuture<>(), cycle)) {
      assertThrows(IllegalArgumentException.class, () -> Json.write(value));
    }
  }

  @Test
  void other_text_than_an_object_is_refused() {
    for (String text : List.of("", "[0.1s][gc] Pause", "{\"a\":", "{\"a\":\"b", "{\"a\":1 2}")) {
      assertThrows(IllegalArgumentException.class, () -> Json.parse(text), text);
    }
  }
}
