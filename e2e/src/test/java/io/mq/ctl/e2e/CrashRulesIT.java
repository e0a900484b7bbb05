package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static io.mq.ctl.e2e.CrashIT.assertSays;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code mqctl chaos crash} without a script, its events, and tests that take several runs. */
class CrashRulesIT {

  private static final String SAVE = "echo new > t && sync t && mv t f";

  @TempDir Path folder;
  private Path data;
  private Tool mqctl;

  @BeforeEach
  void createFolder() throws IOException {
    data = Files.createDirectory(folder.resolve("d"));
    Files.writeString(data.resolve("f"), "old\n");
    mqctl = new Tool();
  }

  @AfterEach
  void nothing_has_changed() throws IOException {
    mqctl.close();
    assertEquals("old\n", Files.readString(data.resolve("f")));
  }

  private List<String> words(String script, String... options) {
    List<String> words =
        new ArrayList<>(
            List.of("chaos", "crash", "--data=" + data, "--runs=" + folder.resolve("runs")));
    words.add("--time=8m"); // No verdict here may depend on the speed of the machine.
    words.addAll(List.of(options));
    words.addAll(List.of("--", "sh", "-c", inData(script)));
    return words;
  }

  private Ended crash(String script, String... options) {
    return mqctl.run("", words(script, options).toArray(String[]::new));
  }

  private static String inData(String line) {
    return "cd \"$MQ_DATA\" && { " + line + "; }";
  }

  private JsonObject saved() throws IOException {
    return Json.parse(Files.readString(folder.resolve("runs/latest/verdict.json")));
  }

  /** {@code RulesTest} has the rules behind these options. */
  @Test
  void the_options_reach_the_rules() throws IOException {
    Files.writeString(data.resolve("a.log"), "earlier\n");
    String script = "echo start >> a.log && " + SAVE + " && echo done >> a.log";

    assertSays(
        4,
        "^VIOLATION[^\n]*f is old.*Fix: sync the directory.*\nfull-disk +skipped",
        crash(script, "--durable", "--ignore=*.log", "--skip=full-disk", "--fs=xfs"));

    assertEquals(
        List.of("f broken-promise"),
        saved().objects("findings").stream()
            .map(it -> it.text("file", "") + " " + it.text("harm", ""))
            .toList());
  }

  @Test
  void a_backup_is_named_and_then_counts_with_read() {
    String script = "mv f f~ && echo new > t && sync t && mv t f && sync . && rm f~";

    assertSays(
        5, "^UNDECIDED add --read[^\n]*f is missing; its old contents are in f~", crash(script));
    assertSays(
        0, "^OK.*Rule: the output of --read", crash(script, "--read", inData("cat f || cat f~")));
    assertSays(
        4,
        "^VIOLATION[^\n]*--read exited with code 1: cat",
        crash(script, "--read", inData("cat f")));
  }

  @Test
  void contents_that_differ_in_each_run_convict_nothing() {
    // The failed sync is ignored, but a second file is written and synced after it.
    String script = "date +%N > t && sync t; rm t; date +%N > t && sync t && mv t f";

    assertSays(0, "^OK", crash(script));
    assertSays(0, "^OK", crash(script, "--read", inData("cat f")));
  }

  @Test
  void what_cannot_be_judged_is_refused_or_undecided() {
    assertSays(
        5,
        "^UNDECIDED the command changes no file that exists before and after",
        crash("echo new > g"));
    assertSays(5, "none of the chosen events", crash("echo new > f", "--only", "failed-sync"));
    assertSays(2, "must print the same", crash(SAVE, "--read", "date +%N"));
    assertSays(2, "but --read exited with code 1", crash(SAVE, "--read", "false"));
    assertSays(2, "exclude each other", crash(SAVE, "--read", "true", "--check", "true"));
    assertSays(2, "MQ_EXIT", crash(SAVE, "--durable", "--check", "true"));
    assertSays(2, "needs --check", crash(SAVE, "--check-stays"));
    assertSays(2, "no event", crash(SAVE, "--only", "kill", "--skip", "kill"));
  }

  @Test
  void the_check_sees_whether_and_how_the_command_ended() {
    String check =
        inData(
            "case $MQ_EXIT:$(cat f) in :* | 0:new | [12]:old) ;; *) echo \"exit $MQ_EXIT\"; exit 1"
                + " ;; esac");
    String stays =
        "while read -r d s; do [ \"$(cat $s.exit):$(cat $d/f)\" = 0:old ] && echo = undone || echo"
            + " = ok; done";

    assertSays(4, "^VIOLATION after a power loss[^\n]*exit 0", crash(SAVE, "--check", check));
    assertSays(
        4,
        "^VIOLATION after a full disk[^\n]*exit 7",
        crash(SAVE + " || exit 7", "--check", check, "--only", "full-disk"));
    assertSays(4, "undone", crash(SAVE, "--check", stays, "--check-stays"));
  }

  @Test
  void gzip_can_lose_both_copies_unless_it_syncs() {
    assertSays(4, "^VIOLATION[^\n]*f is gone, and f.gz.*Fix: sync", crash("gzip f"));
    assertSays(0, "^OK", crash("gzip --synchronous f"));
  }

  private static String entries(Tool.Ended result) throws IOException {
    return Files.readString(Path.of(result.out().replaceFirst("(?s).*it from (\\S+) to .*", "$1")));
  }

  @Test
  void an_accepted_finding_is_shown_and_hides_no_other() throws IOException {
    String unsynced = "echo new > t && mv t f";
    String offer = entries(crash(unsynced));
    Path file = Files.writeString(folder.resolve("a.yaml"), offer.replace("\"\"", "It is a cache"));
    Path xml = folder.resolve("junit.xml");

    assertSays(
        0,
        "^OK[^\n]*accepted: f.*Accepted: after a power loss.*It is a cache",
        crash(unsynced, "--accept=" + file, "--junit=" + xml));
    assertTrue(Files.readString(xml).contains("<skipped type=\"ACCEPTED\""));
    assertEquals(1, saved().objects("accepted").size());
    assertSays(
        4,
        "^VIOLATION after a kill[^\n]*f is missing",
        crash("rm f && " + unsynced, "--accept=" + file));
    assertSays(0, "Stale entry: [^\n]*at f", crash(SAVE, "--accept=" + file));
    assertSays(2, "does not exist", crash(SAVE, "--accept=" + file + "x"));
  }

  @Test
  void a_small_append_meets_a_full_disk_unless_its_space_is_reserved() {
    assertSays(
        4,
        "^VIOLATION after a full disk.*write to t fails with ENOSPC.*stayed full",
        crash("echo one > t || exit; echo two >> t; mv t f", "--only=full-disk"));
    assertSays(
        0,
        "^OK",
        crash(
            ": > t && fallocate -n -l 8 t || exit; echo one >> t; echo two >> t; mv t f",
            "--only=full-disk"));
  }

  @Test
  void a_call_that_no_further_run_gets_to_has_not_passed() throws IOException {
    Path once = Files.createDirectory(folder.resolve("real")).resolve("once");
    String script = SAVE + " && if mkdir " + once + "; then echo new > g; fi";

    assertSays(
        5,
        "^UNDECIDED call 5 .create g. could not be made to fail",
        crash(script, "--writable", once.getParent().toString(), "--only=full-disk"));
  }

  @Test
  void options_that_mqctl_takes_from_the_command_are_pointed_out() {
    assertSays(
        2,
        "put -- before",
        mqctl.run("", "chaos", "crash", "--data=" + data, "gzip", "--best", "f"));
  }

  @Test
  void a_pipe_that_stays_open_and_silent_holds_no_test_up() throws Exception {
    List<String> command = new ArrayList<>(List.of(mqctl.launcher().toString()));
    command.addAll(words("cat; " + SAVE, "--only=kill"));
    Process test = new ProcessBuilder(command).redirectErrorStream(true).start();

    String output = new String(test.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertEquals(0, test.waitFor(), output);
    assertTrue(output.contains("open but silent"), output);
  }

  @Test
  void code_that_runs_only_after_the_last_write_has_failed_finds_the_disk_still_full() {
    assertSays(
        4,
        "f is empty.*stayed full",
        crash("echo new > t && mv t f || { rm -f t; echo old > f; }", "--only=full-disk"));
  }

  @Test
  void a_finding_about_a_full_disk_says_how_to_repeat_it() {
    assertSays(
        4,
        "rename t to f +discards the old contents.*exits with 0.*space came back. A disk that"
            + " stays full",
        crash("echo one > t; echo two >> t && mv t f", "--only=full-disk"));
    assertSays(
        4,
        "unlink f +discards.*exits with 3.*stayed full",
        crash("echo new > t || { rm f; exit 3; }; mv t f", "--only=full-disk"));
  }

  @Test
  void what_the_setup_changes_outside_is_seen_by_all_runs_and_changes_no_real_file()
      throws IOException {
    Path gone =
        Files.writeString(Files.createDirectory(folder.resolve("gone")).resolve("x"), "real");
    Files.createSymbolicLink(folder.resolve("link"), gone.getParent());
    String setup = inData("rm -r ../gone ../link && mkdir ../link && cp f ../link/x");
    String check =
        inData("test ! -e ../gone && { cmp f ../link/x || grep -x new f; } && rm ../link/x");

    assertSays(0, "^OK", crash("rm ../link/x && " + SAVE, "--setup", setup, "--check", check));
    assertEquals("real", Files.readString(gone));
    assertSays(
        5,
        "^UNDECIDED the check fails before the command's first call",
        crash(SAVE, "--check", inData("grep -x new f")));
  }

  @Test
  void no_daemon_outlives_its_check() {
    String seconds = "600." + ProcessHandle.current().pid();
    String check =
        "setsid -w env -i sh -c 'sleep %s > /dev/null 2>&1 &'; test -s $MQ_DATA/f"
            .formatted(seconds);

    assertSays(0, "^OK", crash(SAVE, "--only=kill", "--check", check));

    assertFalse(
        ProcessHandle.allProcesses()
            .anyMatch(it -> it.info().commandLine().orElse("").endsWith("sleep " + seconds)));
  }

  @Test
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void the_copy_keeps_its_owners_and_a_mount_inside_it_is_refused() throws Exception {
    for (Path each : List.of(folder, data, data.resolve("f"))) {
      Files.setAttribute(each, "unix:uid", 65534);
    }
    String asOwner = "setpriv --reuid=65534 --regid=65534 --clear-groups sh -c '%s'";
    assertSays(
        0,
        "^OK",
        crash(
            asOwner.formatted(SAVE),
            "--check",
            inData(asOwner.formatted("cat $MQ_SAID && test -w f -a -s f"))));

    List<String> mounted =
        new ArrayList<>(
            List.of(
                "--mount",
                "sh",
                "-c",
                "mount -t tmpfs none $0 && exec \"$@\"",
                Files.createDirectory(data.resolve("m")).toString(),
                mqctl.launcher().toString()));
    mounted.addAll(words("echo new > m/t && sync m/t && mv m/t f"));
    assertSays(
        5,
        "a mount of its own",
        mqctl.runProgram(Path.of("/usr/bin/unshare"), mounted.toArray(String[]::new)));
  }

  /** Returns lines for a check that hangs at its sixth call, and counts the calls in a folder. */
  private static String hangingOnce(Path log) {
    return "echo >> %s/checks; [ $(wc -l < %<s/checks) != 6 ] || sleep 600; test -s $MQ_DATA/f"
        .formatted(log);
  }

  /**
   * Interrupts a test when its check hangs, so that some states have passed and others are left.
   */
  private void leaveUnfinished(Path log, String script, String... options) throws Exception {
    StringWriter said = new StringWriter();
    try (Context context =
        new Context(
            System.getenv(),
            InputStream.nullInputStream(),
            new PrintWriter(said),
            new PrintWriter(said),
            Terminals.NONE)) {
      Thread test =
          Thread.ofPlatform().start(() -> new CommandTree(context).run(words(script, options)));
      try {
        waitFor("the check that hangs").until(() -> log.resolve("checks").toFile().length() == 6);
      } finally {
        test.interrupt();
        test.join();
      }
    }
    assertTrue(saved().object("states").number("done") > 0, said::toString);
    assertFalse(saved().truth("complete", true), said::toString);
  }

  @ParameterizedTest
  @CsvSource({"nothing, true", "library.sh, false", "check, false"})
  void a_test_starts_again_if_its_check_has_changed_or_a_library_that_nothing_names(
      String changed, boolean continues) throws Exception {
    Path log = Files.createDirectory(folder.resolve("log"));
    Files.writeString(folder.resolve("library.sh"), "save() { echo new > $1; }");
    Path check = Files.writeString(folder.resolve("check"), hangingOnce(log));
    String script = ". %s/*.sh; for i in $(seq 4); do save f$i; done".formatted(folder);
    String[] options = {
      "--check", "sh " + check, "--writable=" + log, "--only=kill", "--jobs=1", "--check-timeout=5m"
    };
    leaveUnfinished(log, script, options);

    Files.writeString(folder.resolve(changed), "\n# a remark", CREATE, APPEND);

    assertSays(0, "^OK", crash(script, options));
    assertEquals(continues, saved().number("passed_earlier") > 0);
  }

  @Test
  void an_interrupted_test_saves_what_it_knows_and_the_same_command_continues() throws Exception {
    Path log = Files.createDirectory(folder.resolve("log"));
    String check =
        "echo >> %s/checks; [ $(wc -l < %<s/checks) != 9 ] || sleep 600; test -s $MQ_DATA/f"
            .formatted(log);
    String script = "for i in 1 2 3; do date +%N > t && sync t && mv t f || exit; done";
    String[] options = {
      "--check", check, "--writable", log.toString(), "--jobs=1", "--check-timeout=5m"
    };
    Path output = folder.resolve("output");
    List<String> command = new ArrayList<>(List.of(mqctl.launcher().toString()));
    command.addAll(words(script, options));
    Process first =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      waitFor("the check that hangs")
          .until(
              () -> Files.exists(log.resolve("checks")) && Files.size(log.resolve("checks")) == 9);
    } finally {
      first.toHandle().destroy();
      first.waitFor();
    }
    assertTrue(
        Files.readString(output).contains("when it was interrupted"), Files.readString(output));
    long known =
        saved().object("states").number("done") + saved().object("failed_calls").number("done");

    assertSays(0, "^OK checked \\d+ states", crash(script, options));
    assertTrue(known > 0 && saved().truth("complete", false));
    assertEquals(known, saved().number("passed_earlier"));
  }

  @Test
  void a_state_that_an_earlier_release_saved_is_rebuilt() throws IOException {
    Path run = folder.resolve("saved");
    Files.writeString(Files.createDirectories(run.resolve("findings/1/data")).resolve("f"), "torn");
    Files.writeString(run.resolve("findings/1/said"), "saved");
    Files.writeString(run.resolve("calls.txt"), "");
    Files.writeString(run.resolve("verdict.json"), Json.write(Map.of("data", data.toString())));
    String isAsSaved = inData("test \"$(cat f \"$MQ_SAID\"):$MQ_EXIT\" = tornsaved:");

    assertEquals(
        0,
        mqctl
            .run("", "chaos", "rebuild", run.toString(), "1", "--", "sh", "-c", isAsSaved)
            .status());
  }

  @Test
  void the_untouched_files_of_a_large_folder_are_in_each_state_but_not_in_the_results()
      throws IOException {
    byte[] large = new byte[20 << 20];
    Arrays.fill(large, (byte) 'x');
    Files.write(data.resolve("large"), large);
    Files.write(data.resolve("touched"), Arrays.copyOf(large, 5 << 20));
    String check =
        inData("test $(wc -c < large) = %d && echo >> large && test -s f".formatted(large.length));
    String run = folder.resolve("runs/latest").toString();

    Ended ended =
        crash("touch large ../outside && echo >> touched && echo new > f", "--check", check);

    assertSays(4, "^VIOLATION after a kill[^\n]*\n +2  truncate f", ended);
    assertEquals(1, saved().objects("findings").size());
    assertFalse(Files.exists(Path.of(run, "findings/1/data/large")));
    mqctl.run("", "chaos", "rebuild", run, "1", "--into", folder + "/state").done();
    assertEquals(-1, Files.mismatch(data.resolve("large"), folder.resolve("state/large")));
    Files.writeString(data.resolve("large"), "edited");
    assertSays(
        0,
        "since the test, large changed",
        mqctl.run("", "chaos", "rebuild", run, "1", "--", "true"));
  }
}
