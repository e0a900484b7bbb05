package io.mq.ctl.crash.plan;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.support.ClusterException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * The standard input of the command. Every run that counts gets the same file, and mqctl's own
 * input loses only what one run reads.
 *
 * <p>A file is copied, and its offset then follows that of the copy. A stream cannot be copied
 * without consuming it, so a trial run first reads from it through an {@link InputRelay}.
 */
public final class CommandInput {

  private static final int MAX_BYTES = 64 << 20;
  private static final Path NOTHING = Path.of("/dev/null");
  private static final FileTime NEVER = FileTime.fromMillis(0);

  /** One run of the command. */
  public interface Run {
    Recording with(File input) throws IOException, InterruptedException;
  }

  /** A way to give a run its input. */
  public interface Feed {
    Recording to(Run run) throws IOException, InterruptedException;
  }

  private final InputSource source;
  private final long deadline;
  private final Consumer<String> warnings;
  private Bytes taken = Bytes.EMPTY;
  private Bytes given = Bytes.EMPTY;
  private Path copy = NOTHING;
  private boolean showsReads;
  private boolean isCutOff;
  private long offset;

  /**
   * Creates the input, and consumes nothing yet.
   *
   * @param descriptor empty if the command gets no input
   * @param time how long a stream that the command reads may go on
   */
  public CommandInput(OptionalInt descriptor, Duration time, Consumer<String> warnings) {
    source = descriptor.isPresent() ? InputSource.of(descriptor.getAsInt()) : InputSource.NONE;
    deadline = System.nanoTime() + time.toNanos();
    this.warnings = warnings;
  }

  public boolean needsTrial() throws IOException {
    return source.isStream() && source.peek().isPresent();
  }

  /** Lets a run read from the stream. */
  public Recording trial(Run run) throws IOException, InterruptedException {
    boolean isOverdue = isCutOff && taken.size() > 0 && System.nanoTime() - deadline > 0;
    InputRelay relay = new InputRelay(source, taken, MAX_BYTES);
    Recording recording;
    try (relay) {
      recording = run.with(relay.pipe());
    }
    boolean timedOut = recording.end() == Recording.End.TIMED_OUT;
    takeOver(relay, timedOut && relay.state() == InputRelay.State.WAITING);
    if (isOverdue && isCutOff) {
      throw endless();
    }
    return recording;
  }

  /**
   * Returns true if the command has read the file, but nothing from the pipe of its trial, as a
   * program does that must seek. It may need more than was waiting in the stream.
   */
  public boolean needsAll() throws IOException {
    return source.isStream() && taken.size() == 0 && isRead();
  }

  /** Consumes the stream to its end, or until a time of {@link System#nanoTime}. */
  public void takeAll(long until) throws IOException {
    InputRelay relay = new InputRelay(source, taken, MAX_BYTES);
    boolean isLate = false;
    try (relay;
        InputStream in = Files.newInputStream(relay.pipe().toPath())) {
      byte[] chunk = new byte[1 << 16];
      while (!isLate && in.read(chunk) >= 0) {
        isLate = System.nanoTime() - until > 0;
      }
    }
    takeOver(relay, isLate);
  }

  private void takeOver(InputRelay relay, boolean isLate) {
    taken = relay.taken();
    isCutOff = relay.state() == InputRelay.State.CUT_OFF;
    requireSmall(taken);
    if (isLate) {
      throw endless();
    }
  }

  private static ClusterException endless() {
    return ClusterException.usage(
        "the standard input did not end within --time; save it to a file first, or add <"
            + " /dev/null.");
  }

  /** Fixes the input of all further runs: what the trial has read, and what is waiting after it. */
  public void saveAs(Path file) throws IOException {
    if (isCutOff) {
      warnings.accept(
          "the standard input is open but silent, so the command gets the %d bytes that have come; < /dev/null saves this wait"
              .formatted(taken.size()));
    }
    Bytes rest = isCutOff ? Bytes.EMPTY : source.visible(MAX_BYTES);
    given = taken.size() == 0 ? rest : taken.write(taken.size(), rest.toArray());
    copy = given.size() == 0 ? NOTHING : Files.write(file, given.toArray());
    if (given.size() > 0) {
      // The access time shows every kind of read, also of /dev/stdin, unless it is turned off.
      Files.setAttribute(copy, "lastAccessTime", NEVER);
      try (InputStream in = Files.newInputStream(copy)) {
        showsReads = in.read() >= 0 && isAccessed();
      }
      Files.setAttribute(copy, "lastAccessTime", NEVER);
    }
  }

  public File file() {
    return copy.toFile();
  }

  /** Gives a run the file, and notes where it leaves the offset. */
  public Recording follow(Run run) throws IOException, InterruptedException {
    int descriptor;
    try (Arena arena = Arena.ofConfined()) {
      long name = arena.allocateFrom(copy.toString()).address();
      descriptor = Linux.require("open", name, Linux.O_CLOEXEC);
    }
    try {
      Recording recording = run.with(new File("/dev/fd/" + descriptor));
      offset = new Caller(ProcessHandle.current().pid()).openFile(descriptor).position();
      return recording;
    } finally {
      Linux.call("close", descriptor);
    }
  }

  /** Moves the offset of mqctl's input as the last run that was followed has moved its own. */
  public void commit() throws IOException {
    if (!source.isStream() && mayBeRead()) {
      requireSmall(given);
      source.consume(offset);
    }
  }

  /** Returns false if no run so far has read from the file. */
  public boolean mayBeRead() throws IOException {
    return isRead() || (given.size() > 0 && !showsReads);
  }

  private boolean isRead() throws IOException {
    return given.size() > 0 && (offset > 0 || (showsReads && isAccessed()));
  }

  private boolean isAccessed() throws IOException {
    return !Files.getAttribute(copy, "lastAccessTime").equals(NEVER);
  }

  public Bytes bytes() {
    return given;
  }

  /** Returns true if a stream that was cut off for its silence has gone on. */
  public boolean hasResumed() throws IOException {
    return isCutOff && source.visible(MAX_BYTES).size() > 0;
  }

  private static void requireSmall(Bytes input) {
    if (input.size() > MAX_BYTES) {
      throw ClusterException.usage(
          "the standard input has more than 64 MiB; let the command read it from a file, as in sh"
              + " -c 'CMD < FILE'.");
    }
  }
}
