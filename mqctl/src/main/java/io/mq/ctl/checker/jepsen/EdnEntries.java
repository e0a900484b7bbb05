package io.mq.ctl.checker.jepsen;

import io.mq.shared.history.Entries;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads EDN maps one by one, also if one vector or list contains them all. */
final class EdnEntries implements Entries {

  private static final Pattern TYPE = Pattern.compile(":type[\\s,]+:(invoke|ok|fail|info)\\b");

  private final Text text;
  private final EdnParser parser = new EdnParser();

  /** What ends the vector or list around the entries, or the end of the input. */
  private int end = Text.END;

  private long line = 1;
  private boolean truncated;

  EdnEntries(Text text) throws IOException {
    this.text = text;
    int first = EdnParser.skipBlanks(text);
    if (first == '[' || first == '(') {
      end = text.read() == '[' ? ']' : ')';
    }
  }

  @Override
  public Optional<Map<?, ?>> next() throws IOException {
    Object entry = EdnParser.Nothing.DISCARDED;
    while (entry == EdnParser.Nothing.DISCARDED) {
      text.beginEntry();
      if (EdnParser.skipBlanks(text) == end) {
        return finish();
      }
      int from = text.position();
      line = text.nextLine();
      try {
        entry = parser.parseForm(text);
      } catch (IllegalArgumentException e) {
        if (!text.hasEnded()) {
          throw e;
        }
        if (hasMoreEntries(text.since(from))) {
          throw new IllegalArgumentException(
              "not EDN: a quote or bracket of this entry is not closed before the next entry", e);
        }
        truncated = true;
        return Optional.empty();
      }
    }
    return Optional.of(Entries.asMap(entry));
  }

  private Optional<Map<?, ?>> finish() throws IOException {
    text.read();
    end = Text.END;
    if (EdnParser.skipBlanks(text) != end) {
      line = text.nextLine();
      throw new IllegalArgumentException("the history has ended, but the file has more text");
    }
    return Optional.empty();
  }

  /** Tells an entry that has swallowed the rest of the file from a last one that was cut off. */
  private static boolean hasMoreEntries(String unfinished) {
    return TYPE.matcher(unfinished).results().limit(2).count() == 2
        || EdnParser.OPERATION_LINE.matcher(unfinished).find();
  }

  /** Returns the line on which the last entry began. */
  @Override
  public long line() {
    return line;
  }

  @Override
  public boolean truncated() {
    return truncated;
  }
}
