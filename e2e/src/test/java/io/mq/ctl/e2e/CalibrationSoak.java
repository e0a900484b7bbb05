package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.CalibrationIT.OK;
import static io.mq.ctl.e2e.CalibrationIT.QUICK;
import static io.mq.ctl.e2e.CalibrationIT.VIOLATION;
import static io.mq.ctl.e2e.CalibrationIT.assertRightVerdicts;

import io.mq.ctl.e2e.CalibrationIT.Case;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries the judge on all programs whose verdict is known. {@code -Dcalibration.seeds=5} sets the
 * number of seeds, and {@code -Dcalibration.cases=kafka} selects programs.
 */
class CalibrationSoak {

  private static final String PARTITIONED = "-n 3 --duration 8s";

  /** The runs mostly wait. A small machine that is also busy needs fewer at once. */
  private static final int CONCURRENT_RUNS = Integer.getInteger("calibration.runs", 28);

  private static final int UNDECIDED = 5;

  private static final String CALM = "-n 3 --duration 4s --faults none";

  private static final List<String> STYLES =
      List.of("eager", "lazy", "slow-start", "forking", "renaming");

  private static final List<Case> HONEST =
      List.of(
          new Case("echo", PARTITIONED, OK, "all echoes right"),
          new Case("unique-ids", PARTITIONED + " --availability total", OK, "all ids unique"),
          new Case("broadcast", PARTITIONED, OK, "no element lost; effective faults: 1 partition"),
          new Case("g-set", PARTITIONED, OK, "no element lost; effective faults: 1 partition"),
          new Case("set-full", PARTITIONED, OK, "no element lost, [0-9]+ stable"),
          new Case("bank", PARTITIONED, OK, "all totals right; effective faults: 1 partition"),
          new Case("g-counter", PARTITIONED, OK, "all sums right; effective faults: 1 partition"),
          new Case("pn-counter", PARTITIONED, OK, "all sums right; effective faults: 1 partition"),
          new Case("lin-kv", PARTITIONED, OK, "all linearizable; effective faults: 1 partition"),
          new Case("lock", PARTITIONED, OK, "no lock held twice; effective faults: 1 partition"),
          new Case(
              "txn-list-append", PARTITIONED, OK, "no anomaly that strict-serializable forbids;"),
          new Case(
              "txn-rw-register", PARTITIONED, OK, "no anomaly that strict-serializable forbids;"),
          new Case("kafka", PARTITIONED, OK, "no message lost, all offsets consistent"),
          new Case("queue", "", OK, "all linearizable; effective faults: 1 partition"));

  private static final List<Case> OTHERS =
      List.of(
          new Case("pn-counter eager", "-n 2 --duration 8s", OK, "effective faults: 1 partition"),
          new Case("g-set late-init", CALM, OK, "no element lost"),
          new Case("g-counter seq-kv", PARTITIONED, OK, "all sums right"),
          new Case("echo shouts", CALM, VIOLATION, "WRONG_ECHO.* got back \"PLEASE"),
          new Case("echo no-echo", CALM, VIOLATION, "the field echo is missing"),
          new Case("echo extra-field", CALM, VIOLATION, "Maelstrom allows no field note"),
          new Case("echo prints", CALM, VIOLATION, "not a message: starting"),
          new Case(
              "echo crashes", "-n 1 --duration 4s", VIOLATION, "exit code 1.*the tenth request"),
          new Case(
              "unique-ids half-fails",
              "-n 1 --duration 5s",
              UNDECIDED,
              "n0 failed .* without any fault"),
          new Case("unique-ids central", "-n 3 --availability total", VIOLATION, "UNAVAILABLE"),
          new Case("broadcast gives-up", "-n 5", VIOLATION, "[Vv]alues .* are missing on"),
          new Case("broadcast wrong-topology", CALM, VIOLATION, "type must be topology_ok"),
          new Case("g-set selfish", CALM, VIOLATION, "No fault needed: values .* missing on"),
          new Case("set-full selfish", CALM, VIOLATION, "MISSING: "),
          new Case("set-full central flickers", CALM, OK, "of them stale for up to"),
          new Case(
              "set-full central flickers", CALM + " --linearizable", VIOLATION, "STALE_ELEMENT"),
          new Case("set-full central", CALM + " --linearizable", OK, "none stale"),
          new Case("bank overdraws", CALM, VIOLATION, "NEGATIVE_BALANCE"),
          new Case("g-set joins", CALM, VIOLATION, "value must be a list"),
          // Each node is fresh by chance, but hardly all of them.
          new Case(
              "g-counter seq-kv same-marker",
              "-n 12 --duration 5s --faults none",
              VIOLATION,
              "WRONG_SUM"),
          new Case("g-counter floats", CALM, VIOLATION, "value must be a whole number"),
          new Case("pn-counter only-up", CALM, VIOLATION, "WRONG_SUM"),
          new Case("lin-kv selfish", CALM, VIOLATION, "STALE_READ"),
          new Case("lin-kv no-cas", CALM, UNDECIDED, "no cas succeeded"),
          new Case("lock selfish lazy", CALM + " --topics 1", VIOLATION, "HELD_TWICE"),
          new Case("lock generous lazy", CALM + " --topics 1", VIOLATION, "HELD_TWICE"),
          new Case("txn-list-append selfish", CALM, VIOLATION, "INCOMPATIBLE_ORDER"),
          new Case("txn-list-append false-aborts", CALM, VIOLATION, "G1a.* which failed"),
          new Case(
              "txn-list-append interleaves",
              CALM + " --topics 1 --consistency read-uncommitted",
              VIOLATION,
              "G0.*dirty write"),
          new Case(
              "txn-rw-register selfish",
              CALM + " --consistency read-committed",
              OK,
              "no anomaly that read-committed forbids \\(.* rules out"),
          new Case("txn-rw-register selfish", CALM, VIOLATION, "rules out .*strict-serializable"),
          new Case("kafka selfish", CALM, VIOLATION, "OFFSET_CONFLICT"),
          new Case("kafka drops", CALM, VIOLATION, "LOST: "),
          new Case("kafka rewinds", CALM, VIOLATION, "POLL_BACKWARD"),
          new Case("kafka forgets-commits", "-n 1 --duration 15s", VIOLATION, "COMMIT_LOST"),
          new Case("queue doubles", "--workload at-least-once-queue", OK, "no message lost"),
          new Case("queue drops", "--workload at-least-once-queue", VIOLATION, "LOST: "),
          new Case("queue doubles", "", VIOLATION, "DUPLICATE"),
          new Case("queue takes-over forking renaming", "", VIOLATION, "FALSE_EMPTY|LOST"));

  @TempDir Path folder;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void all_programs_get_the_right_verdicts() throws Exception {
    Stream<Case> honest =
        HONEST.stream()
            .flatMap(each ->
                STYLES.stream()
                    .map(style ->
                        new Case(each.program() + " " + style, each.options(), OK, each.reason())));
    Pattern chosen = Pattern.compile(System.getProperty("calibration.cases", ""));
    assertRightVerdicts(
        folder,
        Stream.concat(honest, Stream.concat(QUICK.stream(), OTHERS.stream()))
            .filter(each -> chosen.matcher(each.program() + " " + each.options()).find())
            .toList(),
        Integer.getInteger("calibration.seeds", 1),
        CONCURRENT_RUNS);
  }
}
