package io.mq.ctl.support.finding;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The findings that a team has accepted, from a file in its repository:
 *
 * <pre>
 * - search: redis:failover
 *   finding: "NOT BACK: Operation timed out after # milliseconds"
 *   reason: Our Redis never changes its address.
 * - crash: cache.json
 *   finding: "kill: is empty"
 *   reason: The cache is rebuilt.
 * </pre>
 *
 * A finding is accepted only if entries for its place name each of its failures. So an entry cannot
 * hide anything else that goes wrong there.
 *
 * @param file need not exist, if there are no entries
 * @param command {@code search} or {@code crash}
 * @param entries those of that command
 */
public record AcceptedFindings(Path file, String command, List<AcceptedEntry> entries) {

  /** In the current folder. */
  public static final Path DEFAULT_FILE = Path.of("mq-accepted.yaml");

  private static final int MAX_ENTRIES = 2_000;

  /** Returns what holds without a file. */
  public static AcceptedFindings none(String command) {
    return new AcceptedFindings(DEFAULT_FILE, command, List.of());
  }

  /**
   * Reads a file, and also checks the entries of other commands.
   *
   * @throws ConfigException if it cannot be read or has a mistake
   */
  public static AcceptedFindings read(Path file, String command) throws ConfigException {
    try {
      List<AcceptedEntry> entries = new ArrayList<>();
      for (ConfigValue each : ConfigValue.parseList(ConfigValue.read(file))) {
        entries.addAll(AcceptedEntry.of(each));
        if (entries.size() > MAX_ENTRIES) {
          throw new ConfigException(
              "line " + each.line() + ": more than " + MAX_ENTRIES + " entries; remove some");
        }
      }
      return new AcceptedFindings(
          file, command, entries.stream().filter(it -> it.command().equals(command)).toList());
    } catch (ConfigException e) {
      throw new ConfigException(file + ", " + e.getMessage());
    } catch (IOException e) {
      String problem =
          switch (e) {
            case NoSuchFileException _ -> "does not exist";
            case AccessDeniedException _ -> "may not be read";
            default ->
                Files.isDirectory(file) ? "is a folder" : "cannot be read: " + e.getMessage();
          };
      throw new ConfigException("the file of accepted findings " + file + " " + problem);
    }
  }

  /**
   * Returns true for the file in use, and for any with the default name. Such a file is no input of
   * the trials, so editing it must not discard their results.
   */
  public static boolean isFileOfEntries(Path file, Path inUse) {
    try {
      return DEFAULT_FILE.equals(file.getFileName())
          || (Objects.equals(inUse.getFileName(), file.getFileName())
              && Files.isSameFile(file, inUse));
    } catch (IOException e) {
      return false; // One of them does not exist.
    }
  }

  /** Returns the team's reason, if it has accepted all failures of a finding. */
  public Optional<String> reason(FindingKey key) {
    return uncovered(key).isEmpty()
        ? Optional.of(
            String.join(
                " ",
                entries.stream()
                    .filter(it -> matches(it, key))
                    .map(AcceptedEntry::reason)
                    .distinct()
                    .toList()))
        : Optional.empty();
  }

  /**
   * Compares the entries with a result.
   *
   * @param findings the keys of each of its findings and doubts, accepted or not
   * @param wasTried tells whether a finding could have shown at the place of an entry
   */
  public AcceptReview review(
      Collection<List<FindingKey>> findings, Predicate<AcceptedEntry> wasTried) {
    List<FindingKey> seen = findings.stream().flatMap(List::stream).toList();
    // A bug that shows now and then need not show at each place of its entry.
    List<AcceptedEntry> used =
        entries.stream().filter(it -> seen.stream().anyMatch(key -> matches(it, key))).toList();
    return new AcceptReview(
        this,
        seen.stream().distinct().filter(key -> uncovered(key).isEmpty()).toList(),
        findings.stream()
            .map(keys -> keys.stream().flatMap(key -> uncovered(key).stream()).toList())
            .filter(keys -> !keys.isEmpty())
            .distinct()
            .toList(),
        entries.stream()
            .filter(it -> used.stream().noneMatch(it::isWrittenWith) && wasTried.test(it))
            .toList());
  }

  /** Returns the part of a finding that no entry names. */
  private Optional<FindingKey> uncovered(FindingKey key) {
    return Optional.of(
            key.failures().stream()
                .filter(
                    failure -> entries.stream().noneMatch(it -> it.covers(key.place(), failure)))
                .toList())
        .filter(rest -> !rest.isEmpty())
        .map(rest -> new FindingKey(key.place(), rest));
  }

  private static boolean matches(AcceptedEntry entry, FindingKey key) {
    return key.failures().stream().anyMatch(failure -> entry.covers(key.place(), failure));
  }
}
