package io.mq.ctl.os.disk;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Tracer;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.ClockDrift;
import io.mq.shared.fault.Effect.ClockJump;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the machine code and the translation of system calls; see {@code clock/calls.py}. */
final class SupervisedClockIT extends SupervisedClockFixture {

  @Test
  void all_ways_to_read_the_clock_follow_the_jumps_until_they_are_cleared() throws IOException {
    program.run("expect_offset(0)");
    String forward = inject(new ClockJump(MINUTE));
    program.run("expect_offset(60)");
    inject(new ClockJump(-20_000));
    program.run("expect_offset(40)");
    program.faults.clear(forward);
    program.run("expect_offset(-20)");
    program.faults.clearAll();

    program.run("expect_offset(0)", "assert raw(228, 0, 8) == -errno.EFAULT");
    assertEquals(List.of(), record().doubts());
  }

  @Test
  void a_drifting_clock_runs_at_its_speed_and_never_back() throws IOException {
    inject(new ClockDrift(4));
    program.run(
        "a = time.monotonic(); b = time.time(); c = time.monotonic(); time.sleep(0.2)",
        "d = time.monotonic(); e = time.time(); f = time.monotonic()",
        "assert 3.99 * (d - c) < e - b < 4.01 * (f - a)");
    program.send("t = [time.time_ns() for _ in range(500_000)]; assert t == sorted(t)");
    for (int i = 0; i < 20; i++) {
      program.faults.clear(inject(new ClockDrift(0.05)));
    }

    assertEquals("ok", program.answer());
  }

  @Test
  void a_fault_counts_only_if_the_node_reads_its_clock_meanwhile() throws IOException {
    String unread = inject(new ClockJump(MINUTE));
    program.run("time.monotonic()");
    program.faults.clearAll();
    program.run("time.time()");
    String read = inject(new ClockJump(MINUTE));
    program.run("time.time()");
    program.faults.clearAll();
    String readByChild = inject(new ClockJump(MINUTE));
    program.run("system('date > /dev/null; /bin/true')");

    assertFalse(record().wasRead(unread));
    assertTrue(record().wasRead(read));
    assertTrue(record().wasRead(readByChild));
  }

  @Test
  void waits_end_on_time_by_a_clock_that_is_ahead_behind_or_fast() throws IOException {
    for (Effect effect :
        List.of(new ClockJump(MINUTE), new ClockJump(-MINUTE), new ClockDrift(0.5))) {
      inject(effect);
      program.run("begin_waits(0.1)", "expect_all_ended()");
      program.faults.clearAll();
    }
    inject(new ClockDrift(20));

    program.run("begin_waits(40)", "expect_all_ended()");
    assertEquals(List.of(), record().doubts());
  }

  @Test
  void waits_in_progress_follow_the_clock_also_through_a_pause() throws IOException {
    program.run("begin_waits(1)");
    inject(new ClockJump(-MINUTE));
    program.run("time.sleep(1.2)", "expect_none_early()");
    Linux.call("kill", program.process.pid(), SIGSTOP);
    waitFor("the pause").until(() -> Tracer.isPaused(program.process.pid()));
    program.faults.clearAll();
    Linux.call("kill", program.process.pid(), Linux.SIGCONT);
    program.run("expect_all_ended()", "begin_waits(59)");
    inject(new ClockJump(MINUTE));

    program.run("expect_all_ended()");
    assertEquals(List.of(), record().doubts());
  }

  @Test
  void a_periodic_timerfd_counts_the_periods_that_a_jump_skips() throws IOException {
    program.run("timer = set_timerfd(time.time() + 50, 3)");
    inject(new ClockJump(MINUTE));

    program.run("assert 4 <= expiries(timer) < 15");
  }

  @Test
  void a_posix_timer_is_translated_but_casts_doubt_if_the_clock_moves_under_it()
      throws IOException {
    inject(new ClockJump(MINUTE));
    program.run("set_posix_timer(time.time() + 0.1)");
    program.run("assert signal.sigtimedwait([signal.SIGALRM], 30)");
    program.faults.clearAll();
    assertEquals(List.of(), record().doubts());

    program.run("set_posix_timer(time.time() + 500)");
    inject(new ClockJump(MINUTE));
    program.run("import socket; socket.socket().setsockopt(socket.SOL_SOCKET, 29, 1)");

    assertEquals(
        List.of(
            "a timer of timer_create was set to a time of day when the clock moved",
            "it asks for timestamps of packets, which stay real"),
        record().doubts());
  }

  /** The values are invalid, so that the kernel would not set the clock either. */
  @Test
  void the_program_cannot_set_the_clock_of_the_machine_or_wait_in_io_uring() throws IOException {
    program.run(
        "assert raw(227, 0, words(0, -1)) == raw(164, words(0, -1), 0) == -errno.EPERM",
        "assert raw(159, words(0x8000, *[0] * 25)) == -errno.EPERM",
        "assert raw(425, 1, 0) == -errno.ENOSYS");
  }

  @Test
  void children_static_programs_java_and_the_next_start_get_the_same_clock() throws Exception {
    compile(RequiredProgram.find("gcc").toString(), "-static", "-o", "now", "now.c");
    inject(new ClockJump(-MINUTE));
    program.run("assert wait()[1] == 0 if fork() else _exit(expect_offset(-60) or 0)");
    assertIsBehind("./now");
    assertIsBehind("env -i sh -c 'date +%s'");
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    assertIsBehind(
        java + " -Xlog:gc:stdout:timemillis --version | sed -n '1s/^.\\([0-9]*\\)...ms.*/\\1/p'");
    program.losePower();
    program.start();

    assertIsBehind("./now");
    assertEquals(List.of(), record().doubts());
  }
}
