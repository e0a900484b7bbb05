package io.mq.ctl.crash.drive.record;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Failure.Kind;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.os.linux.MountTable;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** What the calls of a real process become in the log. Its folder has a file f of three pages. */
class RecorderIT {

  private static final String PRELUDE =
      """
      import ctypes, errno, fcntl, signal, threading, time
      from os import *
      f = open('f', O_RDWR)
      def new(name): return open(name, O_RDWR | O_CREAT)
      def fallocate(*words):
          if ctypes.CDLL(None).fallocate(*map(ctypes.c_long, words)):
              write(1, b'refused')
      def attempt(call, *words):
          try:
              call(*words)
          except OSError as error:
              write(1, errno.errorcode[error.errno].encode())
      """;

  @TempDir Path folder;
  private Path temporary;
  private String usersFileSystem = "ext4";

  private String calls(String program) throws Exception {
    return calls(program, Intervention.NONE);
  }

  private String calls(String program, Kind kind, int earlier, boolean lasts) throws Exception {
    return calls(program, Intervention.fail(Failure.of(kind, 0, earlier, lasts)));
  }

  private String calls(String program, Intervention intervention) throws Exception {
    Path home =
        Files.createTempDirectory(temporary == null ? folder : temporary, "run").toRealPath();
    Path data = Files.createDirectory(home.resolve("data"));
    Files.writeString(data.resolve("f"), "a".repeat(4096) + "b".repeat(4096) + "c".repeat(4096));
    Path errors = Files.createFile(home.resolve("errors"));
    ProcessBuilder command =
        new ProcessBuilder(
                RequiredProgram.find("python3").toString(), "-IS", "-c", PRELUDE + program)
            .directory(data.toFile())
            .redirectOutput(Redirect.appendTo(Files.createFile(home.resolve("output")).toFile()))
            .redirectError(errors.toFile());
    MountTable.Mount root = new MountTable.Mount(Path.of("/"), "0:0", usersFileSystem, List.of());
    MountTable mounts = new MountTable(List.of(root), List.of(root.point()));
    Setting setting = new Setting(Roots.of(List.of(data)), mounts, List.of(), Set.of(), Map.of());
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    Recording recording = Recorder.record(command, setting, Folder.empty(), intervention, deadline);
    assertEquals(Recording.End.EXITED, recording.end());
    assertEquals(Optional.empty(), recording.gap());
    assertEquals("", Files.readString(errors));
    return recording.log().calls().stream().map(Call::text).collect(Collectors.joining("; "));
  }

  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
        throws IOException {
      return Files.createTempDirectory(Path.of("/dev/shm"), "recorder");
    }
  }

  @Test
  void each_change_of_a_range_is_one_call_also_in_a_folder_that_supports_none(
      @TempDir(factory = InMemory.class) Path inMemory) throws Exception {
    temporary = inMemory;

    assertEquals(
        "remove 4096 bytes in f at 0; print \"bc\"; insert 8192 bytes in f at 4096; zero 5000 bytes"
            + " in f at 14000; punch a hole of 4096 bytes in f at 0; print \"refused\"",
        calls(
            """
            fallocate(f, 8, 0, 4096); write(1, pread(f, 2, 4095))
            fallocate(f, 32, 4096, 8192); fallocate(f, 16, 14000, 5000); fallocate(f, 3, 0, 4096)
            fallocate(f, 8, 1, 4096)
            """));
  }

  @Test
  void a_reflink_works_if_it_would_in_the_folder_of_the_user() throws Exception {
    String clones = "attempt(fcntl.ioctl, new('g'), 0x40049409, f)";
    assertEquals("create g; print \"ENOTSUP\"", calls(clones));

    usersFileSystem = "xfs";
    assertEquals("create g; clone 12288 bytes in g at 0", calls(clones));
  }

  @Test
  void o_sync_covers_more_than_o_dsync() throws Exception {
    assertEquals(
        "write 1 byte to f at 0; O_SYNC f; write 1 byte to f at 0; O_DSYNC f",
        calls("for flag in O_SYNC, O_DSYNC: write(open('f', O_RDWR | flag), b'x')"));
  }

  @Test
  void a_splice_that_waits_lets_its_producer_change_the_folder_and_takes_signals()
      throws Exception {
    assertEquals(
        "print \"signal\"; create g; write 3 bytes to f at 0",
        calls(
            """
            source, sink = pipe()
            handled = threading.Event()
            signal.signal(signal.SIGUSR1, lambda *_: (write(1, b'signal'), handled.set()))
            def produce():
                while read(open(f'/proc/self/task/{getpid()}/syscall', O_RDONLY), 99).split()[1:2] != [b'%#x' % source]:
                    time.sleep(0.01)
                signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)
                handled.wait(); new('g'); write(sink, b'new'); close(sink)
            threading.Thread(target=produce).start()
            while splice(source, f, 65536): pass
            """));
  }

  @Test
  void a_copy_at_the_end_of_its_source_needs_no_space() throws Exception {
    assertEquals(
        "create g; write 12288 bytes to g at 0; create h; write to h fails with ENOSPC; print"
            + " \"ENOSPC\"",
        calls(
            """
            g = new('g')
            while sendfile(g, f, None, 1 << 20): pass
            attempt(write, new('h'), b'x')
            """,
            Kind.WRITE,
            1,
            false));
  }

  @Test
  void a_disk_fails_one_write_or_stays_full_and_always_takes_an_overwrite() throws Exception {
    String program = "g, h = new('g'), new('h')\nfor each in g, h, f: attempt(write, each, b'x')";
    String start = "create g; create h; write to g fails with ENOSPC; print \"ENOSPC\"; ";

    assertEquals(
        start + "write 1 byte to h at 0; write 1 byte to f at 0",
        calls(program, Kind.WRITE, 0, false));
    assertEquals(
        start + "write to h fails with ENOSPC; print \"ENOSPC\"; write 1 byte to f at 0",
        calls(program, Kind.WRITE, 0, true));
  }

  @Test
  void a_full_disk_also_refuses_new_names_and_allocations() throws Exception {
    String program =
        """
        attempt(new, 'g'); attempt(link, 'f', 'h'); attempt(rename, 'f', 'i')
        attempt(posix_fallocate, f, 0, 20000); attempt(mkdir, 'd')
        """;

    assertEquals(
        "create g; link h fails with ENOSPC; print \"ENOSPC\"; rename f to i; truncate i to 20000"
            + " bytes; mkdir d",
        calls(program, Kind.NAME, 1, false));
    assertEquals(
        "create g fails with ENOSPC; print \"ENOSPC\"; print \"ENOSPC\"; print \"ENOSPC\";"
            + " allocation for f fails with ENOSPC; print \"ENOSPC\"; print \"ENOSPC\"",
        calls(program, Kind.NAME, 0, true));
    assertEquals(
        "create g; link h; rename f to i; allocation for h fails with ENOSPC; print \"ENOSPC\";"
            + " mkdir d fails with ENOSPC; print \"ENOSPC\"",
        calls(program, Kind.ALLOCATION, 0, true));
  }

  @Test
  void each_descriptor_that_was_open_learns_of_a_failed_sync_once() throws Exception {
    assertEquals(
        "write 1 byte to f at 0; sync of f fails with EIO; print \"EIO\"; fsync f; print \"EIO\";"
            + " fsync f; fsync f",
        calls(
            """
            early = new('f'); write(f, b'x'); attempt(fsync, f); late = new('f')
            for each in f, early, early, late: attempt(fsync, each)
            """,
            Kind.SYNC,
            0,
            false));
  }

  @Test
  void a_mapping_of_another_descriptor_learns_of_a_failed_sync_too() throws Exception {
    assertEquals(
        "sync of f fails with EIO; print \"EIO\"; print \"EIO\"; msync f",
        calls(
            """
            import mmap
            mapping = mmap.mmap(new('f'), 4096)
            attempt(fsync, f); attempt(mapping.flush); attempt(mapping.flush)
            """,
            Kind.SYNC,
            0,
            false));
  }

  @Test
  void after_a_failure_of_the_journal_no_change_succeeds() throws Exception {
    assertEquals(
        "sync of . fails with EIO; print \"EIO\"; print \"EROFS\"; print \"EROFS\"",
        calls(
            "attempt(fsync, open('.', O_RDONLY)); attempt(unlink, 'f'); attempt(write, f, b'x')",
            Kind.SYNC,
            0,
            true));
  }
}
