package io.mq.ctl.support.finding;

import io.mq.ctl.support.Excerpt;
import io.mq.shared.json.Json;
import io.mq.shared.json.Yaml;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a result says about {@link AcceptedFindings}, in the same words for each command.
 *
 * @param unaccepted the findings that are not accepted, with only the failures that no entry names
 * @param stale the entries that match nothing, although their place was tried
 */
public record AcceptReview(
    AcceptedFindings source,
    List<FindingKey> accepted,
    List<List<FindingKey>> unaccepted,
    List<AcceptedEntry> stale) {

  public static final String DRAFTS = "to-accept.yaml";

  private static final int MAX_PRINTED = 10;
  private static final int MAX_QUOTED = 3;

  public List<FindingKey> open() {
    return unaccepted.stream().flatMap(List::stream).distinct().toList();
  }

  /** Returns its lines that name no cause, unless a failure has said no more than they do. */
  private List<String> refused(AcceptedEntry entry) {
    return entry.failures().stream()
        .filter(FailureMatch::namesNoCause)
        .filter(line ->
            accepted.stream()
                .flatMap(key -> key.failures().stream())
                .noneMatch(failure -> FailureMatch.accepts(line, failure)))
        .toList();
  }

  private String refusal(AcceptedEntry entry, String line) {
    List<String> now =
        FindingKey.failures(open().stream().filter(key -> entry.names(key.place())).toList());
    List<String> alike = now.stream().filter(it -> it.startsWith(line.split(":", 2)[0])).toList();
    List<String> quoted =
        (alike.isEmpty() ? now : alike).stream().map(it -> '"' + it + '"').toList();
    return "Refused entry: %s, line %d, has \"%s\", which names no cause and would hide other bugs. %s"
        .formatted(
            source.file(),
            entry.line(),
            line,
            now.isEmpty()
                ? "Remove it, and copy the new entry from a result that shows the finding."
                : "If this is the finding that you have accepted, replace it with "
                    + Excerpt.some(quoted, MAX_QUOTED)
                    + ".");
  }

  private List<String> refusals() {
    return source.entries().stream()
        .flatMap(entry -> refused(entry).stream().map(line -> refusal(entry, line)))
        .distinct()
        .limit(MAX_PRINTED)
        .toList();
  }

  /** Returns a sentence for each entry that is refused or stale, or for the first of many. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>(refusals());
    for (AcceptedEntry entry :
        stale.stream()
            .limit(MAX_PRINTED)
            .filter(it -> !refused(it).equals(it.failures()))
            .toList()) {
      boolean failsOtherwise = open().stream().anyMatch(key -> entry.names(key.place()));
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

  /** Returns an entry for each finding that is not accepted, as a file. */
  public String drafts() {
    return unaccepted.stream().map(this::draft).collect(Collectors.joining("\n"));
  }

  /** Returns the lines that say how to accept the findings of the result in a folder. */
  public List<String> offer(Path folder, boolean isVerbose) {
    String advice =
        "To accept a finding, copy it from "
            + folder.resolve(DRAFTS)
            + " to "
            + source.file()
            + ".";
    return unaccepted.isEmpty()
        ? List.of()
        : Stream.concat(Stream.of(advice), drafts().lines().filter(_ -> isVerbose)).toList();
  }

  private String draft(List<FindingKey> keys) {
    return Yaml.write(List.of(AcceptedEntry.draft(source.command(), keys)));
  }

  /** Returns the fields for the JSON of a result. The names are stable. */
  public Map<String, Object> asMap() {
    return Json.object(
        "accepted",
        accepted.stream().map(it -> asMap(it, "reason", source.reason(it).orElseThrow())).toList(),
        "stale_entries",
        stale.stream().map(AcceptReview::asMap).toList(),
        "to_accept",
        open().stream().map(it -> asMap(it, "entry", draft(List.of(it)))).toList());
  }

  private static Map<String, Object> asMap(FindingKey key, String name, String value) {
    List<String> failures = FindingKey.failures(List.of(key));
    return Json.object("place", key.place(), "finding", failures, name, value);
  }

  private static Map<String, Object> asMap(AcceptedEntry it) {
    return Json.object("place", it.place(), "finding", it.failures(), "line", (long) it.line());
  }
}
