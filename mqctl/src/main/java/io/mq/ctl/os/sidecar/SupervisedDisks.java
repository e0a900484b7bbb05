package io.mq.ctl.os.sidecar;

import io.mq.ctl.os.disk.Supervisor;
import io.mq.ctl.os.disk.Supervisor.Job;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The supervisors of a cluster that asks for disk or clock faults. They live in the sidecar, and so
 * outlive both the nodes and the command that started them. Thread-safe.
 */
final class SupervisedDisks implements AutoCloseable {

  private final Map<NodeId, Path> folders = new TreeMap<>();
  private final Map<NodeId, Supervisor> supervisors = new TreeMap<>();
  private final Hosts hosts;
  private final FaultTables faults;
  private final BiConsumer<NodeId, String> log;

  SupervisedDisks(
      List<SidecarConfig.Node> nodes,
      Hosts hosts,
      FaultTables faults,
      BiConsumer<NodeId, String> log) {
    nodes.stream()
        .filter(node -> node.folder() != null)
        .forEach(node -> folders.put(node.id(), Path.of(node.folder())));
    this.hosts = hosts;
    this.faults = faults;
    this.log = log;
  }

  /** Starts a node as its {@link NodeStart} says, and returns its pid. */
  synchronized long start(NodeId node) throws IOException {
    Path file = folders.get(node).resolve(NodeStart.FILE);
    NodeStart start = Json.parse(Files.readString(file)).as(NodeStart.class);
    Files.delete(file);
    if (!start.jobs().isEmpty() && !supervisors.containsKey(node)) {
      supervisors.put(
          node,
          new Supervisor(
              Path.of(start.data()),
              start.jobs(),
              faults.of(node),
              line -> log.accept(node, line)));
      supervisors.get(node).offerPoints(faults.points(), node.toString());
    }
    ProcessBuilder builder =
        new ProcessBuilder(start.command())
            .directory(folders.get(node).toFile())
            .redirectInput(new File("/dev/null"))
            .redirectOutput(Redirect.appendTo(new File(start.log())))
            .redirectErrorStream(true);
    builder.environment().clear();
    for (String variable : start.environment()) {
      String[] parts = variable.split("=", 2);
      builder.environment().put(parts[0], parts[1]);
    }
    Optional<Supervisor> supervisor = Optional.ofNullable(supervisors.get(node));
    supervisor.ifPresent(each -> each.expectWritesIn(folders.get(node).getParent()));
    Process process = hosts.start(node, builder, supervisor.map(each -> each::start));
    reportEnd(process, file.resolveSibling(NodeStart.EXIT_FILE));
    return process.pid();
  }

  /** Opens the file now, so that the end of this process cannot pass for that of a later one. */
  private static void reportEnd(Process process, Path file) throws IOException {
    if (!Files.exists(file)) {
      return;
    }
    OutputStream out = Files.newOutputStream(file, StandardOpenOption.APPEND);
    Runnable report =
        () -> {
          try (out) {
            out.write((process.waitFor() + "\n").getBytes(StandardCharsets.US_ASCII));
          } catch (IOException | InterruptedException e) {
            // The node then counts as one that does not answer.
          }
        };
    Thread.ofVirtual().name("exit").start(report);
  }

  /**
   * Returns the supervisor of a node.
   *
   * @throws Refusal if the node was not started under one with that job
   */
  synchronized Supervisor of(NodeId node, Job job) throws Refusal {
    if (!supervisors.containsKey(node) || !supervisors.get(node).has(job)) {
      String part = job == Job.CLOCK ? "clock" : "disk";
      throw new Refusal(
          "faults of the %s need a cluster that was created with %s_faults: true in its file"
              .formatted(part, part));
    }
    return supervisors.get(node);
  }

  @Override
  public synchronized void close() throws IOException {
    for (Supervisor supervisor : supervisors.values()) {
      supervisor.close();
    }
  }
}
