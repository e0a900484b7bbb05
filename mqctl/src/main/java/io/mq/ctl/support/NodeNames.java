package io.mq.ctl.support;

import io.mq.shared.check.Sentence;
import io.mq.shared.id.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The names by which users know the nodes n1, n2 and so on, such as those of their services. */
public record NodeNames(Map<String, String> byNode) {

  public static final NodeNames NONE = new NodeNames(Map.of());

  /** Takes the name of each node that has one, by its id. */
  public NodeNames {
    byNode = Map.copyOf(byNode);
  }

  /** Returns the name of a node, or its id if it has none. */
  public String name(String node) {
    return byNode.getOrDefault(node, node);
  }

  /** Returns a sentence with the names of its nodes. */
  public String render(Sentence sentence) {
    return sentence.render(
        part -> part.kind() == Sentence.Kind.NODE ? name(part.text()) : part.text());
  }

  /** Returns the ids as texts. */
  public static List<String> ids(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::toString).toList();
  }

  /** Returns the ids, such as {@code n1, n2}, with a separator between them. */
  public static String join(String separator, Collection<NodeId> nodes) {
    return String.join(separator, ids(nodes));
  }
}
