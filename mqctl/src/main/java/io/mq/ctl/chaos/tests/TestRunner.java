package io.mq.ctl.chaos.tests;

import io.mq.ctl.chaos.tests.Template.Command;
import io.mq.ctl.chaos.tests.TestRecorder.Begun;
import io.mq.ctl.chaos.workload.TestEnd;
import io.mq.ctl.chaos.workload.TestsWorkload.Phase;
import io.mq.ctl.cluster.state.AssertionFolder;
import io.mq.ctl.config.Durations;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.config.ConfigException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs single commands, and follows their assertions and those of the nodes. Thread-safe. */
final class TestRunner implements AutoCloseable {

  /** Shorter than the start of most programs, which empties the file of the one before. */
  private static final long POLL_MILLIS = 10;

  private static final long LISTING_MILLIS = 60_000;

  private final TestPlan plan;
  private final TestHost host;
  private final TestRecorder recorder;
  private final long seed;
  private final String timeout;
  private final long timeoutMillis;
  private final Optional<Pattern> tolerated;

  /** Guarded by this object. */
  private final List<AssertionFile> followed = new ArrayList<>();

  private final Thread poller =
      Thread.ofPlatform().daemon().name("assertions").unstarted(this::poll);
  private volatile boolean isClosed;

  TestRunner(
      TestPlan plan, Map<String, String> options, TestHost host, TestRecorder recorder, long seed) {
    this.plan = plan;
    this.host = host;
    this.recorder = recorder;
    this.seed = seed;
    this.timeout = options.getOrDefault(TestPlan.TIMEOUT, TestPlan.DEFAULT_TIMEOUT);
    this.timeoutMillis = millis(TestPlan.TIMEOUT, timeout);
    this.tolerated = Optional.ofNullable(options.get(TestPlan.TOLERATE)).map(Pattern::compile);
  }

  static long millis(String option, String text) {
    try {
      return Durations.parseMillis(text);
    } catch (ConfigException e) {
      throw ClusterException.usage(option + ": " + e.getMessage() + ".");
    }
  }

  /** Begins to read assertions. */
  void start() {
    host.assertionsOfNodes()
        .forEach((node, folder) -> follow(folder, recorder.listener(node, OptionalLong.empty())));
    readAll(false); // What a node has reported by now comes before any test in the history.
    poller.start();
  }

  /**
   * Returns the commands of this seed.
   *
   * @throws ClusterException if the template is wrong
   * @throws IOException if it cannot be listed, for example because its container has exited
   */
  Template template() throws IOException, InterruptedException {
    if (plan.template().isEmpty()) {
      return Template.of(plan.command());
    }
    String folder = plan.template().get();
    TestProcess listing = start(Template.listing(folder), Map.of());
    int exitCode = listing.await(LISTING_MILLIS).orElse(-1);
    if (exitCode == Template.NO_FOLDER) {
      throw ClusterException.usage("--tests: " + folder + " is not a folder where the tests run.");
    }
    if (exitCode != 0) {
      throw new IOException(String.join(" ", TestResult.last(listing.output().lines(), 3)));
    }
    if (listing.output().isCut()) {
      throw ClusterException.usage("--tests: " + folder + " has too many commands.");
    }
    return Template.choose(folder, listing.output().raw(), seed);
  }

  /**
   * Runs a command to its end, and records it.
   *
   * @throws InterruptedException after the command was killed and recorded as cancelled
   */
  TestEnd run(String client, Command command, Phase phase) throws InterruptedException {
    AssertionFolder folder =
        new AssertionFolder(host.folder().resolve(UUID.randomUUID().toString())).create();
    Begun test = recorder.begin(client, command.name(), phase);
    List<AssertionFile> files =
        follow(folder, recorder.listener(client, OptionalLong.of(test.op())));
    TestResult result = execute(command, folder);
    boolean isCancelled = Thread.interrupted(); // It would also interrupt the reading of files.
    synchronized (this) {
      followed.removeAll(files);
      files.forEach(file -> file.poll(true));
    }
    delete(folder.path());
    recorder.end(test, result);
    if (isCancelled) {
      throw new InterruptedException();
    }
    return result.end();
  }

  private TestResult execute(Command command, AssertionFolder folder) {
    TestProcess process;
    try {
      process = start(command.words(), folder.variables());
    } catch (IOException | ClusterException e) {
      return new TestResult(TestEnd.UNSTARTABLE, OutputTail.name(e.getMessage()), List.of());
    }
    try {
      OptionalInt code = process.await(timeoutMillis);
      List<String> output = process.output().lines();
      return code.isPresent()
          ? TestResult.of(code.getAsInt(), output, tolerated)
          : new TestResult(TestEnd.HUNG, "killed after " + timeout, output);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new TestResult(TestEnd.CANCELLED, "killed", process.output().lines());
    }
  }

  private TestProcess start(List<String> command, Map<String, String> more) throws IOException {
    Map<String, String> variables = new HashMap<>(host.variables());
    variables.putAll(more);
    variables.put("MQ_SEED", Long.toString(seed));
    return new TestProcess(
        host.commandLine(command), variables, plan.directory(), UUID.randomUUID().toString());
  }

  private synchronized List<AssertionFile> follow(
      AssertionFolder folder, AssertionFile.Listener listener) {
    List<AssertionFile> files =
        folder.files().stream().map(file -> new AssertionFile(file, listener)).toList();
    followed.addAll(files);
    return files;
  }

  private void poll() {
    while (!isClosed) {
      readAll(false);
      Threads.sleep(POLL_MILLIS);
    }
    readAll(true);
  }

  private synchronized void readAll(boolean isLast) {
    followed.forEach(file -> file.poll(isLast));
  }

  /** Deletes the folder that was made for one run of a command. Does not follow links. */
  private static void delete(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException | UncheckedIOException e) {
      // What another user of a container has left there goes with the cluster.
    }
  }

  /** Reads the last assertions of the nodes. */
  @Override
  public void close() {
    isClosed = true;
    Threads.finish(
        () -> {
          try {
            poller.join();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }
}
