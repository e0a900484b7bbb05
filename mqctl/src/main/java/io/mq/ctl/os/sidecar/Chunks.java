package io.mq.ctl.os.sidecar;

import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Passes on the data of a chunked HTTP body, without the sizes and the trailers. */
final class Chunks implements Consumer<String> {

  private static final Pattern SIZE = Pattern.compile("[0-9a-fA-F]{1,15}");
  private static final int MAX_LINE = 16;

  private final Consumer<String> next;
  private final StringBuilder line = new StringBuilder();
  private long missingBytes;
  private boolean hasEnded;

  Chunks(Consumer<String> next) {
    this.next = next;
  }

  /** Takes the next bytes, one in each character. */
  @Override
  public void accept(String data) {
    int from = 0;
    while (from < data.length() && !hasEnded) {
      if (missingBytes > 0) {
        int count = (int) Math.min(missingBytes, data.length() - from);
        next.accept(data.substring(from, from + count));
        missingBytes -= count;
        from += count;
      } else {
        addToLine(data.charAt(from++));
      }
    }
  }

  private void addToLine(char c) {
    if (c == '\n') {
      Matcher size = SIZE.matcher(line);
      if (size.lookingAt()) {
        missingBytes = Long.parseLong(size.group(), 16);
        hasEnded = missingBytes == 0;
      }
      line.setLength(0);
    } else if (line.length() < MAX_LINE) {
      line.append(c);
    }
  }
}
