package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.ProgramVerdictsIT.RACE;
import static io.mq.ctl.e2e.ProgramVerdictsIT.UNUSUAL_ANSWERS;

import io.mq.ctl.e2e.ProgramVerdictsIT.Program;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All programs of {@link ProgramVerdictsIT}, under random faults. */
class ProgramVerdictsSoak {

  @TempDir Path folder;
  @TempDir Path programs;

  static Stream<Program> all() {
    return Stream.of(
        UNUSUAL_ANSWERS,
        RACE,
        new Program("single", "pause", 10, "OK "),
        new Program("empty-as-400", "pause", 10, "OK "),
        new Program("stalls", "none", 10, "VIOLATION No fault needed: the system stalled"),
        new Program("parent-config", "partition", 16, "VIOLATION "),
        // If the queue happens to be empty at each kill, only its topic is lost.
        new Program(
            "forgets",
            "kill",
            16,
            "VIOLATION (Acknowledged values are gone|A topic was created twice).* Before that, "),
        new Program("stale-leader", "partition", 20, "VIOLATION .* Before that, "));
  }

  @ParameterizedTest
  @MethodSource("all")
  void all_programs_are_judged_rightly_with_three_seeds(Program program) throws Exception {
    program.assertVerdicts(
        programs,
        folder,
        3,
        "--seed 1..3 --interval 4s --faults %s --duration %ds"
            .formatted(program.faults(), program.seconds()));
  }
}
