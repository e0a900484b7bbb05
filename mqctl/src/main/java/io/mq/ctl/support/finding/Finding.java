package io.mq.ctl.support.finding;

import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a run, a search or a crash test has found. Text, JSON, JUnit XML and pages render this.
 *
 * @param code such as {@code NOT_BACK}, {@code STALE_READ} or {@code DAMAGE}
 * @param status OK for one that does not fail the test, such as a note
 * @param reason for people; nothing may decide by it
 * @param keys its identity: for each of its places, what was wrong there
 * @param accepted the team's reason for accepting it
 */
public record Finding(
    String code,
    Status status,
    String reason,
    List<FindingKey> keys,
    Evidence evidence,
    Optional<String> accepted) {

  private static final int MAX_LISTED = 20;

  /**
   * What a finding rests on.
   *
   * @param brief the lines that prove it, which a result never shortens
   * @param command shows it again; may be empty
   * @param folder of its trial, within that of a search; may be empty
   * @param repeat the lines that tell people how to see it again
   */
  public record Evidence(
      List<String> brief, List<String> full, String command, String folder, List<String> repeat) {
    public static final Evidence NONE = new Evidence(List.of(), List.of(), "", "");

    /** Creates the evidence of a finding that its command always shows. */
    public Evidence(List<String> brief, List<String> full, String command, String folder) {
      this(
          brief,
          full,
          command,
          folder,
          command.isEmpty() ? List.of() : List.of("repeat: " + command));
    }
  }

  /** Returns a verdict that has no place and no evidence, such as that work is left. */
  public static Finding of(String code, Status status, String reason) {
    return new Finding(code, status, reason, List.of(), Evidence.NONE, Optional.empty());
  }

  public List<String> places() {
    return keys.stream().map(FindingKey::place).distinct().toList();
  }

  /** Returns the word before its reason. Only what decides the verdict begins with the verdict. */
  public String label(Status verdict) {
    if (accepted.isPresent()) {
      return "Accepted";
    }
    if (status == Status.OK && !code.equals(status.name())) {
      return "Note";
    }
    return status == verdict ? verdict.name() : "Open";
  }

  /** Returns all its evidence, its places, and its command. */
  public List<String> details() {
    List<String> lines = new ArrayList<>(evidence.full());
    List<String> places = places().size() > 1 ? places() : List.of();
    places.stream().limit(MAX_LISTED).forEach(place -> lines.add("shown by: " + place));
    if (places.size() > MAX_LISTED) {
      lines.add("and " + (places.size() - MAX_LISTED) + " more");
    }
    lines.addAll(evidence.repeat());
    return lines;
  }

  /** Returns the field {@code diagnostics} of a result. The names are stable. */
  public static List<Map<String, Object>> asMaps(List<Finding> findings) {
    return findings.stream()
        .filter(it -> !it.code.equals(Status.OK.name()))
        .map(Finding::asMap)
        .toList();
  }

  private Map<String, Object> asMap() {
    return Json.object(
        "code",
        code,
        "status",
        accepted.isPresent() ? "ACCEPTED" : status.name(),
        "reason",
        reason,
        "places",
        places(),
        "failures",
        FindingKey.failures(keys),
        "evidence",
        evidence.full(),
        "command",
        evidence.command());
  }
}
