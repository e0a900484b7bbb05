package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.script.Utf8Lines;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.client.PutSeries;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code mqctl put}. */
@Command(
    name = "put",
    description = {
      "Append messages to a topic, each exactly once",
      "",
      "Succeeds once the messages are on the disks of a majority."
    },
    footer = {
      "  mqctl put orders hello",
      "  seq 100 | mqctl put orders -        one message per line",
      "  mqctl put orders --file order.json  the whole file as one message",
      "  mqctl put orders hello --delay 5m --attribute color=blue"
    })
public final class PutCommand extends ClientCommand {

  private static final String STDIN = "-";

  /** Limits of the lines that are read ahead, well below what a session buffers. */
  private static final int BATCH = 8192;

  private static final int BATCH_CHARS = 2 << 20;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic")
  String topic;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "MESSAGE",
      description = "Messages; a single - reads one message per line from stdin")
  List<String> messages = List.of();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Put this whole file as one message; - for all of stdin")
  Path file;

  @Option(
      names = "--delay",
      paramLabel = "TIME",
      description = "Deliver the messages after this time (default: that of the topic)")
  TimeSpan delay;

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "Group of the messages; needs a topic with --order group")
  String group;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "Deduplication id of a single message; needs a topic with --deduplicate")
  String id;

  @Option(
      names = "--attribute",
      paramLabel = "NAME=VALUE",
      description = "Attribute of the messages; may be repeated")
  List<String> attributes;

  @Option(names = "--literal", description = "Put a single - as that text instead of reading stdin")
  boolean literal;

  private long count;

  /** Rejects a line that has both messages and a file, or neither. */
  public void checkSource() {
    if (file == null && messages.isEmpty()) {
      throw new MissingParameterException(
          spec.commandLine(),
          spec.positionalParameters().getLast(),
          "Missing required parameter: 'MESSAGE'");
    }
    if (file != null && !messages.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "give either messages or --file, not both");
    }
  }

  /**
   * A leader that is cut off cannot open a session, and would never get the message. A stream of
   * lines needs one, to have many puts under way in order.
   */
  @Override
  boolean needsSession() {
    return readsLines();
  }

  @Override
  boolean showsAttempts() {
    return true;
  }

  private boolean readsLines() {
    return !literal && messages.equals(List.of(STDIN));
  }

  @Override
  ExitCode run(MqSession session) throws IOException {
    boolean readsStdin = readsLines();
    if (id != null && (messages.size() > 1 || readsStdin)) {
      throw ClusterException.usage("--id requires a single message.");
    }
    count = 0;
    endWait(); // Stdin may take any time.
    try {
      if (readsStdin) {
        putLines(session);
      } else {
        List<String> batch = file == null ? messages : List.of(readFile());
        beginRequest();
        findLeader(session);
        change(() -> put(session, batch));
      }
    } catch (RequestException | IOException e) {
      if (count > 0 && !(e instanceof RequestException && Thread.currentThread().isInterrupted())) {
        warn("put " + count(count, "message") + " before the failure.");
      }
      if (e instanceof Utf8Lines.InvalidLineException && context().terminals().in()) {
        warn(e.getMessage() + ". All further lines are ignored; end them with Ctrl-D.");
        skipInput();
        return ExitCode.USAGE;
      }
      throw e;
    }
    if (isTable()) {
      note("Put " + count(count, "message") + ".");
    } else {
      printer().record(Json.object("topic", topic, "count", count));
    }
    return ExitCode.OK;
  }

  @Override
  protected String unconfirmed() {
    return count == 0
        ? "the put was not confirmed, and may still be stored."
        : "the messages after those were not confirmed, and some may still be stored.";
  }

  @Override
  String afterInterrupt(boolean mayTakeEffect) {
    return (count == 0 ? "" : "put " + count(count, "message") + ", but ")
        + (mayTakeEffect
            ? unconfirmed()
            : "nothing " + (count == 0 ? "" : "more ") + "was stored.");
  }

  @Override
  protected String unanswered() {
    return silence() + ", so nothing " + (count == 0 ? "" : "more ") + "was stored.";
  }

  /**
   * The rest of a paste would otherwise reach a shell, which would run the messages as commands.
   */
  private void skipInput() throws IOException {
    while (true) {
      try {
        context().in().transferTo(OutputStream.nullOutputStream());
        return;
      } catch (Utf8Lines.InvalidLineException e) {
        // Another long line.
      }
    }
  }

  private String readFile() throws IOException {
    boolean isStdin = file.toString().equals(STDIN);
    String name = isStdin ? "stdin" : file.toString();
    byte[] bytes;
    try (InputStream opened = isStdin ? null : Files.newInputStream(requireFile(file))) {
      bytes = (isStdin ? context().in() : opened).readNBytes(Utf8Lines.MAX_LINE_BYTES + 1);
    }
    if (bytes.length > Utf8Lines.MAX_LINE_BYTES) {
      throw ClusterException.usage(name + " has more than 8 MiB, which no node accepts; split it.");
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw ClusterException.usage(
          name + " is not UTF-8; convert it with iconv, or encode it with base64.");
    }
  }

  /** Puts lines that arrive together in few requests. */
  private void putLines(MqSession session) throws IOException {
    Utf8Lines in = new Utf8Lines(context().in(), "stdin");
    List<String> lines = new ArrayList<>();
    int chars = 0;
    try {
      for (Optional<String> line = in.next(); line.isPresent(); line = in.next()) {
        lines.add(line.get());
        chars += line.get().length();
        if (lines.size() == BATCH || chars >= BATCH_CHARS || !in.isReady()) {
          putInOrder(session, lines);
          lines.clear();
          chars = 0;
        }
      }
    } catch (Utf8Lines.InvalidLineException e) {
      putInOrder(session, lines); // So that the user can continue at the line that the error names.
      throw e;
    }
    putInOrder(session, lines);
  }

  /** Splits at the first equals sign. Picocli would give quotes a meaning. */
  private Map<String, String> attributes() {
    Map<String, String> split = new LinkedHashMap<>();
    for (String attribute : attributes) {
      int equals = attribute.indexOf('=');
      if (equals < 0) {
        throw ClusterException.usage("--attribute must be NAME=VALUE; got " + attribute + ".");
      }
      String name = attribute.substring(0, equals);
      if (split.put(name, attribute.substring(equals + 1)) != null) {
        throw ClusterException.usage("--attribute " + name + " is repeated; give each name once.");
      }
    }
    return split;
  }

  private Map<String, Object> options() {
    Map<String, Object> options = new LinkedHashMap<>();
    options.put("delayMillis", delay == null ? null : delay.millis());
    options.put("group", group);
    options.put("deduplicationId", id);
    options.put("attributes", attributes == null ? null : attributes());
    options.values().removeIf(value -> value == null);
    return options;
  }

  /** Puts lines up to the first that fails, so that the user can continue there. */
  private void putInOrder(MqSession session, List<String> lines) {
    beginRequest();
    change(() -> putSeries(session, lines));
    endWait();
  }

  private void putSeries(MqSession session, List<String> lines) {
    int done = 0;
    while (lines.size() - done > 1
        && cluster().state().runsMqnode()
        && !Thread.currentThread().isInterrupted()) {
      PutSeries.End end =
          PutSeries.put(session, topic, lines.subList(done, lines.size()), options());
      done += end.count();
      count += end.count();
      // The timeout is for each line, but this one may have used it up behind the others.
      if (end.count() == 0 || !(end.outcome() instanceof Outcome.Refused)) {
        RequestException.require(topic, end.outcome());
      }
    }
    put(session, lines.subList(done, lines.size()));
  }

  private void put(MqSession session, List<String> batch) {
    Map<String, Object> options = options();
    if (batch.size() > 1 && options.isEmpty() && cluster().state().runsMqnode()) {
      RequestException.require(topic, session.putAll(topic, batch));
      count += batch.size();
      return;
    }
    for (String message : batch) {
      RequestException.require(topic, session.put(topic, message, options));
      count++;
    }
  }
}
