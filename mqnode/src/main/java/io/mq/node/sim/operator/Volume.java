package io.mq.node.sim.operator;

import io.mq.node.sim.machine.SimDisk;

/** A disk of a simulated server, with what the simulator knows of it and the nodes do not. */
final class Volume {

  final SimDisk disk;

  /** It belongs to an earlier cluster of this name, or has founded a second one. */
  boolean isOfOtherCluster;

  /** It is of another cluster because a boot script gave the order to found one. */
  boolean isOfOrderedCluster;

  /** A node has recorded on it that it counts. */
  boolean hasJoined;

  /** It has the id of its founding. */
  boolean hasId;

  /** The number of voters in the last configuration of a node on it. */
  int voters;

  /** That number when the node last gave way to another founding. */
  int votersWhenDisplaced;

  Volume(SimDisk disk) {
    this.disk = disk;
  }

  Volume copy() {
    Volume copy = new Volume(disk.copy());
    copy.hasJoined = hasJoined;
    copy.voters = voters;
    return copy;
  }
}
