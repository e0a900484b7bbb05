package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.tests.Template.Command;
import io.mq.ctl.chaos.drive.tests.TestRecorder.Begun;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.SeenFailure.Sign;
import io.mq.ctl.chaos.events.tests.CommandRun;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.events.tests.Printable;
import io.mq.ctl.chaos.events.tests.TestCase;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.judge.tests.CommandJudge;
import io.mq.ctl.chaos.judge.tests.Detail;
import io.mq.ctl.chaos.judge.tests.HttpAnswers;
import io.mq.ctl.chaos.judge.tests.TestResult;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.words.TestText;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.cluster.state.AssertionFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.ctl.support.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Runs single commands, and follows their assertions and those of the nodes. Thread-safe. */
final class TestRunner implements AutoCloseable {

  /** A program that opens the file of the SDKs waits for up to so long; see {@link SdkFiles}. */
  private static final long POLL_MILLIS = 25;

  private static final long LISTING_MILLIS = 60_000;

  /** The jobs of one mqctl share a working directory, and so the reports in it. */
  private static final Overlaps IN_DIRECTORY = new Overlaps();

  private final Overlaps onHost = new Overlaps();
  private final Set<TestProcess> running = ConcurrentHashMap.newKeySet();
  private final Reports reports;

  private final Map<String, String> withoutCaches = GoFlags.variables(System.getenv());
  private final long earlierFailures = IN_DIRECTORY.failures();
  private volatile boolean hasSeenStrayFailure;

  private volatile Supplier<List<Outage>> outages = List::of;
  private volatile boolean mayHaveReachedNode;

  private final TestPlan plan;
  private final Map<String, String> options;
  final TestHost host;
  private final TestRecorder recorder;
  private final long seed;
  private final String timeout;
  private final long timeoutMillis;
  final CommandJudge judge;

  /** Guarded by this object. */
  private final List<SdkFiles> followed = new ArrayList<>();

  private final Thread poller =
      Thread.ofPlatform().daemon().name("assertions").unstarted(this::poll);
  private volatile boolean isClosed;

  TestRunner(
      TestPlan plan, Map<String, String> options, TestHost host, TestRecorder recorder, long seed) {
    this.plan = plan;
    this.options = options;
    this.host = host;
    this.reports = new Reports(plan.directory());
    this.recorder = recorder;
    this.seed = seed;
    this.timeout = options.getOrDefault(TestPlan.TIMEOUT, TestPlan.DEFAULT_TIMEOUT);
    this.timeoutMillis =
        WorkloadPlan.millis(Map.of(TestPlan.TIMEOUT, timeout), TestPlan.TIMEOUT).orElseThrow();
    this.judge = new CommandJudge(options, host.baselines(), plan.template().isEmpty());
  }

  /** Adds what the runs have shown besides their results to the evidence. */
  void report(RunClock clock, EvidenceLog log) {
    long nanos = clock.nanos();

    if (reports.areInDirectory()) {
      log.add(new Course.SharedReports(nanos));
    }
    judge.observations(nanos).forEach(log::add);
    recorder.quotes().forEach(log::add);
  }

  void watch(Supplier<List<Outage>> faults) {
    outages = faults;
    mayHaveReachedNode = false; // A contact before the faults says nothing about the later runs.
  }

  /** Returns false if it is known that no command has reached a node. */
  boolean mayHaveReachedNode() {
    return mayHaveReachedNode;
  }

  /** Returns true if a shared report had a failed case, although all commands exited with 0. */
  boolean hasUnclaimedFailure() {
    return hasSeenStrayFailure && IN_DIRECTORY.failures() == earlierFailures;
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
    TestProcess listing = start(Template.listing(folder), host.variables());
    int exitCode = listing.await(LISTING_MILLIS).orElse(-1);
    if (exitCode == Template.NO_FOLDER) {
      throw ClusterException.usage("--tests: " + folder + " is not a folder where the tests run.");
    }
    if (exitCode != 0) {
      throw new IOException(String.join(" ", TestResult.last(listing.output().lines(), 3)));
    }
    if (listing.output().isCut()) {
      throw ClusterException.usage(
          "--tests: the names of the commands in %s take more than %d KiB."
              .formatted(folder, OutputTail.MAX_BYTES >> 10));
    }
    return Template.choose(folder, listing.output().raw(), seed);
  }

  /**
   * Runs a command to its end, and records it.
   *
   * @throws InterruptedException after the command was killed and recorded as cancelled
   */
  TestEnd run(String client, Command command, Phase phase) throws InterruptedException {
    return run(client, command, phase, recorder, judge);
  }

  /** Runs a command without a trace in the history, and returns its answers if it passes. */
  Optional<HttpAnswers> runAside(Command command) throws InterruptedException {
    CommandJudge other = new CommandJudge(options, host.baselines(), true);

    return run("c1", command, Phase.AFTER, TestRecorder.discarding(), other) == TestEnd.PASSED
        ? other.latestPass(command.name())
        : Optional.empty();
  }

  private TestEnd run(
      String client, Command command, Phase phase, TestRecorder recorder, CommandJudge judge)
      throws InterruptedException {
    AssertionFolder folder =
        new AssertionFolder(host.folder().resolve(UUID.randomUUID().toString())).create();
    Begun test = recorder.begin(client, command.name(), phase);
    SdkFiles files = follow(folder, recorder.listener(client, OptionalLong.of(test.op())));
    TestResult result = execute(client, command, phase, folder, judge);
    boolean isCancelled = Thread.interrupted(); // It would also interrupt the reading of files.
    synchronized (this) {
      followed.remove(files);
      files.poll(true);
    }
    delete(folder.path());
    recorder.end(test, result);
    if (isCancelled) {
      throw new InterruptedException();
    }
    return result.end();
  }

  private TestResult execute(
      String client, Command command, Phase phase, AssertionFolder folder, CommandJudge judge) {
    TestProcess process;
    long fromMillis;
    try (Overlaps.Visit inDirectory = IN_DIRECTORY.enter();
        Overlaps.Visit here = onHost.enter()) {
      try {
        Map<String, String> variables = variables(client, command, folder);
        fromMillis = System.currentTimeMillis();
        process = start(command.words(), variables);
      } catch (IOException | ClusterException e) {
        return new TestResult(
            TestEnd.UNSTARTABLE, new Detail.NotStarted(Printable.name(e.getMessage())), List.of());
      }
      OptionalInt code;
      running.add(process);
      try {
        code = process.await(timeoutMillis);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return new TestResult(TestEnd.CANCELLED, Detail.Plain.KILLED, process.output().lines());
      } finally {
        running.remove(process);
      }
      List<String> output = process.output().lines();
      Traffic traffic = host.traffic(client, fromMillis);

      if (traffic.mayHaveReachedNode()) {
        mayHaveReachedNode = true;
      }
      if (code.isEmpty()) {
        return hung(command, phase, traffic, output);
      }
      boolean wasAlone = inDirectory.wasAlone();
      List<TestCase> cases =
          reports.read(command.words(), folder.path(), fromMillis, wasAlone, output);
      noteEnd(command, code.getAsInt(), cases.isEmpty() && !wasAlone, fromMillis);
      CommandRun ended =
          new CommandRun(
              code.getAsInt(),
              output,
              cases,
              here.wasAlone() || !host.mixesClients() ? traffic : traffic.mixed(),
              outages.get(),
              fromMillis,
              System.currentTimeMillis());
      boolean isCut = process.output().isCut() && TapReport.lacksFirstResult(output);
      TestResult result = judge.judge(command.name(), phase, ended, isCut, wasAlone);
      if (result.detail() == Detail.Plain.REPORT_CUT) {
        Sign sign = phase == Phase.BEFORE ? Sign.BEFORE_FAULTS : Sign.CUT_OFF;
        judge.list(sign, TestText.of(result.detail()));
      }
      return result;
    }
  }

  /**
   * Commands that run side by side cannot claim a report, so a failure in one needs an exit code.
   */
  private void noteEnd(Command command, int code, boolean mayHaveSharedReport, long fromMillis) {
    if (code != 0) {
      IN_DIRECTORY.noteFailure();
    } else if (mayHaveSharedReport
        && judge.hasFailedCase(command.name(), reports.inDirectory(command.words(), fromMillis))) {
      hasSeenStrayFailure = true;
    }
  }

  private Map<String, String> variables(String client, Command command, AssertionFolder folder) {
    Map<String, String> variables = new HashMap<>(host.variables(client));
    variables.putAll(folder.variables());
    variables.putAll(withoutCaches);
    variables.putAll(Reports.variables(folder.path(), command.words()));
    return variables;
  }

  /** A test that has stopped asking does not wait for the system, so its end says nothing of it. */
  private TestResult hung(Command command, Phase phase, Traffic traffic, List<String> output) {
    Detail detail = new Detail.TimedOut(timeout);
    judge.list(Sign.HUNG, TestText.of(detail));
    if (phase != Phase.DURING
        || !options.containsKey(TestsWorkload.BACK_WITHIN)
        || !traffic.hasFallenSilent(outages.get(), System.currentTimeMillis())) {
      return new TestResult(TestEnd.HUNG, detail, output);
    }
    recorder.doubt(
        "the test \"%s\" did not end within %s".formatted(command.name(), timeout)
            + ", and had long had no connection to any node"
            + "; a client in its own process may have given up during the fault");
    return new TestResult(TestEnd.CANCELLED, detail, output);
  }

  private TestProcess start(List<String> command, Map<String, String> given) throws IOException {
    Map<String, String> variables = new HashMap<>(given);
    variables.put("MQ_SEED", Long.toString(seed));
    return new TestProcess(host.commandLine(command), variables, plan.directory());
  }

  private synchronized SdkFiles follow(AssertionFolder folder, AssertionFile.Listener listener) {
    SdkFiles files = new SdkFiles(folder, listener);
    followed.add(files);
    return files;
  }

  private void poll() {
    while (!isClosed) {
      readAll(false);
      if (!mayHaveReachedNode && running.stream().anyMatch(each -> host.isConnected(each.pid()))) {
        mayHaveReachedNode = true;
      }
      Threads.sleep(POLL_MILLIS);
    }
    readAll(true);
  }

  private synchronized void readAll(boolean isLast) {
    followed.forEach(file -> file.poll(isLast));
  }

  /** Deletes the folder that was made for one run of a command. Does not follow links. */
  private static void delete(Path folder) {
    try {
      LocalFiles.deleteTree(folder);
    } catch (IOException | UncheckedIOException e) {
      // What another user of a container has left there goes with the cluster.
    }
  }

  /** Reads the last assertions of the nodes. */
  @Override
  public void close() {
    isClosed = true;
    Threads.finish(() -> Threads.join(poller));
  }
}
