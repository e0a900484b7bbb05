package io.mq.ctl.cli.shell;

import io.mq.ctl.cluster.script.Utf8Lines;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.regex.Pattern;
import org.jline.reader.LineReader;
import org.jline.reader.Widget;
import org.jline.reader.impl.LineReaderImpl;

/**
 * Enters pasted text line by line, as if it were typed, except that a tab stays a tab. JLine alone
 * would make one command of it all. A last line without its end waits at the prompt.
 */
final class Paste {

  private static final String END = "\u001b[201~";

  /** No terminal sends this sequence, so it can stand for "enter the next line". */
  private static final String NEXT = "\u001b[299~";

  private static final int MAX_CHARS = Utf8Lines.MAX_LINE_BYTES;
  private static final Pattern ANSWER = Pattern.compile("(?i)(y|yes|n|no)\n");

  private final LineReaderImpl reader;

  /** Each with its line feed, if it had one. The handler of Ctrl-C clears them. */
  private final Deque<String> lines = new ConcurrentLinkedDeque<>();

  Paste(LineReaderImpl reader) {
    this.reader = reader;
    reader.getWidgets().put(LineReader.BEGIN_PASTE, this::read);
    Widget next = this::enterNext;
    reader.getKeyMaps().values().forEach(keys -> keys.bind(next, NEXT));
  }

  private boolean read() {
    StringBuilder text = new StringBuilder();
    boolean isTooLong = false;
    while (text.indexOf(END, text.length() - END.length()) < 0) {
      int next = reader.readCharacter();
      if (next < 0) {
        return true;
      }
      text.appendCodePoint(next);
      if (text.length() > MAX_CHARS + END.length()) {
        isTooLong = true;
        text.delete(0, MAX_CHARS);
      }
    }
    if (isTooLong) {
      reader.printAbove("mqctl: ignored a paste of more than 8 MiB; save it, and use run FILE.");
      return true;
    }
    lines.addAll(split(text.substring(0, text.length() - END.length())));
    return enterNext();
  }

  /**
   * Terminals send each LF as a CR, so some of them turn CRLF into two. That looks like empty
   * lines, unless all lines end so.
   */
  static List<String> split(String text) {
    boolean isDoubled = text.endsWith("\r\r") && !text.replace("\r\r", "").contains("\r");
    String single = isDoubled ? text.replace("\r\r", "\r") : text.replace("\\\r\r", "\\\r");
    return List.of(single.replaceAll("\r\n?", "\n").split("(?<=\n)"));
  }

  private boolean enterNext() {
    String line = take().orElse("");
    reader.getBuffer().write(line.replace("\n", ""));
    if (line.endsWith("\n")) {
      reader.runMacro("\r" + NEXT);
    }
    return true;
  }

  /** Takes the next line that has not been entered yet. */
  Optional<String> take() {
    return Optional.ofNullable(lines.poll());
  }

  /** Takes the next line if it is a yes or a no. A question must not swallow a command. */
  Optional<String> takeAnswer() {
    return Optional.ofNullable(lines.peek()).filter(ANSWER.asMatchPredicate()).flatMap(_ -> take());
  }

  void discard() {
    lines.clear();
  }
}
