package io.mq.node.raft;

import io.mq.node.raft.Output.Envelope;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A core with a disk that loses everything not forced when it crashes. */
final class TestNode implements OutputHandler.Effects {

  private static final Output NOTHING =
      new Output(
          Optional.empty(),
          Optional.empty(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          false,
          Optional.empty(),
          List.of(),
          Optional.empty(),
          false,
          List.of());

  final NodeId id;
  boolean slowDisk;

  private final RaftSettings settings;
  private final RandomGenerator random;
  private final Rules rules;
  private final TestCluster cluster;
  private final ArrayDeque<Output.Write> unforced = new ArrayDeque<>();
  private final List<Entry> applied = new ArrayList<>();
  private long starts;
  private long lastForced;
  private Restored disk;
  private boolean damaged;
  private long repairedBySequence = Long.MAX_VALUE;
  private Optional<RaftCore> core = Optional.empty();
  private OutputHandler outputs = new OutputHandler(this);

  TestNode(
      NodeId id,
      RaftSettings settings,
      Restored disk,
      RandomGenerator random,
      Rules rules,
      TestCluster cluster) {
    this.id = id;
    this.settings = settings;
    this.disk = disk;
    this.random = random;
    this.rules = rules;
    this.cluster = cluster;
  }

  boolean isUp() {
    return core.isPresent();
  }

  RaftCore core() {
    return core.orElseThrow();
  }

  /** What a crash now would leave. */
  Restored disk() {
    return disk;
  }

  List<Entry> applied() {
    return applied;
  }

  /** Everything applied, what a snapshot stands for included. */
  void start() {
    applied.addAll(cluster.invariants.upTo(disk.snapshot().index()));
    starts++;
    Restored found = damaged ? disk.damaged(starts) : disk;
    core = Optional.of(new RaftCore(id, settings, found, random, rules, Eligibility.ALL));
    outputs = new OutputHandler(this);
  }

  /** While it is down, its disk loses its log behind {@code index} and falls back in term. */
  void damage(LogIndex index, Term term) {
    HardState before = disk.hardState();
    HardState left = term.isBefore(before.term()) ? new HardState(term, Optional.empty()) : before;
    disk = new Restored(left, disk.snapshot(), entriesUpTo(index));
    damaged = true;
  }

  boolean isDamaged() {
    return damaged;
  }

  /** Loses everything that was not forced, and the messages that waited for that. */
  void crash() {
    // As SnapshotStore.align does: a snapshot may be on disk before the write that cuts the log.
    SnapshotPoint snapshot = disk.snapshot();
    boolean contradicts =
        disk.entries().stream()
            .anyMatch(
                at -> at.index().equals(snapshot.index()) && !at.term().equals(snapshot.term()));
    List<Entry> kept = contradicts ? List.of() : entriesBehind(snapshot.index());
    disk = new Restored(disk.hardState(), snapshot, kept);
    core = Optional.empty();
    unforced.clear();
    applied.clear();
    lastForced = 0;
    repairedBySequence = Long.MAX_VALUE;
  }

  Output step(Input input) {
    String before =
        input instanceof Input.Tick && core().quietTicks() > 0 ? core().status().describe() : "";
    Output output = core().step(input);
    if (!before.isEmpty()) {
      Check.that(
          output.equals(NOTHING) && core().status().describe().equals(before),
          "a quiet tick does nothing",
          output);
    }
    outputs.handle(output);
    return output;
  }

  @Override
  public void write(Output.Write write) {
    unforced.add(write);
  }

  @Override
  public void repaired() {
    repairedBySequence = unforced.isEmpty() ? 0 : unforced.getLast().sequence();
    forced(lastForced);
  }

  @Override
  public void send(Envelope envelope) {
    cluster.send(id, envelope);
  }

  @Override
  public void sendSnapshot(NodeId follower) {
    cluster.sendSnapshot(this, follower);
  }

  @Override
  public void apply(Entry entry) {
    applied.add(entry);
  }

  @Override
  public void answer(Output.ReadAnswer answer) {}

  /** The disk counts as undamaged once everything from the time of the repair is forced. */
  private void forced(long sequence) {
    lastForced = sequence;
    if (sequence >= repairedBySequence) {
      damaged = false;
    }
  }

  /** Replaces log and state; pending writes of the old log have no effect. */
  @Override
  public void restore(SnapshotPoint snapshot) {
    List<Output.Write> voided =
        unforced.stream()
            .map(write -> new Output.Write(write.sequence(), write.hardState(), List.of()))
            .toList();
    unforced.clear();
    unforced.addAll(voided);
    disk = new Restored(disk.hardState(), snapshot, List.of());
    applied.clear();
    applied.addAll(cluster.invariants.upTo(snapshot.index()));
  }

  /**
   * Takes a snapshot of what is applied and keeps {@code trailing} entries of the log before it.
   */
  void compact(long trailing) {
    LogIndex appliedIndex = core().status().appliedIndex();
    SnapshotPoint snapshot = core().snapshotPoint(appliedIndex);
    LogIndex upTo = new LogIndex(Math.max(0, appliedIndex.value() - trailing));
    disk = new Restored(disk.hardState(), snapshot, disk.entries());
    step(new Input.Compact(upTo));
  }

  private List<Entry> entriesBehind(LogIndex index) {
    return disk.entries().stream().filter(entry -> entry.index().isAfter(index)).toList();
  }

  private List<Entry> entriesUpTo(LogIndex index) {
    return disk.entries().stream().filter(entry -> !entry.index().isAfter(index)).toList();
  }

  boolean hasUnforced() {
    return !unforced.isEmpty();
  }

  /**
   * Forces the oldest {@code count} writes and sends what waited for them. The caller steps {@code
   * Persisted} with the result.
   */
  long force(int count) {
    long sequence = 0;
    for (int i = 0; i < count; i++) {
      Output.Write write = unforced.remove();
      sequence = write.sequence();
      disk = after(disk, write);
      forced(sequence);
    }
    outputs.forced(sequence);
    return sequence;
  }

  int unforced() {
    return unforced.size();
  }

  private static Restored after(Restored disk, Output.Write write) {
    List<Entry> entries = new ArrayList<>(disk.entries());
    if (!write.entries().isEmpty()) {
      LogIndex from = write.entries().getFirst().index();
      entries.removeIf(entry -> !entry.index().isBefore(from));
      entries.addAll(write.entries());
    }
    return new Restored(write.hardState().orElse(disk.hardState()), disk.snapshot(), entries);
  }
}
