package io.mq.ctl.os.trace;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.mq.ctl.os.linux.Linux;
import java.io.BufferedOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A child process in a session of its own, started with {@code posix_spawn}.
 *
 * <p>{@link ProcessBuilder#start} would wait for the process in a thread of its own, and so take
 * the events that are meant for the {@link Tracer}.
 */
final class SpawnedProcess extends Process {

  /** The newest function that is needed: glibc has it since 2.34. */
  static final String CLOSE_FROM = "posix_spawn_file_actions_addclosefrom_np";

  /** More than any of the opaque structs of {@code spawn.h} takes. */
  private static final int STRUCT_BYTES = 1024;

  private static final int SET_SIGNAL_MASK = 0x08;
  private static final int SET_SESSION = 0x80;
  private static final int READ_WRITE_FOR_ALL = 0x1b6;

  /** Waits for the tracer, and then becomes the program. */
  private static final String GATE = "kill -STOP $$; exec \"$0\" \"$@\"";

  private final ProcessBuilder builder;
  private final List<Integer> pipeEnds = new ArrayList<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final CountDownLatch noted = new CountDownLatch(1);
  private OutputStream input = OutputStream.nullOutputStream();
  private final InputStream[] outputs = {
    InputStream.nullInputStream(), InputStream.nullInputStream()
  };
  private volatile int pid;
  private volatile int exitValue;

  SpawnedProcess(ProcessBuilder builder) {
    this.builder = builder;
  }

  String program() {
    return builder.command().getFirst();
  }

  /** Starts a child of the calling thread, which runs the program once it gets SIGCONT. */
  void spawnStopped() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long actions = arena.allocate(STRUCT_BYTES, Long.BYTES).address();
      long attributes = arena.allocate(STRUCT_BYTES, Long.BYTES).address();
      Linux.call("posix_spawn_file_actions_init", actions);
      Linux.call("posix_spawnattr_init", attributes);
      try {
        Linux.call("posix_spawnattr_setflags", attributes, SET_SIGNAL_MASK | SET_SESSION);
        prepareFiles(arena, actions);
        List<String> environment = new ArrayList<>();
        builder.environment().forEach((name, value) -> environment.add(name + "=" + value));
        MemorySegment child = arena.allocate(JAVA_INT);
        List<String> command = gatedCommand(environment);
        int errno =
            Linux.call(
                "posix_spawn",
                child.address(),
                arena.allocateFrom(command.getFirst()).address(),
                actions,
                attributes,
                strings(arena, command),
                strings(arena, environment));
        if (errno != 0) {
          throw new IOException("cannot run %s: errno %d".formatted(program(), errno));
        }
        pid = child.get(JAVA_INT, 0);
        WaitStatus.await(pid, WaitStatus.WUNTRACED);
      } finally {
        pipeEnds.forEach(end -> Linux.call("close", end));
        Linux.call("posix_spawn_file_actions_destroy", actions);
        Linux.call("posix_spawnattr_destroy", attributes);
      }
    }
  }

  /** A shell drops variables with names such as {@code a.b}, so {@code env} sets these again. */
  private List<String> gatedCommand(List<String> environment) {
    List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", GATE));
    List<String> dropped =
        environment.stream().filter(each -> !each.matches("(?s)[A-Za-z_]\\w*=.*")).toList();
    if (!dropped.isEmpty() && !program().contains("=")) {
      command.addAll(List.of("env", "--"));
      command.addAll(dropped);
    }
    command.addAll(builder.command());
    return command;
  }

  private void prepareFiles(Arena arena, long actions) throws IOException {
    redirect(arena, actions, 0, builder.redirectInput());
    redirect(arena, actions, 1, builder.redirectOutput());
    if (builder.redirectErrorStream()) {
      Linux.call("posix_spawn_file_actions_adddup2", actions, 1, 2);
    } else {
      redirect(arena, actions, 2, builder.redirectError());
    }
    Linux.call(CLOSE_FROM, actions, 3);
    if (builder.directory() != null) {
      long directory = arena.allocateFrom(builder.directory().getPath()).address();
      Linux.call("posix_spawn_file_actions_addchdir_np", actions, directory);
    }
  }

  private void redirect(Arena arena, long actions, int stream, Redirect redirect)
      throws IOException {
    if (stream == 0 && redirect.file() != null && "/dev/fd".equals(redirect.file().getParent())) {
      // As in bash, this duplicates the descriptor, so that both processes share its offset.
      int descriptor = Integer.parseInt(redirect.file().getName());
      Linux.call("posix_spawn_file_actions_adddup2", actions, descriptor, stream);
    } else if (redirect.file() != null) {
      int mode = redirect.type() == Redirect.Type.APPEND ? Linux.O_APPEND : Linux.O_TRUNC;
      int flags = stream == 0 ? 0 : Linux.O_WRONLY | Linux.O_CREAT | mode;
      long name = arena.allocateFrom(redirect.file().getPath()).address();
      Linux.call(
          "posix_spawn_file_actions_addopen", actions, stream, name, flags, READ_WRITE_FOR_ALL);
    } else if (redirect.type() == Redirect.Type.PIPE) {
      MemorySegment pipe = arena.allocate(JAVA_INT, 2);
      Linux.require("pipe2", pipe.address(), Linux.O_CLOEXEC);
      int reading = pipe.getAtIndex(JAVA_INT, 0);
      int writing = pipe.getAtIndex(JAVA_INT, 1);
      pipeEnds.addAll(List.of(reading, writing));
      if (stream == 0) {
        input = new BufferedOutputStream(new FileOutputStream("/proc/self/fd/" + writing, true));
      } else {
        outputs[stream - 1] = new FileInputStream("/proc/self/fd/" + reading);
      }
      Linux.call(
          "posix_spawn_file_actions_adddup2", actions, stream == 0 ? reading : writing, stream);
    }
  }

  private static long strings(Arena arena, List<String> strings) {
    LongStream pointers = strings.stream().mapToLong(each -> arena.allocateFrom(each).address());
    return arena
        .allocateFrom(JAVA_LONG, LongStream.concat(pointers, LongStream.of(0)).toArray())
        .address();
  }

  /**
   * Notes that the process has ended.
   *
   * @param onEnd runs before {@link #waitFor} returns, so that the supervisor sees the files as the
   *     program left them, and not as a caller has edited them afterwards
   */
  void ended(int value, Runnable onEnd) {
    exitValue = value;
    ended.countDown();
    try {
      onEnd.run();
    } finally {
      noted.countDown();
    }
  }

  @Override
  public long pid() {
    return pid;
  }

  @Override
  public Stream<ProcessHandle> descendants() {
    return ProcessHandle.of(pid).filter(_ -> isAlive()).stream()
        .flatMap(ProcessHandle::descendants);
  }

  @Override
  public OutputStream getOutputStream() {
    return input;
  }

  @Override
  public InputStream getInputStream() {
    return outputs[0];
  }

  @Override
  public InputStream getErrorStream() {
    return outputs[1];
  }

  @Override
  public boolean isAlive() {
    return ended.getCount() > 0;
  }

  @Override
  public int waitFor() throws InterruptedException {
    noted.await();
    return exitValue;
  }

  @Override
  public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
    return noted.await(timeout, unit);
  }

  @Override
  public int exitValue() {
    if (isAlive()) {
      throw new IllegalThreadStateException("process " + pid + " has not ended");
    }
    return exitValue;
  }

  @Override
  public void destroy() {
    ProcessHandle.of(pid).filter(_ -> isAlive()).ifPresent(ProcessHandle::destroy);
  }

  /** Kills the whole process group. */
  @Override
  public Process destroyForcibly() {
    if (isAlive()) {
      Linux.call("kill", -pid, Linux.SIGKILL);
    }
    return this;
  }
}
