package io.mq.ctl.chaos.drive.session;

import io.mq.ctl.chaos.drive.adapters.Systems;
import io.mq.ctl.chaos.drive.load.Connector;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.faults.Setting;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.ctl.support.finding.Status;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A temporary cluster that lives as long as the input of a test. The test writes one JSON object
 * per line, with an {@code id} and a {@code type}. Each answer has {@code in_reply_to}, and either
 * {@code error} or the fields below. Later releases must keep this protocol, because a project's
 * {@code mq-junit} may be older than its mqctl.
 *
 * <pre>
 * start                              cluster
 * select     nodes                   nodes, each with name, host, port, url, published
 * inject     kind, nodes, settings   fault, nodes
 * arm        the same, and point     fault, nodes
 * await      fault, millis           nodes
 * block      from, to                fault, nodes
 * clear      fault
 * run        options, own_client     the fields of chaos run, seed, report
 * keep-logs  folder                  logs
 * </pre>
 *
 * <p>During a run with {@code own_client}, mqctl sends requests, too. They have the id of that
 * request in {@code run}, and the number of a {@code connection}. The test answers the first two
 * with {@code value}, or with a reason in {@code refused} or {@code unknown}.
 *
 * <pre>
 * connect    node
 * perform    request, as in the protocol of client programs
 * disconnect
 * </pre>
 */
public final class TestSession {

  private static final long START_MILLIS = 120_000;

  private static final long CANCEL_SECONDS = 30;
  private static final int MAX_REQUESTS = 256;
  private static final List<Status> WORST_FIRST =
      List.of(Status.VIOLATION, Status.UNDECIDED, Status.OK);

  /** Runs {@code mqctl chaos run}. */
  public interface ChaosRuns {
    /** Returns the result of each seed; at least one. The test's clients replace the system's. */
    List<RunResult> run(Cluster cluster, List<String> options, Optional<Connector> clients)
        throws Exception;
  }

  /** What exists once the cluster has started. */
  private record Started(Nodes nodes, SystemUnderTest system, StepFaults faults) {}

  private final Clusters clusters;
  private final ClusterFile file;
  private final ChaosRuns runs;
  private final Channel test;
  private final Function<Exception, String> messages;
  private final String name;
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          MAX_REQUESTS,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("request").factory());
  private volatile Started started;
  private boolean isInRun;

  /**
   * Prepares a session.
   *
   * @param messages turns an exception into a sentence for the user
   */
  public TestSession(
      Clusters clusters,
      ClusterFile file,
      ChaosRuns runs,
      PrintWriter out,
      Function<Exception, String> messages) {
    this.clusters = clusters;
    this.file = Nodes.reachable(file).temporary();
    this.runs = runs;
    this.test = new Channel(out);
    this.messages = messages;
    // Not the pid: containers that share a home folder have the same ones.
    this.name = clusters.unusedName("test-" + UUID.randomUUID().toString().substring(0, 8));
  }

  /** Answers requests until the input ends or this thread is interrupted; removes the cluster. */
  public void serve(InputStream in) throws IOException, InterruptedException {
    // A thread that reads cannot be interrupted.
    FutureTask<Void> reading =
        new FutureTask<>(() -> {
          test.read(in, this::accept);
          return null;
        });
    Thread.ofPlatform().daemon().name("test input").start(reading);
    try {
      reading.get();
    } catch (ExecutionException e) {
      throw ClusterException.usage("invalid request: " + e.getCause().getMessage() + ".");
    } finally {
      Threads.finish(this::remove);
    }
  }

  private void accept(JsonObject request) {
    try {
      threads.execute(() -> reply(request, answer(request)));
    } catch (RejectedExecutionException e) {
      reply(request, Map.of("error", "at most " + MAX_REQUESTS + " requests can wait at a time."));
    }
  }

  private void reply(JsonObject request, Map<String, Object> answer) {
    Map<String, Object> message = Json.object("in_reply_to", request.number("id", 0));
    message.putAll(answer);
    test.send(message);
  }

  private Map<String, Object> answer(JsonObject request) {
    try {
      return switch (request.text("type")) {
        case "start" -> start();
        case "select" -> {
          Nodes nodes = started().nodes();
          yield Map.of("nodes", nodes.describe(nodes.select(request.text("nodes"))));
        }
        case "await" -> started().faults().await(request.number("fault"), request.number("millis"));
        case "run" -> run(request);
        case "keep-logs" -> keepLogs(Path.of(request.text("folder")));
        default -> changeFaults(request);
      };
    } catch (Exception e) {
      return Map.of("error", messages.apply(e));
    }
  }

  private synchronized Map<String, Object> start() {
    if (started == null) {
      Cluster cluster =
          clusters.up(name, Optional.of(file), Optional.empty(), START_MILLIS, Progress.NONE);
      SystemUnderTest system = Systems.open(cluster, QueueWorkload.QUEUE);
      Nodes nodes = new Nodes(cluster);
      started = new Started(nodes, system, new StepFaults(nodes, system));
    }
    return Map.of("cluster", name);
  }

  private Started started() {
    if (started == null) {
      throw ClusterException.usage("the cluster has not been started.");
    }
    return started;
  }

  private synchronized Map<String, Object> changeFaults(JsonObject request) throws IOException {
    StepFaults faults = started().faults();
    return switch (request.text("type")) {
      case "inject", "arm" -> {
        requireNoRun();
        Map<String, String> settings = new LinkedHashMap<>();
        Map<String, Object> given = request.object("settings").fields();
        given.forEach((key, value) -> settings.put(key, Setting.format(value)));
        String kind = request.text("kind");
        yield request.text("type").equals("arm")
            ? faults.arm(kind, request.text("nodes"), settings, request.text("point"))
            : faults.inject(kind, request.text("nodes"), settings);
      }
      case "block" -> {
        requireNoRun();
        yield faults.block(request.text("from"), request.text("to"));
      }
      case "clear" -> {
        faults.clear(request.number("fault"));
        yield Map.of();
      }
      default ->
          throw ClusterException.usage(
              "this mqctl does not know the request \"%s\"; install a later one."
                  .formatted(request.text("type")));
    };
  }

  /** A verdict is only fair if its run knows all faults. */
  private void requireNoRun() {
    if (isInRun) {
      throw ClusterException.usage("a workload is running on this cluster; wait for its verdict.");
    }
  }

  private Map<String, Object> run(JsonObject request) throws Exception {
    Nodes nodes = started().nodes();
    Optional<Connector> clients =
        request.truth("own_client", false)
            ? Optional.of(new RemoteClients(test, request.number("id"), nodes))
            : Optional.empty();
    synchronized (this) {
      requireNoRun();
      if (started().faults().isAnyActive()) {
        throw ClusterException.usage(
            "a workload injects its own faults; close those of the test first.");
      }
      isInRun = true;
    }
    try {
      RunResult worst =
          runs.run(nodes.cluster(), request.texts("options"), clients).stream()
              .min(
                  Comparator.comparingInt(result -> WORST_FIRST.indexOf(result.verdict().status())))
              .orElseThrow();
      Map<String, Object> answer = worst.asMap();
      answer.put("seed", worst.seed());
      answer.put("report", worst.folder().report().toAbsolutePath().toString());
      return answer;
    } finally {
      synchronized (this) {
        isInRun = false;
      }
    }
  }

  private Map<String, Object> keepLogs(Path parent) throws IOException {
    Path folder = Files.createTempDirectory(Files.createDirectories(parent), "logs-");
    started().system().keepLogs(folder);
    return Map.of("logs", folder.toString());
  }

  /** Waits for the requests first, so that none of them starts a node afterwards. */
  private void remove() {
    threads.shutdownNow();
    try {
      var _ = threads.awaitTermination(CANCEL_SECONDS, TimeUnit.SECONDS);
      if (started != null) {
        started.system().close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      clusters.discard(name);
    }
  }
}
