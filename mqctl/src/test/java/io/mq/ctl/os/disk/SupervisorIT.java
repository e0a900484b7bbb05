package io.mq.ctl.os.disk;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Tracer;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.FailForce;
import io.mq.shared.fault.Effect.FullDisk;
import io.mq.shared.fault.Effect.SlowForce;
import io.mq.shared.fault.Effect.TornTail;
import io.mq.shared.fault.FaultSpec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class SupervisorIT {

  @TempDir Path root;
  private Path data;
  private SupervisedPython program;

  @BeforeEach
  void createFolder() throws IOException {
    data = Files.createDirectory(root.resolve("data"));
  }

  @AfterEach
  void stop() throws IOException {
    if (program != null) {
      program.close();
    }
  }

  private void start(String... lines) throws IOException {
    program = new SupervisedPython(data, false);
    program.run(lines);
  }

  private void startStrictly(String... lines) throws IOException {
    program = new SupervisedPython(data, true);
    program.run(lines);
  }

  private void inject(Effect effect) {
    program.faults.add(
        List.of(
            new FaultSpec(
                effect,
                Direction.BOTH,
                new TreeSet<>(),
                new TreeSet<>(),
                0,
                OptionalLong.of(1),
                600_000)));
  }

  /** Returns a text such as {@code a=1 d/b=2}. */
  private String files() throws IOException {
    try (Stream<Path> all = Files.walk(data)) {
      return all.filter(Files::isRegularFile)
          .sorted()
          .map(file -> data.relativize(file) + "=" + text(file))
          .collect(Collectors.joining(" "));
    }
  }

  private List<String> unmodelled() {
    return program.supervisor.record(0).unmodelled();
  }

  private static String text(Path file) {
    return assertDoesNotThrow(() -> Files.readString(file));
  }

  /** Its last thread waits for the others to be reaped, unless that happens to be its first. */
  @Test
  void a_power_loss_ends_the_first_process_of_a_container_with_many_threads() throws Exception {
    start();
    for (int round = 0; round < 5; round++) {
      program.run(
          // New user and pid namespaces. The child answers from then on.
          "c('unshare', 0x10000000 | 0x20000000); fork() and wait()",
          "[threading.Thread(target=time.sleep, args=[600]).start() for _ in range(20)]",
          "put('a', 'lost')");

      var _ = program.losePower();

      assertEquals(List.of(), unmodelled());
      assertEquals("a=", files());
      program.start();
    }
  }

  @Test
  void a_power_loss_says_what_it_dropped() throws Exception {
    start("put('a', 'kept', True)", "put('b', 'x' * 41000)", "put('c', 'lost')");

    PowerLoss loss = program.losePower();

    assertEquals("a=kept b= c=", files());
    assertEquals(
        "n1 had not synced `b` since it started; 41 kB were dropped, and 4 bytes of 1 other file.",
        loss.describe("n1"));
    assertEquals(137, program.process.waitFor());
    assertEquals(1, program.supervisor.record(0).syncs().getFirst().count());
    assertTrue(program.supervisor.losePower(OptionalLong.empty()).isEmpty());
  }

  @Test
  void a_log_is_named_before_larger_files() throws Exception {
    start(
        "put('log', 'kept', True); put('log', 'lost')",
        "put('trace', 'x' * 100)",
        "put('table', 'x' * 100, True); fd = open('table', O_WRONLY)",
        "pwrite(fd, b'y' * 50, 50); pwrite(fd, b'y' * 50, 0)");

    List<PowerLoss.File> files = program.losePower().listed();

    assertEquals(
        List.of("log", "trace", "table"), files.stream().map(PowerLoss.File::name).toList());
  }

  @Test
  void a_power_loss_after_a_sync_drops_nothing() throws Exception {
    start("put('new', 'kept', True)", "rename('new', 'a')");

    assertEquals("The power loss of n1 dropped nothing.", program.losePower().describe("n1"));
    assertEquals("a=kept", files());
  }

  @Test
  void files_outside_the_data_folder_are_never_touched() throws Exception {
    start(
        "put('../db.host.user.log.INFO.20270101-171726.42', 'a log of glog')",
        "put('../plain', '1')",
        "symlink('../target', 'symbolic'); put('symbolic', '2')",
        "put('../linked', ''); link('../linked', 'hard'); put('hard', '3')",
        "put('moved', '4'); rename('moved', '../moved')",
        "mkdir('../data2'); put('../data2/f', '5')");

    assertTrue(program.losePower().droppedNothing());

    assertEquals(
        "12345",
        Stream.of("plain", "target", "linked", "moved", "data2/f")
            .map(name -> text(root.resolve(name)))
            .collect(Collectors.joining()));
    assertEquals(
        List.of(
            "`hard` has a hard link outside the data folder",
            "it wrote outside its data folder, where a power loss drops nothing: %1$s/plain, %1$s/target, %1$s/data2/f"
                .formatted(root.toRealPath())),
        unmodelled());
  }

  @Test
  void unsynced_data_survives_a_kill_but_not_a_later_power_loss() throws Exception {
    start("put('a', 'lost')");
    program.process.destroyForcibly().waitFor();
    program.start();
    program.run("assert path.getsize('a') == 4");

    program.losePower();

    assertEquals("a=", files());
  }

  @Test
  void what_a_user_changes_while_the_node_is_down_is_kept() throws Exception {
    start("put('a', 'old')");
    program.process.destroyForcibly().waitFor();
    Files.writeString(data.resolve("a"), "edited");
    program.start();
    program.run("pass");

    program.losePower();

    assertEquals("a=edited", files());
  }

  @Test
  void what_a_user_changes_is_also_kept_if_a_process_of_the_node_has_stayed_behind()
      throws Exception {
    start("put('a', 'old')", "fork() or time.sleep(100)");
    program.send("_exit(0)");
    program.process.waitFor();
    Files.writeString(data.resolve("a"), "edited");
    program.start();
    program.run("pass");

    program.losePower();

    assertEquals("a=edited", files());
  }

  @Test
  void a_daemon_that_has_left_the_process_tree_loses_its_power_too() throws Exception {
    start(
        "import time; r, w = pipe()",
        "waitpid(fork() or _exit(fork() and 0 or (setsid(), put('../pid', str(getpid())),"
            + " put('a', 'lost'), write(w, b'.'), time.sleep(100)) and 0), WNOHANG)",
        "read(r, 1)");

    program.losePower();

    assertTrue(new Caller(Long.parseLong(text(root.resolve("pid")))).hasEnded());
    assertEquals("a=", files());
  }

  @Test
  void programs_are_told_that_io_uring_does_not_exist() throws Exception {
    start("assert libc.syscall(425, 1, 0) == -1 and ctypes.get_errno() == errno.ENOSYS");

    assertTrue(program.log.getFirst().startsWith("io_uring would bypass"), program.log.toString());
  }

  @Test
  void a_mapping_that_is_too_large_to_follow_is_kept_and_reported() throws Exception {
    Files.write(data.resolve("big"), new byte[17 << 20]);
    start("m = mmap.mmap(open('big', O_RDWR), 0); m[0] = 1");

    assertTrue(program.losePower().droppedNothing());

    assertEquals(1, Files.readAllBytes(data.resolve("big"))[0]);
    assertEquals(
        "it maps more than 16 MiB of `big` for writing",
        program.supervisor.record(0).unmodelled().getFirst());
  }

  @Test
  void the_oldest_files_count_as_synced_when_there_are_too_many() throws Exception {
    start("for i in range(%d): put(str(i), 'x')".formatted(PageCache.MAX_FILES + 1));

    assertEquals(PageCache.MAX_FILES, program.losePower().files());
    assertEquals("x", text(data.resolve("0")));
    assertTrue(unmodelled().getFirst().startsWith("it has more than 2048 unsynced files"));
  }

  @Test
  void a_change_that_is_too_large_to_undo_is_reported_unless_it_is_synced() throws Exception {
    start(
        "for n in 'ab': put(n, '', True); truncate(n, 17 << 20); put(n, 'x', True); truncate(n, 0)",
        "put('a', 'kept', True)");

    program.losePower();

    assertEquals(1, unmodelled().size(), unmodelled().toString());
    assertTrue(unmodelled().getFirst().startsWith("it cuts more than 16 MiB off `b`"));
  }

  @Test
  void a_failed_open_truncates_nothing_that_a_failed_fsync_could_lose() throws Exception {
    start("put('a', 'kept', True)");
    assertEquals("EEXIST", program.attempt("open('a', O_WRONLY | O_CREAT | O_EXCL | O_TRUNC)"));
    inject(new FailForce(1, 0, false));

    assertEquals("EIO", program.attempt("put('a', '', True)"));

    assertEquals("a=kept", files());
  }

  @Test
  void names_need_not_be_text() throws Exception {
    startStrictly(
        "mkdir(b'\\xff'); put(b'\\xff/\\xfe', 'old', True); sync_dir(b'\\xff'); sync_dir('.')",
        "write(open(b'\\xff//\\xfe', O_WRONLY | O_TRUNC), b'x')",
        "rename(b'\\xff/\\xfe', b'\\xff/\\xfd')");

    program.losePower();

    program.start();
    program.run("assert read(open(b'\\xff/\\xfe', O_RDONLY), 9) == b'old'");
    assertEquals(List.of(), unmodelled());
  }

  @Test
  void the_program_may_see_its_folder_at_another_path_and_have_other_pids() throws Exception {
    String mount = Files.createDirectory(root.resolve("mount")).toString();
    startStrictly(
        "put('a', 'old', True); symlink('%s/a', '../link'); sync_dir('.')".formatted(mount),
        // New user, mount and pid namespaces.
        "ids = getuid(), getgid(); c('unshare', 0x10000000 | 0x20000 | 0x20000000)",
        "put('/proc/self/setgroups', 'deny')",
        "for n, i in zip('ug', ids): put(f'/proc/self/{n}id_map', f'{i} {i} 1')",
        "c('mount', b'.', b'%s', 0, 4096, 0); chdir('%1$s')".formatted(mount),
        "fork() and wait()",
        "assert getpid() == 1; fork() or time.sleep(100)",
        "write(open('../link', O_WRONLY | O_TRUNC), b'x'); put('%s/b', 'new')".formatted(mount));
    inject(new FullDisk(0));
    assertEquals("ENOSPC", program.attempt("put('c', 'x')"));

    program.losePower();

    assertEquals("a=old", files());
    assertEquals(List.of(), unmodelled());
  }

  @Test
  void signals_do_not_interrupt_a_slow_fsync() throws Exception {
    start(
        "signal.signal(signal.SIGALRM, lambda *_: None)",
        "signal.setitimer(signal.ITIMER_REAL, 0.001, 0.001)");
    inject(new SlowForce(20, 0));

    program.run("for _ in range(10): c('fsync', open('a', O_WRONLY | O_CREAT))");
  }

  @Test
  void ignored_signals_neither_interrupt_a_wait_nor_keep_it_from_timing_out() throws Exception {
    start(
        "me = getpid()",
        "fork() or [(kill(me, signal.SIGWINCH), time.sleep(0.01)) for _ in iter(int, 1)]",
        "poll = select.epoll(); began = time.monotonic()");

    program.run(
        "assert c('epoll_wait', poll.fileno(), ctypes.create_string_buffer(16), 1, 200) == 0",
        "assert time.monotonic() - began >= 0.2");
    program.run(
        "import socket, struct; one, other = socket.socketpair(); began = time.monotonic()",
        "[one.setsockopt(socket.SOL_SOCKET, o, struct.pack('ll', 0, 200000)) for o in (20, 21)]",
        "libc = ctypes.CDLL(None, use_errno=True); some = ctypes.create_string_buffer(99999)",
        "assert (libc.recv(one.fileno(), some, 1, 0), ctypes.get_errno()) == (-1, 11)",
        "assert time.monotonic() - began >= 0.2",
        "any(libc.write(one.fileno(), some, 99999) < 0 for _ in iter(int, 1))",
        "assert ctypes.get_errno() == 11");
  }

  @Test
  void a_program_can_be_paused_and_resumed() throws Exception {
    start("pass");
    int pid = (int) program.process.pid();
    assertFalse(Tracer.isPaused(pid));

    program.send("kill(getpid(), signal.SIGSTOP); put('a', 'later')");
    waitFor("the pause").until(() -> Tracer.isPaused(pid));
    assertEquals("", files());
    Linux.call("kill", pid, Linux.SIGCONT);

    assertEquals("ok", program.answer());
    assertFalse(Tracer.isPaused(pid));
  }

  @Test
  void a_power_loss_among_busy_threads_keeps_all_that_each_had_synced() throws Exception {
    start(
        "fd = open('a', O_RDWR | O_CREAT); write(fd, bytes(64)); fsync(fd)",
        "done = open('../done', O_RDWR | O_CREAT); write(done, bytes(64))",
        "step = lambda t, n: (pwrite(fd, n, 8 * t), fsync(fd), pwrite(done, n, 8 * t))",
        "work = lambda t: [step(t, struct.pack('>q', n)) for n in range(1 << 30)]",
        "for t in range(8): threading.Thread(target=work, args=(t,)).start()");
    waitFor("some syncs").until(() -> numbers(root.resolve("done")).get(7) > 20);

    program.losePower();

    for (int thread = 0; thread < 8; thread++) {
      assertTrue(
          numbers(data.resolve("a")).get(thread) >= numbers(root.resolve("done")).get(thread));
    }
    assertEquals(List.of(), program.supervisor.record(0).withoutOutsideFiles().unmodelled());
  }

  private static LongBuffer numbers(Path file) throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(file)).asLongBuffer();
  }

  @Test
  void a_failed_fsync_loses_its_pages_and_is_reported_to_each_descriptor_once() throws Exception {
    start(
        "put('a', 'old', True)",
        "one = open('a', O_RDWR); two = open('a', O_RDWR)",
        "write(one, b'new')");
    inject(new FailForce(1, 0, false));

    assertEquals("EIO", program.attempt("fsync(one)"));
    program.run("put('../other', 'x', True)");
    program.faults.clearAll();

    program.run("fsync(one)");
    assertEquals("EIO", program.attempt("fsync(two)"));
    program.run("fsync(two)");
    assertEquals("a=old", files());
  }

  @Test
  void a_slow_fsync_has_synced_nothing_until_it_returns() throws Exception {
    inject(startWithSlowDisk());
    program.send("put('a', 'lost', True)");
    while (!files().equals("a=lost")) {
      Thread.sleep(5);
    }

    program.losePower();

    assertNull(program.answer());
    assertEquals("a=", files());
  }

  @Test
  void a_slow_fsync_returns_when_the_fault_ends() throws Exception {
    inject(startWithSlowDisk());
    program.send("put('a', 'kept', True)");
    program.faults.clearAll();

    assertEquals("ok", program.answer());
    assertTrue(program.losePower().droppedNothing());
  }

  private Effect startWithSlowDisk() throws IOException {
    start("pass");
    return new SlowForce(60_000, 0);
  }

  @Test
  void on_a_full_disk_files_can_be_overwritten_but_not_grow() throws Exception {
    start("put('a', 'old')");
    inject(new FullDisk(0));

    assertEquals("ENOSPC", program.attempt("put('a', 'more')"));
    assertEquals("ENOSPC", program.attempt("posix_fallocate(open('a', O_WRONLY), 0, 9000)"));
    program.run("write(open('a', O_WRONLY), b'new')", "put('../other', 'x')");

    assertEquals("a=new", files());
    assertEquals(2, program.supervisor.record(0).hits(Effect.Type.FULL_DISK));
  }

  @Test
  void a_full_disk_makes_a_write_short_before_it_fails_one() throws Exception {
    start(
        "for n in 'ab': put(n, 'x' * 4000)", "a, b = (open(n, O_WRONLY | O_APPEND) for n in 'ab')");
    inject(new FullDisk(0));

    program.run(
        "assert write(a, b'y' * 500) == 96",
        "part = ctypes.create_string_buffer(b'y' * 60); at = ctypes.addressof(part)",
        "vector = (ctypes.c_long * 6)(at, 60, at, 60, at, 60)",
        "assert c('writev', b, vector, 3) == 96 and list(vector) == [at, 60] * 3");

    assertEquals("ENOSPC", program.attempt("write(a, b'y' * 404)"));
    assertTrue(files().matches("a=x{4000}y{96} b=x{4000}y{96}"), files());
  }

  @Test
  void a_fault_can_fail_a_single_call() throws Exception {
    start("pass");
    inject(new FullDisk(1));
    inject(new FailForce(1, 1, false));

    assertEquals("ENOSPC", program.attempt("put('a', '1', True)"));
    assertEquals("EIO", program.attempt("put('b', '2', True)"));
    program.run("put('c', '3', True)");
  }

  @Test
  void the_bytes_of_a_failed_fsync_can_stay_readable_although_no_later_sync_saves_them()
      throws Exception {
    start("put('a', '11', True)");
    inject(new FailForce(1, 1, true));

    assertEquals("EIO", program.attempt("put('a', '22', True)"));
    assertEquals("a=1122", files());
    program.run("put('a', '', True)");

    assertEquals(2, program.losePower().bytes());
    assertEquals("a=11\0\0", files());
  }

  @Test
  void a_new_file_does_not_inherit_the_last_sync_of_its_inode() throws Exception {
    start("put('a', '1', True); sync(); unlink('a')", "put('b', '2')");

    assertEquals(-1, program.losePower().listed().getFirst().unsyncedMillis());
  }

  @Test
  void a_torn_tail_leaves_the_first_page_of_a_write() throws Exception {
    start("put('a', '01', True)");
    inject(new TornTail(0));

    assertNull(program.attempt("put('a', 'x' * 5000)"));

    assertEquals(906, program.supervisor.record(0).losses().getFirst().bytes());
    assertTrue(files().matches("a=01x{4094}(\0{906})?"), files());
    assertTrue(program.faults.isEmpty());
  }

  @Test
  void a_torn_tail_can_wait_for_the_third_fsync() throws Exception {
    start("pass");
    inject(new TornTail(3));
    program.run("put('a', '1', True)", "put('a', '2', True)");

    assertNull(program.attempt("put('a', '3', True)"));

    assertEquals(
        "power loss at an fsync", program.supervisor.record(0).losses().getFirst().cause());
    assertTrue(files().matches("a=12[3\0]?"), files());
  }

  @Test
  void a_program_gets_variables_that_a_shell_would_drop() throws Exception {
    start("pass");
    ProcessBuilder builder = new ProcessBuilder("printenv", "node.name");
    builder.environment().put("node.name", "n1");

    assertEquals("n1", program.supervisor.start(builder).inputReader().readLine());
  }

  @Test
  void a_torn_write_into_a_file_that_is_rewritten_in_place_names_the_truncation() throws Exception {
    start("put('a', 'old', True)");
    inject(new TornTail(0));

    assertNull(program.attempt("write(open('a', O_WRONLY | O_TRUNC), b'12')"));

    // The program ends first. The record waits until its files are restored.
    String text = program.supervisor.record(0).losses().getFirst().describe("n1");
    assertTrue(files().matches("a=(\0\0)?"), files());
    assertTrue(text.startsWith("n1 had truncated `a`, and not synced it for "), text);
  }

  @Test
  void a_program_that_does_not_exist_is_named() throws Exception {
    start("pass");

    ProcessBuilder builder = new ProcessBuilder("/no/such");
    builder.environment().clear();

    IOException e = assertThrows(IOException.class, () -> program.supervisor.start(builder));

    assertEquals("cannot run /no/such: no such file", e.getMessage());
  }
}
