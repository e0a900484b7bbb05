package io.mq.ctl.e2e;

import io.mq.ctl.RequiredProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Hunts planted bugs of mqnode with random requests and faults. */
class ChaosMutantsSoak {

  @TempDir Path folder;

  /**
   * A node with a bug.
   *
   * @param faults under which it shows
   * @param kinds what the verdict may call it, any of which is right
   */
  record Bug(String mutant, String faults, String interval, int seconds, List<String> kinds) {

    @Override
    public String toString() {
      return mutant;
    }
  }

  private static final Bug TWICE = new Bug("puts-twice", "none", "5s", 4, List.of("DUPLICATE"));
  private static final Bug FORGETFUL =
      new Bug("forgets-deletes", "none --workload sqs", "5s", 8, List.of("DUPLICATE"));

  /** These show without any fault. */
  static Stream<Bug> plain() {
    return Stream.of(
        TWICE,
        FORGETFUL,
        new Bug("takes-two", "none", "5s", 10, List.of("LOST")),
        new Bug("makes-up-messages", "none", "5s", 10, List.of("PHANTOM")),
        new Bug("swaps-neighbours", "none", "5s", 10, List.of("REORDERED")));
  }

  /** These show only if a fault strikes at the right moment, which takes many operations. */
  static Stream<Bug> rare() {
    return Stream.of(
        new Bug("forgets-sessions", "kill,pause", "3s", 60, List.of("DUPLICATE")),
        new Bug("calls-unknown-done", "isolate,partition", "3s", 60, List.of("LOST")),
        new Bug("empty-when-not-leader", "kill", "5s", 20, List.of("FALSE_EMPTY", "LOST")),
        new Bug("fetches-ahead", "kill", "3s", 40, List.of("LOST", "REORDERED")),
        new Bug("diverges", "kill,partition", "4s", 30, List.of("STATE_DIVERGED")),
        new Bug("reads-unconfirmed", "stale-leader", "3s", 60, List.of("FALSE_EMPTY")),
        new Bug("votes-for-any-log", "stale-candidate", "3s", 40, List.of("LOST", "DUPLICATE")),
        new Bug("writes-later", "kill", "2s", 60, List.of("LOST", "DUPLICATE")));
  }

  @ParameterizedTest
  @MethodSource("plain")
  void bugs_that_need_no_fault_are_found(Bug bug) throws Exception {
    find(bug);
  }

  @ParameterizedTest
  @MethodSource("rare")
  void rare_bugs_are_found_within_two_minutes(Bug bug) throws Exception {
    find(bug);
  }

  private void find(Bug bug) throws IOException, InterruptedException {
    if (bug.equals(FORGETFUL)) {
      RequiredProgram.requirePythonModule("boto3");
    }
    ChaosMutantsIT.find(
        folder,
        bug.mutant(),
        "-n 3 --faults %s --interval %s --duration %ds"
            .formatted(bug.faults(), bug.interval(), bug.seconds()),
        bug.kinds());
  }
}
