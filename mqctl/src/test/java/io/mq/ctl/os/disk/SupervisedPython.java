package io.mq.ctl.os.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.os.disk.Supervisor.Job;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.Timers.SystemTimers;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;

/** A small program under a supervisor: it runs each line of Python that a test sends. */
final class SupervisedPython implements AutoCloseable {

  private static final String PROGRAM =
      """
      import ctypes, errno, mmap, os, resource, select, signal, struct, sys, threading, time
      from os import *
      libc = ctypes.CDLL(None, use_errno=True)
      libc.mmap.restype = libc.mremap.restype = ctypes.c_long
      def c(function, *arguments):
          "Unlike Python's own functions, this does not retry after EINTR."
          words = (ctypes.c_long(a) if isinstance(a, int) else a for a in arguments)
          result = getattr(libc, function)(*words)
          if result == -1:
              raise OSError(ctypes.get_errno(), function)
          return result
      def fails(function, *arguments):
          try:
              c(function, *arguments)
          except OSError as e:
              assert e.errno != errno.EINTR
          else:
              assert False, function
      def put(name, text, sync=False):
          fd = open(name, O_WRONLY | O_CREAT | O_APPEND)
          write(fd, text.encode())
          if sync:
              fsync(fd)
          close(fd)
      def sync_dir(name):
          fsync(open(name, O_RDONLY))
      for line in sys.stdin:
          try:
              exec(line)
              print("ok", flush=True)
          except OSError as e:
              print(errno.errorcode[e.errno], flush=True)
      """;

  final List<String> log = new CopyOnWriteArrayList<>();
  final FaultTable faults;
  final Supervisor supervisor;
  Process process;

  private final SystemTimers timers = new SystemTimers();
  private final Path folder;
  private final Path python;

  SupervisedPython(Path folder, boolean isStrict) throws IOException {
    this(folder, isStrict ? Set.of(Job.DISK, Job.NAMES) : Set.of(Job.DISK));
  }

  SupervisedPython(Path folder, Set<Job> jobs) throws IOException {
    python = RequiredProgram.find("python3");
    this.folder = folder;
    faults = new FaultTable(TreeSet::new, timers, _ -> {});
    supervisor = new Supervisor(folder, jobs, faults, log::add);
    start();
  }

  void start() throws IOException {
    process =
        supervisor.start(
            new ProcessBuilder(python.toString(), "-S", "-c", PROGRAM)
                .directory(folder.toFile())
                .redirectError(Redirect.INHERIT));
  }

  void send(String line) throws IOException {
    process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
  }

  /** Returns {@code ok}, the name of an error, or null if the program has ended. */
  String answer() throws IOException {
    return process.inputReader().readLine();
  }

  String attempt(String line) throws IOException {
    send(line);
    return answer();
  }

  void run(String... lines) throws IOException {
    for (String line : lines) {
      assertEquals("ok", attempt(line), line);
    }
  }

  PowerLoss losePower() {
    return supervisor.losePower(OptionalLong.empty()).orElseThrow();
  }

  @Override
  public void close() throws IOException {
    supervisor.close();
    timers.close();
  }
}
