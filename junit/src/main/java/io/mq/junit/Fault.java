package io.mq.junit;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A fault that is in effect until it is closed. Faults may overlap, and end in any order. */
public final class Fault implements AutoCloseable {

  private final Session session;
  private final Object id;
  private volatile List<Node> nodes;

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
   * Waits until a fault of {@link MqCluster#injectBefore} has struck, and returns its node.
   *
   * @throws MqException if its point has not come in time
   */
  public Node await(Duration timeout) {
    nodes =
        Node.all(session.ask(Map.of("type", "await", "fault", id, "millis", timeout.toMillis())));
    return nodes.get(0);
  }

  /**
   * Ends the fault, and starts the nodes that it has stopped. If no other fault is active, waits
   * until they answer. Does nothing if the fault has ended already.
   *
   * @throws MqException if a node does not start again, if a node or its traffic has escaped the
   *     fault, or if its point never came
   */
  @Override
  public void close() {
    if (session.isOpen()) {
      session.ask(Map.of("type", "clear", "fault", id));
    }
  }
}
