package io.mq.node.sim.plan;

import java.util.Locale;

/** A kind of fault. Each kind has its own random generator. */
public enum FaultKind {
  /** Messages from and to a node are delayed for a while. */
  DELAY,
  /** Messages between nodes are lost. */
  LOSS,
  /** Messages between nodes are duplicated. */
  DUPLICATION,
  /** Messages between nodes are reordered. */
  REORDERING,
  /** The nodes are partitioned into two groups. */
  PARTITION,
  /** Some links work in one direction only (lesson 8). */
  ONE_WAY_CUT,
  /** A link or snapshot connection is reset and loses the messages in flight. */
  LINK_RESET,
  /** A process is killed; its disk keeps everything that was written. */
  KILL,
  /** A machine loses power; its disk keeps what was forced and a random part of the rest. */
  POWER_LOSS,
  /** A machine loses power during a disk operation. */
  CRASH_IN_DISK_OPERATION,
  /** Several nodes, often all, crash at once (lesson 11). */
  RESTART_SEVERAL,
  /** A bit flips in any file, whether or not it is ever read again (lesson 16). */
  BIT_ROT,
  /** A file is cut at any offset (lesson 17). */
  CUT_FILE,
  /** A file is deleted (lesson 25). */
  DELETED_FILE,
  /** Forces take up to hundreds of milliseconds. */
  SLOW_DISK,
  /** A disk stalls for seconds (lesson 9). */
  HUNG_DISK,
  /** A force fails and its data is lost (lesson 14). */
  FAILING_FORCE,
  /** A disk is full. */
  FULL_DISK,
  /** Clocks run at different speeds. */
  CLOCK_DRIFT,
  /** A process is frozen for up to seconds. */
  STALL,
  /** Client requests or replies are lost or delayed. */
  CLIENT_LOSS,
  /** An operator transfers leadership. */
  TRANSFER,
  /** An operator adds, promotes and removes members. */
  MEMBER_CHANGE,
  /** The nodes begin with an older version and are upgraded one by one. */
  UPGRADE,
  /** Nodes start on empty disks, and are started again whenever they exit (lesson 26). */
  LOST_DISK,
  /** A node starts on an old copy of its disk. */
  OLD_COPY,
  /** A node starts on a copy of another node's disk. */
  OTHER_DISK,
  /** A careless operator founds and runs clusters on servers, after the rest of the run. */
  OPERATOR;

  /** Returns true if a node starts on a disk that is not its own. */
  boolean swapsDisk() {
    return this == LOST_DISK || this == OLD_COPY || this == OTHER_DISK;
  }

  /**
   * Finds a kind by name.
   *
   * @throws IllegalArgumentException if the name is unknown
   */
  public static FaultKind of(String name) {
    return Names.find(values(), FaultKind::describe, name);
  }

  /** Returns the name on the command line, such as {@code bit-rot}. */
  public String describe() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
