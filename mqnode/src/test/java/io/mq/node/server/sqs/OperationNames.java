package io.mq.node.server.sqs;

import java.util.Set;

/** The table of operations, for the tests of other packages. */
public final class OperationNames {

  private OperationNames() {}

  /** Returns the names of all operations. */
  public static Set<String> all() {
    return new Operations(null, null, null, null).names();
  }
}
