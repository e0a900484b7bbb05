package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.drive.load.Load;
import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.load.Service;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.nemesis.Healing;
import io.mq.ctl.chaos.drive.nemesis.Nemesis;
import io.mq.ctl.chaos.drive.nemesis.Replicas;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.trial.Driver;
import io.mq.ctl.chaos.drive.trial.Site;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.drive.trial.Trial.Patience;
import io.mq.ctl.chaos.drive.watch.BugWatch;
import io.mq.ctl.chaos.drive.watch.ExitWatch;
import io.mq.ctl.chaos.drive.watch.LogTimes;
import io.mq.ctl.chaos.drive.watch.UsualErrors;
import io.mq.ctl.chaos.drive.watch.Witnesses;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.chaos.judge.DiskFindings;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.store.TimedLogs;
import io.mq.ctl.checker.workload.Availability;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.cluster.admin.SystemStatus;
import io.mq.ctl.cluster.fault.Disks;
import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.Threads;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import io.mq.shared.id.NodeId;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Carries out one trial and records it in a folder: injects faults while the driver works, clears
 * them, and waits for the system to recover. After an interrupt, clears all faults and ends early.
 * It judges nothing.
 */
public final class ChaosRun {

  private static final long PROGRESS_MILLIS = 2_000;

  /** A violation is certain by then, so its report waits no longer for the nodes. */
  private static final long REREAD_MILLIS = 5_000;

  private final Driver.Context run;
  private final SystemUnderTest system;
  private final RunClock clock;
  private final EvidenceLog evidence;
  private final Driver driver;
  private final ExitWatch exits;
  private final BugWatch bugs;
  private final LiveCheck check;
  private final Nemesis nemesis;
  private final Replicas replicas;
  private final BooleanSupplier hasProof;
  private boolean wasInterrupted;
  private boolean hasAwaitedRecovery;

  private ChaosRun(
      Driver.Context run,
      Schedule schedule,
      Driver driver,
      Monitor monitor,
      Tally tally,
      RaftWatch raft,
      LiveCheck check,
      BugWatch bugs) {
    boolean endsEarly = endsAtProof(run.trial(), schedule);
    this.hasProof =
        () ->
            bugs.hasMatch()
                || hasStandstill()
                || (endsEarly
                    && (check.hasProof() || raft.hasProof() || !monitor.breaches().isEmpty()));
    this.run = run;
    this.system = run.site().system();
    this.clock = run.clock();
    this.evidence = run.evidence();
    this.driver = driver;
    this.bugs = bugs;
    this.check = check;
    this.replicas = monitor.replicas;
    this.exits = new ExitWatch(system, clock, evidence, run.log());
    Target target =
        new Target(system, driver.load(), false, new Random(run.seed()), monitor::changeLinks);
    if (run.site().use().keepsData() && system.disks().isPresent()) {
      KeptData data = new KeptData(run.folder());
      target.beforeStart(nodes ->
          data.copy(system.disks().orElseThrow()::folderOf, system::nameOf, nodes, clock.nanos()));
    }
    this.nemesis =
        new Nemesis(
            schedule,
            target,
            clock,
            run.history(),
            evidence,
            exits,
            condition -> condition.holds(monitor.facts().with(tally.outcomes())),
            hasProof,
            run.log());
    long ofSearch = run.site().use().startMillis();
    nemesis.setComebackMillis(
        ofSearch > 0 ? ofSearch : run.trial().limits().patience().recoveryMillis());
    raft.countTruncations(() -> nemesis.see(Sight.TRUNCATED_LOG));
  }

  private boolean hasStandstill() {
    return nemesis.hasStandstill();
  }

  /**
   * Runs a trial.
   *
   * @param schedule drawn from the trial's plan
   * @param log receives progress messages from several threads
   * @throws IOException if the folder cannot be written
   */
  public static RunFolder record(Trial trial, Schedule schedule, Site site, Consumer<String> log)
      throws IOException {
    long seed = schedule.seed().orElse(1);
    LocalDateTime now = LocalDateTime.now(ZoneId.systemDefault());
    RunFolder folder = RunFolder.create(trial.runs(), trial.name(), seed, now);
    Files.writeString(folder.schedule(), ScheduleFile.write(schedule));
    SystemUnderTest system = site.system();
    Course.Plan plan = plan(trial, schedule, seed, system.version());
    RunClock clock = RunClock.startNow();
    // Closed last, so that its end shows that all other files are complete.
    try (EvidenceLog evidence = new EvidenceLog(folder)) {
      evidence.add(plan);
      if (!site.isUnharmed()) {
        evidence.add(new Course.EarlierFaults(0));
      }
      recordNames(system, evidence);
      int comparisons;
      Tally tally = new Tally();
      try (HistoryWriter history =
              new HistoryWriter(
                  new BufferedOutputStream(Files.newOutputStream(folder.history())),
                  header(trial, seed));
          LiveCheck check = liveCheck(trial, schedule, seed);
          RaftWatch raft = new RaftWatch(system, clock, folder, schedule);
          Monitor monitor = new Monitor(system, clock, folder.events(), raft::announce);
          BugWatch bugs = watchBugs(trial, site, clock, evidence);
          LogTimes logTimes = new LogTimes(system::logFiles, clock::nanos)) {
        Driver.Context run =
            new Driver.Context(
                trial,
                site,
                seed,
                folder,
                clock,
                new HistoryRecorder(history.andThen(check).andThen(tally)),
                evidence,
                () -> monitor.hasProgramFailed() || bugs.hasMatch(),
                monitor::leadership,
                timed(log, clock));
        ChaosRun chaos;
        try (Driver driver = trial.driver().open(run)) {
          monitor.start();
          logTimes.start();
          chaos = new ChaosRun(run, schedule, driver, monitor, tally, raft, check, bugs);
          raft.start(chaos.nemesis::spans);
          chaos.breakAndRecover();
          monitor.finish();
          comparisons = raft.finish();
          monitor.breaches().forEach(evidence::add);
          Witnesses.report(system, clock, evidence);
          if (site.use().countsPoints()) {
            Witnesses.points(system, clock, evidence);
          }
        }
        logTimes.save(folder, system.keepLogs(folder.logs()));
        chaos.recordErrors(folder);
      }
      recordEnd(system, clock, evidence, comparisons);
    }
    return folder;
  }

  private static void recordEnd(
      SystemUnderTest system, RunClock clock, EvidenceLog evidence, int comparisons) {
    system.ownFailure().ifPresent(why -> evidence.add(new Course.OwnFailure(clock.nanos(), why)));
    system.distortion().ifPresent(how -> evidence.add(new Course.Distortion(clock.nanos(), how)));
    evidence.add(new Course.End(clock.nanos(), comparisons));
  }

  /**
   * Storms and the trials of a search, which have a limit for coming back, only ask whether there
   * is a violation. Other runs also count how much went wrong.
   */
  private static boolean endsAtProof(Trial trial, Schedule schedule) {
    return trial.driver().tests().isEmpty()
        && (trial.driver().workload().optionsByName().containsKey(TestsWorkload.BACK_WITHIN)
            || schedule.faults().stream().anyMatch(it -> StormFault.of(it).isPresent()));
  }

  /** What a cluster that was started for this run has logged at its start counts too. */
  private static BugWatch watchBugs(Trial trial, Site site, RunClock clock, EvidenceLog evidence) {
    SystemUnderTest system = site.system();
    boolean isNew = trial.system().isTemporary() && site.isUnharmed();
    return new BugWatch(
        system.bugPatterns(), system::logs, isNew ? Map.of() : system.logStarts(), clock, evidence);
  }

  private static LiveCheck liveCheck(Trial trial, Schedule schedule, long seed) {
    History.Header header = header(trial, seed);
    LiveCheck check = new LiveCheck(header);
    // The checkers of sets and queues need the final reads to tell lost data from late data.
    if (endsAtProof(trial, schedule) && header.workload().equals("lin-kv")) {
      check.start();
    }
    return check;
  }

  private static Consumer<String> timed(Consumer<String> log, RunClock clock) {
    return line ->
        log.accept(String.format(Locale.ROOT, "%6.1f s  %s", clock.millis() / 1e3, line));
  }

  private static void recordNames(SystemUnderTest system, EvidenceLog evidence) {
    system.nodes().stream()
        .map(node -> new Course.Name(0, node.toString(), system.nameOf(node)))
        .filter(name -> !name.name().equals(name.node()))
        .forEach(evidence::add);
  }

  private static Course.Plan plan(
      Trial trial, Schedule schedule, long seed, Optional<String> version) {
    return new Course.Plan(
        0,
        seed,
        schedule.durationMillis(),
        schedule.faults().stream().map(PlannedFault::name).toList(),
        schedule.needs(Need.DISKS),
        trial.limits().minimum(),
        trial.limits().patience().idleMillis(),
        version);
  }

  private static History.Header header(Trial trial, long seed) {
    WorkloadPlan plan = trial.driver().workload();
    Map<String, String> options = plan.optionsByName();
    options.putAll(plan.workload().impliedOptions());
    if (trial.system() instanceof Subject.Maelstrom nodes) {
      options.put(Availability.MAELSTROM, nodes.command());
    }
    return History.Header.of(plan.workload().nameInHistory(), seed).with(options);
  }

  private void recordErrors(RunFolder folder) throws IOException {
    List<UsualErrors.Fault> faults = new ArrayList<>();
    for (Nemesis.Span span : nemesis.spans()) {
      boolean restarts = span.kind().has(Impact.RESTARTS, Impact.RESTARTS_OTHER_PROGRAMS);
      List<String> victims = span.victims().stream().map(Object::toString).toList();
      faults.add(new UsualErrors.Fault(span.fromNanos(), restarts ? victims : List.of()));
    }
    Site site = run.site();
    var logs = TimedLogs.read(folder).values();
    site.use()
        .usualErrors()
        .record(logs, faults, site.isUnharmed(), new UserSources(Path.of("")), evidence);
  }

  private void breakAndRecover() {
    if (run.site().isUnharmed()) {
      system.logs().forEach(run.site().use().usualErrors()::addStart);
    }
    try {
      injectFaults();
    } finally {
      run.log().accept("clearing all faults");
      Threads.finish(() -> {
        nemesis.clearAll();
        Healing.heal(system, exits);
      });
    }
    long healedNanos = clock.nanos();
    if (!isDecided() && system.ownFailure().isEmpty()) {
      recover(healedNanos);
    }
    // One failed start does not show that data can never be read again.
    int nodes = system.targets().size();
    if (!isDecided() && refusingNodes() == nodes && Healing.startAgain(system)) {
      exits.forget();
      evidence.add(new Course.Retry(clock.nanos(), nodes));
      recover(healedNanos);
    }
    if (hasProof.getAsBoolean() && !hasAwaitedRecovery) {
      // If the final check should disagree, this keeps the shortened run from being OK.
      String reason = "the run ended at its first violation, without final reads";
      run.log().accept(reason);
      evidence.add(new Course.Drain(clock.nanos(), 0, reason));
      lookForLostWrites();
    }
    exits.poll();
  }

  /** Only another read, once the faults are over, tells a lost write from a stale read. */
  private void lookForLostWrites() {
    List<String> keys = check.staleKeys();
    if (keys.isEmpty() || wasInterrupted) {
      return;
    }
    try {
      Recovery recovery =
          Healing.await(
              system,
              driver.probe(),
              Optional::empty,
              REREAD_MILLIS,
              REREAD_MILLIS,
              this::isHopeless);
      if (recovery.succeeded()) {
        driver.readAgain(keys);
      }
    } catch (InterruptedException e) {
      noteInterrupt("interrupted after the faults were cleared");
    }
  }

  /** Returns true if some node will not come back. */
  private boolean isHopeless() {
    return nemesis.hasEscape() || !exits.down().isEmpty() || refusingNodes() > 0;
  }

  private boolean isDecided() {
    return wasInterrupted || hasProof.getAsBoolean() || run.hasProgramFailed().getAsBoolean();
  }

  /** Counts the nodes that have exited again after a fault changed their files. */
  private int refusingNodes() {
    return system.disks().isEmpty()
        ? 0
        : DiskFindings.refusing(Witnesses.missing(system, clock), nemesis.results()).size();
  }

  private void injectFaults() {
    Thread progress = Thread.ofVirtual().name("progress").unstarted(this::logProgress);
    try {
      if (driver.prepare()) {
        // Scripts that set a node up rarely sync, and are not what the run tests.
        system.disks().ifPresent(Disks::sync);
        progress.start();
        driver.work(nemesis);
      }
    } catch (InterruptedException e) {
      noteInterrupt("interrupted while faults were injected");
      driver.cancel();
    } finally {
      progress.interrupt();
    }
  }

  private void recover(long healedNanos) {
    Patience patience = run.trial().limits().patience();
    try (var _ = exits.inBackground(bugs::hasMatch, driver::giveUp)) {
      IntPredicate probe = driver.probe();
      Recovery recovery =
          Healing.await(
              system,
              node -> hasProof.getAsBoolean() || probe.test(node),
              this::straggler,
              patience.recoveryMillis(),
              2 * patience.idleMillis(),
              () -> hasProof.getAsBoolean() || isHopeless());
      // A wait that a proof has cut short says nothing about the recovery.
      hasAwaitedRecovery = !hasProof.getAsBoolean();
      if (!hasAwaitedRecovery) {
        return;
      }
      evidence.add(new Recovery.Healed(healedNanos, recovery));

      String success =
          run.trial().driver().tests().isPresent() ? "all nodes are ready" : "recovered";
      run.log()
          .accept(
              recovery
                  .obstacle()
                  .map(it -> "did not recover: " + system.names().render(it.sentence()))
                  .orElse(success));
      driver.finish(recovery);
    } catch (InterruptedException e) {
      noteInterrupt("interrupted after the faults were cleared");
    }
  }

  /** Returns a replica that kept up or answered before the faults, and does not now. */
  private Optional<Obstacle> straggler() {
    List<Nemesis.Span> faults = nemesis.spans();
    // A node with damaged files may rightly wait for an operator. mqnode has a check of its own,
    // and Maelstrom's nodes keep Maelstrom's rules.
    if (driver.load().isEmpty()
        || faults.isEmpty()
        || faults.stream().anyMatch(it -> it.kind().has(Impact.DAMAGES))
        || system.traits().messages() != SystemUnderTest.Selectable.NONE) {
      return Optional.empty();
    }
    Load load = driver.load().get();
    List<NodeId> nodes = system.targets();
    SystemStatus status = system.status();
    Optional<Obstacle> behind = replicas.behind(status);
    if (behind.isPresent()) {
      status
          .leader()
          .ifPresent(it -> load.operateAt(Math.max(0, nodes.indexOf(it.id())), () -> false));
      return behind;
    }
    if (load.isLeaderOnly()) {
      return Optional.empty();
    }
    Service service = load.counts().service();
    long first = faults.stream().mapToLong(Nemesis.Span::fromNanos).min().orElseThrow();
    long last = faults.stream().mapToLong(Nemesis.Span::toNanos).max().orElseThrow();
    for (NodeId node : nodes) {
      String name = node.toString();
      Set<String> kinds = replicas.duties(node, status, service, first);
      Predicate<String> isServed = it -> service.hasServedSince(name, it, last);
      kinds.removeIf(isServed);
      if (kinds.isEmpty()) {
        continue;
      }
      List<String> refused = load.askFor(kinds, nodes.indexOf(node), name);
      kinds.removeIf(isServed);
      if (!refused.isEmpty()) {
        String what = service.hasServedSince(name, last) ? Excerpt.and(refused) + " " : "";
        return Optional.of(
            Obstacle.ofNode(
                node, "acknowledged " + what + "requests before the faults, but none since"));
      }
      if (!kinds.isEmpty()) {
        run.log()
            .accept(
                "not judged: no client has sent %s a %s since the faults"
                    .formatted(system.nameOf(node), String.join(" or ", kinds)));
      }
    }
    return Optional.empty();
  }

  private void noteInterrupt(String reason) {
    wasInterrupted = true;
    evidence.add(new Course.Interrupt(clock.nanos(), reason));
  }

  private void logProgress() {
    Threads.repeat(PROGRESS_MILLIS, () -> run.log().accept(driver.progress()));
  }
}
