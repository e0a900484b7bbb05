package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.client.MqSession;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Base class of commands that set how topics treat their messages. */
abstract class TopicSettingsCommand extends ClientCommand {

  @Parameters(arity = "1..*", paramLabel = "TOPIC", description = "Names, up to 249 bytes each")
  List<String> topics;

  @Option(names = "--delay", paramLabel = "TIME", description = "Deliver messages after this time")
  TimeSpan delay;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description = "Remove messages that are not taken in this time; 0s for never")
  TimeSpan timeToLive;

  @Option(
      names = "--lease",
      paramLabel = "TIME",
      description = "Duration of leases that ask for none (default: 30s)")
  TimeSpan lease;

  @Option(
      names = "--dead-letters",
      paramLabel = "TOPIC",
      description = "Move messages here that no consumer acknowledges; \"\" for nowhere")
  String deadLetterTopic;

  @Option(
      names = "--max-deliveries",
      paramLabel = "N",
      description = "Leases of a message before it is a dead letter (default: 5)")
  Integer maxDeliveries;

  @Option(
      names = "--max-messages",
      paramLabel = "N",
      description = "Limit the number of messages; 0 for unlimited")
  Long maxMessages;

  @Option(
      names = "--max-bytes",
      paramLabel = "N",
      description = "Limit the size of all messages; 0 for unlimited")
  Long maxBytes;

  @Option(
      names = "--when-full",
      paramLabel = "ACTION",
      description = "At these limits, refuse new messages or drop-oldest (default: refuse)")
  String whenFull;

  @Option(
      names = "--order",
      paramLabel = "SCOPE",
      description = {
        "Deliver in the order of the topic, or of each group:",
        "while a message is on lease, the rest of its group waits (default: topic)"
      })
  String order;

  @Option(
      names = "--deduplicate",
      paramLabel = "RULE",
      description = "Ignore messages put twice in five minutes: off, by_id or by_content")
  String deduplication;

  @Option(
      names = "--source",
      paramLabel = "TOPIC",
      description = "Get a copy of each message put into another topic; \"\" for none")
  String source;

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = {
        "Keep messages as a queue, or only publish them to the",
        "topics that have this one as their source (default: queue)"
      })
  String mode;

  @Option(
      names = "--faithful-seed",
      paramLabel = "N",
      description = "Reorder and repeat messages by this seed, as SQS may; 0 for never")
  Long faithfulSeed;

  /** Applies the given settings to a topic. Returns what was done, as a sentence. */
  abstract String apply(MqSession session, String topic, Map<String, Object> settings);

  @Override
  final ExitCode run(MqSession session) {
    Map<String, Object> settings = settings();
    for (String topic : topics) {
      change(() -> note(apply(session, topic, settings)));
    }
    return ExitCode.OK;
  }

  /** Returns the given settings as the API names them. */
  private Map<String, Object> settings() {
    Map<String, Object> settings = new LinkedHashMap<>();
    settings.put("delayMillis", millis(delay));
    settings.put("timeToLiveMillis", millis(timeToLive));
    settings.put("leaseMillis", millis(lease));
    settings.put("deadLetterTopic", deadLetterTopic);
    settings.put("maxDeliveries", maxDeliveries);
    settings.put("maxMessages", maxMessages);
    settings.put("maxBytes", maxBytes);
    settings.put("dropsOldest", second("--when-full", whenFull, "refuse", "drop-oldest"));
    settings.put("ordered", second("--order", order, "topic", "group"));
    settings.put("deduplication", deduplication);
    settings.put("source", source);
    settings.put("publishesOnly", second("--mode", mode, "queue", "publish"));
    settings.put("faithfulSeed", faithfulSeed);
    settings.values().removeIf(value -> value == null);
    return settings;
  }

  private static Long millis(TimeSpan time) {
    return time == null ? null : time.millis();
  }

  /** Returns whether an option has the second of its two values; null if it was not given. */
  private static Boolean second(String option, String value, String first, String second) {
    if (value != null && !value.equals(first) && !value.equals(second)) {
      throw ClusterException.usage(
          option + " must be " + first + " or " + second + "; got " + value + ".");
    }
    return value == null ? null : value.equals(second);
  }
}
