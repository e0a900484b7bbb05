package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each program in {@code examples/programs} and {@code e2e/src/test/programs} gets the right
 * verdict, for the right reason.
 */
class ProgramVerdictsIT {

  @TempDir Path folder;
  @TempDir Path programs;

  /**
   * A program.
   *
   * @param sentence a pattern for the beginning of the verdict
   */
  record Program(String name, String faults, int seconds, String sentence) {
    @Override
    public String toString() {
      return name;
    }

    /** Expects the verdict from each of so many runs, which these options ask for. */
    void assertVerdicts(Path programs, Path folder, int runs, String options) throws Exception {
      Path file = allPrograms(programs).resolve(name + ".yaml");
      try (Tool mqctl = new Tool()) {
        Ended run =
            mqctl.run(
                "-q chaos run --minimum 20 -f %s --runs %s %s".formatted(file, folder, options));

        List<String> verdicts = run.out().lines().filter(line -> line.contains("-seed")).toList();
        assertEquals(runs, verdicts.size(), run.toString());
        verdicts.forEach(line -> assertTrue(line.matches(".*: " + sentence + ".*"), line));
      }
    }
  }

  static final Program UNUSUAL_ANSWERS = new Program("refuses-with-200", "none", 6, "OK ");
  static final Program RACE =
      new Program("double-get", "none", 6, "VIOLATION No fault needed: values came out twice");

  static Stream<Program> quick() {
    return Stream.of(UNUSUAL_ANSWERS, RACE);
  }

  @ParameterizedTest
  @MethodSource("quick")
  void two_programs_are_judged_rightly(Program program) throws Exception {
    program.assertVerdicts(
        programs, folder, 1, "--schedule " + Schedules.thenAcknowledging(400, folder));
  }

  /** Copies the programs into one folder, because they all import the example {@code naive.py}. */
  private static Path allPrograms(Path programs) throws IOException {
    for (Path source :
        List.of(Tool.naiveProgram().getParent(), Tool.root().resolve("e2e/src/test/programs"))) {
      try (Stream<Path> files = Files.list(source)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.copy(file, programs.resolve(file.getFileName()));
        }
      }
    }
    return programs;
  }

  @Test
  void a_grader_writes_a_table_and_judges_no_program_twice() throws Exception {
    Path file = allPrograms(programs).resolve("delivers-twice.yaml");
    try (Tool mqctl = new Tool()) {
      for (String expected : List.of("failed without faults: ", "1 program judged already")) {
        Ended grade = mqctl.run("chaos grade " + file + " --runs " + folder);

        assertTrue(grade.done().contains("0 of 5  failed calm"), grade.toString());
        assertTrue(grade.err().contains(expected), grade.toString());
      }
      assertEquals(2, Files.readAllLines(folder.resolve("grades.csv")).size());
      assertTrue(Files.readString(folder.resolve("grades.html")).contains("/report.html\">"));
    }
  }
}
