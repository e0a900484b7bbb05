package io.mq.ctl.chaos.judge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.store.RunFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * The words of the verdicts on real runs. A verdict depends only on the folder of its run, so they
 * cannot vary here. Search the end-to-end tests for a name to find the test that has made its run.
 */
class RecordedRunsIT {

  /** A recording, and a pattern for its verdict with the evidence, hints and counts. */
  record Words(String run, String pattern) {
    @Override
    public String toString() {
      return run;
    }
  }

  static final List<Words> WORDS =
      List.of(
          new Words(
              "unsynced-file",
              "^VIOLATION Acknowledged values are gone\\. Before that, n1, n2 and"
                  + " n3 lost power\\..*n1 had not synced `set.log` for \\d+ ms; \\d+ (bytes|kB)"
                  + " were dropped\\."),
          new Words(
              "unsynced-file-of-maelstrom-node",
              "^VIOLATION .* Before that, n0 lost power.*n0 had not synced `set.log`"),
          new Words(
              "disk-faults-survived", "^OK .* 1 power-loss; the faults of the disks dropped "),
          new Words(
              "damaged-file-refused",
              "^UNDECIDED n3 refuses to start .*: availability is lost, not data; .*the file is"
                  + " damaged"),
          new Words(
              "no-start-after-power-loss",
              "^VIOLATION .*cannot recover.*\\. No node starts again after a power loss"),
          new Words("retried-sync", "^VIOLATION .*a sync fails, and its bytes are gone"),
          new Words(
              "cached-bytes",
              "^VIOLATION .*has no header.*As can happen on ext4 or XFS, a sync fails, and its"
                  + " bytes stay readable"),
          new Words("detached-server", "^UNDECIDED .*is unproven: the server of n1 kept running"),
          new Words(
              "detached-maelstrom-node", "^UNDECIDED .*is unproven: the server of n0 kept running"),
          new Words(
              "point-never-came",
              "^UNDECIDED kill of all before \"unlink x\" never struck, because the point did not"
                  + " come"),
          new Words(
              "point-of-node-that-stays-down",
              "^UNDECIDED n2 refuses to start .*FATAL it has run before"),
          new Words("clock-never-read", "^UNDECIDED .*n0 read its clock during 0 of 1 faults"),
          new Words(
              "exit-for-good",
              "^VIOLATION n2 exited with 7 and stayed down: \"error: lost n1\"\\. Before that, n1"
                  + " was killed\\.(?!.*on-failure)"),
          new Words(
              "exit-and-restart", "n2 exited with 7 and was started again by its restart policy"),
          new Words(
              "replica-refuses-after-restart",
              "^VIOLATION .*n3 acknowledged requests before the faults, but none since"),
          new Words(
              "deposed-leader-confirms",
              "^VIOLATION Acknowledged values are gone\\. Before that, n. was cut off.*LOST: "),
          new Words(
              "naive-queue",
              "^VIOLATION Values came out twice\\. Before that, n1 was cut off.*DUPLICATE: "),
          new Words("missed-vanishing", "^VIOLATION After bank vanished"),
          new Words("missed-power-loss", "^VIOLATION After bank lost power"),
          new Words(
              "stale-address",
              "^VIOLATION After bank came back at a new address(?!.*on purpose).* shop logged"
                  + " \"cannot charge [^\n"
                  + "]*No route to host"),
          new Words("test-hangs-asking", "^VIOLATION .*did not end"),
          new Words(
              "test-fails-during-kill",
              "^VIOLATION After n1 was killed.*\\(exit code 1\\)\\. A run without faults"
                  + " passed\\."),
          new Words(
              "test-fails-without-faults",
              "^VIOLATION No fault needed(?=.*It also fails without faults).*\\| <b>twice"),
          new Words("linearizable", "^OK .*all linearizable; effective faults: 1 isolate"),
          new Words("stale-read", "^VIOLATION .*STALE_READ: "),
          new Words("faults-of-clients", "1 load, 1 client-timeout"),
          new Words("fault-without-traffic", "^OK .*1 lost-reply, 0 isolate"));

  @ParameterizedTest
  @FieldSource("WORDS")
  void a_verdict_says_what_happened(Words words, @TempDir Path folder) throws IOException {
    RecordedRuns.unpack(words.run(), folder);

    RunResult result = RunResult.judge(new RunFolder(folder));

    String said =
        result.verdict().status() + " " + result.reason() + "\n" + result.asMap() + result.counts();
    assertTrue(Pattern.compile(words.pattern(), Pattern.DOTALL).matcher(said).find(), said);
  }

  @ParameterizedTest
  @FieldSource("WORDS")
  void garbled_sentences_in_its_evidence_change_no_verdict(Words words, @TempDir Path folder)
      throws IOException {
    RecordedRuns.unpack(words.run(), folder);
    RunFolder run = new RunFolder(folder);
    List<Object> plain = decisions(run);

    for (Path file : List.of(run.evidence(), run.events())) {
      Files.writeString(
          file,
          Files.readString(file)
              .replaceAll(
                  "\"(reason|problem|explanation|escape|detail|text)\":\"([^\"\\\\]++|\\\\.)++\"",
                  "\"$1\":\"garbled\""));
    }

    assertEquals(plain, decisions(run));
  }

  private static List<Object> decisions(RunFolder run) throws IOException {
    RunVerdict verdict = RunResult.judge(run).verdict();
    return List.of(verdict.status(), verdict.code(), verdict.kinds(), verdict.failures().size());
  }

  @Test
  void each_recording_is_used() throws IOException {
    assertEquals(RecordedRuns.names(), WORDS.stream().map(Words::run).sorted().toList());
  }
}
