package io.mq.ctl.support;

import io.mq.shared.json.Json;
import io.mq.shared.json.Yaml;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What a result says about {@link AcceptedFindings}, in the same words for each command.
 *
 * @param open the findings that are not accepted, with only the failures that no entry names
 * @param stale the entries that match nothing, although their place was tried
 */
public record AcceptReview(
    AcceptedFindings source,
    List<FindingKey> accepted,
    List<FindingKey> open,
    List<AcceptedEntry> stale) {

  private static final int MAX_PRINTED = 10;

  /** Returns a sentence for each stale entry, or for the first of very many. */
  public List<String> staleNotes() {
    List<String> notes = new ArrayList<>();
    for (AcceptedEntry entry : stale.stream().limit(MAX_PRINTED).toList()) {
      boolean failsOtherwise = open.stream().anyMatch(key -> key.place().equals(entry.place()));
      notes.add(
          "Stale entry: %s, line %d, matches nothing at %s%s."
              .formatted(
                  source.file(),
                  entry.line(),
                  entry.place(),
                  failsOtherwise
                      ? ", which now fails in another way"
                      : "; remove it if that is fixed"));
    }
    if (stale.size() > MAX_PRINTED) {
      notes.add(
          "And " + (stale.size() - MAX_PRINTED) + " more stale entries, which the JSON lists.");
    }
    return notes;
  }

  /**
   * Returns lines with entries for the open findings. Print them as they are, without indentation.
   */
  public List<String> offer() {
    if (open.isEmpty()) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    lines.add("To accept a finding, add its entry to " + source.file() + " and give a reason:");
    open.stream().limit(MAX_PRINTED).flatMap(key -> draft(key).lines()).forEach(lines::add);
    if (open.size() > MAX_PRINTED) {
      lines.add("# and " + (open.size() - MAX_PRINTED) + " more, under to_accept in the JSON");
    }
    return lines;
  }

  private String draft(FindingKey key) {
    return Yaml.write(List.of(AcceptedEntry.draft(source.command(), key)));
  }

  /** Returns the fields for the JSON of a result. The names are stable. */
  public Map<String, Object> asMap() {
    return Json.object(
        "accepted",
        accepted.stream()
            .map(it -> asMap(it.place(), it.failures(), "reason", source.reason(it).orElseThrow()))
            .toList(),
        "stale_entries",
        stale.stream()
            .map(it -> asMap(it.place(), it.failures(), "line", (long) it.line()))
            .toList(),
        "to_accept",
        open.stream().map(it -> asMap(it.place(), it.failures(), "entry", draft(it))).toList());
  }

  private static Map<String, Object> asMap(
      String place, List<String> failures, String name, Object value) {
    return Json.object("place", place, "finding", failures, name, value);
  }
}
