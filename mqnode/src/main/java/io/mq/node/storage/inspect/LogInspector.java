package io.mq.node.storage.inspect;

import io.mq.node.raft.Entry;
import io.mq.node.raft.HardState;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.Damage;
import io.mq.node.storage.FrameCheck;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogContents;
import io.mq.node.storage.LogReader;
import io.mq.node.storage.LogRecord;
import io.mq.node.storage.RepairMarker;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.snapshot.KeptFile;
import io.mq.node.storage.snapshot.Scrubber;
import io.mq.node.storage.snapshot.SnapshotDamagedException;
import io.mq.node.storage.snapshot.SnapshotFile;
import io.mq.node.storage.snapshot.SnapshotReader;
import io.mq.node.storage.snapshot.SnapshotStore;
import io.mq.shared.id.LogIndex;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Prints the contents of a data directory. Read-only: needs no lock and accepts a directory of any
 * node. If the node is running, the end of the log may look incomplete.
 */
public final class LogInspector {

  /**
   * The contents of a data directory.
   *
   * @param identity the node that owns it
   * @param hardState the last readable one
   * @param hardStateCertain false if a later hard state may have been lost
   * @param mark the snapshot that the log continues from; empty if the log starts at index 1
   * @param entries the log after the mark, up to the first damage
   * @param readableBehindDamage number of readable entries after the first damage
   * @param snapshot the newest one, if it is readable
   * @param underRepair what the node has lost, if its repair has not finished
   * @param setAside damaged files that were replaced and kept
   */
  public record Report(
      Identity identity,
      List<LogContents.Segment> segments,
      HardState hardState,
      boolean hardStateCertain,
      Optional<SnapshotPoint> mark,
      List<Entry> entries,
      int readableBehindDamage,
      Optional<SnapshotFile> snapshot,
      List<Damage> damages,
      Optional<String> underRepair,
      List<String> setAside) {

    /** Returns true if nothing that was made durable is damaged or missing. */
    public boolean isIntact() {
      return damages.isEmpty() && underRepair.isEmpty();
    }
  }

  private final PrintWriter out;
  private final boolean everyRecord;
  private String file = "";

  private LogInspector(PrintWriter out, boolean everyRecord) {
    this.out = out;
    this.everyRecord = everyRecord;
  }

  /**
   * Prints a directory.
   *
   * @param everyRecord whether to print each record, or only a summary of each file
   * @return true if nothing is damaged or missing
   * @throws LogRefusedException if it is not a data directory
   */
  public static boolean inspect(Disk disk, boolean everyRecord, PrintWriter out)
      throws IOException {
    LogInspector inspector = new LogInspector(out, everyRecord);
    Report report = report(disk, inspector.new Printer());
    inspector.print(report);
    out.flush();
    return report.isIntact();
  }

  /**
   * Reads a directory.
   *
   * @throws LogRefusedException if it is not a data directory
   */
  public static Report report(Disk disk) throws IOException {
    return report(disk, LogReader.NO_LISTENER);
  }

  private static Report report(Disk disk, LogReader.Listener listener) throws IOException {
    LogReader.Result read = LogReader.inspect(disk, listener);
    LogContents contents = read.contents();
    List<Damage> damages = new ArrayList<>(contents.damages);
    List<Damage> others = Scrubber.findMinorDamage(disk);
    others.removeIf(other -> damages.stream().anyMatch(known -> known.file().equals(other.file())));
    Optional<SnapshotFile> snapshot = Optional.empty();
    try {
      SnapshotStore.require(disk, contents.markIfAny());
      snapshot = SnapshotStore.newest(disk, read.owner().identity());
      if (snapshot.isPresent()) {
        try {
          // First, because a running node soon replaces its snapshot.
          SnapshotReader.verify(disk, snapshot.get());
        } finally {
          others.addAll(verifyKept(disk, snapshot.get(), read.owner().identity()));
        }
      }
    } catch (SnapshotDamagedException e) {
      snapshot = Optional.empty();
      others.add(e.damage());
    }
    others.forEach(listener::damage);
    damages.addAll(others);
    return new Report(
        read.owner().identity(),
        List.copyOf(contents.segments),
        contents.hardState,
        contents.hardStateCertain,
        contents.markIfAny(),
        contents.entries(),
        contents.afterDamage.size(),
        snapshot,
        List.copyOf(damages),
        RepairMarker.read(disk),
        disk.list().stream().filter(RepairMarker::isSetAside).toList());
  }

  private static List<Damage> verifyKept(Disk disk, SnapshotFile snapshot, Identity identity)
      throws IOException {
    List<Damage> damages = new ArrayList<>();
    snapshot.kept().forEach(file -> FrameCheck.verify(disk, file.stored()).ifPresent(damages::add));
    if (!damages.isEmpty()) {
      // A running node deletes the files that its newer snapshots do not need.
      List<KeptFile> needed = SnapshotStore.newest(disk, identity).orElse(snapshot).kept();
      damages.removeIf(
          damage -> needed.stream().noneMatch(file -> file.name().equals(damage.file())));
    }
    return damages;
  }

  private void print(Report report) {
    out.println("directory of " + report.identity());
    for (LogContents.Segment segment : report.segments()) {
      out.printf(
          Locale.ROOT,
          "%s: %d of %d bytes used, batches up to %d, %s%n",
          segment.name(),
          segment.tail().end(),
          segment.sizeBytes(),
          segment.tail().lastBatch(),
          segment.last().equals(LogIndex.ZERO) ? "no entries" : "entries up to " + segment.last());
    }
    out.println(describe(report.hardState()) + (report.hardStateCertain() ? "" : " (or later)"));
    out.println(report.mark().map(mark -> "log starts after " + mark.describe()).orElse("no mark"));
    out.println(
        report.entries().isEmpty()
            ? "no entries"
            : "entries "
                + report.entries().getFirst().describe()
                + " to "
                + report.entries().getLast().describe());
    if (report.damages().stream().anyMatch(Damage::isInLog)) {
      out.println(
          "behind the damage: " + report.readableBehindDamage() + " entries can still be read");
    }
    report.snapshot().ifPresent(this::print);
    report.underRepair().ifPresent(what -> out.println("under repair: " + what));
    report.setAside().forEach(name -> out.println("set aside: " + name));
  }

  private void print(SnapshotFile snapshot) {
    SnapshotPoint point = snapshot.point();
    out.println(
        snapshot.name()
            + ": "
            + point.describe()
            + ", "
            + snapshot.payloadBytes()
            + " bytes, "
            + snapshot.kept().size()
            + " files with messages, "
            + point.configuration().describe());
  }

  private static String describe(HardState hardState) {
    return "hard state "
        + hardState.term()
        + hardState.vote().map(node -> " vote " + node).orElse(" no vote");
  }

  private static String describe(LogRecord record) {
    return switch (record) {
      case LogRecord.Logged logged ->
          "entry "
              + logged.entry().describe()
              + " "
              + logged.entry().kind().name().toLowerCase(Locale.ROOT)
              + " "
              + logged.entry().payload().remaining()
              + " bytes";
      case LogRecord.State state -> describe(state.hardState());
      case LogRecord.Mark mark ->
          "mark " + mark.mark().describe() + (mark.keepsSuffix() ? "" : ", drops the log");
      case LogRecord.Batch batch ->
          "batch " + batch.number() + " of " + batch.records() + " records";
      case LogRecord.Seal seal -> "seal of batch " + seal.number();
      case LogRecord.Header header ->
          "header of segment "
              + header.segment()
              + ", behind index "
              + header.last()
              + ", batch "
              + header.previousBatch()
              + ", "
              + describe(header.hardState());
      case LogRecord.Owner owner -> owner.identity().toString();
    };
  }

  private final class Printer implements LogReader.Listener {

    @Override
    public void record(String name, int offset, LogRecord record) {
      if (!everyRecord) {
        return;
      }
      if (!name.equals(file)) {
        file = name;
        out.println(name);
      }
      out.printf(Locale.ROOT, "%10d %s%n", offset, describe(record));
    }

    @Override
    public void damage(Damage damage) {
      out.println("DAMAGED " + damage.describe());
    }
  }
}
