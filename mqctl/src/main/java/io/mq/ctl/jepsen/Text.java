package io.mq.ctl.jepsen;

import java.io.IOException;
import java.io.Reader;
import java.util.Optional;
import us.bpsm.edn.parser.Parseable;

/**
 * The characters of a file, with the number of the line and a limit for each entry.
 *
 * <p>Jepsen writes with Clojure's printer, which goes beyond EDN in error messages: {@code
 * #object[Socket 0x3f "..."]} has a hexadecimal number, and infinity is {@code ##Inf}. The parser
 * gets both as keywords.
 */
final class Text implements Parseable {

  private static final int MAX_ENTRY_CHARS = 20_000_000;
  private static final int NOTHING = -2;

  private enum Place {
    CODE,
    CHARACTER,
    STRING,
    ESCAPE,
    COMMENT
  }

  private final Reader in;
  private final char[] buffer;
  private int position;
  private int limit;
  private int unread = NOTHING;
  private int previous;
  private Place place = Place.CODE;
  private long line = 1;
  private int entryChars;
  private boolean hasEnded;

  Text(Reader in, int bufferChars) {
    this.in = in;
    this.buffer = new char[bufferChars];
  }

  void beginEntry() {
    entryChars = 0;
  }

  long line() {
    return line;
  }

  /** Returns true if the end of the file has been read. */
  boolean hasEnded() {
    return hasEnded;
  }

  private int peek() throws IOException {
    if (position == limit) {
      position = 0;
      limit = Math.max(0, in.read(buffer));
    }
    return limit == 0 ? END_OF_INPUT : buffer[position];
  }

  private int take() throws IOException {
    int c = peek();
    if (c == END_OF_INPUT) {
      hasEnded = true;
      return c;
    }
    if (++entryChars > MAX_ENTRY_CHARS) {
      throw new IllegalArgumentException(
          "too large: an entry may have " + MAX_ENTRY_CHARS + " characters");
    }
    position++;
    line += previous == '\n' ? 1 : 0;
    previous = c;
    return c;
  }

  @Override
  public int read() throws IOException {
    int c = unread;
    if (c != NOTHING) {
      unread = NOTHING;
      return c;
    }
    int before = previous;
    c = take();
    if (place == Place.CODE && c == '0' && before == ' ' && peek() == 'x') {
      return ':';
    }
    if (place == Place.CODE && c == '#' && peek() == '#') {
      take();
      return ':';
    }
    place =
        switch (place) {
          case CODE ->
              c == '"'
                  ? Place.STRING
                  : c == ';' ? Place.COMMENT : c == '\\' ? Place.CHARACTER : place;
          case CHARACTER -> Place.CODE;
          case STRING -> c == '"' ? Place.CODE : c == '\\' ? Place.ESCAPE : place;
          case ESCAPE -> Place.STRING;
          case COMMENT -> c == '\n' ? Place.CODE : place;
        };
    return c;
  }

  @Override
  public void unread(int c) {
    unread = c;
  }

  /** Returns the next character that is no space, comma or comment, and leaves it unread. */
  int skipBlanks() throws IOException {
    int c = read();
    while (c != END_OF_INPUT && (place == Place.COMMENT || c == ',' || Character.isWhitespace(c))) {
      beginEntry();
      c = read();
    }
    unread(c);
    return c;
  }

  /** Returns the next line as it is. */
  Optional<String> readLine() throws IOException {
    beginEntry();
    StringBuilder text = new StringBuilder();
    for (int c = take(); c != '\n' && c != END_OF_INPUT; c = take()) {
      text.append((char) c);
    }
    return hasEnded && text.isEmpty() ? Optional.empty() : Optional.of(text.toString());
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
