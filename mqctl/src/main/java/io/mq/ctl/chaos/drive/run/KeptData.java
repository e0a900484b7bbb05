package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.judge.FaultTrail;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.cluster.host.FileCopy;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Saves data folders in the state in which a fault left them. During a run, it copies the folder of
 * a node before each restart. The verdict then chooses one copy, and the others are deleted.
 */
public final class KeptData {

  private static final long MAX_BYTES = 256L << 20;

  private final Path drafts;
  private final Path kept;

  /** Says why a copy is missing. None follows, since it could be taken for the missing one. */
  private final Path gap;

  /**
   * What is left of the copies.
   *
   * @param problem why the folder is missing, if a copy has failed
   */
  public record Kept(Optional<Path> folder, Optional<String> problem) {}

  public KeptData(RunFolder folder) {
    drafts = folder.path().resolve("data-drafts");
    kept = folder.path().resolve("data");
    gap = drafts.resolve("gap.txt");
  }

  /** Copies the folders of stopped nodes. One that is too large, or cannot be read, is left out. */
  void copy(
      Function<NodeId, Optional<Path>> folders,
      Function<NodeId, String> names,
      List<NodeId> nodes,
      long nanos) {
    for (NodeId node : nodes) {
      if (Files.exists(gap)) {
        return;
      }
      Path copy = drafts.resolve(Long.toString(nanos)).resolve(node.toString());
      try {
        for (Path folder : folders.apply(node).stream().toList()) {
          // The copy gets its name when it is whole.
          Path partial = Files.createDirectories(copy.getParent()).resolve("partial");
          try {
            FileCopy.copy(folder.toRealPath(), partial, MAX_BYTES);
            Files.move(partial, copy);
          } finally {
            LocalFiles.deleteTree(partial);
          }
        }
      } catch (IOException | ClusterException e) {
        noteGap("The data of " + names.apply(node) + " is not kept: " + e.getMessage());
      }
    }
  }

  private void noteGap(String problem) {
    try {
      Files.createDirectories(drafts);
      Files.writeString(gap, problem);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the copies, the oldest first. */
  private List<Path> drafts() throws IOException {
    if (!Files.isDirectory(drafts)) {
      return List.of();
    }
    return LocalFiles.entries(drafts).stream()
        .filter(Files::isDirectory)
        .sorted(Comparator.comparingLong(KeptData::nanos))
        .toList();
  }

  private static long nanos(Path draft) {
    return Long.parseLong(draft.getFileName().toString());
  }

  /** Keeps the copy that the fault of a trail has left, if there is one, and deletes the rest. */
  public Kept keep(Optional<FaultTrail> trail) throws IOException {
    for (Path draft : drafts()) {
      if (trail.isPresent()
          && nanos(draft) >= trail.get().fault().fromNanos()
          && Files.exists(draft.resolve(trail.get().node()))) {
        Files.move(draft, kept);
        break;
      }
    }
    boolean isMissing = trail.isPresent() && !Files.exists(kept) && Files.exists(gap);
    Optional<String> problem = isMissing ? Optional.of(Files.readString(gap)) : Optional.empty();
    LocalFiles.deleteTree(drafts);
    return new Kept(Optional.of(kept).filter(Files::exists), problem);
  }
}
