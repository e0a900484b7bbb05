package io.mq.ctl.power;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
  private SupervisedPython program;
  private SplittableRandom random;

  @Test
  void a_power_loss_keeps_all_synced_bytes_and_invents_none() throws IOException {
    long dropped = 0;
    for (int seed = 1; seed <= SEEDS; seed++) {
      dropped += runAndCheck(seed, Files.createDirectory(root.resolve("seed" + seed)));
    }
    assertTrue(dropped > 0);
  }

  private long runAndCheck(int seed, Path folder) throws IOException {
    random = new SplittableRandom(seed);
    promises.clear();
    for (int i = 0; i < FILES; i++) {
      byte[] bytes = new byte[random.nextInt(MAX_POSITION)];
      random.nextBytes(bytes);
      Files.write(folder.resolve("f" + i), bytes);
      promises.put("f" + i, new Promise(bytes));
    }
    try (SupervisedPython started = new SupervisedPython(folder, false)) {
      program = started;
      for (int step = 1; step <= STEPS; step++) {
        operate(step);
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
    switch (random.nextInt(12)) {
      case 0, 1, 2, 3 -> write(file, at, bytes);
      case 4 -> {
        call("O_WRONLY | O_APPEND", oneOf("write(fd, b)", "pwrite(fd, b, 0)"));
        file.write(file.size(), bytes);
      }
      case 5 -> writeSynchronously(file, at, bytes);
      case 6, 7 -> resize(file, at, bytes.length);
      case 8 -> map(file, at, bytes);
      case 9 -> {
        program.run("rename(n, 'r%d')".formatted(step));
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
            "pwrite(fd, b, at)",
            "lseek(fd, at, 0); write(dup(fd), b)",
            "lseek(fd, at, 0); writev(fd, [b[:1], b[1:]])",
            "pwritev(fd, [b[:1], b[1:]], at)",
            source + "lseek(fd, at, 0); sendfile(fd, s, 0, len(b))",
            pipe + "splice(r, fd, len(b), offset_dst=at)",
            "waitpid(fork() or _exit(pwrite(fd, b, at) * 0), 0)"));
    file.write(at, bytes);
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
          "m = mmap.mmap(fd, 0); m[at:at + len(b)] = b; "
              + (isSynced
                  ? "m.flush(at // mmap.PAGESIZE * mmap.PAGESIZE, at % mmap.PAGESIZE + len(b)); "
                  : "")
              + "m.close()");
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
          oneOf("fsync(fd)", "fdatasync(fd)", "waitpid(fork() or _exit(fsync(fd) or 0), 0)"));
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
