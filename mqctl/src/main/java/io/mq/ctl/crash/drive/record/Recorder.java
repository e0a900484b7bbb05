package io.mq.ctl.crash.drive.record;

import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Outside;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.events.Recording.End;
import io.mq.ctl.os.disk.PinnedFile;
import io.mq.ctl.os.trace.Architecture;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Syscall;
import io.mq.ctl.os.trace.Syscall.Reports;
import io.mq.ctl.os.trace.Tracer;
import io.mq.ctl.os.trace.Tracer.Answer;
import io.mq.ctl.os.trace.Tracer.Held;
import java.io.File;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Runs a command to its end, and lets one of its calls on the folder run at a time. */
public final class Recorder implements Tracer.Handler {

  /** How long the processes that a command leaves behind get to finish. */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long POLL_MILLIS = 5;
  private static final long MAX_ERROR_BYTES = 64L << 20;

  /** Whether these create a file depends on the call that is running. */
  private static final Set<Syscall> OPENS =
      EnumSet.of(Syscall.OPEN, Syscall.CREAT, Syscall.OPENAT, Syscall.OPENAT2);

  private final LiveFolder folder;
  private final Surroundings surroundings;
  private final CallFollower follower;
  private final int killAt;
  private final Reports reports;
  private final Map<Integer, Integer> reads = new HashMap<>();
  private Tracer tracer;
  private volatile boolean isKillDue;
  private volatile String gap;

  private Recorder(
      LiveFolder folder, Surroundings surroundings, PinnedFile output, Intervention intervention)
      throws IOException {
    this.folder = folder;
    this.surroundings = surroundings;
    follower =
        new CallFollower(
            folder, surroundings, output, intervention.failure(), () -> tracer.processes());
    killAt = intervention.killAt();
    reports = intervention.notesReads() ? Reports.READS : Reports.MODES;
  }

  /**
   * Records a command.
   *
   * @param command with its output and its errors redirected to two files that exist
   * @param similar what the folder is expected to hold, which saves memory
   * @param deadline by {@link System#nanoTime}
   * @throws IOException if the folder cannot be read, or the command cannot be traced
   */
  public static Recording record(
      ProcessBuilder command,
      Setting setting,
      Folder similar,
      Intervention intervention,
      long deadline)
      throws IOException, InterruptedException {
    Surroundings surroundings = new Surroundings(setting);
    try (LiveFolder folder = new LiveFolder(setting.roots(), surroundings, similar);
        PinnedFile output = new PinnedFile(command.redirectOutput().file().toPath())) {
      return new Recorder(folder, surroundings, output, intervention).run(command, deadline);
    }
  }

  private Recording run(ProcessBuilder command, long deadline)
      throws IOException, InterruptedException {
    Architecture architecture = Architecture.named(System.getProperty("os.arch")).orElseThrow();
    tracer = new Tracer(command, architecture, this, Optional.empty());
    Process process = tracer.start(Syscall.filter(architecture, reports));
    End end;
    try {
      end = await(process, command.redirectError().file(), deadline);
    } finally {
      tracer.kill();
    }
    tracer.awaitEnd(Long.MAX_VALUE);
    return finish(end, process.waitFor());
  }

  private End await(Process process, File errors, long deadline) throws InterruptedException {
    long lastAlive = System.nanoTime();
    while (!tracer.isOver()) {
      long now = System.nanoTime();
      lastAlive = process.isAlive() ? now : lastAlive;
      if (errors.length() > MAX_ERROR_BYTES) {
        gap = "the command printed more than 64 MiB of errors, which is the limit";
      }
      if (isKillDue || gap != null) {
        return End.KILLED;
      } else if (now - lastAlive > LINGER_NANOS) {
        return End.LEFT_PROCESSES;
      } else if (now - deadline > 0) {
        return End.TIMED_OUT;
      }
      tracer.awaitEnd(POLL_MILLIS);
    }
    return End.EXITED;
  }

  private synchronized Recording finish(End end, int exitCode) {
    try {
      if (gap == null) {
        follower.followStores();
        folder.requireExact();
        folder.noteTimes();
      }
    } catch (IOException e) {
      gap = e.getMessage();
    }
    Outside outside = surroundings.result();
    if (gap == null && !outside.missedSources().isEmpty()) {
      gap =
          "the command moved in a file from %s, where its writes were not followed; name that folder with --data"
              .formatted(Collections.min(outside.missedSources()));
    }
    boolean isHit = isKillDue || follower.hasFailed();
    return new Recording(
        folder.log(),
        end,
        exitCode,
        isHit,
        Optional.ofNullable(gap),
        follower.refused(),
        folder.journalsOverlap(),
        Map.copyOf(reads),
        outside);
  }

  @Override
  public synchronized Answer entered(Tracer tracer, Held call) {
    if (reports == Reports.READS && surroundings.noteIfRead(call, this::noteRead)) {
      return new Answer.Run(false);
    }
    Answer later = new Answer.Hold(() -> entered(tracer, call));
    if (gap != null || (follower.isBusy() && call.call().filter(OPENS::contains).isPresent())) {
      return later;
    }
    try {
      Optional<CallFollower.Step> step = stepOf(call);
      if (step.isEmpty()) {
        return new Answer.Run(false);
      }
      if (follower.isBusy() || isKillDue || step.get().equals(CallFollower.WAIT)) {
        return later;
      }
      follower.followStores();
      isKillDue = folder.callCount() >= killAt;
      return isKillDue ? later : step.get().begin();
    } catch (IOException e) {
      gap = e.getMessage();
      return later;
    }
  }

  private void noteRead(Path file) {
    folder.numberAt(file).ifPresent(number -> reads.putIfAbsent(number, folder.callCount()));
  }

  private Optional<CallFollower.Step> stepOf(Held call) throws IOException {
    try {
      return follower.stepOf(call);
    } catch (NoSuchFileException e) {
      return Optional.empty(); // The call names something that is gone, and will fail.
    } catch (IOException e) {
      if (new Caller(call.thread()).isEnding()) {
        return Optional.empty();
      }
      throw new IOException("a call of the command cannot be followed: " + e.getMessage(), e);
    }
  }

  @Override
  public synchronized void returned(int thread, OptionalLong result) {
    try {
      follower.returned(result);
    } catch (IOException e) {
      gap = e.getMessage();
    }
  }

  @Override
  public void ended(Tracer tracer) {
    // The thread that records waits for the tracer itself.
  }
}
