package io.mq.ctl.cli.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.judge.HistoryFiles;
import io.mq.ctl.chaos.words.report.JunitXml;
import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Terminals;
import io.mq.shared.json.Json;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The options {@code --junit}, {@code --jobs} and {@code --budget}, in the cases that need no
 * running node.
 */
class CiOptionsTest {

  @TempDir Path folder;

  private final StringWriter err = new StringWriter();

  @Test
  void check_has_a_case_for_each_file_even_if_it_cannot_be_read() throws Exception {
    Path correct = Files.move(HistoryFiles.correct(folder), folder.resolve("a <&> b.jsonl"));
    Path lost = HistoryFiles.lost(folder);
    Path missing = folder.resolve("missing.jsonl");

    assertEquals(ExitCode.VIOLATION, chaos("check", correct, lost, missing));

    List<JunitXml> cases = JunitXml.read(junit());
    assertEquals(List.of("pass", "failure VIOLATION", "error ERROR"), JunitXml.results(junit()));
    assertEquals(correct.toString(), cases.get(0).name());
    assertTrue(cases.get(1).text().contains("active fault: isolate n1"), cases.toString());
    assertEquals(missing + " does not exist.", cases.get(2).message());

    assertEquals(ExitCode.UNDECIDED, chaos("check", correct, "--minimum", 100));
    assertEquals(List.of("error UNDECIDED"), JunitXml.results(junit()));
  }

  @Test
  void grade_has_a_case_for_each_program_including_those_judged_before_an_interrupt()
      throws Exception {
    Path programs = Files.createDirectory(folder.resolve("programs"));
    StringBuilder finished = new StringBuilder();
    for (String result : List.of("failed kill", "not tested enough by pause", "passed all")) {
      Path program = Files.writeString(programs.resolve(result + ".yaml"), "nodes: 3");
      finished.append(
          """
          {"program":%s,"passed":"1 of 5","result":"%s","finding":"","seconds":9,"report":"r.html"}
          """
              .formatted(Json.write(program.toString()), result));
    }
    Files.writeString(folder.resolve("finished.jsonl"), finished);
    Files.writeString(programs.resolve("wrong.yaml"), "nodes: 99");

    assertEquals(ExitCode.OK, chaos("grade", programs, "--runs", folder));

    assertEquals(
        List.of("failure VIOLATION", "error UNDECIDED", "pass", "error ERROR"),
        JunitXml.results(junit()));
  }

  @Test
  void grade_skips_other_yaml_files_and_grades_a_program_again_only_after_a_change()
      throws Exception {
    for (String student : List.of("ann", "bob")) {
      Path own = Files.createDirectories(folder.resolve(student + "/src")).getParent();
      Files.writeString(own.resolve("cluster.yaml"), "command: [unclosed");
      Files.writeString(own.resolve("settings.yaml"), "nodes: 3");
      Files.writeString(own.resolve("compose.yaml"), "services: {web: {command: serve}}");
      Files.writeString(own.resolve("src/raft.py"), "old");
    }
    Path grades = folder.resolve("grades");
    chaos("grade", folder, "--runs", grades);
    Files.writeString(folder.resolve("ann/node.log"), "has run");
    Files.writeString(folder.resolve("bob/src/raft.py"), "new");

    chaos("grade", folder, "--runs", grades);

    List<String> graded = Files.readAllLines(grades.resolve("finished.jsonl"));
    assertEquals(3, graded.size(), graded.toString());
    assertTrue(graded.getLast().contains("bob/cluster.yaml"), graded.toString());
    assertEquals(2, JunitXml.results(junit()).size());
  }

  @Test
  void a_student_who_mistypes_the_field_command_gets_a_row_that_says_so() throws Exception {
    Files.writeString(folder.resolve("ann.yaml"), "command: [unclosed");
    Files.writeString(folder.resolve("cy.yaml"), "{nodes: 3, comand: [python3, raft.py]}");

    chaos("grade", folder, "--runs", folder.resolve("grades"));

    String grades = Files.readString(folder.resolve("grades/grades.csv"));
    assertTrue(grades.matches("(?s).*cy.yaml.*does not run.*did you mean command.*"), grades);
  }

  @Test
  void a_traceback_takes_one_line_in_the_table_of_grades() {
    assertEquals(
        "n1 exited. Its output: [...] ImportError: raft",
        ChaosGradeCommand.inOneLine("n1 exited. Its output:\n  Traceback\n  ImportError: raft\n"));
  }

  @Test
  void grading_an_empty_folder_is_no_pass() throws Exception {
    chaos("grade", Files.createDirectory(folder.resolve("empty")), "--runs", folder);

    assertEquals("nothing was tested", JunitXml.read(junit()).getFirst().message());
  }

  @Test
  void jobs_that_would_collide_are_refused_and_the_file_says_why() throws Exception {
    Path file = Files.writeString(folder.resolve("c.yaml"), "nodes: [{port: 4001}]");

    assertRefused("--jobs needs a cluster for each run", "--jobs", 2, "-c", 1);
    assertRefused("they would share port 4001", "--jobs", 2, "-f", file);
    Files.writeString(file, "{nodes: 1, command: sh, ready: 'http://{ip}:8000/health'}");
    assertRefused("port 8000; leave the ports to mqctl, or add sandbox", "--jobs", 2, "-f", file);
    assertRefused("--jobs must be 1 to 64; got 0", "--jobs", 0, "-n", 1);
    assertRefused("--tries repeats one seed", "--tries", 3, "--seed", "1..2", "-n", 1);
    assertRefused("--tries", "--tries", 0, "-n", 1);
    assertRefused("--budget must be more than zero", "--budget", "0s", "-n", 1);
    assertRefused("--seed must be", "--seed=" + Long.MIN_VALUE + ".." + Long.MAX_VALUE, "-n", 1);
  }

  @Test
  void a_run_that_cannot_start_is_one_error_of_its_seed() throws Exception {
    assertRefused("kil", "-n", 1, "--faults", "kil", "--seed", 7, "--budget", "1h");

    assertEquals(List.of("seed 7"), JunitXml.read(junit()).stream().map(JunitXml::name).toList());
  }

  private void assertRefused(String reason, Object... arguments) throws Exception {
    assertEquals(ExitCode.USAGE, chaos("run", arguments));
    assertEquals(List.of("error ERROR"), JunitXml.results(junit()));
    String message = JunitXml.read(junit()).getFirst().message();
    assertTrue(message.contains(reason), message);
    assertTrue(err.toString().endsWith("mqctl: " + message + "\n"), err.toString());
  }

  private Path junit() {
    return folder.resolve("junit.xml");
  }

  private ExitCode chaos(String command, Object... arguments) {
    List<String> words =
        Stream.concat(Stream.of("chaos", command, "--junit", junit()), Stream.of(arguments))
            .map(Object::toString)
            .toList();
    try (Context context =
        new Context(
            Map.of("HOME", folder.toString()),
            InputStream.nullInputStream(),
            new PrintWriter(Writer.nullWriter()),
            new PrintWriter(err),
            Terminals.NONE)) {
      return ExitCode.of(new CommandTree(context).run(words));
    }
  }
}
