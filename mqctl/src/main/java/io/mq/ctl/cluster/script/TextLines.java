package io.mq.ctl.cluster.script;

import io.mq.ctl.cluster.script.LineReader.Line;
import io.mq.shared.text.UserText;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Reads lines from a file or pipe. A line that ends in a backslash continues on the next. */
public final class TextLines implements LineReader {

  /** Each costs a scan of its line. */
  private static final int MAX_QUOTED_RETURNS = 100;

  private final Utf8Lines in;
  private final String name;

  /** Text up to a line feed, which is several lines in a file whose lines end in CR. */
  private String block = "";

  private int position;
  private boolean endsAtReturns;
  private int number;

  /**
   * Creates a reader.
   *
   * @param name the file's name, for the places of the lines; empty for none
   */
  public TextLines(InputStream in, String name) throws IOException {
    this.in = new Utf8Lines(UserText.unmarked(in), name.isEmpty() ? "stdin" : name);
    this.name = name;
  }

  @Override
  public Optional<Line> next() throws IOException {
    Optional<String> part = nextPart();
    if (part.isEmpty()) {
      return Optional.empty();
    }
    boolean isComment = part.get().stripLeading().startsWith("#");
    String place = name.isEmpty() ? "" : name + ":" + number;
    StringBuilder text = new StringBuilder();
    while (part.isPresent() && continues(part.get())) {
      text.append(part.get(), 0, part.get().length() - 1);
      if (text.length() > Utf8Lines.MAX_LINE_BYTES) {
        throw in.tooLong();
      }
      part = nextPart();
      if (isComment
          && part.filter(next -> !next.isBlank() && !next.strip().startsWith("#")).isPresent()) {
        throw in.invalid(
            "would not run, because the comment above it ends in a backslash; remove that");
      }
    }
    return Optional.of(new Line(place, text.append(part.orElse("")).toString()));
  }

  private Optional<String> nextPart() throws IOException {
    if (position >= block.length()) {
      Optional<String> read = in.next();
      if (read.isEmpty()) {
        return read;
      }
      block = read.get();
      position = 0;
      endsAtReturns = in.isAtEnd();
    }
    number++;
    int start = position;
    int end = endOfPart();
    position = end + 1;
    return Optional.of(block.substring(start, end));
  }

  /**
   * A carriage return ends a comment, and the lines of a file without line feeds. In quotes it is
   * text, and elsewhere a space, as programs that paste values into commands have relied on.
   */
  private int endOfPart() {
    int end = block.indexOf('\r', position);
    for (int tries = 0; end >= 0 && tries < MAX_QUOTED_RETURNS; tries++) {
      String part = block.substring(position, end);
      Words.Scan scan = Words.scan(part);
      endsAtReturns |= scan.comment() < part.length() || part.stripLeading().startsWith("say ");
      if (endsAtReturns && (scan.openQuote().isEmpty() || part.stripLeading().startsWith("say "))) {
        return end;
      }
      end = block.indexOf('\r', end + 1);
    }
    return block.length();
  }

  /** Two backslashes are an escaped one, and continue nothing. */
  private static boolean continues(String line) {
    int end = line.length();
    while (end > 0 && line.charAt(end - 1) == '\\') {
      end--;
    }
    return (line.length() - end) % 2 == 1;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
