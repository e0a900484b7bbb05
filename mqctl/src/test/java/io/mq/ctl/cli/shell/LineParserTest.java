package io.mq.ctl.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.jline.reader.CompletingParsedLine;
import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser.ParseContext;
import org.junit.jupiter.api.Test;

class LineParserTest {

  private final LineParser parser = new LineParser();

  /** Parses a line with the cursor at the bar. */
  private CompletingParsedLine at(String line) {
    int cursor = line.indexOf('|');
    String text = line.replace("|", "");
    return (CompletingParsedLine) parser.parse(text, cursor, ParseContext.COMPLETE);
  }

  @Test
  void finds_the_word_at_the_cursor() {
    ParsedLine typed = at("kill n|");
    assertEquals(List.of("kill", "n"), typed.words());
    assertEquals("n", typed.word());
    assertEquals(1, typed.wordCursor());

    assertEquals(List.of("kill", ""), at("kill |").words());
    assertEquals(List.of("kill"), at("ki|ll n1").words());
    assertEquals(2, at("ki|ll n1").wordCursor());
    assertEquals(4, at("ki|ll n1").rawWordLength());
  }

  @Test
  void open_quote_or_trailing_backslash_continues_the_line() {
    for (String line : List.of("put t \"first", "put t 'first", "put t first \\")) {
      assertThrows(
          EOFError.class, () -> parser.parse(line, line.length(), ParseContext.ACCEPT_LINE), line);
    }
    String whole = "put t \"first\nsecond\" # it's a comment";
    assertEquals(
        List.of("put", "t", "first\nsecond", ""),
        parser.parse(whole, whole.length(), ParseContext.ACCEPT_LINE).words());
  }

  @Test
  void a_backslash_at_the_end_of_a_line_is_kept_in_single_quotes() {
    assertEquals("put t ab \"cd\"", LineParser.joined("put t a\\\nb \"c\\\nd\""));
    for (String kept : List.of("put t 'a\\\nb'", "put t \"a\\\\\nb\"")) {
      assertEquals(kept, LineParser.joined(kept));
    }
  }

  @Test
  void completed_words_are_quoted_if_needed() {
    assertEquals("orders", at("get o|").escape("orders", true));
    assertEquals("\"two words\"", at("get t|").escape("two words", true));
    assertEquals("\"say \\\"hi\\\"\"", at("get s|").escape("say \"hi\"", true));
    assertEquals("'two words'", at("get 'tw|").escape("two words", true));
    assertEquals("\"orders\"", at("get \"o|").escape("orders", true));
  }
}
