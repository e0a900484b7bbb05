package io.mq.ctl.jepsen;

import io.mq.shared.history.Entries;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import us.bpsm.edn.parser.Parseable;

/** Reads EDN maps one by one, also if one vector or list contains them all. */
final class EdnEntries implements Entries {

  private final Text text;
  private final EdnParser parser = new EdnParser();

  /** What ends the vector or list around the entries, or the end of the input. */
  private int end = Parseable.END_OF_INPUT;

  private boolean truncated;

  EdnEntries(Text text) throws IOException {
    this.text = text;
    int first = text.skipBlanks();
    if (first == '[' || first == '(') {
      end = text.read() == '[' ? ']' : ')';
    }
  }

  @Override
  public Optional<Map<?, ?>> next() throws IOException {
    text.beginEntry();
    if (text.skipBlanks() == end) {
      text.read();
      end = Parseable.END_OF_INPUT;
      if (text.skipBlanks() != end) {
        throw new IllegalArgumentException("the history has ended, but the file has more text");
      }
      return Optional.empty();
    }
    Object entry;
    try {
      entry = parser.parse(text);
    } catch (IllegalArgumentException e) {
      if (!text.hasEnded()) {
        throw e;
      }
      truncated = true;
      return Optional.empty();
    }
    return Optional.of(Entries.asMap(entry));
  }

  @Override
  public long line() {
    return text.line();
  }

  @Override
  public boolean truncated() {
    return truncated;
  }
}
