package io.mq.ctl.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Three mqnodes that the tests of one JVM use in turns, because starting nodes costs more than most
 * tests. Each test finds all nodes running, with a leader and without faults or topics. A test that
 * changes the members or damages a disk needs a cluster of its own, and so does a concurrent one.
 * One that needs no process is cheaper with {@link Tool#embedded}.
 */
final class SharedCluster implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {

  /**
   * Load causes no election with these timeouts. A killed leader is still replaced at once, because
   * its connections close; one that is paused or cut off is replaced after some seconds.
   */
  private static final String SETTINGS = "name: default\nnodes: 3\n" + Timings.patient(3_000);

  /** Outlives the classes. JUnit closes it after the last one. */
  private static final class Nodes implements AutoCloseable {
    private Tool mqctl;

    @Override
    public void close() throws IOException {
      if (mqctl != null) {
        Tool used = mqctl;
        mqctl = null;
        used.close();
      }
    }
  }

  private Nodes nodes;
  private Thread user;

  @Override
  public synchronized void beforeAll(ExtensionContext tests) {
    nodes =
        tests
            .getRoot()
            .getStore(ExtensionContext.Namespace.GLOBAL)
            .getOrComputeIfAbsent(Nodes.class, _ -> new Nodes(), Nodes.class);
  }

  /** Returns the tool of the cluster, which is named "default". Call it once in a test. */
  synchronized Tool take() throws IOException {
    user = Thread.currentThread();
    if (nodes.mqctl == null) {
      nodes.mqctl = new Tool();
      Path file = Files.writeString(nodes.mqctl.state().resolve("shared.yaml"), SETTINGS);
      nodes.mqctl.run("cluster up -f " + file).done();
      return nodes.mqctl;
    }
    Tool mqctl = nodes.mqctl;
    // In this order, because resume fails if a test has left no node alive.
    for (String step : new String[] {"start all", "resume all", "heal", "wait leader 2m"}) {
      mqctl.run(step).done();
    }
    for (String row : mqctl.run("topic list -o tsv --timeout 2m").done().lines().skip(1).toList()) {
      mqctl.run("topic delete --timeout 2m " + row.split("\t")[0]).done();
    }
    return mqctl;
  }

  /** Discards the cluster of a test that failed, so that the next does not fail for its sake. */
  @Override
  public synchronized void afterEach(ExtensionContext test) throws IOException {
    if (Thread.currentThread().equals(user)) {
      user = null;
      if (test.getExecutionException().isPresent()) {
        nodes.close();
      }
    }
  }

  /** Idle nodes would use more processor time until the next class than their start has. */
  @Override
  public synchronized void afterAll(ExtensionContext tests) {
    if (nodes.mqctl != null) {
      nodes.mqctl.run("start all").done();
      nodes.mqctl.run("pause all").done();
    }
  }
}
