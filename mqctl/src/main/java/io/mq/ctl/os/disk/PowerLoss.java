package io.mq.ctl.os.disk;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * What a node lost in a power loss or a failed fsync.
 *
 * @param atMillis the time since the epoch
 * @param cause such as {@code power loss}
 * @param bytes dropped from all files
 * @param files the number of files that lost bytes
 * @param listed some of these files; the one that probably matters most comes first
 * @param names how many names in directories were dropped or brought back
 * @param firstName one of these names, or empty
 * @param kinds the labels of the {@link Loss losses} that it consists of
 */
public record PowerLoss(
    long atMillis,
    String cause,
    long bytes,
    int files,
    List<File> listed,
    int names,
    String firstName,
    List<String> kinds) {

  static final String FAILED_SYNC = "failed fsync";

  private static final int MAX_LISTED_FILES = 4;

  /** Acknowledgements usually rest on a log, and on a file that the program syncs at times. */
  private static final Comparator<File> BY_RELEVANCE =
      Comparator.comparing((File file) -> !file.isSequential())
          .thenComparing(file -> file.unsyncedMillis() < 0)
          .thenComparingLong(file -> -file.bytes());

  /**
   * A file that lost bytes.
   *
   * @param name relative to the data folder
   * @param unsyncedMillis the time since its last sync, or -1 if it was never synced
   * @param isSequential whether it was written from front to back, as a log is
   * @param wasTruncated whether it was truncated since its last sync, which puts older data at risk
   */
  public record File(
      String name, long bytes, long unsyncedMillis, boolean isSequential, boolean wasTruncated) {

    /** Returns a text such as {@code `a.log`: 41 kB, not synced since it started}. */
    public String describe() {
      return "`%s`: %s, not synced %s".formatted(name, size(bytes), since());
    }

    private String since() {
      return unsyncedMillis < 0 ? "since it started" : "for " + unsyncedMillis + " ms";
    }
  }

  static PowerLoss of(String cause, List<File> files, List<String> names, Set<Loss> kinds) {
    return new PowerLoss(
        System.currentTimeMillis(),
        cause,
        files.stream().mapToLong(File::bytes).sum(),
        files.size(),
        files.stream().sorted(BY_RELEVANCE).limit(MAX_LISTED_FILES).toList(),
        names.size(),
        names.isEmpty() ? "" : names.getFirst(),
        kinds.stream().sorted().map(Loss::label).toList());
  }

  /** Returns the same loss with its time on another clock. */
  public PowerLoss at(long millis) {
    return new PowerLoss(millis, cause, bytes, files, listed, names, firstName, kinds);
  }

  /** Returns true if no data was dropped, although preallocated space may have been. */
  public boolean droppedNothing() {
    return files == 0 && names == 0;
  }

  /** Returns what a node had not synced, and names the file systems if not all can lose that. */
  public String describe(String node) {
    boolean isLate = kinds.contains(Loss.FAILED_SYNC.label()) && !cause.equals(FAILED_SYNC);
    return describeData(node)
        + rarestKind()
        + (isLate
            ? " That includes the bytes of a sync that had failed, which no later sync writes."
            : "");
  }

  /** Returns true if not all file systems can lose that. */
  public boolean needsSomeFileSystems() {
    return !rarestKind().isEmpty();
  }

  private String rarestKind() {
    return Arrays.stream(Loss.values())
        .filter(kind -> kinds.contains(kind.label()))
        .filter(kind -> kind.fileSystems().size() < FileSystemKind.values().length)
        .min(Comparator.comparingInt(kind -> kind.fileSystems().size()))
        .map(kind ->
            " As %s, %s."
                .formatted(
                    kind.isOnlyPosix()
                        ? "POSIX allows"
                        : "can happen on " + FileSystemKind.describe(kind.fileSystems()),
                    kind.description()))
        .orElse("");
  }

  private String describeData(String node) {
    if (droppedNothing()) {
      return "The " + cause + " of " + node + " dropped nothing.";
    }
    String ofNames =
        "%s had not synced the directory of `%s`; %s undone."
            .formatted(node, firstName, names == 1 ? "1 name was" : names + " names were");
    if (files == 0) {
      return ofNames;
    }
    File file = listed.getFirst();
    String text =
        "%s had %s %s; %s dropped%s."
            .formatted(
                node,
                (file.wasTruncated() ? "truncated `%s`, and not synced it" : "not synced `%s`")
                    .formatted(file.name()),
                file.since(),
                size(file.bytes()) + (file.bytes() == 1 ? " was" : " were"),
                files == 1
                    ? ""
                    : ", and %s of %d other %s"
                        .formatted(
                            size(bytes - file.bytes()), files - 1, files == 2 ? "file" : "files"));
    return names == 0 ? text : text + " " + ofNames;
  }

  /** Returns what some losses have dropped together, such as {@code 41 kB} or {@code nothing}. */
  public static String total(Collection<PowerLoss> losses) {
    long bytes = losses.stream().mapToLong(PowerLoss::bytes).sum();
    int names = losses.stream().mapToInt(PowerLoss::names).sum();
    if (names == 0) {
      return bytes == 0 ? "nothing" : size(bytes);
    }
    return (bytes == 0 ? "" : size(bytes) + " and ") + names + (names == 1 ? " name" : " names");
  }

  private static String size(long bytes) {
    if (bytes < 1_000) {
      return bytes + (bytes == 1 ? " byte" : " bytes");
    }
    return bytes < 1_000_000
        ? Math.round(bytes / 1e3) + " kB"
        : String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
  }
}
