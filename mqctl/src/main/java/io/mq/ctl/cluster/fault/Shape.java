package io.mq.ctl.cluster.fault;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/** A pattern of links that a network fault affects. The nodes get random places in it. */
public enum Shape {
  /** One node alone. */
  ISOLATE("isolate", 2, "isolated"),

  /** Two groups of about the same size. */
  HALVES("halves", 2, "cut into halves"),

  /** Every node reaches a majority, but no two nodes reach the same one. */
  MAJORITY_RING("majority-ring", 4, "connected to neighbors only"),

  /** Two groups that are connected only through one node, which reaches all others. */
  BRIDGE("bridge", 3, "the only connection between two halves"),

  /** A third of the nodes in one group, the rest in the other. */
  MINORITY_THIRD("minority-third", 3, "a third cut off"),

  /** Each direction of each link with a probability of one half. */
  RANDOM("random", 2, "a random set of links cut");

  private final String word;
  private final int minNodes;
  private final String effect;

  Shape(String word, int minNodes, String effect) {
    this.word = word;
    this.minNodes = minNodes;
    this.effect = effect;
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return word;
  }

  /** Returns what happens to the nodes, for people. */
  public String effect() {
    return effect;
  }

  /**
   * Returns the affected links.
   *
   * @param center the isolated nodes or the bridge; empty to choose at random
   * @throws ClusterException if the cluster is too small
   */
  public SortedSet<Link> links(List<NodeId> center, List<NodeId> nodes, RandomGenerator random) {
    if (nodes.size() < minNodes) {
      throw ClusterException.usage(
          word + " needs at least " + minNodes + " nodes; the cluster has " + nodes.size() + ".");
    }
    int size = nodes.size();
    return switch (this) {
      case ISOLATE ->
          Link.between(
              center.isEmpty() ? List.of(nodes.get(random.nextInt(size))) : center, nodes, true);
      case HALVES -> split(shuffled(nodes, random), size / 2, size / 2);
      case MAJORITY_RING -> majorityRing(shuffled(nodes, random));
      case BRIDGE -> {
        List<NodeId> order = shuffled(nodes, random);
        if (!center.isEmpty()) {
          order.remove(center.getFirst());
          order.add(size / 2, center.getFirst());
        }
        yield split(order, size / 2, size / 2 + 1);
      }
      case MINORITY_THIRD -> split(shuffled(nodes, random), size / 3, size / 3);
      case RANDOM -> {
        SortedSet<Link> links = Link.between(nodes, nodes, true);
        links.removeIf(_ -> random.nextBoolean());
        yield links;
      }
    };
  }

  /**
   * Returns the links between the nodes in front of {@code end} and those from {@code start} on.
   */
  private static SortedSet<Link> split(List<NodeId> nodes, int end, int start) {
    return Link.between(nodes.subList(0, end), nodes.subList(start, nodes.size()), true);
  }

  /** Each node reaches only its neighbours in the ring. */
  private static SortedSet<Link> majorityRing(List<NodeId> ring) {
    int size = ring.size();
    int reach = (size / 2 + 1) / 2;
    TreeSet<Link> links = new TreeSet<>();
    for (int i = 0; i < size; i++) {
      for (int step = reach + 1; step < size - reach; step++) {
        links.add(new Link(ring.get(i), ring.get((i + step) % size)));
      }
    }
    return links;
  }

  private static List<NodeId> shuffled(List<NodeId> nodes, RandomGenerator random) {
    List<NodeId> shuffled = new ArrayList<>(nodes);
    Collections.shuffle(shuffled, Random.from(random));
    return shuffled;
  }
}
