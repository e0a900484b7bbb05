package io.mq.junit;

import java.util.Map;

/** One operation of a workload. The manual lists all of them under "The client protocol". */
public final class Request {

  private final Node node;
  private final Map<String, Object> fields;

  Request(Node node, Map<String, Object> fields) {
    this.node = node;
    this.fields = fields;
  }

  /** Returns the node that the client must ask. */
  public Node node() {
    return node;
  }

  /** Returns the operation, such as {@code read}, {@code write} or {@code cas}. */
  public String type() {
    return (String) get("type");
  }

  /** Returns the name of the register, set, lock, topic or table. */
  public String key() {
    return (String) get("key");
  }

  /**
   * Returns an argument, such as {@code value} of a write: a {@code Long}, a {@code String}, or a
   * {@code List} or {@code Map} of them.
   *
   * @throws AssertionError if the request has no such field. This fails the test, whereas an
   *     exception would only make the outcome of the operation unknown
   */
  public Object get(String field) {
    if (!fields.containsKey(field)) {
      throw new AssertionError("the request " + this + " has no field \"" + field + "\".");
    }
    return fields.get(field);
  }

  @Override
  public String toString() {
    return Json.write(fields);
  }
}
