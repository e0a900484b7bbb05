package io.mq.ctl.checker.jepsen;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.history.Values;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EdnParserTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          [nil true -7 +7 7N 1.5 1.5M 1.0E3]         | [null,true,-7,7,7,1.5,1.5,1000.0]
          [9223372036854775807 9223372036854775808]  | [9223372036854775807,9223372036854775808]
          [1/2 -1/2 0x3f ##Inf ##-Inf ##NaN]         | ["1/2","-1/2","0x3f",1e999,-1e999,"NaN"]
          [:1 :10.0.0.1:80 :a/b/c : a.B$c é :a#']    | ["1","10.0.0.1:80","a/b/c","","a.B$c","é","a#'"]
          [\\a \\( \\space \\u00e9 \\u]              | ["a","("," ","é","u"]
          ["a\\n\\"\\u00e9;" #"\\d\\""]              | ["a\\n\\"é;","\\\\d\\\\\\""]
          (#{1} #:a{:b 1, :c/d 2} {[1 2] 3, nil 4})  | [[1],{"a/b":1,"c/d":2},{"[1,2]":3,"null":4}]
          [#inst "x" #a.B{:c 1} #object[C 0x1 "c"]]  | ["x",{"c":1},["C","0x1","c"]]
          [#'a/b #<Atom@1f: #<a->b>> ^:m [] 1 #_ 2]  | ["a/b","<Atom@1f: #<a->b>>",[],1]
          """)
  void reads_what_clojure_prints(String edn, String json) {
    assertEquals(json, Values.json(EdnParser.parseOne(edn)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[1)",
        "{:a}",
        "\"a",
        "\"\\q\"",
        "\"\\u12\"",
        "#",
        "# 1",
        "#:a 1",
        "#<a",
        "1 2"
      })
  void refuses_anything_else(String edn) {
    assertTrue(
        assertThrows(IllegalArgumentException.class, () -> EdnParser.parseOne(edn))
            .getMessage()
            .startsWith("not EDN: "));
  }

  @Test
  void numbers_tags_and_entries_have_limits() {
    for (String edn :
        List.of("1".repeat(1_001), "#a ".repeat(9_000), '"' + "a".repeat(21_000_000))) {
      Text text = new Text(new ByteArrayInputStream(edn.getBytes(UTF_8)));
      assertTrue(
          assertThrows(IllegalArgumentException.class, () -> new EdnParser().parse(text))
              .getMessage()
              .startsWith("too large: "));
    }
  }

  @Test
  void entries_may_arrive_in_any_pieces() throws IOException {
    StringBuilder file = new StringBuilder();
    for (int i = 0; i < 10_000; i++) {
      file.append("{:index %d, :name :k%d, :text \"é\\t%d\"} ; %d\n".formatted(i, i, i, i));
    }
    InputStream trickle =
        new ByteArrayInputStream(file.toString().getBytes(UTF_8)) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            return super.read(into, offset, Math.min(length, 7));
          }
        };
    EdnEntries entries = new EdnEntries(new Text(trickle));

    for (long i = 0; i < 10_000; i++) {
      assertEquals(
          Optional.of(Map.of("index", i, "name", "k" + i, "text", "é\t" + i)), entries.next());
      assertEquals(i + 1, entries.line());
    }
    assertEquals(Optional.empty(), entries.next());
  }
}
