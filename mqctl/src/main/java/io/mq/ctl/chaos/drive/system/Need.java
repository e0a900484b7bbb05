package io.mq.ctl.chaos.drive.system;

/** Something that a fault needs from a cluster. A cluster {@link Offers} some of them. */
public enum Need {
  /** Stopping and starting nodes. */
  PROCESSES,

  /** Pausing and resuming nodes. */
  PAUSE,

  /** Control of the traffic between the nodes. */
  NETWORK,

  /** A network that can copy and reorder traffic. A proxy of a byte stream cannot. */
  PACKETS("it needs mqnode, or sandbox: true in the cluster file"),

  /** A network that tells ports apart, and also carries the traffic of the clients. */
  SANDBOX("it needs sandbox: true in the cluster file"),

  /** Nodes that have their data after a restart, so that any number of them may stop. */
  DATA("it needs keeps_data: true in the cluster file"),
  /** Nodes that know each other by name, so that one can change its address. */
  NAMES("it needs sandbox: true in the cluster file, and host names in the place of {ip}"),
  /** Nodes that are containers. */
  CONTAINERS("it needs a compose file"),
  /** Control of the writes and syncs of a running node. */
  DISKS(
      "it needs keeps_data: true in the cluster file, and either -f or a cluster that was created"
          + " with disk_faults: true"),

  /** A way to damage what a node stores. */
  DAMAGE(Need.DAMAGE_FIELD),

  /** Access to the files of a stopped node. */
  FILES(Need.DAMAGE_FIELD),

  /** Control of the clocks of a node. */
  CLOCKS("it needs either -f or a cluster that was created with clock_faults: true"),

  /** Deleting the data of a node and letting it rejoin; see {@link Members}. */
  WIPE(Need.MEMBERS_FIELD),

  /** Adding nodes and removing any of them; see {@link Members}. */
  MEMBERS(Need.MEMBERS_FIELD),

  /** Starting elections and transferring the leadership; see {@link SystemUnderTest.Admin}. */
  ELECTIONS;

  private static final String DAMAGE_FIELD =
      "it needs a cluster file with command, keeps_data: true and damage";

  private static final String MEMBERS_FIELD =
      "it needs a cluster file with keeps_data: true and members";

  private final String remedy;

  Need() {
    this("");
  }

  Need(String remedy) {
    this.remedy = remedy;
  }

  /** Returns true if its remedy includes that of another need. */
  boolean hasRemedyOf(Need other) {
    return (this == NAMES && other == SANDBOX) || (this == DISKS && other == DATA);
  }

  /** Returns how a cluster gets it, or an empty string if no setting provides it. */
  String remedy() {
    return remedy;
  }
}
