package io.mq.ctl.power;

import io.mq.ctl.power.Caller.Mapping;
import io.mq.ctl.power.DiskRecord.Syncs;
import io.mq.ctl.power.FileCall.AsynchronousIo;
import io.mq.ctl.power.FileCall.ChangeNames;
import io.mq.ctl.power.FileCall.MapWritable;
import io.mq.ctl.power.FileCall.RemoveDirectory;
import io.mq.ctl.power.FileCall.Resize;
import io.mq.ctl.power.FileCall.Sync;
import io.mq.ctl.power.FileCall.SyncAll;
import io.mq.ctl.power.FileCall.Target;
import io.mq.ctl.power.FileCall.Write;
import io.mq.ctl.power.Listener.Held;
import io.mq.ctl.power.Syscall.Architecture;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.BitFlip;
import io.mq.shared.fault.Effect.DiskEffect;
import io.mq.shared.fault.FaultTable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The disk of one node: starts the node's program, follows what it writes to its data folder, and
 * injects faults. It outlives the program, as a page cache does. Thread-safe.
 */
public final class Supervisor implements AutoCloseable {

  /** The most memory that a supervisor takes for the old contents of files. */
  public static final long MAX_MEMORY_BYTES = PageCache.MAX_MEMORY_BYTES;

  private static final int MAX_SYNC_PERIODS = 36_000;
  private static final int MAX_LOSSES = 1_000;
  private static final int MAX_NOTES = 16;
  private static final int MAX_WRITING_THREADS = 4096;
  private static final long CHECK_MILLIS = 10;

  /** A descriptor that has yet to learn that an fsync of its file failed. */
  private record Unreported(long process, Path descriptor, Object file) {}

  private final Path folder;
  private final boolean isStrict;
  private final DiskFaults faults;
  private final Consumer<String> log;
  private final Architecture architecture;
  private final PageCache cache;
  private final UnsyncedNames names;
  private final List<Launch> launches = new ArrayList<>();
  private final Set<Unreported> unreported = new HashSet<>();
  private final Deque<Syncs> syncs = new ArrayDeque<>();
  private final Deque<PowerLoss> losses = new ArrayDeque<>();
  private final Set<String> unmodelled = new LinkedHashSet<>();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

  /**
   * Synchronous writes that may still be running, by thread. Until one ends, another thread may
   * save the bytes that it replaces, so it is counted again at its thread's next call.
   */
  private final SequencedMap<Integer, Sync> running = new LinkedHashMap<>();

  /** The last launch, until its end has been noted. */
  private Launch newest;

  /** Set when a call could not be understood: it may have been a sync. */
  private boolean isBlind;

  /**
   * Creates the disk of a node.
   *
   * @param folder the data folder; nothing outside is ever changed
   * @param isStrict whether names are lost too if their directory was not synced
   * @param table the node's faults, of which those of the disk are applied
   * @param log receives a line for each loss
   * @throws IOException if this system lacks the means
   */
  public Supervisor(Path folder, boolean isStrict, FaultTable table, Consumer<String> log)
      throws IOException {
    Optional<String> lack = Requirements.missing();
    if (lack.isPresent()) {
      throw new IOException(lack.get());
    }
    architecture = Architecture.named(System.getProperty("os.arch")).orElseThrow();
    this.folder = folder.toRealPath();
    this.isStrict = isStrict;
    this.log = log;
    faults = new DiskFaults(table);
    cache = new PageCache(this.folder, this::note);
    names = new UnsyncedNames(this.folder);
    var _ = timer.scheduleWithFixedDelay(() -> tidy(cache::forgetDeleted), 1, 1, TimeUnit.SECONDS);
  }

  /** Returns true for the effects that a supervisor injects. */
  public static boolean injects(Effect effect) {
    return effect instanceof DiskEffect && !(effect instanceof BitFlip);
  }

  /** Starts the program as {@link ProcessBuilder#start} would, in a session of its own. */
  public Process start(ProcessBuilder builder) throws IOException {
    Launch launch = new Launch(builder);
    synchronized (this) {
      ended(newest);
      newest = launch;
      launches.removeIf(Launch::isOver);
      if (isBlind) {
        cache.clear();
      }
      isBlind = isBlind && !launches.isEmpty();
      settleAll();
      cache.forgetChangedByOthers();
      names.clear();
      unreported.clear();
      launches.add(launch);
    }
    return launch.start(architecture, isStrict, this::handle, () -> ended(launch));
  }

  private synchronized void ended(Launch launch) {
    if (newest != null && newest.equals(launch)) {
      newest = null;
      tidy(cache::programEnded);
    }
  }

  private interface Chore {
    void run() throws IOException;
  }

  private synchronized void tidy(Chore chore) {
    try {
      chore.run();
    } catch (IOException e) {
      goBlind(e);
    }
  }

  /**
   * Cuts the power: kills the program, and drops what it has not synced.
   *
   * @param seed chooses a part to drop; without one, all is dropped
   * @return empty if the program does not run
   */
  public synchronized Optional<PowerLoss> losePower(OptionalLong seed) {
    if (launches.stream().noneMatch(Launch::isRunning)) {
      return Optional.empty();
    }
    Optional<RandomGenerator> part =
        seed.isPresent() ? Optional.of(new SplittableRandom(seed.getAsLong())) : Optional.empty();
    return Optional.of(cut("power loss", part, List::of));
  }

  /** Counts all that has been written so far as synced, like the command {@code sync}. */
  public synchronized void sync() {
    names.clear();
    tidy(cache::syncedAll);
  }

  /** Returns what has happened since a time, in milliseconds since the epoch. */
  public synchronized DiskRecord record(long sinceMillis) {
    return new DiskRecord(
        syncs.stream().filter(each -> each.atMillis() >= sinceMillis).toList(),
        losses.stream().filter(each -> each.atMillis() >= sinceMillis).toList(),
        faults.hits(),
        List.copyOf(unmodelled));
  }

  private void handle(Launch launch, Held held) {
    handle(launch, held, true);
  }

  private synchronized void handle(Launch launch, Held held, boolean mayDelay) {
    if (launch.isKilled()) {
      launch.killCaller(held);
      return;
    }
    try {
      settle(running.remove(held.thread()));
      List<FileCall> calls = CallDecoder.decode(held);
      if (!calls.isEmpty() && isTakenOver(launch, held, calls, mayDelay)) {
        return;
      }
      for (FileCall call : calls) {
        follow(held, call);
      }
    } catch (IOException | RuntimeException e) {
      // Nothing can be read of a caller that was killed, but then its call does not run either.
      if (launch.listener().isWaiting(held)) {
        goBlind(e);
      }
    }
    launch.listener().proceed(held);
  }

  /** Applies the faults, and returns true if the call must not proceed now. */
  private boolean isTakenOver(Launch launch, Held held, List<FileCall> calls, boolean mayDelay)
      throws IOException {
    for (FileCall call : calls) {
      if (call instanceof AsynchronousIo(String name)) {
        log.accept(
            name + " would bypass the supervisor, so the program is told that Linux lacks it");
        launch.listener().fail(held, Linux.ENOSYS);
        return true;
      }
      if (faults.isFull() && grows(call)) {
        faults.count(Effect.Type.FULL_DISK);
        launch.listener().fail(held, Linux.ENOSPC);
        return true;
      }
      if (call instanceof Write write && cache.contains(write.file())) {
        launch.noteUser(held.thread());
        if (tear(held, write)) {
          return true;
        }
      }
      if (call instanceof SyncAll || (call instanceof Sync sync && cache.contains(sync.file()))) {
        long delayMillis = mayDelay ? faults.syncDelayMillis() : 0;
        if (delayMillis > 0) {
          faults.count(Effect.Type.SLOW_FORCE);
          delay(launch, held, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis));
          return true;
        }
        Optional<RandomGenerator> part = faults.cutsPowerAtSync();
        if (part.isPresent()) {
          faults.count(Effect.Type.TORN_TAIL);
          cut("power loss at an fsync", part, List::of);
          return true;
        }
        if (call instanceof Sync sync && fails(held, sync)) {
          faults.count(Effect.Type.FAIL_FORCE);
          launch.listener().fail(held, Linux.EIO);
          return true;
        }
        countSync();
      }
    }
    return false;
  }

  private boolean grows(FileCall call) throws IOException {
    return switch (call) {
      case Write(Target file, _, long to, _) -> to > file.size() && cache.contains(file);
      case Resize(Target file, long size) -> size > file.size() && cache.contains(file);
      default -> false;
    };
  }

  private void follow(Held held, FileCall call) throws IOException {
    switch (call) {
      case Write(Target file, long from, long to, _) when cache.contains(file) ->
          cache.beforeWrite(file, from, to);
      case Resize(Target file, long size) when cache.contains(file) ->
          cache.beforeResize(file, size);
      case MapWritable(Target file, long from, long to) when cache.contains(file) ->
          cache.beforeMap(file, from, to);
      case ChangeNames(List<Path> paths) when isStrict -> names.beforeChange(paths);
      case RemoveDirectory(Path path) -> names.beforeRemovalOfDirectory(path);
      case Sync sync -> {
        cache.noteSync(sync.file().key());
        settle(sync);
        if (sync.isWithChange()) {
          running.put(held.thread(), sync);
        }
        if (running.size() > MAX_WRITING_THREADS) {
          settle(running.pollFirstEntry().getValue());
        }
      }
      case SyncAll() -> {
        cache.noteSyncOfAll();
        sync();
      }
      case Write _, Resize _, MapWritable _, ChangeNames _, AsynchronousIo _ -> {}
    }
  }

  private void settle(Sync sync) throws IOException {
    if (sync != null) {
      cache.synced(sync.file().key(), sync.from(), sync.to());
      names.synced(sync.file().key());
    }
  }

  private void settleAll() throws IOException {
    while (!running.isEmpty()) {
      settle(running.pollFirstEntry().getValue());
    }
  }

  /** Holds a call until a time, or until the disk is no longer slow. */
  private void delay(Launch launch, Held held, long endNanos) {
    long left = endNanos - System.nanoTime();
    if (left > 0 && faults.isSlow()) {
      long step = Math.min(left, TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
      var _ = timer.schedule(() -> delay(launch, held, endNanos), step, TimeUnit.NANOSECONDS);
    } else if (launch.listener().isWaiting(held)) {
      handle(launch, held, false);
    }
  }

  /**
   * Decides whether a sync fails. Linux then marks the pages as clean, so that no later fsync
   * writes them, and they are gone when they leave the cache: here, at once. It reports the error
   * once to each descriptor that had the file open.
   */
  private boolean fails(Held held, Sync sync) throws IOException {
    boolean fails = faults.failsSync();
    if (!fails && unreported.isEmpty()) {
      return false;
    }
    Object file = sync.file().key();
    long caller = new Caller(held.thread()).process();
    if (fails) {
      for (ProcessHandle process : launches.getLast().processes()) {
        for (Path descriptor : new Caller(process.pid()).descriptors(file)) {
          unreported.add(new Unreported(process.pid(), descriptor.getFileName(), file));
        }
      }
      settleAll();
      // Once a page may be gone, nothing must keep the call from failing.
      tidy(
          () -> {
            List<PowerLoss.File> lost =
                isBlind ? List.of() : cache.lose(file, UnsyncedFile::dropPages);
            add(PowerLoss.of("failed fsync", lost, List.of()));
          });
    }
    return unreported.remove(new Unreported(caller, sync.file().path().getFileName(), file))
        || fails;
  }

  /** Cuts the power in the middle of a write, if a fault asks for it and the write can be torn. */
  private boolean tear(Held held, Write write) throws IOException {
    Optional<RandomGenerator> random = faults.tearsWrite();
    if (random.isEmpty() || write.source().isEmpty() || isBlind) {
      return false;
    }
    long length = Math.min(write.to() - write.from(), UnsyncedFile.MAX_CHANGE_BYTES);
    long kept = UnsyncedFile.tornLength(write.from(), length, write.file().size(), random.get());
    try (PinnedFile file = new PinnedFile(write.file().path())) {
      if (kept == 0 || !cache.mayChange(file)) {
        return false;
      }
      byte[] start = new Caller(held.thread()).gather(write.source(), (int) kept);
      faults.count(Effect.Type.TORN_TAIL);
      cut("torn write", Optional.empty(), () -> cache.tear(write, file, start));
      return true;
    }
  }

  private interface LastWrite {
    List<PowerLoss.File> apply() throws IOException;
  }

  private PowerLoss cut(String cause, Optional<RandomGenerator> part, LastWrite lastWrite) {
    List<PowerLoss.File> files = new ArrayList<>();
    List<String> undone = List.of();
    try {
      for (Launch launch : launches) {
        List<ProcessHandle> processes = launch.processes();
        processes.forEach(this::noteUnfollowedMappings);
        launch.kill(processes);
      }
      settleAll();
      if (!isBlind) {
        files.addAll(lastWrite.apply());
        files.addAll(
            cache.loseAll(file -> part.isEmpty() ? file.dropAll() : file.dropSome(part.get())));
        undone = names.lose(() -> part.map(RandomGenerator::nextBoolean).orElse(true));
      }
    } catch (IOException e) {
      note("its files could not be restored: " + e.getMessage());
    }
    cache.clear();
    names.clear();
    isBlind = false;
    faults.powerLost();
    return add(PowerLoss.of(cause, files, undone));
  }

  /** Finds mappings that became writable through {@code mprotect}, or were dropped when full. */
  private void noteUnfollowedMappings(ProcessHandle process) {
    try {
      for (Mapping mapping : new Caller(process.pid()).sharedMappings()) {
        Path path = Path.of(mapping.file());
        if (mapping.isWritable()
            && path.startsWith(folder)
            && Caller.target(path).filter(file -> !cache.followsMapping(file)).isPresent()) {
          note(
              "it writes `"
                  + folder.relativize(path)
                  + "` through a mapping that was not followed");
        }
      }
    } catch (IOException | InvalidPathException e) {
      // It has ended, or cannot be inspected, which its calls have shown.
    }
  }

  private void goBlind(Exception cause) {
    if (!isBlind) {
      isBlind = true;
      note(
          "its system calls cannot be followed: "
              + (cause instanceof AccessDeniedException
                  ? "access to /proc is denied, as for a process that changes its user or is not"
                      + " dumpable"
                  : cause.getMessage()));
    }
  }

  private void note(String reason) {
    if (unmodelled.size() < MAX_NOTES && unmodelled.add(reason)) {
      log.accept("some unsynced data will survive a power loss: " + reason);
    }
  }

  private PowerLoss add(PowerLoss loss) {
    if (losses.size() == MAX_LOSSES) {
      losses.removeFirst();
    }
    losses.addLast(loss);
    log.accept("had a " + loss.cause() + ", which dropped " + PowerLoss.total(List.of(loss)));
    return loss;
  }

  private void countSync() {
    long period = System.currentTimeMillis() / DiskRecord.PERIOD_MILLIS * DiskRecord.PERIOD_MILLIS;
    boolean isSame = !syncs.isEmpty() && syncs.getLast().atMillis() == period;
    syncs.addLast(new Syncs(period, isSame ? syncs.removeLast().count() + 1 : 1));
    if (syncs.size() > MAX_SYNC_PERIODS) {
      syncs.removeFirst();
    }
  }

  /** Kills the program, and leaves its files as they are. */
  @Override
  public synchronized void close() throws IOException {
    timer.shutdownNow();
    cache.clear();
    names.clear();
    for (Launch launch : launches) {
      launch.kill(launch.processes());
    }
  }
}
