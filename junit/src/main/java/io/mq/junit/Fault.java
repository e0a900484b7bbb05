package io.mq.junit;

import java.util.List;
import java.util.Map;

/** A fault that is in effect until it is closed. Faults may overlap, and end in any order. */
public final class Fault implements AutoCloseable {

  private final Session session;
  private final Object id;
  private final List<Node> nodes;

  Fault(Session session, Map<String, Object> answer) {
    this.session = session;
    this.id = answer.get("fault");
    this.nodes = Node.all(answer);
  }

  /** Returns the nodes that it has hit. For a partition, these are the nodes of the first group. */
  public List<Node> nodes() {
    return nodes;
  }

  /**
   * Ends the fault, and starts the nodes that it has stopped. If no other fault is active, waits
   * until they answer. Does nothing if the fault has ended already.
   *
   * @throws MqException if a node does not start again, or if a node or its traffic has escaped the
   *     fault
   */
  @Override
  public void close() {
    if (session.isOpen()) {
      session.ask(Map.of("type", "clear", "fault", id));
    }
  }
}
