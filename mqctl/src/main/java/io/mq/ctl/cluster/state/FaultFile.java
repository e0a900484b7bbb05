package io.mq.ctl.cluster.state;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.nio.file.attribute.PosixFilePermissions.asFileAttribute;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.fault.FaultRecord;
import io.mq.shared.fault.RecordedFault;
import io.mq.shared.fault.RecordedFault.Status;
import io.mq.shared.files.AtomicFile;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The {@link FaultRecord} in a cluster's folder: what has been asked for, whether or not the nodes
 * enforce it. A fault leaves the record when it ends, and a node has at most as many as its table.
 *
 * <p>The file has a lock of its own, because the cluster's lock is held for as long as a change of
 * members takes, and faults are injected and renewed meanwhile.
 */
public record FaultFile(ClusterFolder folder) {

  /** Stands for the next free id of a node that will read the record when it starts. */
  public static final String NEXT_ID = "f";

  /**
   * Stands for the next id of a fault that waits for a paused node. That node will number the fault
   * itself, and no such number may already mean another fault.
   */
  public static final String NEXT_WAITING_ID = "w";

  /** Returns the file, which may be missing. */
  public static Path path(ClusterFolder folder) {
    return folder.path().resolve("faults/record.json");
  }

  /** Returns the faults that have not ended, with those that new nodes inherit. */
  public List<RecordedFault> read() {
    try {
      Optional<FaultRecord> saved = FaultRecord.read(path(folder));
      return saved.isEmpty() ? List.of() : current(saved.get(), members());
    } catch (IOException e) {
      throw ClusterException.failed(e.getMessage() + ".");
    }
  }

  private List<NodeId> members() {
    return folder.read().map(ClusterState::nodeIds).orElse(List.of());
  }

  private static List<RecordedFault> current(FaultRecord saved, List<NodeId> members) {
    long now = System.currentTimeMillis();
    List<RecordedFault> faults = new ArrayList<>();
    for (RecordedFault fault : saved.faults()) {
      if (fault.endMillis() > now && members.contains(fault.node())) {
        faults.add(hasOnlyFormerPeers(fault, members) ? fault.cleared() : fault);
      }
    }
    List<NodeId> known = new ArrayList<>(members.stream().filter(saved.nodes()::contains).toList());
    for (NodeId node : members) {
      if (!known.contains(node)) {
        new InheritedFaults(known, faults).of(node).forEach(fault -> add(fault, faults));
        known.add(node);
      }
    }
    return faults;
  }

  private static boolean hasOnlyFormerPeers(RecordedFault fault, List<NodeId> members) {
    Set<NodeId> peers = fault.spec().peers();
    return !peers.isEmpty()
        && peers.stream().noneMatch(peer -> members.contains(peer) || peer.equals(NodeId.CLIENT));
  }

  /** Returns the faults that a new node has inherited, such as those that keep it on one side. */
  public List<RecordedFault> inheritedBy(NodeId node) {
    return read().stream()
        .filter(it -> it.node().equals(node) && it.status() == RecordedFault.Status.INHERITED)
        .toList();
  }

  /** Writes what {@link #read} returns, so that a node that starts finds its faults. */
  public List<RecordedFault> refresh() {
    return Files.exists(path(folder)) ? change(List::copyOf) : List.of();
  }

  /** Adds faults, and returns them with their ids. Also creates the file if there are none. */
  public List<RecordedFault> add(List<RecordedFault> added) {
    return change(faults -> added.stream().map(fault -> add(fault, faults)).toList());
  }

  /**
   * A node that has restarted without the record numbers its faults from 1 again. Its id counts, so
   * an older fault with that id gets another.
   */
  private static RecordedFault add(RecordedFault added, List<RecordedFault> faults) {
    RecordedFault named =
        added.number() == 0 ? added.named(added.id() + freeNumber(added, faults)) : added;
    Predicate<RecordedFault> clashes =
        other -> other.node().equals(named.node()) && other.id().equals(named.id());
    faults.removeIf(clashes.and(other -> other.status() == Status.CLEARED));
    faults.replaceAll(
        other -> clashes.test(other) ? other.named(NEXT_ID + freeNumber(other, faults)) : other);
    faults.add(named);
    return named;
  }

  private static int freeNumber(RecordedFault fault, List<RecordedFault> faults) {
    int last =
        faults.stream()
            .filter(other -> other.node().equals(fault.node()))
            .mapToInt(RecordedFault::number)
            .max()
            .orElse(0);
    return last + 1;
  }

  /**
   * Marks faults as cleared, and returns all that have this mark because of that. What new nodes
   * have inherited from an injection is cleared with the last of its other faults.
   */
  public List<RecordedFault> clear(Predicate<RecordedFault> chosen) {
    if (!Files.exists(path(folder))) {
      return List.of();
    }
    return change(faults -> {
      List<RecordedFault> asked =
          faults.stream().filter(it -> it.status() == Status.ASKED).toList();
      Predicate<RecordedFault> ends =
          chosen.or(
              fault -> fault.status() == Status.INHERITED && isOrphaned(fault, asked, chosen));
      List<RecordedFault> ending =
          faults.stream().filter(it -> it.status() != Status.CLEARED).filter(ends).toList();
      faults.replaceAll(fault -> ending.contains(fault) ? fault.cleared() : fault);
      return ending.stream().map(RecordedFault::cleared).toList();
    });
  }

  private static boolean isOrphaned(
      RecordedFault inherited, List<RecordedFault> asked, Predicate<RecordedFault> chosen) {
    List<RecordedFault> sources =
        asked.stream().filter(it -> it.injection() == inherited.injection()).toList();
    return !sources.isEmpty() && sources.stream().allMatch(chosen);
  }

  /** Marks one fault as cleared, and no other. */
  public void clearOnly(RecordedFault cleared) {
    var _ =
        change(faults -> {
          faults.replaceAll(fault -> isSame(fault, cleared) ? fault.cleared() : fault);
          return faults;
        });
  }

  /** Does not compare the ids, because one may have changed since the record was read. */
  private static boolean isSame(RecordedFault one, RecordedFault other) {
    return one.node().equals(other.node())
        && one.spec().equals(other.spec())
        && one.injection() == other.injection();
  }

  /** Forgets the cleared faults that are certain to be gone. */
  public void forget(Predicate<RecordedFault> isGone) {
    if (Files.exists(path(folder))) {
      var _ =
          change(faults -> {
            faults.removeIf(isGone.and(fault -> fault.status() == Status.CLEARED));
            return faults;
          });
    }
  }

  /**
   * Records that a fault has been injected again.
   *
   * @return false if it has been cleared meanwhile, and so must not stay on its node
   */
  public boolean replace(RecordedFault old, RecordedFault injected) {
    List<RecordedFault> added =
        change(faults -> {
          RecordedFault latest =
              faults.stream().filter(it -> isSame(it, old)).findFirst().orElse(old.cleared());
          faults.remove(latest);
          return List.of(add(latest.replacedBy(injected.id(), injected.spec()), faults));
        });
    return added.stream().anyMatch(fault -> fault.status() != Status.CLEARED);
  }

  /** Moves the end of an injection, and returns its faults. */
  public List<RecordedFault> renew(long injection, long endMillis) {
    Predicate<RecordedFault> chosen =
        fault -> fault.injection() == injection && fault.status() != Status.CLEARED;
    return change(faults -> {
      faults.replaceAll(fault -> chosen.test(fault) ? fault.until(endMillis) : fault);
      return faults.stream().filter(chosen).toList();
    });
  }

  /** Ends all faults of a cluster whose nodes are down. */
  public void delete() {
    ClusterFolder.deleteFile(path(folder));
  }

  /** Lets a step change the list of faults, and writes that. Never recreates a removed cluster. */
  private List<RecordedFault> change(Function<List<RecordedFault>, List<RecordedFault>> step) {
    // After Ctrl-C, faults are cleared on a thread whose interrupt would close the lock's file.
    boolean wasInterrupted = Thread.interrupted();
    try {
      return changeLocked(step);
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw ClusterException.failed("cannot record the faults: " + e.getMessage() + ".");
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private List<RecordedFault> changeLocked(Function<List<RecordedFault>, List<RecordedFault>> step)
      throws IOException {
    Path file = path(folder);
    // A lock on a file keeps out other processes only.
    synchronized (FaultFile.class) {
      try (FileChannel channel = openLock(file.getParent());
          FileLock _ = channel.lock()) {
        List<NodeId> members = members();
        Optional<FaultRecord> saved = FaultRecord.read(file);
        List<RecordedFault> faults =
            current(saved.orElse(new FaultRecord(members, List.of())), members);
        List<RecordedFault> result = step.apply(faults);
        FaultRecord next = new FaultRecord(members, faults);
        if (!saved.equals(Optional.of(next))) {
          try (AtomicFile draft = AtomicFile.replacing(file)) {
            Files.writeString(draft.draft(), next.json(), WRITE);
            draft.commitWithoutSync();
          }
        }
        return result;
      }
    }
  }

  private static FileChannel openLock(Path directory) throws IOException {
    try {
      Files.createDirectory(directory, asFileAttribute(LocalFiles.PRIVATE_FOLDER));
    } catch (FileAlreadyExistsException e) {
      // An earlier fault has created it.
    }
    return FileChannel.open(
        directory.resolve("lock"), Set.of(CREATE, WRITE), asFileAttribute(LocalFiles.PRIVATE_FILE));
  }
}
