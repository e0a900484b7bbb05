package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.ClusterAccess.Tls;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.TlsFolder;
import io.mq.ctl.os.process.LocalProcess;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.config.NodeConfigReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * An mqnode process, as {@code /proc} shows it.
 *
 * @param arguments those after the jar: {@code CONFIG.json INDEX} and options
 */
public record RunningNode(ProcessIdentity process, List<String> arguments) {

  private static final List<String> OPTIONS_WITH_VALUE =
      List.of(
          "--data",
          "--initial",
          "--restore",
          "--tls-cert",
          "--tls-key",
          "--tls-ca",
          "--users",
          "--metrics-port",
          "--metrics-topics");

  /** Returns the node with this pid; empty if the process is anything else. */
  static Optional<RunningNode> of(ProcessHandle handle) {
    try {
      List<String> words = read(handle.pid(), "cmdline");
      for (int i = 1; i < words.size(); i++) {
        if (words.get(i).endsWith("/mqnode.jar") && words.get(i - 1).equals("-jar")) {
          List<String> arguments = words.subList(i + 1, words.size());
          return LocalProcess.of(handle)
              .map(process -> new RunningNode(process.identity(), arguments))
              .filter(
                  node ->
                      node.parameters().size() == 2
                          && node.parameters().get(1).matches("[0-9]{1,9}"));
        }
      }
    } catch (IOException e) {
      // It has ended.
    }
    return Optional.empty();
  }

  private static List<String> read(long pid, String file) throws IOException {
    byte[] bytes = Files.readAllBytes(Path.of("/proc", Long.toString(pid), file));
    return List.of(new String(bytes, StandardCharsets.UTF_8).split("\0"));
  }

  private List<String> parameters() {
    return IntStream.range(0, arguments.size())
        .filter(i -> !arguments.get(i).startsWith("--"))
        .filter(i -> i == 0 || !OPTIONS_WITH_VALUE.contains(arguments.get(i - 1)))
        .mapToObj(arguments::get)
        .toList();
  }

  /** Returns true if mqctl has started the node for this cluster. */
  public boolean belongsTo(ClusterFolder cluster) {
    return Path.of(parameters().getFirst()).startsWith(cluster.path());
  }

  /** Returns how the node uses TLS. */
  public Tls tls() {
    if (arguments.stream().noneMatch(word -> word.startsWith(TlsFolder.CERT_OPTION))) {
      return Tls.OFF;
    }
    if (arguments.contains(TlsFolder.OPTIONAL_OPTION)) {
      return Tls.OPTIONAL;
    }
    return arguments.contains(TlsFolder.MUTUAL_OPTION) ? Tls.MUTUAL : Tls.REQUIRED;
  }

  public NodeConfig config() throws IOException, ConfigException {
    return new NodeConfigReader(_ -> {})
        .read(resolve(parameters().get(0)), Integer.parseInt(parameters().get(1)));
  }

  public Path data() throws IOException, ConfigException {
    Optional<String> data = option("--data");
    if (data.isPresent()) {
      return resolve(data.get());
    }
    NodeAddress address = config().selfAddress();
    return resolve("mqnode-" + address.ip() + "-" + address.port());
  }

  /** Returns the node's file of users. Symbolic links stay, because they may be swapped. */
  public Optional<Path> users() throws IOException {
    Optional<Path> file = option("--users").map(Path::of);
    return file.isEmpty() || file.get().isAbsolute()
        ? file
        : Optional.of(resolve(".").resolve(file.get()));
  }

  private Optional<String> option(String name) {
    for (int i = 0; i < arguments.size(); i++) {
      String[] option = arguments.get(i).split("=", 2);
      if (option[0].equals(name)) {
        return Optional.of(option.length == 2 ? option[1] : arguments.get(i + 1));
      }
    }
    return Optional.empty();
  }

  private Path resolve(String path) throws IOException {
    return Path.of("/proc", Long.toString(process.pid()), "cwd").resolve(path).toRealPath();
  }

  /** Returns a variable with which the node was started. */
  public Optional<String> variable(String name) throws IOException {
    return read(process.pid(), "environ").stream()
        .filter(pair -> pair.startsWith(name + "="))
        .map(pair -> pair.substring(name.length() + 1))
        .filter(value -> !value.isBlank())
        .findFirst();
  }
}
