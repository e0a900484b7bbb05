package io.mq.ctl.os.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Random system calls of a real process, a power loss, and a comparison with {@link Promise}. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RandomOperationsIT {

  private static final int SEEDS = Integer.getInteger("power.seeds", 20);
  private static final int FILES = 12;
  private static final int STEPS = 120;
  private static final int MAX_POSITION = 20_000;

  @TempDir Path root;

  private final Map<String, Promise> promises = new TreeMap<>();
  private Promise.Commits commits;
  private SupervisedPython program;
  private SplittableRandom random;

  @Test
  void a_power_loss_keeps_all_synced_bytes_and_invents_none() throws IOException {
    runAllSeeds();
  }

  /** Root without capabilities is an ordinary user who can still read the class path. */
  @Test
  void so_does_a_supervisor_without_privileges() throws Exception {
    List<String> command = new ArrayList<>();
    if (Files.getAttribute(root, "unix:uid").equals(0)) {
      String setpriv = RequiredProgram.find("setpriv").toString();
      command.addAll(List.of(setpriv, "--bounding-set=-all", "--inh-caps=-all"));
    }
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin/java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-XX:TieredStopAtLevel=1",
            "-Dpower.seeds=" + SEEDS,
            "-cp",
            System.getProperty("java.class.path"),
            RandomOperationsIT.class.getName(),
            root.toString()));

    Process java = new ProcessBuilder(command).redirectErrorStream(true).start();

    String output = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, java.waitFor(), output);
  }

  static void main(String[] arguments) throws IOException {
    assertTrue(Files.readString(Path.of("/proc/self/status")).matches("(?s).*CapEff:\\s0+\n.*"));
    RandomOperationsIT test = new RandomOperationsIT();
    test.root = Path.of(arguments[0]);
    test.runAllSeeds();
  }

  private void runAllSeeds() throws IOException {
    long dropped = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      dropped += runAndCheck(seed, Files.createDirectory(root.resolve("seed" + seed)));
    }
    assertTrue(dropped > 0);
  }

  private long runAndCheck(int seed, Path folder) throws IOException {
    random = new SplittableRandom(seed);
    promises.clear();
    commits = new Promise.Commits();
    for (int i = 0; i < FILES; i++) {
      byte[] bytes = new byte[random.nextInt(MAX_POSITION)];
      random.nextBytes(bytes);
      Files.write(folder.resolve("f" + i), bytes);
      promises.put("f" + i, new Promise(bytes, commits));
    }
    try (SupervisedPython started = new SupervisedPython(folder, false)) {
      program = started;
      // Python installs its handlers without SA_RESTART.
      program.run(
          "signal.signal(signal.SIGALRM, lambda *_: None)",
          "signal.setitimer(signal.ITIMER_REAL, 0.003, 0.003)");
      for (int step = 1; step <= STEPS; step++) {
        operate(step);
      }
      for (String name : promises.keySet()) {
        program.run("chmod('%s', %s)".formatted(name, oneOf("0o644", "0o444")));
      }
      boolean isAllDropped = seed % 2 == 0;
      PowerLoss loss =
          program
              .supervisor
              .losePower(isAllDropped ? OptionalLong.empty() : OptionalLong.of(seed))
              .orElseThrow();

      assertEquals(List.of(), program.supervisor.record(0).unmodelled());
      for (Map.Entry<String, Promise> file : promises.entrySet()) {
        byte[] found = Files.readAllBytes(folder.resolve(file.getKey()));
        file.getValue().check(found, isAllDropped, "seed " + seed + ", " + file.getKey());
      }
      return loss.bytes();
    }
  }

  private void operate(int step) throws IOException {
    String name = List.copyOf(promises.keySet()).get(random.nextInt(promises.size()));
    Promise file = promises.get(name);
    int at = random.nextInt(MAX_POSITION);
    byte[] bytes = new byte[random.nextInt(2, random.nextBoolean() ? 100 : 9_000)];
    Arrays.fill(bytes, (byte) step);
    program.run("n = '%s'; at = %d; b = bytes([%d]) * %d".formatted(name, at, step, bytes.length));
    switch (random.nextInt(17)) {
      case 0, 1, 2, 3 -> write(file, at, bytes);
      case 4 -> {
        call("O_WRONLY | O_APPEND", oneOf("write(fd, b)", "pwrite(fd, b, 0)"));
        file.write(file.size(), bytes);
      }
      case 5 -> writeSynchronously(file, at, bytes);
      case 6, 7 -> resize(file, at, bytes.length);
      case 8, 10 -> map(file, at, bytes);
      case 11, 12, 13 -> fail();
      case 14 -> writeShort(file, at, bytes);
      case 9 -> {
        // The file may be changed while it is outside. Such a rename commits all before it.
        program.run("rename(n, '../outside'); n = '../outside'");
        commits.commitAll();
        if (random.nextBoolean()) {
          write(file, at, bytes);
        }
        program.run("rename(n, 'r%d')".formatted(step));
        commits.commitAll();
        promises.put("r" + step, promises.remove(name));
      }
      default -> sync(file);
    }
  }

  private void write(Promise file, int at, byte[] bytes) throws IOException {
    String source = "s = memfd_create('s'); pwrite(s, b, 0); ";
    String pipe = "r, w = pipe(); write(w, b); ";
    call(
        "O_WRONLY",
        oneOf(
            "c('pwrite', fd, b, len(b), at)",
            "chmod(n, 0); pwrite(fd, b, at); chmod(n, 0o644)",
            "lseek(fd, at, 0); write(dup(fd), b)",
            "lseek(fd, at, 0); writev(fd, [b[:1], b[1:]])",
            "pwritev(fd, [b[:1], b[1:]], at)",
            source + "lseek(fd, at, 0); sendfile(fd, s, 0, len(b))",
            pipe + "splice(r, fd, len(b), offset_dst=at)",
            "waitpid(fork() or _exit(pwrite(fd, b, at) * 0), 0)"));
    file.write(at, bytes);
  }

  /** Makes a call that the kernel refuses, so the promise stays as it is. */
  private void fail() throws IOException {
    program.run(
        "ro = open(n, O_RDONLY); handle = open(n, O_PATH); name = n.encode(); rw = open(n, O_RDWR |"
            + " O_DSYNC); m = c('mmap', 0, 1 << 16, 3, mmap.MAP_SHARED, rw, 0)",
        oneOf(
            "fails('open', name, O_WRONLY | O_CREAT | O_EXCL | O_TRUNC | O_SYNC, 0o644)",
            "fails('open', name, O_WRONLY | O_TRUNC | O_DIRECTORY)",
            "fails('open', name + b'/', O_WRONLY | O_TRUNC)",
            "fails('open', 8, O_WRONLY | O_TRUNC)",
            "fails('ftruncate', ro, 0)",
            "fails('ftruncate', rw, -1)",
            "fails('pwrite', rw, 8, len(b), at)",
            "fails('write', rw, 8, len(b))",
            "fails('writev', rw, 8, 2)",
            "fails('fallocate', rw, 8, 1, 1)",
            "fails('ioctl', rw, 0x4020940d, struct.pack('4q', ro, 1, 1 << 30, 1))",
            "fails('fsync', handle)",
            "fails('syncfs', 999)",
            "fails('msync', m + 1, 1 << 15, 4)",
            "fails('msync', m, 1 << 16, 5)"),
        "close(ro); close(handle); close(rw); c('munmap', m, 1 << 16)");
  }

  /** Asks for a long write, which the limit on the size of files cuts short. */
  private void writeShort(Promise file, int at, byte[] bytes) throws IOException {
    boolean isSynchronous = random.nextBoolean();
    call(
        isSynchronous ? "O_WRONLY | O_DSYNC" : "O_WRONLY",
        "resource.setrlimit(resource.RLIMIT_FSIZE, (at + len(b), -1));"
            + " assert pwrite(fd, b + bytes(30000), at) == len(b);"
            + " resource.setrlimit(resource.RLIMIT_FSIZE, (-1, -1))");
    file.write(at, bytes);
    if (isSynchronous) {
      file.sync(at, at + bytes.length);
    }
  }

  private void writeSynchronously(Promise file, int at, byte[] bytes) throws IOException {
    if (random.nextBoolean()) {
      call(
          oneOf("O_WRONLY | O_SYNC", "O_WRONLY | O_DSYNC"),
          oneOf("pwrite(fd, b, at)", "lseek(fd, at, 0); write(fd, b)"));
    } else {
      call("O_WRONLY", oneOf("pwritev(fd, [b], at, RWF_SYNC)", "pwritev(fd, [b], at, RWF_DSYNC)"));
    }
    file.write(at, bytes);
    file.sync(at, at + bytes.length);
  }

  private void resize(Promise file, int at, int length) throws IOException {
    switch (random.nextInt(3)) {
      case 0 -> {
        call("O_WRONLY", oneOf("ftruncate(fd, at)", "truncate(path.abspath(n), at)"));
        file.resize(at);
      }
      case 1 -> {
        call("O_WRONLY | O_TRUNC", "pass");
        file.resize(0);
      }
      default -> {
        call("O_WRONLY", "posix_fallocate(fd, at, len(b))");
        file.resize(Math.max(file.size(), at + length));
      }
    }
  }

  private void map(Promise file, int at, byte[] bytes) throws IOException {
    if (at + bytes.length <= file.size()) {
      boolean isSynced = random.nextBoolean();
      call(
          "O_RDWR",
          oneOf(
                  "m = c('mmap', 0, 1 << 16, 3, mmap.MAP_SHARED, fd, 0)",
                  "m = c('mremap', c('mmap', 0, 1, 3, mmap.MAP_SHARED, fd, 0), 1, 1 << 16, 1)",
                  "m = c('mmap', 0, 1 << 16, 1, mmap.MAP_SHARED, fd, 0); c('mprotect', m, 1 << 16,"
                      + " 3)")
              + "; ctypes.memmove(m + at, b, len(b)); skip = at % mmap.PAGESIZE; "
              + (isSynced ? "c('msync', m + at - skip, skip + len(b), 4); " : "")
              + "c('munmap', m, 1 << 16)");
      file.write(at, bytes);
      if (isSynced) {
        file.sync(at, at + bytes.length);
      }
    }
  }

  private void sync(Promise file) throws IOException {
    if (random.nextInt(40) == 0) {
      call("O_RDONLY", oneOf("sync()", "libc.syncfs(fd)"));
      promises.values().forEach(Promise::sync);
    } else {
      call(
          "O_RDONLY",
          oneOf(
              "c('fsync', fd)",
              "c('fdatasync', fd)",
              "waitpid(fork() or _exit(fsync(fd) or 0), 0)"));
      file.sync();
    }
  }

  private void call(String flags, String statement) throws IOException {
    program.run("fd = open(n, " + flags + "); " + statement + "; close(fd)");
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
