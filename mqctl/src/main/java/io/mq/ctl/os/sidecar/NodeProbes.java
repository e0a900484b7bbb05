package io.mq.ctl.os.sidecar;

import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ExternalCommand;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The fields {@code ready} and {@code leader} of a cluster file for one node, with the placeholders
 * replaced. Each is a port that must accept a connection, a URL that must answer with a status of
 * 2xx, or a command that must exit with 0.
 *
 * @param host to which a port belongs
 * @param leader empty if the system has no leader, or does not say which node it is
 * @param launcherWords how many words before a command only take it into a sandbox
 */
public record NodeProbes(String host, List<String> ready, List<String> leader, int launcherWords) {

  private static final int NETWORK_MILLIS = 700;

  /** Includes the start of an interpreter on a busy machine. */
  private static final long COMMAND_MILLIS = 3_000;

  private static final int MAX_PORT = 65_535;
  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
  private static final Pattern URL = Pattern.compile("(https?://[^/?]+)/?(.*)");

  boolean hasCommand() {
    return isCommand(ready) || isCommand(leader);
  }

  /** Returns true if a probe is a command, and neither a port nor a URL. */
  public static boolean isCommand(List<String> probe) {
    return probe.size() > 1
        || probe.stream().anyMatch(w -> !PORT.matcher(w).matches() && !URL.matcher(w).matches());
  }

  /**
   * Returns the role of the node. Without {@code leader}, all nodes that are ready lead, as in
   * systems without a leader.
   *
   * @throws IOException if the node is not ready
   */
  String role(Http http, Hosts hosts) throws IOException {
    try {
      require(ready, http, hosts);
    } catch (IOException e) {
      throw new IOException("not ready: " + e.getMessage(), e);
    }
    try {
      require(leader, http, hosts);
      return "LEADER";
    } catch (IOException e) {
      return "FOLLOWER";
    }
  }

  private void require(List<String> probe, Http http, Hosts hosts) throws IOException {
    if (probe.isEmpty()) {
      return;
    }
    Matcher url = URL.matcher(probe.getFirst());
    if (isCommand(probe)) {
      run(probe, hosts);
    } else if (url.matches()) {
      get(url, http);
    } else {
      connect(Integer.parseInt(probe.getFirst()), hosts);
    }
  }

  private static void get(Matcher url, Http http) throws IOException {
    int status;
    try {
      status =
          http.send(url.group(1), HttpRequest.of("GET", "/" + url.group(2)), NETWORK_MILLIS)
              .status();
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException(url.group() + ": " + e.getMessage(), e);
    }
    if (status / 100 != 2) {
      throw new IOException(url.group() + " answered " + status);
    }
  }

  private void connect(int port, Hosts hosts) throws IOException {
    if (port > MAX_PORT) {
      throw new IOException(port + " is not a port");
    }
    try (Socket socket = hosts.openSocket().socket()) {
      socket.connect(new InetSocketAddress(host, port), NETWORK_MILLIS);
    } catch (IOException e) {
      throw new IOException("port " + port + ": " + e.getMessage(), e);
    }
  }

  private void run(List<String> command, Hosts hosts) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(Redirect.DISCARD);
    builder.environment().put(SidecarConfig.CLIENT_VARIABLE, "mqctl");
    OptionalInt exitCode;
    try {
      exitCode =
          new ExternalCommand(builder)
              .startedBy(_ -> List.of(hosts.startProbe(builder)))
              .run(COMMAND_MILLIS)
              .exitCode();
    } catch (ClusterException e) {
      throw new IOException("interrupted", e);
    }
    String line = String.join(" ", command.subList(launcherWords, command.size()));
    if (exitCode.isEmpty()) {
      throw new IOException(line + " did not end within " + COMMAND_MILLIS + " ms");
    }
    if (exitCode.getAsInt() != 0) {
      throw new IOException(line + " exited with " + exitCode.getAsInt());
    }
  }
}
