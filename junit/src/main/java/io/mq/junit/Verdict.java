package io.mq.junit;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assertions;

/** The result of a {@link Workload}. An undecided run fails both assertions. */
public final class Verdict {

  private static final int MAX_EVIDENCE_LINES = 20;

  /** What a run has shown. */
  public enum Status {
    /** The history follows the rules of the workload, and the faults took effect. */
    OK,
    /** The system has broken a rule. */
    VIOLATION,
    /** No violation was found, but the run proves too little. */
    UNDECIDED
  }

  private final Map<String, Object> fields;

  Verdict(Map<String, Object> fields) {
    this.fields = fields;
  }

  /** Returns what the run has shown. */
  public Status status() {
    return Status.valueOf((String) fields.get("verdict"));
  }

  /** Returns the reason for the status, in a sentence for people. */
  public String headline() {
    return (String) fields.get("reason");
  }

  /** Returns the seed that repeats the schedule of faults. */
  public long seed() {
    return (Long) fields.get("seed");
  }

  /** Returns the HTML report. The history and the logs of the nodes are in the same folder. */
  public Path report() {
    return Path.of((String) fields.get("report"));
  }

  /** Fails the test unless the status is {@code OK}. */
  public void assertOk() {
    expect(Status.OK);
  }

  /** Fails the test unless the status is {@code VIOLATION}, for a bug that must be found. */
  public void assertViolation() {
    expect(Status.VIOLATION);
  }

  private void expect(Status expected) {
    if (status() != expected) {
      Assertions.fail("expected " + expected + ", but got " + this);
    }
  }

  /** Returns the status, the headline, the seed, the path of the report and the evidence. */
  @Override
  public String toString() {
    return "%s: %s\n  seed: %d\n  report: %s".formatted(status(), headline(), seed(), report())
        + Json.list(fields.get("evidence")).stream()
            .limit(MAX_EVIDENCE_LINES)
            .map(line -> "\n    " + line)
            .collect(Collectors.joining());
  }
}
