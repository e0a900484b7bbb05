package io.mq.ctl.cluster.fault;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A fault that only mqctl can end, such as a failover. The process that has injected it stays until
 * its end, and meanwhile keeps this record in the cluster's folder.
 *
 * @param nodes the ids of its victims
 * @param endMillis since the epoch
 */
public record HeldFault(String kind, List<String> nodes, long endMillis, ProcessIdentity holder) {

  private static final String RECORD = ".json";

  /** Ends the name of a file that asks the holder of a record to end its fault. */
  private static final String REQUEST = ".end";

  private static final long POLL_MILLIS = 50;
  private static final long UNDO_MILLIS = 90_000;

  /** The record of a fault that this process holds. Closing it removes the record. */
  public record Hold(Path file) implements AutoCloseable {

    /** Returns true if another command has asked for the end of the fault. */
    public boolean isCalledOff() {
      return Files.exists(request(file));
    }

    @Override
    public void close() {
      ClusterFolder.deleteFile(file);
      ClusterFolder.deleteFile(request(file));
    }
  }

  /** Returns the time until its end. */
  public long remainingMillis() {
    return Math.max(0, endMillis - System.currentTimeMillis());
  }

  /** Records that this process holds a fault. */
  public static Hold record(ClusterFolder folder, String kind, List<NodeId> nodes, long endMillis) {
    ProcessIdentity self = LocalProcess.of(ProcessHandle.current()).orElseThrow().identity();
    HeldFault fault = new HeldFault(kind, NodeNames.ids(nodes), endMillis, self);
    Path file = records(folder).resolve(UUID.randomUUID() + RECORD);
    ClusterFolder.writePrivately(file, Json.write(Json.fields(fault)));
    return new Hold(file);
  }

  /** Returns the faults whose holders still run, by their ends. */
  public static List<HeldFault> all(ClusterFolder folder) {
    return files(folder).stream()
        .flatMap(file -> read(file).stream())
        .sorted(Comparator.comparingLong(HeldFault::endMillis))
        .toList();
  }

  /**
   * Has all holders undo their faults, and waits for that. They start nodes, so the caller must not
   * hold the cluster's lock.
   *
   * @return the faults that were held
   * @throws ClusterException if a holder does not finish in time
   */
  public static List<HeldFault> endAll(ClusterFolder folder) {
    return end(files(folder));
  }

  /** Does the same for the faults of some nodes, so that only a later command on them counts. */
  public static void endOn(ClusterFolder folder, List<NodeId> nodes) {
    List<String> ids = NodeNames.ids(nodes);
    var _ =
        end(
            files(folder).stream()
                .filter(file ->
                    read(file).filter(it -> !Collections.disjoint(it.nodes(), ids)).isPresent())
                .toList());
  }

  private static List<HeldFault> end(List<Path> files) {
    List<HeldFault> held = files.stream().flatMap(file -> read(file).stream()).toList();
    files.forEach(file -> ClusterFolder.writePrivately(request(file), ""));
    for (Path file : files) {
      var _ = Threads.await(POLL_MILLIS, UNDO_MILLIS, () -> read(file).isEmpty());
      Optional<HeldFault> left = read(file);
      if (left.isPresent()) {
        throw ClusterException.failed(
            "process %d has not ended the fault %s; end that process, and try again."
                .formatted(left.get().holder().pid(), left.get().kind()));
      }
      new Hold(file).close(); // A holder that was killed has left its record behind.
    }
    return held;
  }

  private static Path records(ClusterFolder folder) {
    return folder.path().resolve("held-faults");
  }

  private static Path request(Path record) {
    return record.resolveSibling(record.getFileName() + REQUEST);
  }

  private static List<Path> files(ClusterFolder folder) {
    if (!Files.isDirectory(records(folder))) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(records(folder))) {
      return entries.filter(it -> it.toString().endsWith(RECORD)).toList();
    } catch (IOException e) {
      throw ClusterException.failed("cannot read " + e.getMessage() + ".");
    }
  }

  /** Returns nothing if the record or its holder is gone. */
  private static Optional<HeldFault> read(Path file) {
    try {
      HeldFault fault = Json.parse(Files.readString(file)).as(HeldFault.class);
      return new LocalProcess(fault.holder()).isAlive() ? Optional.of(fault) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
