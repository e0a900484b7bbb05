package io.mq.node.sim.plan;

import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringTokenizer;

/**
 * Something that a person does during a run, such as {@code 12.3s kill n2}.
 *
 * @param atNanos simulated time
 * @param arguments the words after the action
 */
public record Intervention(long atNanos, Action action, List<String> arguments) {

  /** What a person can do, with an example of its arguments. */
  public enum Action {
    KILL("kill", "n1"),
    POWER_LOSS("power-loss", "n1"),
    START("start", "n1"),
    PAUSE("pause", "n1 2s"),
    SLOW_DISK("slow-disk", "n1 2s"),
    ELECT("elect", "n1"),
    CUT("cut", "n1>n2"),
    DELAY("delay", "n1>n2 50ms"),
    DROP("drop", "n1>n2"),
    PARTITION("partition", "n1 n2 | n3"),
    HEAL("heal", ""),
    PUT("put", "text n1"),
    GET("get", "n1"),
    ADD("add", "n6"),
    PROMOTE("promote", "n6"),
    REMOVE("remove", "n1"),
    MOVE("move", "n1");

    private final String word;
    private final String example;

    Action(String word, String example) {
      this.word = word;
      this.example = example;
    }

    private boolean accepts(List<String> arguments) {
      if (this == PARTITION) {
        return Collections.frequency(arguments, "|") == 1
            && !arguments.getFirst().equals("|")
            && !arguments.getLast().equals("|")
            && arguments.stream().allMatch(word -> word.equals("|") || isNode(word));
      }
      List<String> wanted = words(example);
      boolean isRequest = this == PUT || this == GET;
      if (isRequest && arguments.size() == wanted.size() - 1) {
        wanted.removeLast(); // Without a node, the client asks any.
      }
      boolean fits = wanted.size() == arguments.size();
      for (int i = 0; i < wanted.size() && fits; i++) {
        String argument = arguments.get(i);
        fits =
            switch (wanted.get(i)) {
              case "text" -> true;
              case "2s", "50ms" -> isTime(argument);
              case "n1>n2" -> isLink(argument);
              default -> isNode(argument);
            };
      }
      return fits;
    }

    /** Only a dropped message may begin or end at a client. */
    private boolean isLink(String word) {
      List<String> ends = ends(word);
      return ends.size() == 2
          && word.equals(String.join(">", ends))
          && (this == DROP || ends.stream().allMatch(Intervention::isNode));
    }
  }

  /** Copies the list. */
  public Intervention {
    arguments = List.copyOf(arguments);
  }

  /**
   * Parses interventions separated by semicolons.
   *
   * @throws IllegalArgumentException naming the first one that is wrong
   */
  public static List<Intervention> parse(String text) {
    List<Intervention> all = new ArrayList<>();
    for (StringTokenizer parts = new StringTokenizer(text, ";"); parts.hasMoreTokens(); ) {
      List<String> words = words(parts.nextToken());
      if (!words.isEmpty()) {
        all.add(parse(words));
      }
    }
    return all;
  }

  private static Intervention parse(List<String> words) {
    String text = String.join(" ", words);
    if (words.size() < 2 || !isTime(words.getFirst())) {
      throw new IllegalArgumentException(
          "expected a time and an action, such as '12.3s kill n2'; got '" + text + "'");
    }
    Action action = Names.find(Action.values(), known -> known.word, words.get(1));
    List<String> arguments = words.subList(2, words.size());
    if (!action.accepts(arguments)) {
      String example = (action.word + " " + action.example).strip();
      throw new IllegalArgumentException("expected '" + example + "'; got '" + text + "'");
    }
    return new Intervention(nanos(words.getFirst()), action, arguments);
  }

  private static List<String> words(String text) {
    List<String> words = new ArrayList<>();
    for (StringTokenizer rest = new StringTokenizer(text); rest.hasMoreTokens(); ) {
      words.add(rest.nextToken());
    }
    return words;
  }

  private static List<String> ends(String link) {
    return words(link.replace('>', ' '));
  }

  private static boolean isNode(String word) {
    return NodeId.parse(word).isPresent();
  }

  private static boolean isTime(String word) {
    String number = word.endsWith("s") ? word.substring(0, word.length() - unit(word)) : "";
    return !number.isEmpty()
        && number.length() < 16
        && Character.isDigit(number.charAt(0))
        && number.indexOf('.') == number.lastIndexOf('.')
        && number.chars().allMatch(c -> Character.isDigit(c) || c == '.');
  }

  private static int unit(String time) {
    return time.endsWith("ms") ? 2 : 1;
  }

  /** Parses a time such as {@code 1.5s} or {@code 20ms} without rounding. */
  private static long nanos(String time) {
    String number = time.substring(0, time.length() - unit(time));
    int digits = time.endsWith("ms") ? 6 : 9;
    int point = number.indexOf('.') < 0 ? number.length() : number.indexOf('.');
    String fraction = number.substring(Math.min(point + 1, number.length())) + "0".repeat(digits);
    return Long.parseLong(number.substring(0, point) + fraction.substring(0, digits));
  }

  public NodeId node() {
    return NodeId.parse(arguments.getFirst()).orElseThrow();
  }

  /** Returns the highest node number that it names. */
  int highestNode() {
    return arguments.stream()
        .flatMap(word -> ends(word).stream())
        .flatMap(word -> NodeId.parse(word).stream())
        .mapToInt(NodeId::number)
        .max()
        .orElse(0);
  }

  /** Returns the last argument as a duration. */
  public long durationNanos() {
    return nanos(arguments.getLast());
  }

  /** Returns the action with its arguments, such as {@code kill n2}. */
  public String what() {
    return (action.word + " " + String.join(" ", arguments)).strip();
  }

  /** Returns the text that {@link #parse} reads. */
  public String describe() {
    String fraction = Long.toString(1_000_000_000 + atNanos % 1_000_000_000).substring(1);
    int end = fraction.length();
    while (end > 1 && fraction.charAt(end - 1) == '0') {
      end--;
    }
    return atNanos / 1_000_000_000 + "." + fraction.substring(0, end) + "s " + what();
  }
}
