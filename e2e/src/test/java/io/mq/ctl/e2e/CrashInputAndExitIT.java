package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.CrashIT.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mqctl chaos crash} with a standard input, and with commands that exit with an error. */
class CrashInputAndExitIT {

  private static final String DOUBT =
      "^UNDECIDED the command may have failed before it did its work";
  private static final String MEND = "sed s/old/new/ f > t && mv t f";

  @TempDir Path folder;
  private Path data;
  private Tool mqctl;

  @BeforeEach
  void createFolder() throws IOException {
    data = Files.createDirectory(folder.resolve("d"));
    for (String name : List.of("f", "log", "pid", "cache")) {
      Files.writeString(data.resolve(name), "old\n");
    }
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    mqctl.close();
  }

  private Ended crash(String script, String... options) {
    List<String> words =
        new ArrayList<>(List.of("chaos", "crash", "--only=kill", "--time=8m", "--data=" + data));
    words.add("--runs=" + folder.resolve("runs"));
    words.addAll(List.of(options));
    words.addAll(List.of("--", "sh", "-c", "cd $MQ_DATA; " + script));
    return mqctl.run("", words.toArray(String[]::new));
  }

  @Test
  void a_loop_over_a_pipe_goes_on_after_a_command_that_reads_nothing() throws Exception {
    Ended ended =
        mqctl.shell(
            folder,
            """
            printf '%s\\n' 'echo new > d/t; mv d/t d/f' 'echo new > d/f' | while read -r line; do
              mqctl -q chaos crash --only kill --data d -- sh -c "$line"
            done
            """);

    assertSays(4, "^OK[^\n]*\nVIOLATION", ended);
  }

  @Test
  void each_run_gets_what_the_command_reads_and_the_caller_keeps_the_rest() throws Exception {
    Files.writeString(folder.resolve("list"), "first\nnew\nrest\n");

    Ended ended =
        mqctl.shell(
            folder,
            """
            { read -r first
              mqctl chaos crash --only kill --data d --setup cat --check 'cat; test -s d/f' \\
                -- sh -c 'read -r line; echo $line > d/f'
              cat; } < list
            """);

    assertSays(0, "^VIOLATION.*write 4 bytes.*Confirmed.*Verdict: [^\n]*\nrest\n", ended);
  }

  @Test
  void a_closed_input_is_empty() throws Exception {
    String line = "mqctl chaos crash --only kill --data d -- sh -c '{ cat; echo; } > d/f' <&-";

    assertSays(4, "write 1 byte", mqctl.shell(folder, line));
  }

  @Test
  void a_program_that_dies_before_it_saves_is_not_ok_whatever_it_leaves() {
    String litter =
        "mkdir lock || exit 1; echo started >> log; echo $$ > t; mv t pid; echo half > f.tmp;"
            + " grep -q fresh cache || { echo fresh > t; mv t cache; }";

    Ended ended = crash(litter + "; echo no such module >&2; exit 1");

    assertSays(5, DOUBT + "[^\n]*exited with code 1: no such module[^\n]*--read", ended);
    assertEquals(-1, ended.out().indexOf(" OK "), ended.out());
    assertSays(5, DOUBT, crash(litter + "; exit 1"));
    assertSays(5, DOUBT, crash("rm pid; exit 1"));
  }

  @Test
  void a_program_that_dies_after_a_first_step_is_not_ok() {
    String script = "cat f f > t; mv t pid; echo no such module >&2; exit 1";

    assertSays(5, DOUBT, crash(script));
    assertSays(
        5,
        DOUBT,
        crash(MEND + "; echo KeyError >&2; exit 1", "--check", "cd $MQ_DATA; test -s f -a -s log"));
    assertSays(5, DOUBT, crash(script, "--check", "test -s $MQ_DATA/pid"));
  }

  @Test
  void a_linter_that_mends_a_file_is_tested() {
    String ok = "^OK[^\n]*the command exits with 1";
    String listsTheRest = MEND + "; ! grep new f";

    assertSays(0, ok, crash(listsTheRest));
    assertSays(
        0,
        ok,
        crash(MEND + "; echo 2 problems remain >&2; exit 1", "--check", "test -s $MQ_DATA/f"));
    assertSays(0, ok, crash(listsTheRest, "--check", "test -s $MQ_DATA/f"));
    assertSays(0, ok, crash("grep -q new f && exit; echo new > t; mv t f; exit 1"));
    assertSays(0, ok, crash("test -s f || exit 0; : > f; echo Fixing f >&2; exit 1"));
    assertSays(4, "^VIOLATION[^\n]*f is empty", crash("echo new > f; exit 1"));
  }
}
