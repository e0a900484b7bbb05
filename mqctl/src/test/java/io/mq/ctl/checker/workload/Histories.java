package io.mq.ctl.checker.workload;

import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses histories from diagrams with one line per operation and time from left to right:
 *
 * <pre>
 * c1 put m1   |--|
 * c2 get m1      |---|
 * c3 get         |-----?
 * c4 get -           |--|
 * </pre>
 *
 * The second bar is the return; {@code ?} is an unknown outcome and {@code x} a refusal. {@code get
 * -} found the topic empty. Commas separate the values of sets and of compare-and-set. A column is
 * a millisecond; events in one column happen from top to bottom.
 */
final class Histories {

  private static final String TOPIC = "orders";

  private Histories() {}

  /** Returns the operations of a diagram, in the order of their calls. */
  static List<Operation> draw(String picture) {
    List<String> lines = picture.lines().filter(line -> !line.isBlank()).toList();
    List<Operation> operations = new ArrayList<>();
    for (int row = 0; row < lines.size(); row++) {
      String line = lines.get(row);
      int call = line.indexOf('|');
      String[] words = line.substring(0, call).trim().split(" +", -1);
      int end = line.stripTrailing().length() - 1;
      Outcome outcome =
          switch (line.charAt(end)) {
            case '|' -> Outcome.OK;
            case 'x' -> Outcome.FAIL;
            default -> Outcome.UNKNOWN;
          };
      Object value = words.length < 3 || words[2].equals("-") ? null : value(words[1], words[2]);
      operations.add(
          operation(
              row,
              words[0],
              f(words[1]),
              value,
              outcome,
              (long) call * lines.size() + row,
              outcome == Outcome.UNKNOWN ? Operation.NEVER : (long) end * lines.size() + row,
              lines.size()));
    }
    operations.sort((a, b) -> Long.compare(a.callIndex(), b.callIndex()));
    return operations;
  }

  private static Object value(String word, String text) {
    if (word.equals("put") || word.equals("get")) {
      return text;
    }
    return text.contains(",") ? Values.ofWords(text.replace(',', ' ')) : Values.ofText(text);
  }

  private static String f(String word) {
    return switch (word) {
      case "put" -> "enqueue";
      case "get" -> "dequeue";
      case "create" -> "create-topic";
      case "final" -> "final-read";
      default -> word;
    };
  }

  /** Creates an operation whose times in milliseconds are its event indexes. */
  static Operation operation(
      int number,
      String process,
      Operation.Kind kind,
      Object value,
      Outcome outcome,
      long call,
      long end) {
    return operation(number, process, kind.toString(), value, outcome, call, end, 1);
  }

  private static Operation operation(
      int number,
      String process,
      String f,
      Object value,
      Outcome outcome,
      long call,
      long end,
      int perMilli) {
    boolean isArgument = List.of("enqueue", "write", "cas", "add").contains(f);
    return new Operation(
        number,
        process,
        f,
        TOPIC,
        isArgument ? value : f.equals("echo") ? TOPIC : null,
        isArgument ? null : value,
        outcome,
        call,
        call / perMilli * 1_000_000,
        end,
        end == Operation.NEVER ? end : end / perMilli * 1_000_000,
        null,
        0,
        null);
  }
}
