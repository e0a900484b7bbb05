package io.mq.node.main;

import io.mq.node.replica.identity.Bootstrap;
import io.mq.shared.config.NodeAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Runs nodes as processes and, like systemd, starts again whatever has exited. */
final class Supervisor implements AutoCloseable {

  private final Path folder;
  private final Bootstrap bootstrap;
  private final Map<Integer, Process> enabled = new TreeMap<>();
  private final Map<Integer, Integer> restarts = new TreeMap<>();

  Supervisor(Path folder, List<NodeAddress> addresses, Bootstrap bootstrap) throws IOException {
    this.folder = folder;
    this.bootstrap = bootstrap;
    Files.writeString(
        folder.resolve("config.json"),
        addresses.stream()
            .map(at ->
                "{\"ip\":\"127.0.0.1\",\"port\":%d,\"internal_port\":%d}"
                    .formatted(at.port(), at.internalPort()))
            .collect(Collectors.joining(",", "{\"cluster_id\":\"c\",\"addresses\":[", "]}")));
  }

  void start(int node) {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xmx256m",
            "-cp",
            System.getProperty("java.class.path"),
            MqNode.class.getName(),
            "config.json",
            String.valueOf(node - 1),
            "--data",
            data(node).toString());
    builder.environment().put(MqNode.SECRET_VARIABLE, "secret");
    builder.environment().put(MqNode.BOOTSTRAP_VARIABLE, bootstrap.name());
    builder.directory(folder.toFile()).redirectErrorStream(true);
    try {
      enabled.put(
          node,
          builder.redirectOutput(ProcessBuilder.Redirect.appendTo(logFile(node).toFile())).start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts the nodes again that have exited. */
  void supervise() {
    for (int node : List.copyOf(enabled.keySet())) {
      if (!enabled.get(node).isAlive()) {
        restarts.merge(node, 1, Integer::sum);
        start(node);
      }
    }
  }

  int restarts(int node) {
    return restarts.getOrDefault(node, 0);
  }

  /** Kills a node, which stays down, and empties its log. */
  void kill(int node) throws IOException {
    enabled.remove(node).destroyForcibly().onExit().join();
    Files.writeString(logFile(node), "");
  }

  Path data(int node) {
    return folder.resolve("data" + node);
  }

  String log(int node) throws IOException {
    return Files.readString(logFile(node));
  }

  private Path logFile(int node) {
    return folder.resolve("log" + node);
  }

  @Override
  public void close() {
    enabled.values().forEach(process -> process.destroyForcibly().onExit().join());
  }
}
