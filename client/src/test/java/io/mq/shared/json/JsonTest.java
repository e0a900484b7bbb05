package io.mq.shared.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JsonTest {

  @Test
  void parsed_json_is_written_unchanged() throws IOException {
    String text =
        "{\"b\":[1,2.5,true,null,\"x\\n😀\"],\"a\":{\"c\":{}},\"d\":-9223372036854775808}";

    assertEquals(text, Json.write(Json.parse(text).fields()));
    assertEquals(text, Json.write(Json.parse(text.getBytes(StandardCharsets.UTF_8)).fields()));
  }

  @Test
  void anything_but_one_valid_object_is_rejected() {
    String[] texts = {
      "",
      "[]",
      "1",
      "{",
      "}",
      "{}{}",
      "{\"a\":1,\"a\":2}",
      "{\"a\":null,\"a\":null}",
      "{\"a\":NaN}",
      "{\"a\":01}",
      "{a:1}",
      "{'a':1}",
      "{\"a\":1,}",
      "{\"a\":\"\n\"}",
      "{\"a\":True}",
      "{\"a\";1}",
      "[1;2]"
    };
    for (String text : texts) {
      IOException rejected = assertThrows(JsonException.class, () -> Json.parse(text), text);
      assertEquals(1, rejected.getMessage().lines().count(), rejected.getMessage());
    }
  }

  @Test
  void syntax_errors_name_line_and_column() {
    assertEquals(
        "invalid JSON at line 2, column 1: ",
        assertThrows(JsonException.class, () -> Json.parse("{\n,}")).getMessage().substring(0, 34));
  }

  @Test
  void numbers_beyond_a_long_are_kept() throws IOException {
    String text = "{\"n\":[9223372036854775808,1.5E300,-0.25]}";

    assertEquals(text, Json.write(Json.parse(text).fields()));
    assertThrows(IOException.class, () -> Json.parse("{\"n\":9223372036854775808}").number("n"));
  }

  @Test
  void values_of_other_types_are_written_as_strings() {
    assertEquals("{\"node\":\"n3\"}", Json.write(Map.of("node", URI.create("n3"))));
  }

  @Test
  void a_record_becomes_an_object_with_its_components_in_order() {
    record Point(int x, Long y, List<Point> others) {}

    assertEquals(
        "{\"x\":1,\"y\":null,\"others\":[{\"x\":2,\"y\":3,\"others\":[]}]}",
        Json.write(Json.fields(new Point(1, null, List.of(new Point(2, 3L, List.of()))))));
  }

  @Test
  void errors_name_the_path_of_the_field() throws IOException {
    JsonObject object = Json.parse("{\"n\":\"5\",\"list\":[1],\"objects\":[{},{\"x\":70}]}");

    assertEquals("n must be a whole number; got \"5\"", errorOf(() -> object.number("n")));
    assertEquals("field m is missing", errorOf(() -> object.number("m")));
    assertEquals("list must be a list of strings; got [1]", errorOf(() -> object.texts("list")));
    assertEquals("list[0] must be an object; got 1", errorOf(() -> object.objects("list")));
    assertEquals(
        "objects[1].x must be a whole number from 1 to 9; got 70",
        errorOf(() -> object.objects("objects").getLast().number("x", 1, 9)));
    assertEquals(7, object.number("missing", 7));
  }

  private static String errorOf(org.junit.jupiter.api.function.Executable call) {
    return assertThrows(JsonException.class, call).getMessage();
  }
}
