package io.mq.ctl.chaos;

import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.chaos.load.Connector;
import io.mq.ctl.chaos.load.Load;
import io.mq.ctl.chaos.load.RecordedClient;
import io.mq.ctl.chaos.load.RunClock;
import io.mq.ctl.chaos.load.WorkloadPlan;
import io.mq.ctl.chaos.nemesis.Nemesis;
import io.mq.ctl.chaos.nemesis.Recovery;
import io.mq.ctl.chaos.schedule.Schedule;
import io.mq.ctl.chaos.schedule.ScheduleFile;
import io.mq.ctl.chaos.system.SystemUnderTest;
import io.mq.ctl.chaos.tests.TestHost;
import io.mq.ctl.chaos.tests.TestRun;
import io.mq.ctl.chaos.verdict.ClockFindings;
import io.mq.ctl.chaos.verdict.DiskFindings;
import io.mq.ctl.chaos.verdict.InvariantChecker;
import io.mq.ctl.chaos.verdict.InvariantChecker.Breach;
import io.mq.ctl.chaos.verdict.RunVerdict;
import io.mq.ctl.chaos.verdict.RunVerdict.Facts;
import io.mq.ctl.chaos.workload.Availability;
import io.mq.ctl.chaos.workload.Generator;
import io.mq.ctl.chaos.workload.Generator.Drained;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.config.Durations;
import io.mq.ctl.fault.Disks;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.config.ConfigException;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import io.mq.shared.history.Operation;
import io.mq.shared.json.Json;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a schedule: injects faults while clients work, clears them, waits for the system to recover,
 * drains it and checks the history. After an interrupt, clears all faults and ends early.
 */
public final class ChaosRun {

  /** The option that says how long nodes may take to converge before their final reads. */
  public static final String CONVERGE = "converge";

  private static final long PROGRESS_MILLIS = 2_000;
  private static final long PREPARE_MILLIS = 10_000;
  private static final long PAUSE_MILLIS = 50;

  /**
   * The settings of runs.
   *
   * @param name part of the folder's name
   * @param minimumAcknowledged with fewer acknowledged operations, a run is undecided
   * @param runs the folder that contains the folders of all runs
   */
  public record Settings(
      String name, WorkloadPlan workload, int minimumAcknowledged, Path runs, Patience patience) {

    /** Creates settings with the default patience. */
    public Settings(String name, WorkloadPlan workload, int minimumAcknowledged, Path runs) {
      this(name, workload, minimumAcknowledged, runs, Patience.DEFAULT);
    }
  }

  /**
   * How long to wait for a system.
   *
   * @param recoveryMillis for everything to be as before the faults
   * @param idleMillis for any progress; a system that makes none for longer has stalled
   */
  public record Patience(long recoveryMillis, long idleMillis) {
    /** Enough for a busy machine. */
    static final Patience DEFAULT = new Patience(60_000, 10_000);
  }

  /** The folder and verdict of a run, and the version of the system if that is known. */
  public record Result(
      RunFolder folder,
      RunVerdict verdict,
      Optional<MaelstromFigures> figures,
      Optional<String> version) {

    /** Returns everything for programs. The names are stable. */
    public Map<String, Object> asMap() {
      Map<String, Object> map = new LinkedHashMap<>(verdict.asMap());
      figures.map(MaelstromFigures::asMap).ifPresent(map::putAll);
      version.ifPresent(text -> map.put("system_version", text));
      return map;
    }

    /** Returns what was counted, in lines for people. */
    public List<String> counts() {
      List<String> lines = new ArrayList<>(verdict.counts());
      figures.map(MaelstromFigures::lines).ifPresent(lines::addAll);
      version.ifPresent(text -> lines.add("version of the system: " + text));
      return lines;
    }

    /** Returns the same run with another verdict, and saves that in its folder. */
    public Result replace(RunVerdict other) throws IOException {
      Result result = new Result(folder, other, figures, version);
      Map<String, Object> json = result.asMap();
      json.put("run", Json.parse(Files.readString(folder.verdict())).object("run").fields());
      Files.writeString(folder.verdict(), Json.writePretty(json) + "\n");
      return result;
    }

    /** Returns true if an interrupt ended the run early; the interrupt has been cleared. */
    public boolean wasInterrupted() {
      return verdict.facts().interrupted().isPresent();
    }
  }

  private final SystemUnderTest system;
  private final Generator generator;
  private final Settings settings;
  private final Consumer<String> log;
  private Optional<TestHost> testHost = Optional.empty();

  /**
   * Prepares one run.
   *
   * @param log receives progress messages from several threads
   */
  public ChaosRun(
      SystemUnderTest system, Generator generator, Settings settings, Consumer<String> log) {
    this.system = system;
    this.generator = generator;
    this.settings = settings;
    this.log = log;
  }

  /** Sets where the user's own tests run, if the {@link RunSpec} has any. */
  public ChaosRun withTestsOn(Optional<TestHost> host) {
    testHost = host;
    return this;
  }

  /**
   * Runs a schedule.
   *
   * @param spec recorded in the folder, to repeat the run
   * @throws IOException if the folder cannot be written
   */
  public Result run(Schedule schedule, RunSpec spec) throws IOException {
    long seed = schedule.seed().orElse(1);
    RunFolder folder =
        RunFolder.create(
            settings.runs(), settings.name(), seed, LocalDateTime.now(ZoneId.systemDefault()));
    Files.writeString(folder.schedule(), ScheduleFile.write(schedule));
    Optional<String> version = system.version();
    Facts facts;
    RunClock clock = RunClock.startNow();
    History.Header header = header(seed, spec);
    try (HistoryWriter history =
            new HistoryWriter(
                new BufferedOutputStream(Files.newOutputStream(folder.history())), header);
        Monitor monitor = new Monitor(system, clock, folder.events())) {
      HistoryRecorder recorder = new HistoryRecorder(history);
      WorkloadPlan plan = settings.workload();
      Optional<TestRun> tests =
          spec.tests()
              .map(own -> new TestRun(own, testHost.orElseThrow(), plan, seed, clock, recorder));
      Connector connector = tests.isPresent() ? Connector.NONE : spec.clients().orElse(system);
      try (Load load = new Load(plan, connector, generator, seed, clock, recorder)) {
        facts = new Running(schedule, clock, load, tests, monitor, recorder).run();
      } finally {
        tests.ifPresent(TestRun::close);
        if (!spec.startsCluster() && tests.isEmpty()) {
          Threads.finish(this::deleteKeys);
        }
      }
      system.keepLogs(folder.logs());
      if (tests.isPresent()) {
        tests.get().keepLog(folder.logs());
      }
    }
    if (!facts.disks().records().isEmpty()) {
      Files.writeString(folder.syncs(), Json.write(facts.disks().syncs()) + "\n");
    }
    Optional<String> ownFailure = system.ownFailure();
    RunVerdict judged = RunVerdict.judge(folder, facts, settings.minimumAcknowledged());
    RunVerdict verdict = ownFailure.map(judged::voidedBy).orElse(judged);
    Result result =
        new Result(
            folder, verdict, MaelstromFigures.read(folder, verdict.history().history()), version);
    Map<String, Object> json = result.asMap();
    json.put("run", spec.asMap(folder.schedule().toString()));
    Files.writeString(folder.verdict(), Json.writePretty(json) + "\n");
    return result;
  }

  private History.Header header(long seed, RunSpec spec) {
    Map<String, String> options = settings.workload().optionsByName();
    options.putAll(settings.workload().workload().impliedOptions());
    spec.maelstrom().ifPresent(program -> options.put(Availability.MAELSTROM, program));
    return History.Header.of(settings.workload().workload().nameInHistory(), seed).with(options);
  }

  private void deleteKeys() {
    List<String> keys = generator.keys();
    system
        .delete(keys)
        .ifPresent(
            problem ->
                log.accept("Could not delete " + String.join(", ", keys) + ": " + problem + "."));
  }

  /** A run in progress. */
  private final class Running {

    private final RunClock clock;
    private final Schedule schedule;
    private final Target target;
    private final Load load;

    /** They take the place of the load, which is then never started. */
    private final Optional<TestRun> tests;

    private final Monitor monitor;
    private final Nemesis nemesis;
    private Optional<Recovery> recovery = Optional.empty();
    private Optional<Drained> drained = Optional.empty();
    private Optional<String> interrupted = Optional.empty();

    Running(
        Schedule schedule,
        RunClock clock,
        Load load,
        Optional<TestRun> tests,
        Monitor monitor,
        HistoryRecorder recorder) {
      this.schedule = schedule;
      this.clock = clock;
      this.target =
          new Target(system, load, new Random(schedule.seed().orElse(1)), monitor::changeLinks);
      this.load = load;
      this.tests = tests;
      this.monitor = monitor;
      this.nemesis =
          new Nemesis(
              schedule,
              target,
              clock,
              recorder,
              condition -> condition.holds(monitor.facts()),
              this::log);
    }

    Facts run() {
      try {
        injectFaults();
      } finally {
        log("clearing all faults");
        Threads.finish(
            () -> {
              nemesis.clearAll();
              Recovery.heal(system);
            });
      }
      final long healedNanos = clock.nanos();
      if (interrupted.isEmpty() && !hasProgramFailed() && system.ownFailure().isEmpty()) {
        recoverAndDrain(0);
      }
      // One failed start does not show that data can never be read again.
      int nodes = system.targets().size();
      boolean wasRetried =
          interrupted.isEmpty()
              && !hasProgramFailed()
              && DiskFindings.refusing(system, nemesis.results()).size() == nodes
              && Recovery.startAgain(system);
      if (wasRetried) {
        recoverAndDrain(nodes);
      }
      monitor.finish();
      List<Breach> breaches = new ArrayList<>(monitor.breaches());
      DiskFindings disks = DiskFindings.collect(system, clock, nemesis.results());
      if (wasRetried && interrupted.isEmpty() && disks.isUnrecoverable(nodes, nemesis.results())) {
        breaches.addFirst(disks.unrecoverable());
      }
      ClockFindings clocks = ClockFindings.collect(system, clock);
      long idleSinceMillis = System.currentTimeMillis() - settings.patience().idleMillis();
      recovery
          .filter(each -> each.hasStalled() && disks.refusing().isEmpty())
          .filter(_ -> !nemesis.hasEscape() && !isOutOfSight())
          .filter(_ -> !clocks.hasShownLaterThan(idleSinceMillis))
          .ifPresent(each -> breaches.addFirst(stalled(each, healedNanos)));
      return new Facts(
          schedule,
          nemesis.results(),
          breaches,
          monitor.comparisons(),
          recovery,
          drained,
          load.chokedAt(),
          interrupted,
          disks,
          clocks);
    }

    /** Nodes that run elsewhere may serve others while the way from here to them is broken. */
    private boolean isOutOfSight() {
      return system.status().nodes().stream()
          .anyMatch(node -> node.condition() == NodeHealth.Condition.UNREACHABLE);
    }

    private Breach stalled(Recovery failed, long healedNanos) {
      String cause =
          schedule.faults().isEmpty()
              ? "without any fault"
              : "although all faults were cleared at " + Operation.millis(healedNanos);
      boolean isKnown = failed.problem().equals(Recovery.NOT_SERVING);
      return new Breach(
          InvariantChecker.Kind.STALLED,
          "nothing was acknowledged after that, "
              + cause
              + (isKnown ? "" : "; " + failed.problem()),
          load.counts().lastDoneNanos());
    }

    private void injectFaults() {
      Thread progress = Thread.ofVirtual().name("progress").unstarted(this::logProgress);
      try {
        monitor.start();
        if (!(tests.isPresent() ? tests.get().prepare(PREPARE_MILLIS) : prepare())) {
          return;
        }
        // Scripts that set a node up rarely sync, and are not on trial.
        system.disks().ifPresent(Disks::sync);
        progress.start();
        if (tests.isPresent()) {
          tests.get().start();
          nemesis.runUntil(tests.get()::isOver);
          tests.get().stop();
        } else {
          load.start();
          nemesis.run(settings.patience().idleMillis());
          load.stop();
        }
      } catch (InterruptedException e) {
        interrupted = Optional.of("interrupted while faults were injected");
        load.close();
        tests.ifPresent(TestRun::close);
      } finally {
        progress.interrupt();
      }
    }

    /**
     * Waits until a node serves the workload. Tries all of them, because followers may refuse.
     *
     * @return false if the program has failed, which decides the run
     */
    private boolean prepare() throws InterruptedException {
      List<RecordedClient> clients = new ArrayList<>(List.of(load.client("setup", true, 0)));
      if (generator.prepare(clients.getFirst())) {
        return true;
      }
      int nodes = system.nodes().size();
      long endMillis = clock.millis() + PREPARE_MILLIS;
      for (int i = 1;
          !generator.isServed(clients.get((i - 1) % nodes)) && !hasProgramFailed();
          i++) {
        if (i < nodes) {
          clients.add(load.client("setup" + (i + 1), true, i));
        } else if (clock.millis() > endMillis) {
          throw ClusterException.unreachable(
              "the system does not serve the workload %s: %s."
                  .formatted(settings.workload().kind(), clients.getFirst().lastError()));
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
      return !hasProgramFailed();
    }

    private boolean hasProgramFailed() {
      return monitor.breaches().stream()
          .anyMatch(breach -> breach.kind() == InvariantChecker.Kind.PROGRAM_FAILED);
    }

    /** Numbers its clients after those of earlier attempts. */
    private void recoverAndDrain(int earlierClients) {
      Patience patience = settings.patience();
      try {
        if (tests.isPresent()) {
          tests.get().await();
        }
        Recovery result =
            Recovery.await(
                system,
                generator,
                i -> load.client("recovery" + (earlierClients + i + 1), true, i),
                patience.recoveryMillis(),
                2 * patience.idleMillis(),
                () ->
                    nemesis.hasEscape()
                        || !DiskFindings.refusing(system, nemesis.results()).isEmpty());
        recovery = Optional.of(result);
        log(
            result.succeeded()
                ? (tests.isPresent() ? "recovered" : "recovered; reading what is left")
                : "did not recover: " + result.problem());
        if (tests.isPresent() && result.succeeded()) {
          tests.get().finish(convergeMillis());
        }
        if (result.isServing()) {
          drained =
              Optional.of(
                  generator.drain(
                      i -> load.client("drain" + (earlierClients + i + 1), true, i),
                      convergeMillis()));
        }
      } catch (InterruptedException e) {
        interrupted = Optional.of("interrupted after the faults were cleared");
      }
    }

    private long convergeMillis() {
      String chosen = settings.workload().optionsByName().get(CONVERGE);
      try {
        return chosen == null ? settings.patience().idleMillis() : Durations.parseMillis(chosen);
      } catch (ConfigException e) {
        throw ClusterException.usage(CONVERGE + ": " + e.getMessage() + ".");
      }
    }

    private void logProgress() {
      try {
        while (true) {
          TimeUnit.MILLISECONDS.sleep(PROGRESS_MILLIS);
          log(
              tests
                  .map(TestRun::progress)
                  .orElseGet(() -> load.counts() + ", " + monitor.leadership()));
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private void log(String line) {
      log.accept(String.format(Locale.ROOT, "%6.1f s  %s", clock.millis() / 1e3, line));
    }
  }
}
