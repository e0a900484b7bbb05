package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.nemesis.Nemesis;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.events.RaftEvent;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.judge.RaftFindings;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.os.sidecar.RaftAnswers;
import io.mq.ctl.support.Threads;
import io.mq.shared.check.raft.RaftState;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Saves the states of Raft that the nodes report during a run, among the faults that limit what
 * those states prove. It also checks them at once, so that a run can end at its first breach. Has a
 * thread of its own.
 */
final class RaftWatch implements AutoCloseable {

  private static final long FETCH_MILLIS = 500;

  /** The next fault of a storm would only blur the story of a breach. */
  private static final long STORM_FETCH_MILLIS = 100;

  /** Long enough for two polls of each node. */
  private static final long REST_MILLIS = 500;

  /** Further announcements are dropped. That can hide a violation, but not invent one. */
  private static final int MAX_ANNOUNCED = 65_536;

  private final BlockingQueue<RaftEvent> announced = new LinkedBlockingQueue<>(MAX_ANNOUNCED);
  private final SystemUnderTest system;
  private final RunClock clock;
  private final RunFolder folder;
  private final boolean hasStorm;
  private final int nodes;
  private final boolean lacksMembers;
  private final RaftFindings findings = new RaftFindings();
  private final Thread thread = Thread.ofVirtual().name("raft").unstarted(this::fetchRepeatedly);
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** The events that are saved only once. */
  private final Set<Object> told = new HashSet<>();

  private Supplier<List<Nemesis.Span>> faults = List::of;
  private final Truncations truncations = new Truncations();
  private Runnable onTruncation = () -> {};
  private volatile boolean hasProof;
  private Optional<Writer> out = Optional.empty();
  private Optional<IOException> failure = Optional.empty();

  RaftWatch(SystemUnderTest system, RunClock clock, RunFolder folder, Schedule schedule) {
    this.system = system;
    this.clock = clock;
    this.folder = folder;
    hasStorm = schedule.faults().stream().anyMatch(it -> StormFault.of(it).isPresent());
    nodes = system.nodes().size();
    lacksMembers = !system.absent().isEmpty();
  }

  /** Takes what returns the faults that have begun. Call it before the first one. */
  void start(Supplier<List<Nemesis.Span>> begun) {
    faults = begun;
    thread.start();
  }

  /** Takes what counts the logs that lose their ends. Call it before {@link #start}. */
  void countTruncations(Runnable count) {
    onTruncation = count;
  }

  /** Takes what a node has announced by itself. Thread-safe. */
  void announce(RaftEvent event) {
    var _ = announced.offer(event);
  }

  private void fetchRepeatedly() {
    try {
      do {
        fetch(hasStorm);
      } while (!stopped.await(
          hasStorm && out.isPresent() ? STORM_FETCH_MILLIS : FETCH_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      failure = Optional.of(e);
    }
  }

  private void fetch(boolean often) throws IOException {
    RaftAnswers.Batch batch =
        system.takeRaftStates(clock.start(), often).orElse(RaftAnswers.Batch.EMPTY);
    List<RaftEvent> news = new ArrayList<>();
    announced.drainTo(news);
    if (batch.states().isEmpty() && news.isEmpty()) {
      return;
    }
    SystemUnderTest.Traits traits = system.traits();
    if (out.isEmpty()) {
      out = Optional.of(Files.newBufferedWriter(folder.raftStates()));
      add(new RaftEvent.Cluster(nodes, traits.keepsData(), traits.isMqnode()));
    }
    // The faults are read after the states, so none is missing that could have affected them.
    List<FaultKind> kinds = faults.get().stream().map(Nemesis.Span::kind).toList();
    if (mayHaveLostData(kinds) && told.add(RaftEvent.DataLoss.class)) {
      add(new RaftEvent.DataLoss());
    }
    boolean changesMembers =
        lacksMembers || kinds.stream().anyMatch(it -> it.needs().contains(Need.MEMBERS));
    if (changesMembers && told.add(RaftEvent.MemberChange.class)) {
      add(new RaftEvent.MemberChange());
    }
    for (Map.Entry<String, String> problem : batch.problems().entrySet()) {
      if (told.add(problem.getKey())) {
        add(new RaftEvent.BadField(problem.getKey(), problem.getValue()));
      }
    }
    long start = RaftAnswers.epochNanos(clock.start());
    for (RaftState state : batch.states()) {
      add(new RaftEvent.Report(state.at(state.askedNanos() - start, state.nanos() - start)));
      if (truncations.isShownBy(state)) {
        onTruncation.run();
      }
    }
    for (RaftEvent event : news) {
      add(event);
    }
    out.get().flush();
    hasProof = !findings.violations().isEmpty();
  }

  private boolean mayHaveLostData(List<FaultKind> kinds) {
    if (system.takeForeignStart() || kinds.stream().anyMatch(it -> it.has(Impact.DAMAGES))) {
      return true;
    }
    long startMillis = clock.start().toEpochMilli();
    return !system.traits().keepsData()
        && (kinds.stream().anyMatch(it -> it.has(Impact.RESTARTS, Impact.RESTARTS_OTHER_PROGRAMS))
            || system.exits().stream().anyMatch(it -> it.atMillis() >= startMillis));
  }

  private void add(RaftEvent event) throws IOException {
    findings.accept(event);
    out.orElseThrow().write(event.line() + "\n");
  }

  /** Returns true once a rule is broken. Thread-safe. */
  boolean hasProof() {
    return hasProof;
  }

  /** Saves the last states. Returns how often the committed entries of two nodes were compared. */
  int finish() throws IOException {
    stop();
    if (failure.isPresent()) {
      throw failure.get();
    }
    fetch(false);
    // The clients have stopped, so states that really differ now do so in answer after answer.
    if (!hasProof && !findings.suspicions().isEmpty()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(REST_MILLIS));
      fetch(false);
    }
    return findings.comparisons();
  }

  private void stop() {
    stopped.countDown();
    Threads.finish(() -> Threads.join(thread));
  }

  @Override
  public void close() throws IOException {
    stop();
    if (out.isPresent()) {
      out.get().close();
    }
  }
}
