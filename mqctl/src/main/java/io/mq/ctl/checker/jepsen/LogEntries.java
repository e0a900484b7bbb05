package io.mq.ctl.checker.jepsen;

import io.mq.shared.history.Entries;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the operations in Jepsen's log or in its {@code history.txt}, such as {@code INFO
 * jepsen.util - 2 :ok :cas [3 0]}, and skips all other lines.
 */
final class LogEntries implements Entries {

  private static final String PROCESS =
      "^(?:.{0,200}jepsen\\.(?:util|print):? +(?:- +)?)?:?(\\d+|nemesis)\\s+:";

  static final Pattern OPERATION =
      Pattern.compile(PROCESS + "(invoke|ok|fail|info)\\s+:?(\\S+)\\s*", Pattern.MULTILINE);

  /** Skipping a damaged line that begins like an operation could hide a violation. */
  private static final Pattern BEGINNING = Pattern.compile(PROCESS);

  private final Text text;
  private final EdnParser parser = new EdnParser();
  private long lineNumber;
  private boolean truncated;

  LogEntries(Text text) {
    this.text = text;
  }

  @Override
  public Optional<Map<?, ?>> next() throws IOException {
    for (Optional<String> line = readLine(); line.isPresent(); line = readLine()) {
      Matcher parts = OPERATION.matcher(line.get());
      if (BEGINNING.matcher(line.get()).lookingAt()) {
        try {
          if (!parts.lookingAt()) {
            throw new IllegalArgumentException(
                "an operation needs :invoke, :ok, :fail or :info, and then its name");
          }
          return Optional.of(entry(parts, line.get().substring(parts.end()).strip()));
        } catch (IllegalArgumentException e) {
          if (!text.hasEnded()) {
            throw e;
          }
          truncated = true;
        }
      }
    }
    return Optional.empty();
  }

  private Optional<String> readLine() throws IOException {
    lineNumber = text.nextLine();
    return text.readLine();
  }

  private Map<?, ?> entry(Matcher parts, String rest) throws IOException {
    Map<String, Object> entry = new HashMap<>();
    entry.put("process", parts.group(1));
    entry.put("type", parts.group(2));
    entry.put("f", parts.group(3));
    if (parts.group(1).equals("nemesis")) {
      entry.put("value", rest);
    } else if (parts.group(2).equals("invoke") || parts.group(2).equals("ok")) {
      entry.put("value", parser.parse(new Text(rest)));
    }
    return entry;
  }

  @Override
  public long line() {
    return lineNumber;
  }

  @Override
  public boolean truncated() {
    return truncated;
  }
}
