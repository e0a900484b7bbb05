package io.mq.ctl.cli.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.run.RunSpec;
import io.mq.ctl.chaos.words.report.Report;
import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.shared.json.Yaml;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user's text stays text in what mqctl writes for shells, spreadsheets and browsers. */
class WrittenTextTest {

  @TempDir Path folder;

  @Test
  void the_command_that_repeats_a_run_gives_a_shell_the_same_words() throws Exception {
    String awkward = "it's $(echo a) `b` \"c\" *;.yaml";
    RunSpec spec =
        new RunSpec(
            Optional.empty(),
            Optional.of(ClusterSource.of(Path.of(awkward))),
            Optional.of(awkward),
            WorkloadPlan.DEFAULT,
            Optional.empty(),
            false,
            List.of(),
            List.of());

    Process shell =
        new ProcessBuilder("sh", "-c", "printf '%s\\n' " + spec.command(awkward)).start();

    assertEquals(
        3, shell.inputReader(StandardCharsets.UTF_8).lines().filter(awkward::equals).count());
  }

  @Test
  void no_cell_of_the_grades_is_a_formula() {
    for (String formula : List.of("=1+1", "+1", "-1", "@SUM(A1)", " =1", "\t1")) {
      assertEquals("\"'" + formula + "\"", ChaosGradeCommand.quoted(formula));
    }
    assertEquals("\"a=\"\"b\"\"\"", ChaosGradeCommand.quoted("a=\"b\""));
  }

  @Test
  void no_cell_of_the_grades_controls_a_terminal() {
    assertEquals(
        "\"\\u001b[2Jfailed\\u000dpassed\\u009b\\u202e\nline 2\"",
        ChaosGradeCommand.quoted("\u001b[2Jfailed\rpassed\u009b\u202e\r\nline 2"));
  }

  @Test
  void the_page_of_grades_links_to_any_folder_and_follows_no_link_in_its_place()
      throws IOException {
    Path mine = Files.writeString(folder.resolve("mine"), "mine");
    Path page = Files.createSymbolicLink(folder.resolve("grades.html"), mine);

    Report.writeGrades(page, List.of(Map.of("report", "a #1?/report.html")));

    assertTrue(Files.readString(page).contains("href=\"a%20%231%3F/report.html\""));
    assertEquals("mine", Files.readString(mine));
  }

  @Test
  void grading_does_not_replace_a_teachers_own_grades() throws IOException {
    Path csv = Files.writeString(folder.resolve("grades.csv"), "student,grade\n");
    PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
    try (Context context =
        new Context(Map.of(), InputStream.nullInputStream(), nowhere, nowhere, Terminals.NONE)) {
      assertEquals(
          2,
          new CommandTree(context)
              .run(List.of("chaos", "grade", folder.toString(), "--runs", folder.toString())));
    }
    assertEquals("student,grade\n", Files.readString(csv));
  }

  @Test
  void yaml_quotes_texts_that_look_like_other_values() {
    for (String text :
        List.of("1e3", "0x1F", "0o17", "1_000", ".inf", "2026-01-02", "null", "no")) {
      assertEquals("a: \"" + text + "\"\n", Yaml.write(Map.of("a", text)));
    }
  }
}
