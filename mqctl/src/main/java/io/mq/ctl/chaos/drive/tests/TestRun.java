package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.tests.Template.Command;
import io.mq.ctl.chaos.drive.tests.Template.Kind;
import io.mq.ctl.chaos.events.tests.Outage;
import io.mq.ctl.chaos.judge.tests.Detail;
import io.mq.ctl.chaos.judge.tests.Suspect;
import io.mq.ctl.chaos.judge.tests.TestResult;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.checker.workload.Availability;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.os.sidecar.KeptRequests;
import io.mq.shared.history.HistoryRecorder;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which of the user's commands run when. One thread calls {@link #prepare}, {@link #start},
 * {@link #stop}, {@link #await} and {@link #finish}, in this order; the drivers have threads of
 * their own.
 */
public final class TestRun implements AutoCloseable {

  /** Between two starts of a client, so that a quick command does not fill the history. */
  private static final long MIN_INTERVAL_MILLIS = 100;

  private static final long RETRY_MILLIS = 500;

  /** A command that draws its work by lot may reach no node now and then. */
  private static final int MAX_IDLE_RUNS = 5;

  /** See {@link #pauseMillis}. */
  private static final long MAX_PAUSE_MILLIS = 5_000;

  private static final int PAUSE_PARTS = 8;
  private static final long LONG_PAUSE_MILLIS = 1_500;

  private final TestPlan plan;
  private final Map<String, String> options;
  private final int clients;
  private final long seed;
  private final RunClock clock;
  private final TestRecorder recorder;
  private final TestRunner runner;
  private final boolean mustAllPass;

  /** Whether any failure may be that of an outage; see {@link TestsWorkload#BACK_WITHIN}. */
  private final boolean awaitsReturn;

  /** Whether a failure on an answer counts all the same; see {@link TestsWorkload#FRAGILE}. */
  private final boolean isTrusted;

  /** See {@link TestsWorkload#ONCE_AFTER}. */
  private final Optional<Long> onceAfterMillis;

  /** When the latest test began that has passed. */
  private final AtomicLong passedNanos = new AtomicLong(-1);

  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().name("test-", 1).factory());

  /** Parallel drivers share it, and a serial driver has it alone. */
  private final ReadWriteLock turns = new ReentrantReadWriteLock(true);

  private Template template = Template.NONE;
  private long firstRunMillis;
  private volatile boolean isStopping;

  /** Whether more tests could not change the verdict. */
  private volatile boolean isDecided;

  /** Prepares the tests of one run. */
  public TestRun(
      TestPlan plan,
      TestHost host,
      WorkloadPlan workload,
      long seed,
      RunClock clock,
      HistoryRecorder history) {
    this.plan = plan;
    this.options = workload.optionsByName();
    this.clients = workload.clients();
    this.seed = seed;
    this.clock = clock;
    this.recorder = new TestRecorder(history, clock);
    this.runner = new TestRunner(plan, options, host, recorder, seed);
    this.awaitsReturn = options.containsKey(TestsWorkload.BACK_WITHIN);
    this.isTrusted = options.containsKey(TestsWorkload.FRAGILE);
    this.onceAfterMillis = WorkloadPlan.millis(options, TestsWorkload.ONCE_AFTER);
    this.mustAllPass =
        Availability.parse(options.getOrDefault(Availability.OPTION, "0"))
            .filter(share -> share.compareTo(BigDecimal.ONE) == 0)
            .isPresent();
  }

  /**
   * Runs what comes before the faults.
   *
   * @param patienceMillis for the system to serve a single command
   * @param hasJustPassed whether the run before this one has ended with a pass of the command
   * @return false if that has failed, so that faults would show nothing
   */
  public boolean prepare(long patienceMillis, boolean hasJustPassed) throws InterruptedException {
    runner.start();
    isDecided = !awaitSetup() || !chooseCommands();
    Optional<Command> first = template.first();
    if (first.isPresent()
        && !hasJustPassed
        && onceAfterMillis.isEmpty()
        && runAlone(first.get(), Phase.BEFORE, patienceMillis) != TestEnd.PASSED) {
      isDecided = true;
    }
    return !isOver();
  }

  private boolean chooseCommands() throws InterruptedException {
    try {
      template = runner.template();
      template.skipped().forEach(recorder::skip);
      return true;
    } catch (IOException e) {
      recorder.doubt("the tests cannot be listed: " + e.getMessage() + "; see the run's logs");
      return false;
    }
  }

  private boolean awaitSetup() throws InterruptedException {
    String limit = options.get(TestPlan.AWAIT_SETUP);
    if (limit == null) {
      return true;
    }
    sleepUntil(
        clock.millis() + WorkloadPlan.millis(options, TestPlan.AWAIT_SETUP).orElseThrow(),
        recorder::isSetUp);
    if (!recorder.isSetUp()) {
      recorder.doubt("no node reported setup_complete within " + limit + ", so no test ran");
    }
    return recorder.isSetUp();
  }

  /**
   * Repeats a single command while the system is unavailable, since nodes that are ready may still
   * have to elect a leader. The commands of a template run once, and wait by themselves.
   */
  private TestEnd runAlone(Command command, Phase phase, long patienceMillis)
      throws InterruptedException {
    long beganMillis = clock.millis();
    long endMillis = beganMillis + patienceMillis;
    for (int run = 1; ; run++) {
      boolean isLast = plan.template().isPresent() || clock.millis() >= endMillis;
      long runMillis = clock.millis();
      TestEnd end = runner.run("c1", command, phase);
      firstRunMillis = phase == Phase.BEFORE ? clock.millis() - runMillis : firstRunMillis;
      boolean convicts = isTrusted && end == TestEnd.FAILED && phase == Phase.AFTER;
      boolean mayPassYet = mayBeOutage(end) || (end == TestEnd.IDLE && run < MAX_IDLE_RUNS);
      if (isLast || convicts || !mayPassYet || end == TestEnd.HUNG) {
        return end;
      }
      boolean goesOn = false;
      try {
        long pauseMillis = Math.min(pauseMillis(beganMillis), endMillis - clock.millis());
        sleepUntil(clock.millis() + Math.max(RETRY_MILLIS, pauseMillis), this::hasFailed);
        goesOn = !hasFailed();
      } finally {
        // Otherwise its latest failure would be taken for the one at the limit.
        if (!goesOn && phase == Phase.AFTER) {
          recorder.end(
              recorder.begin("c1", command.name(), phase),
              new TestResult(TestEnd.CANCELLED, Detail.Plain.RUN_ENDED, List.of()));
        }
      }
      if (!goesOn) {
        return end;
      }
    }
  }

  /**
   * Returns how long to wait before the next run of a command that keeps failing. The pause grows,
   * so that a long wait for one cluster leaves the processors to others. A share of passes that is
   * demanded would be distorted by that.
   */
  private long pauseMillis(long failingSinceMillis) {
    return awaitsReturn && !options.containsKey(Availability.OPTION)
        ? Math.min(MAX_PAUSE_MILLIS, (clock.millis() - failingSinceMillis) / PAUSE_PARTS)
        : 0;
  }

  private boolean mayBeOutage(TestEnd end) {
    return end.isUnavailable() || (awaitsReturn && end == TestEnd.FAILED);
  }

  /** Returns how long the command took before the faults; 0 if it did not run then. */
  public long firstRunMillis() {
    return firstRunMillis;
  }

  /** Names the faults that have begun, by which a lost connection is told from a closed one. */
  public void watch(Supplier<List<Outage>> outages) {
    runner.watch(outages);
  }

  /** Starts the drivers and the {@code anytime_} commands. */
  public void start() {
    if (onceAfterMillis.isPresent()) {
      return;
    }
    int drivers = template.drivers().isEmpty() ? 0 : template.isSingleton() ? 1 : clients;
    for (int i = 1; i <= drivers; i++) {
      startClient(i, template.drivers());
    }
    if (!template.anytime().isEmpty()) {
      startClient(drivers + 1, template.anytime());
    }
  }

  private void startClient(int number, List<Command> commands) {
    Random random = new Random(seed * 1_000_003 + number);
    threads.execute(() -> {
      try {
        long passingMillis = clock.millis();
        while (!isOver()) {
          long beganNanos = clock.nanos();
          long beganMillis = clock.millis();
          runInTurn("c" + number, commands.get(random.nextInt(commands.size())));
          passingMillis = hasPassedSince(beganNanos) ? clock.millis() : passingMillis;
          long pauseMillis = pauseMillis(passingMillis);
          // In a long outage, that pause also follows a run which has taken longer itself.
          boolean isLong = pauseMillis >= LONG_PAUSE_MILLIS;
          sleepUntil(
              isLong
                  ? clock.millis() + pauseMillis
                  : beganMillis + MIN_INTERVAL_MILLIS + pauseMillis,
              this::isOver);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException e) {
        recorder.doubt("the tests could not go on: " + e.getMessage());
        isDecided = true;
      }
    });
  }

  private void sleepUntil(long millis, BooleanSupplier isPointless) throws InterruptedException {
    while (clock.millis() < millis && !isPointless.getAsBoolean()) {
      Thread.sleep(Math.clamp(millis - clock.millis(), 1, MIN_INTERVAL_MILLIS));
    }
  }

  private void runInTurn(String client, Command command) throws InterruptedException {
    if (command.kind() == Kind.ANYTIME) {
      run(client, command);
      return;
    }
    Lock turn = command.kind() == Kind.PARALLEL_DRIVER ? turns.readLock() : turns.writeLock();
    turn.lockInterruptibly();
    try {
      if (!isOver()) {
        run(client, command);
      }
    } finally {
      turn.unlock();
    }
  }

  private void run(String client, Command command) throws InterruptedException {
    long beganNanos = clock.nanos();
    TestEnd end = runner.run(client, command, Phase.DURING);
    if (end == TestEnd.PASSED) {
      passedNanos.accumulateAndGet(beganNanos, Math::max);
    }
    if (end == (awaitsReturn ? TestEnd.HUNG : TestEnd.FAILED)
        || (isTrusted && end == TestEnd.FAILED)
        || end == TestEnd.UNSTARTABLE
        || (mustAllPass && mayBeOutage(end))) {
      isDecided = true;
    }
    if (command.kind() == Kind.SINGLETON_DRIVER) {
      isStopping = true;
    }
  }

  /**
   * Returns true if a test has passed that began at that nanosecond of the run, or later. If none
   * runs during the faults, none is waited for.
   */
  public boolean hasPassedSince(long nanos) {
    return onceAfterMillis.isPresent() || passedNanos.get() >= nanos;
  }

  /** Adds what the runs have shown besides their results to the evidence. */
  public void report(EvidenceLog log) {
    runner.report(clock, log);
  }

  /** Returns true if more faults would show nothing: a test has failed, or none will start. */
  public boolean isOver() {
    return isStopping || hasFailed();
  }

  private boolean hasFailed() {
    return isDecided || recorder.hasFailedAssertion();
  }

  /** Starts and repeats no more commands, and does not wait for those that run. Thread-safe. */
  public void giveUp() {
    isDecided = true;
    threads.shutdownNow();
  }

  /** Starts no more drivers. */
  public void stop() {
    isStopping = true;
  }

  /**
   * Waits for the commands that still run, or kills them if an {@code eventually_} command follows.
   * Called without faults, which might hold a command up until its time limit.
   */
  public void await() throws InterruptedException {
    threads.shutdown();
    boolean kills =
        template.last().filter(last -> last.kind() == Kind.EVENTUALLY).isPresent()
            && !template.isSingleton();
    // A test with a failed assertion gets a moment to print why.
    long graceMillis = recorder.hasFailedAssertion() ? 2 * RETRY_MILLIS : 0;
    if (kills || hasFailed()) {
      var _ = threads.awaitTermination(graceMillis, TimeUnit.MILLISECONDS);
      threads.shutdownNow();
    }
    var _ = threads.awaitTermination(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
  }

  /**
   * Runs what comes after the faults, once the nodes are up again.
   *
   * @param patienceMillis for the system to serve a single command again
   */
  public void finish(long patienceMillis) throws InterruptedException {
    if (onceAfterMillis.isPresent()) {
      sleepUntil(clock.millis() + onceAfterMillis.get(), this::hasFailed);
    }
    long endMillis = clock.millis() + patienceMillis;
    Optional<Command> last = template.last();
    if (last.isEmpty() || hasFailed()) {
      return;
    }
    if (last.get().kind() == Kind.FINALLY && recorder.has(TestEnd.HUNG)) {
      recorder.doubt(last.get().name() + " did not run, because a test had to be killed");
    } else if (runAlone(last.get(), Phase.AFTER, onceAfterMillis.isPresent() ? 0 : patienceMillis)
        == TestEnd.PASSED) {
      String name = last.get().name();
      recovered(() -> clock.millis() < endMillis && !hasFailed(), patienceMillis)
          .findLostWork(runner.judge, name)
          .ifPresent(lost -> recorder.end(recorder.begin("c1", name, Phase.AFTER), lost));
    }
  }

  /** After {@link #finish}: asks whether a trusted test that has failed was only too early. */
  public void findLateWork(
      LateWork lateWork, LateWork.Reset reset, long patienceMillis, Consumer<String> log)
      throws InterruptedException {
    Optional<Suspect> suspect = runner.judge.suspect();
    long endMillis = clock.millis() + patienceMillis;
    Recovered system = recovered(() -> clock.millis() < endMillis, patienceMillis);
    LateWork.Control control = () -> runner.runAside(template.last().orElseThrow());
    if (isTrusted
        && recorder.has(TestEnd.FAILED)
        && suspect.isPresent()
        && lateWork.mayExplain(suspect.get(), system, control, reset, log)) {
      runner.judge.sawLateWork();
    }
  }

  private Recovered recovered(BooleanSupplier hasTime, long patienceMillis) {
    return new Recovered() {
      @Override
      public KeptRequests.Reply repeat(String node, int request) {
        return runner.host.repeat(node, request);
      }

      @Override
      public boolean pause() throws InterruptedException {
        Thread.sleep(RETRY_MILLIS);
        return hasTime.getAsBoolean();
      }

      @Override
      public boolean passes() throws InterruptedException {
        return !hasFailed()
            && runAlone(template.last().orElseThrow(), Phase.AFTER, patienceMillis)
                == TestEnd.PASSED;
      }
    };
  }

  /** Records what the run has left untested, once all commands have ended. */
  public void noteGaps() {
    if (hasFailed()) {
      return;
    }
    Stream.concat(template.drivers().stream(), template.anytime().stream())
        .map(Command::name)
        .filter(name -> !recorder.hasEnded(name))
        .forEach(name ->
            recorder.skip(name + (recorder.hasBegun(name) ? " (never ended)" : " (never ran)")));
    if (runner.hasUnclaimedFailure()) {
      recorder.doubt(
          "a report has a failed case, but all commands that ran side by side exited with 0; let"
              + " them write their reports to $"
              + Reports.FOLDER);
    }
    if (!runner.mayHaveReachedNode()) {
      recorder.doubt(
          "no test was seen to reach a node; without sandbox: true, tests should take their"
              + " addresses from MQ_N1_URL and the like");
    }
  }

  /** Returns a text such as {@code tests: 12 passed, 1 hung}. */
  public String progress() {
    return recorder.progress();
  }

  /** Writes the output of the commands to {@code tests.log} in a folder. */
  public void keepLog(Path folder) throws IOException {
    Files.writeString(folder.resolve("tests.log"), recorder.log());
  }

  /** Kills the commands that still run, and waits until everything has been recorded. */
  @Override
  public void close() {
    isStopping = true;
    threads.shutdownNow();
    threads.close();
    runner.close();
  }
}
