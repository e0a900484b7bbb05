package io.mq.ctl.e2e;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.shared.json.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * One case of {@link WaysOut}, and what the law expects of it.
 *
 * @param patience how many messages, or bytes, a reader takes before it stops or dies
 */
record WayOutCase(
    Way way, Reader reader, Link link, boolean isOrdered, List<Message> messages, int patience) {

  /**
   * The handler of {@code --exec}. It notes what it sees, and fails for a message with "bad". It
   * prints as careless programs do: it opens its output again, and ignores the errors of a write.
   */
  private static final String HANDLER =
      "cat > job; cat job >> seen; ! grep -q bad job && { cat job > /dev/stdout; echo; true; }";

  private static final int BATCH = 3;

  enum Verb {
    GET,
    PEEK,
    CONSUME,
    EXEC
  }

  record Way(Verb verb, String format, int batch) {}

  enum Reader {
    FILE,
    FULL_DISK,
    READS_ALL,
    IS_ALREADY_DEAD,
    BUFFERS_AND_DIES,
    DIES_WITHIN_A_MESSAGE,
    STOPS_FOR_A_WHILE,
    STOPS_UNTIL_CTRL_C
  }

  /** What connects mqctl to a reader that is a program. */
  enum Link {
    PIPE,
    SOCKET,
    PIPE_OF_MACOS,
    SOCKET_OF_MACOS
  }

  /**
   * A message that no other of its case equals.
   *
   * @param body has one character for each byte
   */
  record Message(String body, String group) {

    byte[] bytes() {
      return body.getBytes(ISO_8859_1);
    }

    boolean isText() {
      return Arrays.equals(bytes(), new String(bytes(), UTF_8).getBytes(UTF_8));
    }

    @Override
    public String toString() {
      return Json.quote(body.substring(0, Math.min(body.length(), 20)));
    }
  }

  private static final List<String> TEXTS =
      List.of(
          "order",
          "bad",
          "größe 😀",
          "one\ntwo",
          "ends with line feeds\n\n",
          "\n  indented\n",
          "crlf\r\n",
          "tab\t\\n \\",
          "\u001b[31m\0\u007f",
          "\u0085\u2028\ufeff",
          "\ufffd",
          "\n---\n# yaml: ",
          "x".repeat(70_000));

  private static final List<String> BINARIES = List.of("\u00ff\u00fe", "\u0089PNG\r\n\u001a\n\0");

  /** Texts that a format could take for a part of itself. */
  private static final List<String> BARE = List.of("", "messages", "null", "~", " ");

  /** Returns each way with each reader. The seed chooses the rest. */
  static List<WayOutCase> generate(long seed) {
    List<Way> ways = new ArrayList<>();
    for (Verb verb : List.of(Verb.GET, Verb.PEEK, Verb.CONSUME)) {
      for (String format : List.of("table", "json", "yaml", "tsv")) {
        ways.add(new Way(verb, format, 1));
      }
    }
    ways.add(new Way(Verb.GET, "table", BATCH));
    ways.add(new Way(Verb.CONSUME, "table", BATCH));
    ways.add(new Way(Verb.EXEC, "table", 1));
    Random random = new Random(seed);
    List<WayOutCase> cases = new ArrayList<>();
    for (Way way : ways) {
      for (Reader reader : Reader.values()) {
        for (Link link : links(way, reader, random)) {
          int patience = 1 + random.nextInt(reader == Reader.DIES_WITHIN_A_MESSAGE ? 80 : 8);
          boolean isOrdered = random.nextInt(3) == 0;
          cases.add(new WayOutCase(way, reader, link, isOrdered, messages(random), patience));
        }
      }
    }
    return cases;
  }

  /** The plain ways get all links, and the others one. */
  private static List<Link> links(Way way, Reader reader, Random random) {
    List<Link> all = List.of(Link.PIPE, Link.SOCKET, Link.PIPE_OF_MACOS);
    List<Link> one = List.of(all.get(random.nextInt(all.size())));
    boolean isPlain = way.format.equals("table") && way.batch == 1 && way.verb != Verb.PEEK;
    return switch (reader) {
      case FILE, FULL_DISK -> List.of(Link.PIPE);
      // mqctl gives such a reader two more seconds.
      case STOPS_UNTIL_CTRL_C -> isPlain ? one : List.of();
      case BUFFERS_AND_DIES ->
          isPlain && way.verb != Verb.EXEC ? List.of(Link.values()) : isPlain ? all : one;
      case READS_ALL, IS_ALREADY_DEAD, DIES_WITHIN_A_MESSAGE, STOPS_FOR_A_WHILE ->
          isPlain ? all : one;
    };
  }

  private static List<Message> messages(Random random) {
    List<String> bodies = new ArrayList<>();
    bodies.add(BARE.get(random.nextInt(BARE.size())));
    for (int i = 0; i < 11; i++) {
      String body =
          random.nextInt(6) == 0
              ? BINARIES.get(random.nextInt(BINARIES.size()))
              : asBytes(TEXTS.get(random.nextInt(TEXTS.size())));
      // Some awkward characters matter only at the start, and others only at the end.
      bodies.add(random.nextBoolean() ? "<" + i + ">" + body : body + "<" + i + ">");
    }
    Collections.shuffle(bodies, random);
    List<Message> messages = new ArrayList<>(List.of(new Message("first", "of its own")));
    bodies.forEach(body -> messages.add(new Message(body, "g" + random.nextInt(4))));
    return messages;
  }

  private static String asBytes(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  List<String> command(String topic) {
    List<String> words = new ArrayList<>();
    words.addAll(
        switch (way.verb) {
          case GET -> List.of("get", topic, "-n", "100");
          case PEEK -> List.of("peek", topic, "-n", "100");
          case CONSUME -> List.of("consume", topic, "-n", "" + due().size());
          case EXEC -> List.of("consume", topic, "-n", "" + due().size(), "--exec", HANDLER);
        });
    words.addAll(List.of("-o", way.format, "--timeout", "2m"));
    if (way.batch > 1) {
      words.addAll(List.of("--batch", "" + way.batch));
    }
    return words;
  }

  /** Returns whether this way can hand a message over. */
  boolean takes(Message message) {
    return way.verb == Verb.EXEC
        ? !message.body.contains("bad")
        : way.format.equals("table") || message.isText();
  }

  /** Returns what a healthy reader must get: all that only an order may keep from it. */
  List<Message> due() {
    Set<String> blocked = new HashSet<>();
    List<Message> due = new ArrayList<>();
    for (Message message : messages) {
      if (takes(message) && !blocked.contains(message.group)) {
        due.add(message);
      } else if (isOrdered && way.verb != Verb.PEEK) {
        blocked.add(message.group);
      }
    }
    return due;
  }

  /** Returns how many messages the user has asked to be in the pipe at once. */
  int atOnce() {
    return way.verb == Verb.GET && !way.format.equals("table") ? messages.size() : way.batch;
  }

  /** Returns the bodies that a program finds in an output, which may be cut off. */
  List<String> parse(byte[] output) throws IOException {
    if (way.format.equals("table")) {
      return parseLines(new String(output, ISO_8859_1));
    }
    String text = new String(output, UTF_8);
    String whole = text.substring(0, text.lastIndexOf('\n') + 1);
    List<String> texts = new ArrayList<>();
    switch (way.format) {
      case "json" -> {
        for (String line : whole.lines().toList()) {
          texts.addAll(Json.parse(line).texts("messages"));
        }
      }
      case "tsv" -> whole.lines().skip(1).map(WayOutCase::unescape).forEach(texts::add);
      default -> parseYaml(whole, texts);
    }
    return texts.stream().map(WayOutCase::asBytes).toList();
  }

  /** A message may contain line feeds, so this looks for the longest that fits. */
  private List<String> parseLines(String output) {
    List<String> found = new ArrayList<>();
    String rest = output;
    while (true) {
      String start = rest;
      Optional<String> next =
          messages.stream()
              .map(Message::body)
              .filter(body -> start.startsWith(body + "\n"))
              .reduce((one, other) -> one.length() > other.length() ? one : other);
      if (next.isEmpty()) {
        return found;
      }
      found.add(next.get());
      rest = rest.substring(next.get().length() + 1);
    }
  }

  private static void parseYaml(String output, List<String> texts) {
    try {
      for (Object document : new Yaml().loadAll(output)) {
        if (document instanceof Map<?, ?> map && map.get("messages") instanceof List<?> list) {
          list.forEach(each -> texts.add(each instanceof String text ? text : "no text: " + each));
        }
      }
    } catch (YAMLException e) {
      // The reader has died within this document, or it is invalid. Either way, it has not arrived.
    }
  }

  private static String unescape(String cell) {
    Map<String, String> escapes = Map.of("t", "\t", "n", "\n", "r", "\r", "\\", "\\");
    return Pattern.compile("\\\\([tnr\\\\])")
        .matcher(cell)
        .replaceAll(match -> Matcher.quoteReplacement(escapes.get(match.group(1))));
  }

  @Override
  public String toString() {
    return "%s -o %s --batch %d, %s after %d, %s%s"
        .formatted(
            way.verb,
            way.format,
            way.batch,
            reader,
            patience,
            link,
            isOrdered
                ? messages.stream()
                    .map(Message::group)
                    .collect(Collectors.joining(",", ", groups ", ""))
                : "");
  }
}
