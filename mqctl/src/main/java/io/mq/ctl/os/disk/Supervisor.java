package io.mq.ctl.os.disk;

import io.mq.ctl.os.clock.ClockRecord;
import io.mq.ctl.os.clock.ClockTracing;
import io.mq.ctl.os.disk.FileCall.AsynchronousIo;
import io.mq.ctl.os.disk.FileCall.Sync;
import io.mq.ctl.os.disk.FileCall.SyncAll;
import io.mq.ctl.os.disk.FileCall.Trace;
import io.mq.ctl.os.disk.FileCall.Write;
import io.mq.ctl.os.disk.RunningCalls.Running;
import io.mq.ctl.os.linux.Bpf;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.point.Points;
import io.mq.ctl.os.point.Trap;
import io.mq.ctl.os.trace.Architecture;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Target;
import io.mq.ctl.os.trace.Requirements;
import io.mq.ctl.os.trace.Syscall;
import io.mq.ctl.os.trace.Tracer;
import io.mq.ctl.os.trace.Tracer.Answer;
import io.mq.ctl.os.trace.Tracer.Held;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.BitFlip;
import io.mq.shared.fault.Effect.ClockEffect;
import io.mq.shared.fault.Effect.DiskEffect;
import io.mq.shared.fault.FaultTable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The disk of one node: starts the node's program, follows what it writes to its data folder, and
 * injects faults. It outlives the program, as a page cache does. It can also give the program a
 * wall clock of its own; see {@link ClockTracing}. Thread-safe.
 */
public final class Supervisor implements AutoCloseable {

  /** The most memory that a supervisor takes for the old contents of files. */
  public static final long MAX_MEMORY_BYTES = PageCache.MAX_MEMORY_BYTES;

  private static final Answer RUN = new Answer.Run(false);

  /** What a supervisor can do for a node. Each job makes some system calls slower. */
  public enum Job {
    /** Faults of the disk. */
    DISK,
    /** With {@link #DISK}: every power loss undoes the changes of names that were not synced. */
    NAMES,
    /** With {@link #DISK}: also the losses that POSIX allows, but no Linux file system has. */
    POSIX,
    /** Faults of the wall clock. */
    CLOCK
  }

  /** How often a held call has been looked at. It is a point once, and is delayed once. */
  private enum Turn {
    FIRST,
    AFTER_TRAP,
    AFTER_DELAY
  }

  private final DataFolder folder;
  private final Set<Job> jobs;
  private final Optional<ClockTracing> clock;
  private final DiskFaults faults;
  private final Consumer<String> log;
  private final Architecture architecture;
  private final PageCache cache;
  private final Journal journal;
  private final RunningCalls running;

  /** Read without the lock when the clock moves. */
  private final List<Tracer> launches = new CopyOnWriteArrayList<>();

  private final FailedSyncs failedSyncs = new FailedSyncs();
  private final DiskLog seen;
  private final OutsideFiles outside = new OutsideFiles();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

  private final Tracer.Handler handler =
      new Tracer.Handler() {
        @Override
        public Answer entered(Tracer tracer, Held call) {
          return enter(tracer, call, Turn.FIRST);
        }

        @Override
        public void returned(int thread, OptionalLong result) {
          leave(thread, result);
        }

        @Override
        public void ended(Tracer tracer) {
          noteEnd(tracer);
        }
      };

  /** The last launch, until the end of all its processes has been noted. */
  private Tracer newest;

  /** Set when a call could not be understood: it may have been a sync. */
  private boolean isBlind;

  private Optional<CallPoints> points = Optional.empty();

  /**
   * Creates the disk of a node.
   *
   * @param folder the data folder; nothing outside is ever changed
   * @param table the node's faults, of which those of its jobs are applied
   * @param log receives a line for each loss and each doubt
   * @throws IOException if this system lacks the means
   */
  public Supervisor(Path folder, Set<Job> jobs, FaultTable table, Consumer<String> log)
      throws IOException {
    Optional<String> lack = missing(jobs);
    if (lack.isPresent()) {
      throw new IOException(lack.get());
    }
    architecture = Architecture.named(System.getProperty("os.arch")).orElseThrow();
    seen = new DiskLog(log);
    this.folder = new DataFolder(folder, seen::note);
    this.jobs = Set.copyOf(jobs);
    clock = has(Job.CLOCK) ? Optional.of(new ClockTracing(table, log)) : Optional.empty();
    this.log = log;
    faults = new DiskFaults(table);
    cache = new PageCache(this.folder, seen::note);
    Journal.Mode mode = has(Job.NAMES) ? Journal.Mode.STRICT : Journal.Mode.USUAL;
    journal = new Journal(this.folder, has(Job.POSIX) ? Journal.Mode.POSIX : mode, seen::note);
    running = new RunningCalls(cache, journal);
    Chore chore = () -> cache.forgetUnused(journal.keys());
    var _ = timer.scheduleWithFixedDelay(() -> tidy(chore), 1, 1, TimeUnit.SECONDS);
    clock.ifPresent(each -> table.onChange(() -> moveClock(each)));
  }

  /** Offers the calls of the program as points of a node, from its next start on. */
  public synchronized void offerPoints(Points all, String node) {
    points = Optional.of(new CallPoints(folder, all, node));
  }

  /** Returns true if it has that job. */
  public boolean has(Job job) {
    return jobs.contains(job);
  }

  /** Returns the job that injects an effect, if a supervisor can do that. */
  public static Optional<Job> jobFor(Effect effect) {
    return switch (effect) {
      case BitFlip _ -> Optional.empty();
      case DiskEffect _ -> Optional.of(Job.DISK);
      case ClockEffect _ -> Optional.of(Job.CLOCK);
      default -> Optional.empty();
    };
  }

  private void moveClock(ClockTracing moved) {
    if (moved.applyFaults(this::processes)) {
      launches.forEach(Tracer::clockMoved);
    }
  }

  private Set<Long> processes() {
    return launches.stream().flatMap(each -> each.processes().stream()).collect(Collectors.toSet());
  }

  /** Returns what has happened to the clock. The supervisor must have that job. */
  public ClockRecord clockRecord() {
    return clock.orElseThrow().record();
  }

  /** Returns a sentence that names what this system lacks for some jobs, if anything. */
  public static Optional<String> missing(Set<Job> jobs) {
    Optional<String> ofClock = jobs.contains(Job.CLOCK) ? ClockTracing.missing() : Optional.empty();
    return ofClock.or(Requirements::missing);
  }

  /** Starts the program as {@link ProcessBuilder#start} would, in a session of its own. */
  public Process start(ProcessBuilder builder) throws IOException {
    Tracer launch = new Tracer(builder, architecture, handler, clock);
    synchronized (this) {
      noteEnd(newest);
      newest = launch;
      launches.removeIf(Tracer::isOver);
      if (isBlind) {
        cache.clear();
      }
      isBlind = isBlind && !launches.isEmpty();
      cache.forgetChangedByOthers();
      journal.commit();
      failedSyncs.clear();
      points.ifPresent(CallPoints::started);
      launches.add(launch);
    }
    return launch.start(filter());
  }

  private long[] filter() {
    return LongStream.concat(
            clock.stream().flatMap(_ -> ClockTracing.filter().stream()).mapToLong(Long::longValue),
            has(Job.DISK)
                ? LongStream.of(Syscall.filter(architecture, Syscall.Reports.CHANGES))
                : LongStream.of(Bpf.ALLOW))
        .toArray();
  }

  private synchronized void noteEnd(Tracer launch) {
    if (newest != null && newest.equals(launch)) {
      newest = launch.isOver() ? null : launch;
      if (newest == null) {
        seen.noteCalls("", lastCalls());
      }
      tidy(() -> cache.programEnded(launches.stream().allMatch(Tracer::isOver)));
    }
  }

  private List<String> lastCalls() {
    return points.map(CallPoints::lastCalls).orElse(List.of());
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
    if (launches.stream().noneMatch(Tracer::isRunning)) {
      return Optional.empty();
    }
    Optional<RandomGenerator> part =
        seed.isPresent() ? Optional.of(new SplittableRandom(seed.getAsLong())) : Optional.empty();
    return Optional.of(cut("power loss", part, _ -> List.of()));
  }

  /** Counts all that has been written so far as synced, like the command {@code sync}. */
  public synchronized void sync() {
    tidy(running::syncAll);
    outside.clear();
    points.ifPresent(CallPoints::synced);
  }

  /** Names a folder, such as that of the cluster, whose files are no data of the program. */
  public synchronized void expectWritesIn(Path other) {
    tidy(() -> outside.expect(other));
  }

  /** Returns what has happened since a time, in milliseconds since the epoch. */
  public synchronized DiskRecord record(long sinceMillis) {
    return seen.since(sinceMillis, faults.hits(), outside.doubts(sinceMillis));
  }

  private synchronized Answer enter(Tracer launch, Held held, Turn turn) {
    if (launch.isKilled()) {
      return RUN; // SIGKILL is pending, so the thread ends before the call can run.
    }
    try {
      List<FileCall> calls = CallDecoder.decode(held, folder.path(), cache::fileOf);
      if (turn == Turn.FIRST && points.isPresent()) {
        Optional<Trap> earlier = points.get().freezing(held, calls);
        Optional<Trap> trap = earlier.or(() -> points.get().meet(held, calls));
        if (trap.isPresent()) {
          if (earlier.isEmpty()) {
            seen.noteCalls(trap.get().state().strike().orElseThrow().point(), lastCalls());
          }
          return trapped(launch, held, trap.get(), earlier.isEmpty());
        }
      }
      long room = calls.isEmpty() || !faults.isFull() ? -1 : room(held, calls.getFirst());
      if (room >= 0) {
        faults.count(Effect.Type.FULL_DISK);
        return room == 0 ? new Answer.Fail(Linux.ENOSPC) : shorten(held, calls, room);
      }
      List<Boolean> syncs = new ArrayList<>();
      for (FileCall call : calls) {
        syncs.add(syncsFolder(new Caller(held.thread()), call));
        Optional<Answer> fault =
            fault(launch, held, call, syncs.getLast(), turn != Turn.AFTER_DELAY);
        if (fault.isPresent()) {
          return fault.get();
        }
      }
      return calls.isEmpty() ? RUN : follow(held.thread(), calls, syncs.getFirst());
    } catch (IOException | RuntimeException e) {
      // A call with a bad pointer or path cannot be understood, but then it fails too.
      boolean isOfNames =
          journal.mode() == Journal.Mode.USUAL && CallDecoder.changesOnlyNames(held);
      running
          .of(held.thread())
          .then(result -> {
            if (isOfNames) {
              journal.commitUnlessFailed(result);
            } else if (result.orElse(-1) >= 0) {
              goBlind(e);
            }
          });
      return new Answer.Run(true);
    }
  }

  /** Holds a call until a trap lets go. It decides the fate only of the call that sprang it. */
  private Answer trapped(Tracer launch, Held held, Trap trap, boolean hasSprungIt) {
    if (!trap.released().isDone()) {
      return new Answer.Hold(() -> trapped(launch, held, trap, hasSprungIt));
    }
    Trap.Release how = hasSprungIt ? trap.released().join() : Trap.Release.PASS;
    synchronized (this) {
      if (how == Trap.Release.REFUSE_SPACE) {
        seen.noteError(
            faults.isFull() ? DiskError.STAYS_FULL : DiskError.FULL_ONCE, this::lastCalls);
        return new Answer.Fail(Linux.ENOSPC);
      }
      faults.failThisSync(
          switch (how) {
            case FAIL_SYNC -> Optional.of(DiskError.SYNC_DROPS_BYTES);
            case FAIL_SYNC_KEEPING_BYTES -> Optional.of(DiskError.SYNC_KEEPS_BYTES);
            case PASS, REFUSE_SPACE, RESET, DISCARD -> Optional.empty();
          });
      Answer answer = enter(launch, held, hasSprungIt ? Turn.AFTER_TRAP : Turn.FIRST);
      faults.failThisSync(Optional.empty());
      return answer;
    }
  }

  private Answer shorten(Held held, List<FileCall> calls, long bytes) throws IOException {
    var _ = follow(held.thread(), calls, syncsFolder(new Caller(held.thread()), calls.getFirst()));
    return new Answer.Shorten(bytes);
  }

  private Answer follow(int thread, List<FileCall> calls, boolean syncsFolder) throws IOException {
    Running call = running.begin(thread, calls);
    Caller caller = new Caller(thread);
    if (calls.getFirst() instanceof Write write) {
      prepareTear(caller, call, write);
      outside.noteWrite(caller, write.file(), cache);
    } else if (calls.getFirst() instanceof FileCall.MapShared map && map.isWritable()) {
      outside.noteWrite(caller, map.file(), cache);
    }
    if (syncsFolder) {
      call.then(result -> {
        if (result.orElse(-1) >= 0) {
          seen.countSync();
        }
      });
    }
    if (!call.isFollowed()) {
      running.end(thread, OptionalLong.empty());
    }
    return new Answer.Run(call.isFollowed());
  }

  private synchronized void leave(int thread, OptionalLong result) {
    try {
      running.end(thread, result);
    } catch (IOException | RuntimeException e) {
      // /proc shows nothing of a caller that was killed, but it cannot use a new mapping either.
      if (result.isEmpty() || !new Caller(thread).isEnding()) {
        goBlind(e);
      }
    }
  }

  /** Returns the answer of a fault that keeps the call from running now. */
  private Optional<Answer> fault(
      Tracer launch, Held held, FileCall call, boolean syncsFolder, boolean mayDelay)
      throws IOException {
    Caller caller = new Caller(held.thread());
    if (call instanceof AsynchronousIo(String name)) {
      log.accept(name + " would bypass the supervisor, so the program is told that Linux lacks it");
      return Optional.of(new Answer.Fail(Linux.ENOSYS));
    }
    if (call instanceof Trace) {
      seen.note("it calls ptrace, which cannot work under the supervisor");
    }
    if (!syncsFolder) {
      return Optional.empty();
    }
    long delayMillis = mayDelay ? faults.syncDelayMillis() : 0;
    if (delayMillis > 0) {
      faults.count(Effect.Type.SLOW_FORCE);
      return Optional.of(
          delay(launch, held, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis)));
    }
    Optional<RandomGenerator> part = faults.cutsPowerAtSync();
    if (part.isPresent()) {
      faults.count(Effect.Type.TORN_TAIL);
      cut("power loss at an fsync", part, _ -> List.of());
      return Optional.of(RUN);
    }
    Optional<Target> synced = syncedFile(call);
    if (synced.isPresent() && fails(caller, synced.get())) {
      faults.count(Effect.Type.FAIL_FORCE);
      return Optional.of(new Answer.Fail(Linux.EIO));
    }
    return Optional.empty();
  }

  /** Returns the file that a call syncs, alone or along with a change. */
  private static Optional<Target> syncedFile(FileCall call) {
    return switch (call) {
      case Sync sync -> Optional.of(sync.file());
      case Write write when write.isSynchronous() -> Optional.of(write.file());
      default -> Optional.empty();
    };
  }

  private boolean syncsFolder(Caller caller, FileCall call) throws IOException {
    Optional<Target> file = syncedFile(call);
    return call instanceof SyncAll || (file.isPresent() && cache.contains(caller, file.get()));
  }

  /** Returns how many bytes a full disk takes of a call, or -1 if it takes all. */
  private long room(Held held, FileCall call) throws IOException {
    Optional<SpaceDemand> demand =
        call instanceof FileCall.OnFile on && cache.contains(new Caller(held.thread()), on.file())
            ? SpaceDemand.of(held, on)
            : Optional.empty();
    return demand
        .map(it -> it.mayBeShort() ? faults.room(it) : faults.refuseSpace(-1))
        .filter(room -> room < demand.get().length())
        .orElse(-1L);
  }

  /** Holds a call until a time, or until the disk is no longer slow. */
  private Answer delay(Tracer launch, Held held, long endNanos) {
    return endNanos - System.nanoTime() > 0 && faults.isSlow()
        ? new Answer.Hold(() -> delay(launch, held, endNanos))
        : enter(launch, held, Turn.AFTER_DELAY);
  }

  /**
   * Decides whether a sync fails. Linux then marks the pages as clean, so that no later fsync
   * writes them, and they are gone when they leave the cache: at once, or in a power loss. It
   * reports the error once to each descriptor that had the file open.
   */
  private boolean fails(Caller caller, Target target) throws IOException {
    Optional<DiskError> error = faults.failsSync();
    Object file = target.key();
    if (error.isPresent()) {
      seen.noteError(error.get(), this::lastCalls);
      PageCache.Drop drop =
          error.get() == DiskError.SYNC_DROPS_BYTES
              ? UnsyncedFile::dropPages
              : model -> {
                model.failWriteBack();
                return 0;
              };
      failedSyncs.add(file, launches.getLast().processes());
      running.settle(file);
      // The program must learn that pages were dropped, so the fsync has to fail even if
      // dropping them throws halfway.
      tidy(() -> {
        List<PowerLoss.File> lost = isBlind ? List.of() : cache.lose(file, drop);
        seen.add(PowerLoss.of(PowerLoss.FAILED_SYNC, lost, List.of(), Set.of(Loss.FAILED_SYNC)));
      });
    }
    return failedSyncs.report(caller, target) || error.isPresent();
  }

  /** Cuts the power in the middle of a write, if a fault asks for it and the write can be torn. */
  private void prepareTear(Caller caller, Running call, Write write) throws IOException {
    Object key = write.file().key();
    Optional<RandomGenerator> random = faults.tearsWrite();
    Optional<Contents> file = cache.contents(key);
    if (random.isEmpty()
        || file.isEmpty()
        || !TornWrite.fits(write)
        || !cache.contains(caller, write.file())) {
      return;
    }
    TornWrite torn = new TornWrite(write, file.get());
    call.then(result -> {
      long written = result.orElse(0);
      // Another call on the file may have synced or acknowledged the bytes of this one.
      if (written > 0 && call.isAlone() && !isBlind && faults.tearsWrite().isPresent()) {
        long size = write.file().size();
        Optional<TornWrite.Tear> tear =
            TornWrite.choose(write.from(), written, size, has(Job.POSIX), random.get());
        if (tear.isPresent() && cache.mayChange(key)) {
          faults.count(Effect.Type.TORN_TAIL);
          cut(
              "torn write",
              Optional.empty(),
              kinds -> {
                kinds.add(tear.get().kind());
                if (!has(Job.POSIX)) {
                  journal.commit(); // The write may have left a new size, which came last.
                }
                return cache.tear(key, torn, tear.get(), written);
              });
        }
      }
    });
  }

  private PowerLoss cut(
      String cause, Optional<RandomGenerator> part, PowerCut.LastWrite lastWrite) {
    PowerCut cut = new PowerCut(cache, journal);
    outside.powerLost(processes());
    try {
      for (Tracer launch : launches) {
        launch.kill();
      }
      running.cutOff();
      if (!isBlind) {
        cut.restoreFiles(part, lastWrite);
      }
    } catch (IOException e) {
      seen.note("its files could not be restored: " + e.getMessage());
    }
    cache.clear();
    journal.commit();
    isBlind = false;
    faults.powerLost();
    points.ifPresent(CallPoints::synced);
    return seen.add(cut.loss(cause));
  }

  private void goBlind(Exception cause) {
    if (!isBlind) {
      isBlind = true;
      seen.note(
          "its system calls cannot be followed: "
              + (cause instanceof AccessDeniedException
                  ? "access to /proc is denied, as for a process that changes its user or is not"
                      + " dumpable"
                  : cause.getMessage()));
    }
  }

  /** Kills the program, and leaves its files as they are. */
  @Override
  public synchronized void close() throws IOException {
    timer.shutdownNow();
    cache.clear();
    journal.commit();
    for (Tracer launch : launches) {
      launch.kill();
    }
    clock.ifPresent(ClockTracing::close);
  }
}
