package io.mq.junit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A temporary cluster that a test can break.
 *
 * <pre>
 * &#64;RegisterExtension MqCluster cluster = MqCluster.fromFile("cluster.yaml");
 *
 * &#64;Test
 * void survives_the_loss_of_its_leader() {
 *   try (Fault crash = cluster.kill("leader")) {
 *     placeOrder(cluster.node("leader").url());
 *   }
 * }
 * </pre>
 *
 * <p>In an instance field, each test gets a new cluster. In a static field, the tests of the class
 * share one. Without JUnit, call {@link #start} and {@link #close}. The cluster is removed with all
 * its data even if this JVM is killed.
 *
 * <p>Nodes are named {@code n1}, {@code n2} and so on, or by their compose service. Methods also
 * take the selectors {@code leader}, {@code follower}, {@code followers}, {@code all}, {@code
 * random}, {@code minority} and {@code majority}, and wait up to a minute for a leader if they need
 * one. They throw an {@link MqException} if they fail, or if a fault hits no node. Thread-safe.
 */
public final class MqCluster
    implements AutoCloseable,
        BeforeAllCallback,
        AfterAllCallback,
        BeforeEachCallback,
        AfterEachCallback {

  private final Set<String> words;
  private final Map<String, String> environment = new HashMap<>();
  private volatile Mqctl mqctl;
  private Session session;
  private String name;

  /**
   * The ids of the tests and classes that use the cluster. It is removed when the last one ends.
   */
  private final Set<String> users = new HashSet<>();

  private MqCluster(String option) {
    words = new LinkedHashSet<>(List.of("session", option));
  }

  /** Describes a cluster of mqnode. */
  public static MqCluster mqnodes(int count) {
    return new MqCluster("--nodes=" + count);
  }

  /**
   * Describes the cluster of a cluster file or a compose file. A relative path starts at the
   * working directory, which Maven and Gradle set to the folder of the module.
   */
  public static MqCluster fromFile(String path) {
    return new MqCluster("--file=" + Path.of(path).toAbsolutePath());
  }

  /** Sets an environment variable for mqctl and the nodes. */
  public synchronized MqCluster withEnv(String name, String value) {
    requireNotStarted();
    environment.put(Objects.requireNonNull(name, "name"), Objects.requireNonNull(value, "value"));
    return this;
  }

  /**
   * Prepares the nodes for power losses and other faults of disks, like {@code disk_faults: true}
   * in the cluster file. mqnode does not need it.
   */
  public MqCluster withDiskFaults() {
    return with("--disk-faults");
  }

  /**
   * Prepares the nodes for faults of clocks, like {@code clock_faults: true} in the cluster file.
   * mqnode does not need it.
   */
  public MqCluster withClockFaults() {
    return with("--clock-faults");
  }

  private synchronized MqCluster with(String option) {
    requireNotStarted();
    words.add(option);
    return this;
  }

  private void requireNotStarted() {
    if (isRunning()) {
      throw new MqException("the cluster is running; change its settings before it starts.");
    }
  }

  private synchronized boolean isRunning() {
    return session != null && session.isOpen();
  }

  /** Starts the cluster unless it is running, and waits until it serves. */
  public synchronized MqCluster start() {
    if (!isRunning()) {
      mqctl = new Mqctl(environment);
      session = new Session(mqctl, List.copyOf(words));
      try {
        name = (String) session.ask(Map.of("type", "start")).get("cluster");
      } catch (MqException e) {
        session.close();
        throw e;
      }
    }
    return this;
  }

  synchronized Session session() {
    if (!isRunning()) {
      throw new MqException(
          "the cluster is not running; annotate its field with @RegisterExtension, or call"
              + " start().");
    }
    return session;
  }

  /** Returns the name by which other commands find it, as in {@code mqctl ui --cluster NAME}. */
  public synchronized String name() {
    session();
    return name;
  }

  /** Returns all nodes, whether they are running or not. */
  public List<Node> nodes() {
    return select("all");
  }

  /** Returns the node that has a name, or the only one that a selector matches now. */
  public Node node(String selector) {
    List<Node> nodes = select(selector);
    if (nodes.size() != 1) {
      throw new MqException("expected one node, but \"" + selector + "\" matches " + nodes + ".");
    }
    return nodes.get(0);
  }

  private List<Node> select(String selector) {
    return Node.all(session().ask(Map.of("type", "select", "nodes", selector)));
  }

  /** Kills nodes with SIGKILL. They start again when the fault ends. */
  public Fault kill(String... nodes) {
    return inject("kill", String.join(" ", nodes), Map.of());
  }

  /** Freezes nodes with SIGSTOP. */
  public Fault pause(String... nodes) {
    return inject("pause", String.join(" ", nodes), Map.of());
  }

  /** Splits the nodes into groups, such as {@code "n1 n2 | n3"} or {@code "leader | rest"}. */
  public Fault partition(String groups) {
    return inject("partition", groups, Map.of());
  }

  /**
   * Drops what some nodes send to others, but not what they receive. In the sandbox, either end may
   * be {@code client}, which includes this JVM.
   */
  public Fault block(String from, String to) {
    return fault(Map.of("type", "block", "from", from, "to", to));
  }

  /** Kills nodes and discards what they had not fsynced. They start again when the fault ends. */
  public Fault powerLoss(String... nodes) {
    return inject("power-loss", String.join(" ", nodes), Map.of());
  }

  /** Moves the clocks of nodes forward, or back if the distance is negative. */
  public Fault clockJump(Duration distance, String... nodes) {
    return inject("clock-jump", String.join(" ", nodes), Map.of("jumpMillis", distance.toMillis()));
  }

  /**
   * Injects any fault that a schedule can have: {@code inject("delay", "n1 n2",
   * Map.of("delayMillis", 200))}.
   */
  public Fault inject(String kind, String nodes, Map<String, ?> settings) {
    return fault(Map.of("type", "inject", "kind", kind, "nodes", nodes, "settings", settings));
  }

  /**
   * Has a fault strike the first of some nodes that reaches a point, before it can go on: {@code
   * injectBefore("sync *.log", "kill", "all")}. Returns at once; see {@link Fault#await}.
   */
  public Fault injectBefore(String point, String kind, String nodes) {
    return injectBefore(point, kind, nodes, Map.of());
  }

  /** Does the same for a fault with settings. */
  public Fault injectBefore(String point, String kind, String nodes, Map<String, ?> settings) {
    return fault(
        Map.of("type", "arm", "point", point, "kind", kind, "nodes", nodes, "settings", settings));
  }

  private Fault fault(Map<String, Object> request) {
    Session open = session();
    return new Fault(open, open.ask(request));
  }

  /** Prepares a run of a built-in workload, such as {@code lin-kv}, on this cluster. */
  public Workload workload(String name) {
    return new Workload(this, Objects.requireNonNull(name, "name"));
  }

  /**
   * Runs any command of mqctl on this cluster, such as {@code "logs", "n1"}.
   *
   * @return its standard output
   * @throws MqException unless its exit code is 0
   */
  public String mqctl(String... words) {
    String cluster = name();
    return mqctl.run(cluster, List.of(words));
  }

  /** Stops the nodes and deletes their data, unless that has happened already. */
  @Override
  public synchronized void close() {
    String problem = isRunning() ? session.close() : null;
    if (problem != null) {
      throw new MqException(
          "cluster %s may still exist; remove it with mqctl cluster down --purge --cluster %s. %s"
              .formatted(name, name, problem));
    }
  }

  /** Returns the folder for reports and logs: one that the build tool ignores and cleans. */
  static Path outputFolder() {
    boolean isGradle =
        Files.exists(Path.of("build.gradle")) || Files.exists(Path.of("build.gradle.kts"));
    return Path.of(isGradle ? "build" : "target", "mq").toAbsolutePath();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    beforeEach(context);
  }

  @Override
  public synchronized void beforeEach(ExtensionContext context) {
    users.add(context.getUniqueId());
    start();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    try {
      if (context.getExecutionException().isPresent() && isRunning()) {
        keepLogs(context);
      }
    } finally {
      afterAll(context);
    }
  }

  @Override
  public synchronized void afterAll(ExtensionContext context) {
    if (users.remove(context.getUniqueId()) && users.isEmpty()) {
      close();
    }
  }

  /** Saves the logs of the nodes after a failed test, since they are removed with the cluster. */
  private void keepLogs(ExtensionContext context) {
    Map<String, Object> answer =
        session().ask(Map.of("type", "keep-logs", "folder", outputFolder().toString()));
    System.err.println(
        context.getDisplayName()
            + " has failed. The logs of the nodes are in "
            + answer.get("logs"));
  }
}
