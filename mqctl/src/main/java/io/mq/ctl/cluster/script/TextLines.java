package io.mq.ctl.cluster.script;

import io.mq.ctl.cluster.script.LineReader.Line;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Reads lines from a file or pipe. A line that ends in a backslash continues on the next. */
public final class TextLines implements LineReader {

  /** Some editors on Windows begin a file with it. */
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private final Utf8Lines in;
  private final String name;

  /**
   * Creates a reader.
   *
   * @param name the file's name, for the places of the lines; empty for none
   */
  public TextLines(InputStream in, String name) {
    this.in = new Utf8Lines(in, name.isEmpty() ? "stdin" : name);
    this.name = name;
  }

  @Override
  public Optional<Line> next() throws IOException {
    Optional<String> part = in.next();
    if (part.isEmpty()) {
      return Optional.empty();
    }
    if (in.number() == 1 && part.get().startsWith(BYTE_ORDER_MARK)) {
      part = part.map(first -> first.substring(1));
    }
    String place = name.isEmpty() ? "" : name + ":" + in.number();
    StringBuilder text = new StringBuilder();
    while (part.isPresent() && continues(part.get())) {
      text.append(part.get(), 0, part.get().length() - 1);
      if (text.length() > Utf8Lines.MAX_LINE_BYTES) {
        throw in.tooLong();
      }
      part = in.next();
    }
    return Optional.of(new Line(place, text.append(part.orElse("")).toString()));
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
