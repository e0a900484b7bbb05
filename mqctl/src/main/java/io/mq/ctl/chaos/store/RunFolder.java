package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.RunEvents;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * The files of one run, which only their owner can read:
 *
 * <pre>
 * history.jsonl   requests and responses of the clients, and the faults
 * schedule.yaml   planned faults; repeat them with --schedule
 * events.jsonl    events and states of the nodes
 * evidence.jsonl  what else the verdict rests on
 * logs/n1.log     output of each node
 * log-times.tsv   when mqctl saw each part of that output
 * finding.log     the output of all nodes during a finding, merged with its events
 * data/n1/        its data folder as a fault left it, for a finding of a search
 * syncs.json       when each node synced, if it ran under the supervisor
 * verdict.json    the verdict
 * report.html     the report
 * </pre>
 */
public record RunFolder(Path path) {

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT);

  /** Creates a folder in {@code runs} and points the link {@code latest} to it. */
  public static RunFolder create(Path runs, String name, long seed, LocalDateTime now)
      throws IOException {
    return create(runs, name + "-seed" + seed, now);
  }

  /** Creates the folder of a run that has no seed. */
  public static RunFolder create(Path runs, String name, LocalDateTime now) throws IOException {
    String base = TIME.format(now) + "-" + name;
    Files.createDirectories(runs);
    Path path = runs.resolve(base);
    for (int i = 2; !createIfAbsent(path); i++) {
      path = runs.resolve(base + "-" + i);
    }
    RunFolder folder = new RunFolder(path);
    folder.linkAsLatest();
    return folder;
  }

  /** Asks and creates in one step, because another run may want the same name. */
  private static boolean createIfAbsent(Path path) throws IOException {
    try {
      LocalFiles.createPrivateFolder(path); // Programs may print secrets.
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    }
  }

  /** Points the link {@code latest} beside this folder to it. */
  public void linkAsLatest() {
    link(path.toAbsolutePath().getParent(), path.getFileName());
  }

  /** Ignores failures: some file systems have no links. */
  private static synchronized void link(Path runs, Path target) {
    Path latest = runs.resolve("latest");
    if (Files.exists(latest) && !Files.isSymbolicLink(latest)) {
      return; // It is the user's.
    }
    try {
      Path fresh = runs.resolve(".latest-" + ProcessHandle.current().pid());
      Files.deleteIfExists(fresh);
      Files.createSymbolicLink(fresh, target);
      Files.move(fresh, latest, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException | UnsupportedOperationException e) {
      return;
    }
  }

  /**
   * Opens the folder of an earlier run.
   *
   * @throws ClusterException if it has no history
   */
  public static RunFolder open(Path path) {
    RunFolder folder = new RunFolder(path);
    if (!Files.exists(folder.history())) {
      throw ClusterException.usage(path + " is not the folder of a run: it has no history.jsonl.");
    }
    return folder;
  }

  /** Returns true for the schedule that a run has saved in its folder. */
  public static boolean isSchedule(Path file) {
    RunFolder folder = new RunFolder(file.toAbsolutePath().resolveSibling(""));
    return folder.schedule().equals(file.toAbsolutePath()) && Files.exists(folder.history());
  }

  public Path history() {
    return path.resolve("history.jsonl");
  }

  public Path evidence() {
    return path.resolve("evidence.jsonl");
  }

  public Path syncs() {
    return path.resolve("syncs.json");
  }

  public Path schedule() {
    return path.resolve("schedule.yaml");
  }

  public Path events() {
    return path.resolve("events.jsonl");
  }

  /** Reads the events and states of the nodes, except for a line that was cut off. */
  public RunEvents readEvents() throws IOException {
    return RunEventFile.read(events());
  }

  public Path verdict() {
    return path.resolve("verdict.json");
  }

  /** Reads the verdict in today's form. It has no fields if the run did not finish. */
  public JsonObject readVerdict() throws IOException {
    return OldVerdict.convert(
        Json.parse(Files.exists(verdict()) ? Files.readString(verdict()) : "{}"));
  }

  /** Returns the file with the states of Raft, which exists if the nodes have reported any. */
  public Path raftStates() {
    return path.resolve("raft-states.jsonl");
  }

  public Path report() {
    return path.resolve("report.html");
  }

  /** Returns the file with all messages of the nodes, which some systems have. */
  public Path messages() {
    return logs().resolve("messages.jsonl");
  }

  public Path logs() {
    return path.resolve("logs");
  }

  public Path logTimes() {
    return path.resolve("log-times.tsv");
  }

  public Path findingLog() {
    return path.resolve("finding.log");
  }

  /**
   * Reads the history.
   *
   * @throws io.mq.shared.history.HistoryFormatException if it is damaged
   */
  public History readHistory() throws IOException {
    try (InputStream in = Files.newInputStream(history());
        HistoryReader reader = new HistoryReader(in, history().toString())) {
      return reader.readAll(Workloads.compactStore(reader.header()));
    }
  }
}
