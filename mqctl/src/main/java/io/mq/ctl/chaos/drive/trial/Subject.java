package io.mq.ctl.chaos.drive.trial;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterSource;
import java.nio.file.Path;
import java.util.Optional;

/** The system that a trial tests. */
public sealed interface Subject {

  /** The running cluster that the user has selected. */
  record Selected() implements Subject {}

  /** The running cluster of a JUnit test. Only that test can repeat the trial. */
  record OfJunit() implements Subject {}

  /** A temporary cluster of mqnode. */
  record Mqnodes(int nodes) implements Subject {}

  /** A temporary cluster from a file. It is read once, so that all trials test the same cluster. */
  record FromFile(ClusterSource source, ClusterFile file) implements Subject {

    public Path path() {
      return source.path();
    }
  }

  /** Nodes written for Maelstrom, each of which a command starts. */
  record Maelstrom(String command, Optional<Integer> nodes) implements Subject {}

  /**
   * Returns the subject that the options of a command name.
   *
   * @param file is absent if there are nodes, or a command for Maelstrom
   */
  static Subject of(Optional<Integer> nodes, Optional<FromFile> file, Optional<String> maelstrom) {
    if (maelstrom.isPresent()) {
      return new Maelstrom(maelstrom.get(), nodes);
    }
    return file.isPresent()
        ? file.get()
        : nodes.<Subject>map(Mqnodes::new).orElseGet(Selected::new);
  }

  /** Returns true if mqctl starts the nodes for the trial, and removes them afterwards. */
  default boolean isTemporary() {
    return !(this instanceof Selected || this instanceof OfJunit);
  }
}
