package io.mq.ctl.e2e;

import java.io.IOException;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Three mqnodes that the tests of a class use in turns, because starting nodes costs more than most
 * tests. Each test finds all nodes running, with a leader and without faults or topics. A test that
 * changes the members or damages a disk needs a cluster of its own, and so does a concurrent one.
 */
final class SharedCluster implements AfterEachCallback, AfterAllCallback {

  private Tool mqctl;
  private Thread user;

  /** Returns the tool of the cluster, which is named "default". Call it once in a test. */
  synchronized Tool take() throws IOException {
    user = Thread.currentThread();
    if (mqctl == null) {
      mqctl = new Tool();
      mqctl.run("cluster up -n 3").done();
      return mqctl;
    }
    for (String step : new String[] {"resume all", "start all", "heal", "wait leader"}) {
      mqctl.run(step).done();
    }
    for (String row : mqctl.run("topic list -o tsv").done().lines().skip(1).toList()) {
      mqctl.run("topic delete " + row.split("\t")[0]).done();
    }
    return mqctl;
  }

  /** Discards the cluster of a test that failed, so that the next does not fail for its sake. */
  @Override
  public synchronized void afterEach(ExtensionContext test) throws IOException {
    if (Thread.currentThread().equals(user)) {
      user = null;
      if (test.getExecutionException().isPresent()) {
        afterAll(test);
      }
    }
  }

  @Override
  public synchronized void afterAll(ExtensionContext tests) throws IOException {
    if (mqctl != null) {
      Tool used = mqctl;
      mqctl = null;
      used.close();
    }
  }
}
