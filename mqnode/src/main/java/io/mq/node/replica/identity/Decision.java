package io.mq.node.replica.identity;

/** What {@link Standing} has decided about this node. {@link Admission#record} stores it. */
public sealed interface Decision {

  /** Returns the line for the log. */
  String describe();

  /**
   * This node's new directory counts from now on.
   *
   * @param isFounder it votes in the first election, instead of getting the log from a leader
   */
  record Joined(boolean isFounder) implements Decision {
    @Override
    public String describe() {
      return "joined: this data directory counts from now on";
    }
  }

  /**
   * This node has voted or followed a leader for the first time since its start, or has learned
   * more of its founding.
   */
  record Admitted(Founding founding) implements Decision {
    @Override
    public String describe() {
      return founding.id() == 0 ? "admitted" : "admitted to founding " + founding.describeId();
    }
  }

  /** This node lacks the directory with which it joined, and must stop for good. */
  record Refused(String reason) implements Decision {
    @Override
    public String describe() {
      return reason;
    }
  }
}
