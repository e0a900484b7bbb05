package io.mq.junit;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A node of a cluster, with the address at which this JVM reaches it. */
public final class Node {

  private final String name;
  private final String host;
  private final Long port;
  private final String url;
  private final Map<String, Object> published;

  /** Reads the description that mqctl has sent. */
  Node(Map<String, Object> fields) {
    name = (String) fields.get("name");
    host = (String) fields.get("host");
    port = (Long) fields.get("port");
    url = (String) fields.get("url");
    published = Json.object(fields.get("published"));
  }

  /** Reads the nodes of an answer of mqctl. */
  static List<Node> all(Map<String, Object> answer) {
    return Json.list(answer.get("nodes")).stream().map(Json::object).map(Node::new).toList();
  }

  /** Returns its name, such as {@code n1}. */
  public String name() {
    return name;
  }

  /** Returns the host at which it serves clients. */
  public String host() {
    return host;
  }

  /**
   * Returns the port at which it serves clients: the one that leads to its {@code {port}}. If a
   * node in the sandbox does not use that, it is the one that leads to its lowest published port.
   *
   * @throws MqException if the node is in the sandbox and has no published port
   */
  public int port() {
    requireReachable();
    return port.intValue();
  }

  private void requireReachable() {
    if (port == null) {
      throw new MqException(
          name + " has no published port; add the field port or publish to the cluster file.");
    }
  }

  /**
   * Returns the port of {@link #host} that leads to a port of a node in the sandbox.
   *
   * @throws MqException if the cluster file does not publish that port
   */
  public int port(int portInSandbox) {
    if (published.get(Integer.toString(portInSandbox)) instanceof Long outside) {
      return outside.intValue();
    }
    throw new MqException(
        "port %d of %s is not published; add it to the field publish of the cluster file."
            .formatted(portInSandbox, name));
  }

  /** Returns a URL such as {@code http://127.0.0.1:27042}, without a slash at the end. */
  public String url() {
    requireReachable();
    return url;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Node node && name.equals(node.name) && Objects.equals(url, node.url);
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  /** Returns its name. */
  @Override
  public String toString() {
    return name;
  }
}
