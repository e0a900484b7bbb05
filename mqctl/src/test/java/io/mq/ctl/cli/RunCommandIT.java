package io.mq.ctl.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.Terminals;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Scripts that need no cluster. */
class RunCommandIT extends CommandLineFixture {

  @Test
  void failed_expectation_reports_file_line_expected_and_actual() throws Exception {
    Path story = script("say Once upon a time.", "", "expect contains nonsense version");

    assertEquals(1, mqctl("run", story.toString()));

    assertEquals("Once upon a time.\n", out.toString());
    assertTrue(
        err.toString()
            .contains(
                "mqctl: " + story + ":3: expected output that contains \"nonsense\", got \"mqctl "),
        err.toString());
  }

  @Test
  void step_waits_before_each_command_and_stops_at_q() throws Exception {
    Path story = script("say One.", "let v version", "say Two.", "let w version", "say Three.");

    assertEquals(0, mqctl(input("\nq\n"), "run", "--step", story.toString()));

    assertEquals("One.\nTwo.\n", out.toString());
    assertEquals(
        "> let v version\n\n> let w version\nStopped before " + story + ":4.\n", err.toString());
  }

  @Test
  void several_scripts_run_in_turn_and_a_table_says_which_passed() throws Exception {
    Path a = Files.writeString(temporary.resolve("a.mq"), "expect no version\necho never");
    Path b = Files.writeString(temporary.resolve("b.mq"), "echo second");
    String results = "second\nscript\tresult\n%s\tfailed\n%s\tpassed\n".formatted(a, b);

    assertEquals(1, mqctl("run", "-o", "tsv", a.toString(), b.toString()));
    assertEquals(results, out.toString());
    assertTrue(err.toString().endsWith("1 of 2 scripts passed.\n"), err.toString());
    assertEquals(1, mqctl(input("run -o tsv " + temporary + "/*.mq"), "repl"));
    assertEquals(results, out.toString());
    assertEquals(0, mqctl("run", b.toString(), b.toString()));

    assertEquals(2, mqctl("run", b.toString(), temporary + "/typo.mq"));
    assertEquals("", out.toString(), "nothing has run");
  }

  @Test
  void a_script_warns_of_a_redirection_but_passes_it_on_as_before() throws Exception {
    assertEquals(0, mqctl("-q", "run", script("expect fail put t a > f").toString()));
    assertTrue(err.toString().contains("story.mq:1: scripts have no pipes"), err.toString());
  }

  @Test
  void a_typo_in_the_last_line_is_found_before_the_first_runs() throws Exception {
    for (String typo :
        List.of(
            "staus",
            "put t a --dleay 1s",
            "sleep 5",
            "put t 'a",
            "within 1h kil {old}",
            "expect exit 1 gte t",
            "expect fail putt t c",
            "expect fail timeout 1s put t c --dleay 1s",
            "repeat x status",
            "background topic create")) {
      assertEquals(1, mqctl("run", script("echo ran\nlet old version\n" + typo).toString()), typo);
      assertEquals("", out.toString(), typo);
      assertTrue(err.toString().contains("story.mq:3: "), err.toString());
    }
  }

  @Test
  void an_invalid_command_is_not_the_failure_that_a_line_expects() {
    for (String keyword : List.of("", "within 1h ", "background ", "expect fail expect fail ")) {
      for (String mistake :
          List.of(
              "putt t c",
              "put t c --dleay 1s",
              "put",
              "sleep soon",
              "kill {olld}",
              "when leader putt t c")) {
        // A script from stdin is not checked ahead.
        String lines = "let old echo n1\n" + keyword + "expect fail " + mistake;
        assertEquals(1, mqctl(input(lines), "run", "-"), lines);
      }
    }
  }

  @Test
  void a_wrong_argument_is_not_the_failure_that_a_line_expects() throws Exception {
    Files.writeString(
        Files.createDirectories(temporary.resolve("mqctl/clusters/demo")).resolve("cluster.json"),
        """
        {"version":1,"name":"demo","clusterId":"c","secret":"s","adminToken":"t","jvmOptions":[],
         "nodes":[{"node":"n1","ip":"127.0.0.1","port":1,"internalPort":2}]}
        """);
    Files.writeString(temporary.resolve("node.mq"), "select n9");
    Files.writeString(temporary.resolve("typo.mq"), "staus");
    for (String line :
        List.of(
            "expect fail select n9",
            "expect fail select n1 --cluster other",
            "expect fail exec n9 -- true",
            "expect fail run {here}/missing.mq",
            "expect fail run {here}/node.mq",
            "expect fail run {here}/typo.mq",
            "expect exit 1 run {here}/typo.mq",
            "expect fail expect n9 select n9",
            "expect fail let node select n9",
            "within 1h expect fail repeat 2 select n9",
            "background expect fail select n9",
            "background select n9\nexpect fail wait background")) {
      assertEquals(1, mqctl("-q", "run", script(line).toString()), line);
    }
    assertEquals(1, mqctl("-q", "run", script("expect fail select n9").toString()));
    assertTrue(err.toString().contains("write expect exit 2"), err.toString());
    assertTrue(err.toString().contains("there is no node n9, only n1."), err.toString());

    Path onPurpose = script("expect exit 2 select n9", "expect fail expect n2 select n1");
    assertEquals(0, mqctl("-q", "run", onPurpose.toString()), err.toString());
  }

  @Test
  void keywords_nest_behind_expect_and_let() throws Exception {
    Path story =
        script(
            "let both within 1h repeat 2 echo m{i}",
            "expect \"m1\\nm2\" timeout 1h echo {both}",
            "expect fail expect other echo this",
            "expect fail timeout 10ms sleep 1h",
            "background expect no echo yes",
            "expect fail wait background");

    assertEquals(0, mqctl("-q", "run", story.toString()), err.toString());
    assertEquals("", out.toString() + err);
    for (String untrue :
        List.of("expect fail timeout 1h version", "background background expect no echo yes")) {
      assertEquals(1, mqctl("run", script(untrue).toString()), untrue);
      assertTrue(err.toString().contains("got \""), err.toString());
    }
  }

  @Test
  void a_line_that_may_prove_nothing_passes_with_one_warning_that_no_keyword_hides()
      throws Exception {
    Map<String, String> warnings =
        Map.of(
            "repeat 3 let copy echo {olld}", "so it stays as text; did you mean {old}?",
            "background say {other}", "{other} is not a variable",
            "within 1h expect fail get t", "refused as invalid",
            "expect contains '' version", "which any output contains",
            "repeat 0 expect no version", "runs nothing");
    for (Map.Entry<String, String> each : warnings.entrySet()) {
      Path story = script("let old echo n1", each.getKey(), "echo \\{text} '{\"id\":1}' {old}");

      assertEquals(0, mqctl("-q", "run", story.toString()), err.toString());

      assertEquals(1, err.toString().lines().count(), err.toString());
      assertTrue(err.toString().startsWith("mqctl: " + story + ":2: "), err.toString());
      assertTrue(err.toString().contains(each.getValue()), err.toString());
    }
  }

  @Test
  void a_script_shows_its_commands_what_it_has_checked_and_a_verdict() throws Exception {
    Files.writeString(temporary.resolve("word.mq"), "echo 1 2");
    Path story =
        script(
            "repeat 2 expect contains {i} run {here}/word.mq",
            "expect \"1 2\" run {here}/word.mq",
            "expect exit 2 staus");

    assertEquals(0, mqctl("run", story.toString()), err.toString());

    assertEquals(
        """
        > repeat 2 expect contains {i} run %1$s/word.mq
        ok: contains 1, contains 2
        > expect "1 2" run %1$s/word.mq
        ok: 1 2
        > expect exit 2 staus
        ok: failed as expected: exit code 2
        PASSED: 4 of 4 expectations met.
        """
            .formatted(temporary),
        err.toString());
  }

  @Test
  void no_line_that_succeeds_shows_what_a_command_has_printed() throws Exception {
    Files.writeString(temporary.resolve("pin.mq"), "echo canary");
    Files.writeString(temporary.resolve("fails.mq"), "expect other run {here}/pin.mq");
    List<String> lines =
        new ArrayList<>(List.of("let s run {here}/pin.mq", "let i run {here}/pin.mq"));
    for (String keyword : List.of("", "repeat 2 ", "within 1h ", "timeout 1h ", "background ")) {
      Stream.of(
              "let copy run {here}/pin.mq",
              "expect {s} run {here}/pin.mq",
              "expect contains {s} run {here}/pin.mq",
              "expect contains nar run {here}/pin.mq",
              "expect exit 0 run {here}/pin.mq",
              "expect exit 2 {s}",
              "expect exit 2 {i}",
              "expect exit 2 get t --wait {s}",
              "expect fail expect other run {here}/pin.mq",
              "expect exit 1 run {here}/fails.mq")
          .forEach(line -> lines.add(keyword + line));
    }
    Path story = script(lines.toArray(String[]::new));

    assertEquals(0, mqctl("run", story.toString()), err.toString());

    String all = out.toString() + err;
    assertTrue(all.contains("\nok: {s}\n") && !all.contains("canary"), all);
  }

  @Test
  void a_warning_names_a_variable_instead_of_its_value() throws Exception {
    Files.writeString(temporary.resolve("pin.mq"), "echo 4711");

    assertEquals(
        0, mqctl("run", script("let n run {here}/pin.mq", "repeat {n}..1 version").toString()));

    assertTrue(err.toString().contains("repeat {n}..1 runs nothing"), err.toString());
  }

  @Test
  void scripts_and_the_shell_run_to_their_end_when_their_reader_has_ended() throws Exception {
    for (String lines : List.of("echo a\nlast-line", "repeat 999999999 echo a\nlast-line")) {
      for (List<String> command : List.of(List.of("run", "-"), List.of("repl"))) {
        Writer closed = Writer.nullWriter();
        closed.close();
        StringWriter said = new StringWriter();
        try (Context context =
            new Context(
                Map.of(),
                input(lines),
                new PrintWriter(closed),
                new PrintWriter(said),
                Terminals.NONE)) {
          new CommandTree(context).run(command);
        }
        assertTrue(said.toString().contains("unknown command \"last-line\""), said.toString());
      }
    }
  }

  private Path script(String... lines) throws Exception {
    return Files.writeString(temporary.resolve("story.mq"), String.join("\n", lines));
  }
}
