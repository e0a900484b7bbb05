package io.mq.ctl.cli;

import io.mq.ctl.cluster.ClusterException;
import io.mq.ctl.cluster.Threads;
import io.mq.ctl.script.Utf8Lines;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.MqSession.LeasedBytes;
import io.mq.shared.client.MqSession.TopicInfo;
import io.mq.shared.client.Outcome;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands for topics and their messages. The class itself is {@code mqctl topic}. */
@Command(
    name = "topic",
    description = "Manage topics",
    footer = {"  mqctl topic create orders", "  mqctl topic list"})
final class TopicCommands extends CommandGroup {

  @Command(
      name = "create",
      description = "Create topics",
      footer = {
        "  mqctl topic create orders returns",
        "  mqctl topic create invoices --source orders",
        "  mqctl topic create jobs --dead-letters failed --max-deliveries 3"
      })
  static final class Create extends TopicSettingsCommand {
    @Override
    String apply(MqSession session, String topic, Map<String, Object> settings) {
      RequestException.require(topic, session.createTopic(topic, settings));
      return "Created topic " + topic + ".";
    }
  }

  @Command(
      name = "list",
      description = "List topics in the order of their creation",
      footer = {"  mqctl topic list", "  mqctl topic list -o tsv"})
  static final class ListTopics extends ClientCommand {
    @Override
    ExitCode run(MqSession session) {
      Table table = new Table("topic", "ready", "leased", "bytes");
      for (TopicInfo topic : RequestException.require(session.topics())) {
        table.add(topic.topic(), known(topic.ready()), known(topic.leased()), known(topic.bytes()));
      }
      printer().rows(table);
      return ExitCode.OK;
    }

    /** Returns null for a number that the node does not report. */
    private static Object known(long number) {
      return number < 0 ? null : number;
    }
  }

  @Command(
      name = "show",
      description = "Show the size and settings of a topic",
      footer = "  mqctl topic show orders")
  static final class Show extends ClientCommand {

    @Parameters(paramLabel = "TOPIC", description = "Topic")
    String topic;

    @Override
    ExitCode run(MqSession session) {
      TopicInfo info = RequestException.require(topic, session.topic(topic));
      Map<String, Object> record = new LinkedHashMap<>();
      record.put("topic", info.topic());
      record.put("ready", info.ready());
      record.put("leased", info.leased());
      record.put("delayed", info.delayed());
      record.put("bytes", info.bytes());
      record.put("next_message_id", info.nextMessageId());
      info.settings().forEach((name, value) -> record.put(snakeCase(name), value));
      printer().record(record);
      return ExitCode.OK;
    }

    private static String snakeCase(String name) {
      return name.replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT);
    }
  }

  @Command(
      name = "set",
      description = "Change settings of topics",
      footer = {"  mqctl topic set orders --ttl 24h", "  mqctl topic set orders --max-messages 0"})
  static final class SetTopic extends TopicSettingsCommand {
    @Override
    String apply(MqSession session, String topic, Map<String, Object> settings) {
      if (settings.isEmpty()) {
        throw ClusterException.usage("specify at least one setting, such as --ttl 24h.");
      }
      RequestException.require(topic, session.changeTopic(topic, settings));
      return "Changed topic " + topic + ".";
    }
  }

  @Command(
      name = "purge",
      description = "Remove all messages of topics",
      footer = "  mqctl topic purge orders")
  static final class Purge extends ClientCommand {

    @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "Topics to empty")
    List<String> topics;

    @Override
    ExitCode run(MqSession session) {
      for (String topic : topics) {
        long removed = RequestException.require(topic, session.purge(topic));
        note("Removed " + count(removed, "message") + " from " + topic + ".");
      }
      return ExitCode.OK;
    }
  }

  @Command(
      name = "redrive",
      description = "Move dead letters back to where they were put",
      footer = {"  mqctl topic redrive failed", "  mqctl topic redrive failed --to orders"})
  static final class Redrive extends ClientCommand {

    /** Messages in one request. More would hold up other clients. */
    private static final int BATCH = 1_000;

    @Parameters(paramLabel = "TOPIC", description = "Topic with the dead letters")
    String topic;

    @Option(names = "--to", paramLabel = "TOPIC", description = "Move them to this topic instead")
    String target;

    @Override
    ExitCode run(MqSession session) {
      long moved = 0;
      long last;
      do {
        last = RequestException.require(topic, session.redrive(topic, target, BATCH));
        moved += last;
      } while (last == BATCH);
      note("Moved " + count(moved, "message") + ".");
      return ExitCode.OK;
    }
  }

  @Command(
      name = "delete",
      description = "Delete topics with all their messages",
      footer = "  mqctl topic delete orders")
  static final class Delete extends ClientCommand {

    @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "Topics to delete")
    List<String> topics;

    @Override
    ExitCode run(MqSession session) {
      for (String topic : topics) {
        RequestException.require(topic, session.deleteTopic(topic));
        note("Deleted topic " + topic + ".");
      }
      return ExitCode.OK;
    }
  }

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
        "  mqctl put orders hello --delay 5m --attribute color=blue"
      })
  static final class Put extends ClientCommand {

    private static final String STDIN = "-";

    /** Limits of a request, well below what a node accepts. */
    private static final int BATCH = 256;

    private static final int BATCH_CHARS = 64 << 10;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic")
    String topic;

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "MESSAGE",
        description = "Messages; a single - reads one message per line from stdin")
    List<String> messages;

    @Option(
        names = "--delay",
        paramLabel = "TIME",
        description = "Deliver the messages after this time (default: that of the topic)")
    TimeSpan delay;

    @Option(names = "--group", paramLabel = "NAME", description = "Group of the messages")
    String group;

    @Option(
        names = "--id",
        paramLabel = "ID",
        description = "Deduplication id, for a single message")
    String id;

    @Option(
        names = "--attribute",
        paramLabel = "NAME=VALUE",
        description = "Attribute of the messages; may be repeated")
    List<String> attributes;

    @Option(
        names = "--literal",
        description = "Put a single - as that text instead of reading stdin")
    boolean literal;

    private long count;

    @Override
    ExitCode run(MqSession session) throws IOException {
      boolean readsStdin = !literal && messages.equals(List.of(STDIN));
      if (id != null && (messages.size() > 1 || readsStdin)) {
        throw ClusterException.usage("--id requires a single message.");
      }
      count = 0;
      try {
        if (readsStdin) {
          putLines(session);
        } else {
          put(session, messages);
        }
      } catch (RequestException | IOException e) {
        if (count > 0) {
          warn("put " + count(count, "message") + " before the failure.");
        }
        throw e;
      }
      if (isTable()) {
        note("Put " + count(count, "message") + ".");
      } else {
        Map<String, Object> record = new LinkedHashMap<>();
        record.put("topic", topic);
        record.put("count", count);
        printer().record(record);
      }
      return ExitCode.OK;
    }

    /** Puts lines that arrive together in one request. */
    private void putLines(MqSession session) throws IOException {
      Utf8Lines in = new Utf8Lines(context().in(), "stdin");
      List<String> lines = new ArrayList<>();
      int chars = 0;
      try {
        for (Optional<String> line = in.next(); line.isPresent(); line = in.next()) {
          lines.add(line.get());
          chars += line.get().length();
          if (lines.size() == BATCH || chars >= BATCH_CHARS || !in.isReady()) {
            put(session, lines);
            lines.clear();
            chars = 0;
          }
        }
      } catch (Utf8Lines.InvalidLineException e) {
        put(session, lines); // So that the user can continue at the line that the error names.
        throw e;
      }
      put(session, lines);
    }

    /** Splits at the first equals sign. Picocli would give quotes a meaning. */
    private Map<String, String> attributes() {
      Map<String, String> split = new LinkedHashMap<>();
      for (String attribute : attributes) {
        int equals = attribute.indexOf('=');
        if (equals < 0) {
          throw ClusterException.usage("--attribute must be NAME=VALUE; got " + attribute + ".");
        }
        split.put(attribute.substring(0, equals), attribute.substring(equals + 1));
      }
      return split;
    }

    private void put(MqSession session, List<String> batch) {
      Map<String, Object> options = new LinkedHashMap<>();
      options.put("delayMillis", delay == null ? null : delay.millis());
      options.put("group", group);
      options.put("deduplicationId", id);
      options.put("attributes", attributes == null ? null : attributes());
      options.values().removeIf(value -> value == null);
      if (batch.size() > 1 && options.isEmpty() && cluster().state().kind().isMqnode()) {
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

  @Command(
      name = "peek",
      description = "Print the first messages of a topic without taking them",
      footer = {"  mqctl peek orders", "  mqctl peek orders -n 10 -o json"})
  static final class Peek extends ClientCommand {

    private static final int MAX_COUNT = 256;

    @Parameters(paramLabel = "TOPIC", description = "Topic")
    String topic;

    @Option(
        names = {"-n", "--count"},
        paramLabel = "N",
        description = "Maximum number of messages, up to 256 (default: 1)")
    int count = 1;

    @Override
    ExitCode run(MqSession session) {
      requireRange("-n", count, 1, MAX_COUNT);
      printer().texts("messages", RequestException.require(topic, session.peek(topic, count)));
      return ExitCode.OK;
    }
  }

  @Command(
      name = "get",
      description = {
        "Take the first messages of a topic and print them",
        "",
        "Prints one message per line. Exit code 1 if the topic is empty."
      },
      footer = {"  mqctl get orders", "  mqctl get orders -n 100", "  mqctl get orders --wait 20s"})
  static final class Get extends ReceiveCommand {

    /** Messages that were not printed return to the topic after this time at the latest. */
    private static final long LEASE_MILLIS = 60_000;

    /** Time to print the messages in flight after Ctrl-C. */
    private static final long GRACE_MILLIS = 2_000;

    @Option(
        names = {"-n", "--count"},
        paramLabel = "N",
        description = "Maximum number of messages (default: 1)")
    int count = 1;

    @Option(
        names = "--wait",
        paramLabel = "TIME",
        description = "Wait for messages while the topic is empty (default: 0s)")
    TimeSpan wait = TimeSpan.parse("0s");

    private final List<LeasedBytes> leased = new ArrayList<>();
    private int remaining;

    @Override
    ExitCode run(MqSession session) throws InterruptedException {
      requireRange("-n", count, 1, Integer.MAX_VALUE);
      leased.clear();
      remaining = count;
      long start = System.nanoTime();
      try (ShutdownGuard _ = new ShutdownGuard()) {
        while (remaining > 0 && !Thread.currentThread().isInterrupted()) {
          long left = wait.millis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
          if (left > 0) {
            // Ctrl-C ends the wait at once.
            Outcome<List<LeasedBytes>> outcome = lease(session, left);
            if (outcome instanceof Outcome.Done || !Thread.currentThread().isInterrupted()) {
              Threads.finish(() -> received(session, outcome), GRACE_MILLIS);
            }
          } else {
            Threads.finish(() -> received(session, lease(session, 0)), GRACE_MILLIS);
          }
        }
        if (Thread.currentThread().isInterrupted()) {
          Threads.finish(() -> printAll(session), GRACE_MILLIS);
          throw new InterruptedException();
        }
      }
      return ExitCode.OK;
    }

    private Outcome<List<LeasedBytes>> lease(MqSession session, long waitMillis) {
      return session.leaseBytes(topic, Math.min(BATCH, remaining), LEASE_MILLIS, waitMillis);
    }

    private void received(MqSession session, Outcome<List<LeasedBytes>> outcome) {
      if (outcome instanceof Outcome.Done<List<LeasedBytes>>(List<LeasedBytes> messages)) {
        leased.addAll(messages);
        remaining -= messages.size();
        // Other formats print all messages as one document.
        if (isTable() || remaining == 0) {
          printAll(session);
        }
        return;
      }
      boolean first = remaining == count;
      remaining = 0;
      printAll(session);
      if (first || !isEmpty(outcome)) {
        RequestException.require(topic, outcome);
      }
    }

    private void printAll(MqSession session) {
      if (!leased.isEmpty()) {
        print(session, leased);
        leased.clear();
      }
    }
  }
}
