package io.mq.ctl.checker.workload;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/** The neighbors that are suggested to the nodes of a broadcast, as in Maelstrom. */
public enum Topology {
  GRID,
  LINE,
  TOTAL,
  TREE,
  TREE2,
  TREE3,
  TREE4;

  static Topology named(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT));
  }

  Map<String, List<String>> neighbors(List<String> nodes) {
    Map<String, List<String>> neighbors = new LinkedHashMap<>();
    for (int i = 0; i < nodes.size(); i++) {
      neighbors.put(
          nodes.get(i),
          around(i, nodes.size())
              .filter(other -> other >= 0 && other < nodes.size())
              .mapToObj(nodes::get)
              .toList());
    }
    return neighbors;
  }

  /** Returns the numbers of a node's neighbors, and some that no node has. */
  private IntStream around(int node, int size) {
    return switch (this) {
      case GRID -> {
        int width = (int) Math.ceil(Math.sqrt(size));
        int left = node % width == 0 ? -1 : node - 1;
        int right = node % width == width - 1 ? -1 : node + 1;
        yield IntStream.of(node + width, node - width, right, left);
      }
      case LINE -> IntStream.of(node - 1, node + 1);
      case TOTAL -> IntStream.range(0, size).filter(other -> other != node);
      case TREE, TREE2 -> parentAndChildren(node, 2);
      case TREE3 -> parentAndChildren(node, 3);
      case TREE4 -> parentAndChildren(node, 4);
    };
  }

  private static IntStream parentAndChildren(int node, int children) {
    return IntStream.concat(
        IntStream.of(Math.floorDiv(node - 1, children)),
        IntStream.rangeClosed(node * children + 1, node * children + children));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
