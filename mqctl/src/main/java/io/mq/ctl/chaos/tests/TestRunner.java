package io.mq.ctl.chaos.tests;

import io.mq.ctl.chaos.evidence.Course;
import io.mq.ctl.chaos.evidence.EvidenceLog;
import io.mq.ctl.chaos.tests.Template.Command;
import io.mq.ctl.chaos.tests.TestRecorder.Begun;
import io.mq.ctl.chaos.workload.TestEnd;
import io.mq.ctl.chaos.workload.TestsWorkload;
import io.mq.ctl.chaos.workload.TestsWorkload.Phase;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.state.AssertionFolder;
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
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs single commands, and follows their assertions and those of the nodes. Thread-safe. */
final class TestRunner implements AutoCloseable {

  /** A program that opens the file of the SDKs waits for up to so long; see {@link SdkFiles}. */
  private static final long POLL_MILLIS = 10;

  private static final long LISTING_MILLIS = 60_000;

  /** The jobs of one mqctl share a working directory, and so the reports in it. */
  private static final Overlaps IN_DIRECTORY = new Overlaps();

  private final Overlaps onHost = new Overlaps();
  private final Set<TestProcess> running = ConcurrentHashMap.newKeySet();
  private final Reports reports;

  private final Map<String, Baseline> baselines;
  private final Map<String, String> withoutCaches = ResultCache.variables(System.getenv());
  private final long earlierFailures = IN_DIRECTORY.failures();
  private volatile boolean hasSeenStrayFailure;

  /** The cases that needed a rerun before the faults, so that another one says nothing. */
  private final Set<String> flaky = ConcurrentHashMap.newKeySet();

  private volatile Supplier<List<Outage>> outages = List::of;
  private volatile boolean mayHaveReachedNode;

  private final TestPlan plan;
  private final TestHost host;
  private final TestRecorder recorder;
  private final long seed;
  private final String timeout;
  private final long timeoutMillis;
  private final TestResult.Leniency leniency;
  private final TestSights sights = new TestSights();
  private final FailedCases failedCases = new FailedCases();

  /** Guarded by this object. */
  private final List<SdkFiles> followed = new ArrayList<>();

  private final Thread poller =
      Thread.ofPlatform().daemon().name("assertions").unstarted(this::poll);
  private volatile boolean isClosed;

  TestRunner(
      TestPlan plan, Map<String, String> options, TestHost host, TestRecorder recorder, long seed) {
    this.plan = plan;
    this.host = host;
    this.reports = new Reports(plan.directory());
    this.recorder = recorder;
    this.seed = seed;
    this.timeout = options.getOrDefault(TestPlan.TIMEOUT, TestPlan.DEFAULT_TIMEOUT);
    this.timeoutMillis = millis(TestPlan.TIMEOUT, timeout);
    this.baselines = host.baselines();
    this.leniency =
        new TestResult.Leniency(
            Optional.ofNullable(options.get(TestPlan.TOLERATE)).map(Pattern::compile),
            Optional.ofNullable(options.get(TestPlan.FRAGILE))
                .map(pattern -> Pattern.compile(pattern).asMatchPredicate())
                .orElse(_ -> false),
            options.containsKey(TestsWorkload.BACK_WITHIN));
  }

  /** Adds what the runs have shown besides their results to the evidence. */
  void report(long nanos, EvidenceLog log) {
    if (reports.areInDirectory()) {
      log.add(new Course.SharedReports(nanos));
    }
    sights.report(nanos, log);
    recorder.quotes().forEach(log::add);
    failedCases.report(nanos, log);
  }

  static long millis(String option, String text) {
    try {
      return Durations.parseMillis(text);
    } catch (ConfigException e) {
      throw ClusterException.usage(option + ": " + e.getMessage() + ".");
    }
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
    SdkFiles files = follow(folder, recorder.listener(client, OptionalLong.of(test.op())));
    TestResult result = execute(client, command, phase, folder);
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

  private TestResult execute(String client, Command command, Phase phase, AssertionFolder folder) {
    TestProcess process;
    long fromMillis;
    try (Overlaps.Visit inDirectory = IN_DIRECTORY.enter();
        Overlaps.Visit here = onHost.enter()) {
      try {
        Map<String, String> variables = new HashMap<>(host.variables(client));
        variables.putAll(folder.variables());
        variables.putAll(withoutCaches);
        variables.putAll(Reports.variables(folder.path(), command.words()));
        fromMillis = System.currentTimeMillis();
        process = start(command.words(), variables);
      } catch (IOException | ClusterException e) {
        return new TestResult(TestEnd.UNSTARTABLE, OutputTail.name(e.getMessage()), List.of());
      }
      OptionalInt code;
      running.add(process);
      try {
        code = process.await(timeoutMillis);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return new TestResult(TestEnd.CANCELLED, "killed", process.output().lines());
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
      if (code.getAsInt() != 0) {
        IN_DIRECTORY.noteFailure();
      } else if (cases.isEmpty() && !wasAlone && hasFailedReport(command, fromMillis)) {
        hasSeenStrayFailure = true;
      }
      TestResult.Ended ended =
          new TestResult.Ended(
              code.getAsInt(),
              output,
              withoutFlakes(Reruns.fold(cases, baseline(command)), phase),
              here.wasAlone() || !host.mixesClients() ? traffic : traffic.mixed(),
              outages.get(),
              fromMillis,
              System.currentTimeMillis());
      TestResult result = judge(ended, process.output().isCut(), command, phase);
      return result.end() == TestEnd.PASSED
          ? passed(result, ended, command, phase, wasAlone)
          : result;
    }
  }

  private Baseline baseline(Command command) {
    return baselines.getOrDefault(command.name(), Baseline.NONE);
  }

  private boolean hasFailedReport(Command command, long fromMillis) {
    return Reruns.fold(reports.inDirectory(command.words(), fromMillis), baseline(command)).stream()
        .anyMatch(each -> each.hasFailed() && !each.passedLater());
  }

  /** A test that has stopped asking does not wait for the system, so its end says nothing of it. */
  private TestResult hung(Command command, Phase phase, Traffic traffic, List<String> output) {
    String detail = "killed after " + timeout;
    if (phase != Phase.DURING
        || !leniency.allowsOutages()
        || !traffic.hasFallenSilent(outages.get(), System.currentTimeMillis())) {
      return new TestResult(TestEnd.HUNG, detail, output);
    }
    recorder.doubt(
        "the test \"%s\" did not end within %s".formatted(command.name(), timeout)
            + ", and had long had no connection to any node"
            + "; a client in its own process may have given up during the fault");
    return new TestResult(TestEnd.CANCELLED, detail, output);
  }

  private List<TestCase> withoutFlakes(List<TestCase> cases, Phase phase) {
    if (phase == Phase.BEFORE) {
      cases.stream().filter(TestCase::passedLater).map(TestCase::name).forEach(flaky::add);
    }
    return cases.stream()
        .map(
            it ->
                it.passedLater() && flaky.contains(it.name())
                    ? TestCase.of(it.name(), TestCase.Status.PASSED)
                    : it)
        .toList();
  }

  private TestResult judge(TestResult.Ended ended, boolean isCut, Command command, Phase phase) {
    TestResult result = TestResult.of(ended, leniency, baseline(command));
    boolean isExcused = result.end() == TestEnd.TOLERATED || result.end() == TestEnd.UNREACHABLE;
    if (isCut && isExcused && TapReport.lacksFirstResult(ended.output())) {
      result =
          new TestResult(
              TestEnd.UNCLEAR,
              "the start of its report was dropped; write it to a .tap file",
              result.output());
    }
    failedCases.add(command.name(), ended, phase == Phase.BEFORE ? TestEnd.PASSED : result.end());
    sights.ran(ended);
    if (phase != Phase.BEFORE) {
      sights.judged(result, ended.cases().size() < baseline(command).passedCases().size());
    }
    // Nodes that are ready may still answer that they have no leader, so this is tried again.
    boolean mayBeEarly =
        phase != Phase.DURING
            && result.end() == TestEnd.FAILED
            && plan.template().isEmpty()
            && ended.cases().stream()
                .noneMatch(each -> each.status() == TestCase.Status.FAILED_CHECK)
            && Clue.last(ListedSource.without(result.output())) == Clue.NO_ANSWER;
    TestEnd early =
        result.failures().stream().anyMatch(TestResult.Failure::wasAnswered)
            ? TestEnd.UNCONFIRMED
            : TestEnd.UNCLEAR;
    return mayBeEarly
        ? new TestResult(early, result.detail(), result.output(), List.of(), result.quote())
        : result;
  }

  /** A pass counts only if the command has done what it does without faults. */
  private TestResult passed(
      TestResult result, TestResult.Ended run, Command command, Phase phase, boolean wasAlone) {
    Baseline baseline = baseline(command);
    Optional<String> skipped =
        names(run.cases(), TestCase.Status.SKIPPED)
            .filter(name -> phase == Phase.AFTER && baseline.passedCases().contains(name))
            .findFirst();
    if (skipped.isPresent()) {
      return new TestResult(TestEnd.SKIPPED, skipped.get() + ", which had passed", result.output());
    }
    Optional<String> idleness = baseline.idleness(run, phase == Phase.DURING, wasAlone);
    if (idleness.isPresent()) {
      return new TestResult(TestEnd.IDLE, idleness.get(), result.output());
    }
    // A search may leave out the pass before the faults, and then the one after them must do.
    if (phase != Phase.DURING || run.outages().isEmpty()) {
      baselines.computeIfAbsent(command.name(), _ -> new Baseline(run.cases(), run.traffic()));
    }
    return result;
  }

  private static Stream<String> names(List<TestCase> cases, TestCase.Status status) {
    return cases.stream().filter(each -> each.status() == status).map(TestCase::name);
  }

  private TestProcess start(List<String> command, Map<String, String> given) throws IOException {
    Map<String, String> variables = new HashMap<>(given);
    variables.put("MQ_SEED", Long.toString(seed));
    return new TestProcess(
        host.commandLine(command), variables, plan.directory(), UUID.randomUUID().toString());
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
