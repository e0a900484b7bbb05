package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.Destructive;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FailureCause;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.bench.BenchClient;
import io.mq.ctl.cluster.bench.BenchPlan;
import io.mq.ctl.cluster.bench.BenchResult;
import io.mq.ctl.cluster.bench.BenchRun;
import io.mq.ctl.cluster.bench.Trend;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.Credentials;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Base class of the measurements. */
abstract class BenchmarkCommand extends BaseCommand {

  private static final int STEP_MILLIS = 10_000;
  private static final int STEP_TRIES = 6;
  private static final int HOPELESS_MILLIS = 3_000;
  private static final int MAX_CLIENTS = 10_000;

  @Option(
      names = {"-c", "--clients"},
      paramLabel = "N",
      description = "Number of concurrent requests (default: 1)")
  int clients = 1;

  @Option(
      names = {"-d", "--duration"},
      paramLabel = "TIME",
      description = "Duration of the measurement (default: 10s)")
  TimeSpan duration = TimeSpan.parse("10s");

  @Option(
      names = "--warmup",
      paramLabel = "TIME",
      description = "Duration of the warm-up before it (default: 2s)")
  TimeSpan warmup = TimeSpan.parse("2s");

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      description = "Size of each message (default: 100)")
  int size = 100;

  @Option(names = "--batch", paramLabel = "K", description = "Messages per request (default: 1)")
  int batch = 1;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "Topic to use and keep (default: a temporary one)")
  String topic;

  @Option(
      names = "--url",
      paramLabel = "URL",
      split = ",",
      description = "Client URLs of the nodes, if mqctl did not start the cluster")
  List<String> urls;

  @Option(names = "--ca", paramLabel = "FILE", description = "With --url: CA to trust, in PEM")
  Path ca;

  @Option(names = "--cert", paramLabel = "FILE", description = "With --url: client certificate")
  Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "Its key (default: in the same file)")
  Path key;

  private final BenchPlan.Operation operation;
  private Optional<ClusterState> cluster = Optional.empty();
  private boolean mayHaveTopic;
  private boolean temporaryTopic;

  BenchmarkCommand(BenchPlan.Operation operation) {
    this.operation = operation;
  }

  /** Prepares the topic for the measurement. */
  void prepare(MqSession session) {
    createTopic(session);
  }

  @Override
  protected final ExitCode run() throws InterruptedException {
    temporaryTopic = topic == null;
    if (temporaryTopic) {
      topic = "bench-" + Long.toString(System.currentTimeMillis(), Character.MAX_RADIX);
    }
    BenchPlan plan = plan();
    if (urls == null && (ca != null || certificate != null || key != null)) {
      throw ClusterException.usage("--ca, --cert and --key only apply to --url.");
    }
    if (urls != null && this instanceof Destructive && isTopicNamed()) {
      requireConsent(urls.getFirst(), ", or leave out --topic");
    }
    mayHaveTopic = false;
    cluster = urls != null ? Optional.empty() : Optional.of(cluster().state());
    ClientSettings settings =
        context()
            .withToken(cluster.map(Host::clientSettings).orElseGet(this::settingsForUrls))
            .withMaxIdleConnections(plan.clients());
    BenchRun run = new BenchRun(plan, this::print);
    BenchResult result;
    try (ShutdownGuard _ = new ShutdownGuard();
        MqClient client =
            new MqClient(cluster.map(Context::urlsRunningFirst).orElse(urls), settings)) {
      try {
        prepare(client.session(STEP_MILLIS));
        result = run.run(() -> new BenchClient(plan, client.session()));
      } finally {
        if (temporaryTopic && mayHaveTopic) {
          Threads.finish(() -> deleteTopic(client));
        }
      }
    }
    printer().record(record(result));
    result.rise().ifPresent(this::noteRise);
    if (result.ranEmpty()) {
      note("The topic was empty before the end; use a larger --prefill.");
    }
    if (!result.lastProblem().isEmpty()) {
      note("Some requests failed, the last one with: " + result.lastProblem() + ".");
    }
    if (run.unanswered() > 0) {
      warn(
          "the figures leave out "
              + count(run.unanswered(), "request")
              + " that got no answer; see mqctl explain.");
    }
    return result.operations() == 0 ? ExitCode.FAILED : ExitCode.OK;
  }

  final boolean isTopicNamed() {
    return !temporaryTopic;
  }

  private void noteRise(Trend.Rise rise) {
    note(
        String.format(
            Locale.ROOT,
            "The rate was still rising, from %.0f to %.0f messages/s. JVMs get faster while they"
                + " compile; for steady figures, use a longer --warmup.",
            rise.from(),
            rise.to()));
  }

  private ClientSettings settingsForUrls() {
    if (key != null && certificate == null) {
      throw ClusterException.usage("--key needs --cert.");
    }
    Optional<Path> own = Optional.ofNullable(certificate);
    return ClientSettings.DEFAULT.withCredentials(
        new Credentials(
            Optional.ofNullable(ca),
            own,
            Optional.ofNullable(key).or(() -> own),
            Optional.empty()));
  }

  /**
   * Sends a request before or after the measurement. Repeats it for up to a minute if the cluster
   * is only slow, but not if it has no majority.
   */
  final <T> Outcome<T> patiently(Supplier<Outcome<T>> request) {
    Outcome<T> outcome = request.get();
    for (int tries = 1; tries < STEP_TRIES && hasTimedOut(outcome) && serves(); tries++) {
      outcome = request.get();
    }
    return outcome;
  }

  private static boolean hasTimedOut(Outcome<?> outcome) {
    return outcome instanceof Outcome.Unknown
        || isRefused(outcome, ErrorCode.NO_LEADER)
        || isRefused(outcome, ErrorCode.BUSY);
  }

  private static boolean isRefused(Outcome<?> outcome, ErrorCode code) {
    return outcome instanceof Outcome.Refused<?> refused && refused.code() == code;
  }

  /** Returns false if that is unknown. */
  private boolean serves() {
    return cluster.flatMap(FailureCause::diagnose).filter(found -> found.serves()).isPresent();
  }

  private BenchPlan plan() {
    requireRange("-c", clients, 1, MAX_CLIENTS);
    try {
      return new BenchPlan(
          operation,
          topic,
          clients,
          Duration.ofMillis(warmup.millis()),
          Duration.ofMillis(duration.millis()),
          size,
          batch);
    } catch (IllegalArgumentException e) {
      throw ClusterException.usage(e.getMessage() + ".");
    }
  }

  private void createTopic(MqSession session) {
    if (urls == null) {
      beginWait(cluster(), "the leader");
    }
    Outcome<Boolean> created =
        patiently(() -> {
          Outcome<Boolean> outcome = session.createTopic(topic);
          mayHaveTopic |= !(outcome instanceof Outcome.Refused);
          return outcome;
        });
    endWait();
    if (!isRefused(created, ErrorCode.TOPIC_EXISTS)) {
      RequestException.require(created);
    }
  }

  private void deleteTopic(MqClient client) {
    MqSession session = client.session(urls != null || serves() ? STEP_MILLIS : HOPELESS_MILLIS);
    Outcome<Boolean> deleted = patiently(() -> session.deleteTopic(topic));
    if (!(deleted instanceof Outcome.Done<Boolean>)
        && !isRefused(deleted, ErrorCode.TOPIC_UNKNOWN)) {
      warn("could not delete topic " + topic + ": " + deleted.detail() + ".");
    }
  }

  private void print(BenchRun.Progress progress) {
    note(
        String.format(
            Locale.ROOT,
            "%5.1f s  %8.0f messages/s  p50 %7d us  p99 %7d us%s%s",
            progress.elapsedSeconds(),
            progress.messagesPerSecond(),
            progress.p50Micros(),
            progress.p99Micros(),
            progress.refused() + progress.unknown() == 0
                ? ""
                : "  refused " + progress.refused() + ", unknown " + progress.unknown(),
            progress.warmingUp() ? "  (warm-up)" : ""));
  }

  private static Map<String, Object> record(BenchResult result) {
    Map<String, Object> record = new LinkedHashMap<>();
    record.put("operation", result.plan().operation().toString());
    record.put("topic", result.plan().topic());
    record.put("clients", result.plan().clients());
    record.put("batch", result.plan().batch());
    record.put("message_bytes", result.plan().sizeBytes());
    record.put("seconds", result.seconds());
    record.put("requests", result.operations());
    record.put("messages", result.messages());
    record.put("requests_per_s", result.operationsPerSecond());
    record.put("messages_per_s", result.messagesPerSecond());
    Json.fields(result.latencyMicros()).forEach((name, micros) -> record.put(name + "_us", micros));
    record.put("refused", result.refused());
    record.put("unknown", result.unknown());
    record.put("ran_empty", result.ranEmpty());
    record.put("still_rising", result.rise().isPresent());
    return record;
  }
}
