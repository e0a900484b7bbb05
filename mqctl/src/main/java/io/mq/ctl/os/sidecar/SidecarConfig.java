package io.mq.ctl.os.sidecar;

import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of the {@link Sidecar}.
 *
 * @param token with which mqctl authenticates
 * @param controlPort of the {@link ControlServer}, on the loopback address
 * @param client the command of the {@link ClientProgram} that tells the nodes' status; empty if
 *     they speak the RRMQ API or have probes
 * @param noNetworkFaults why network faults are impossible, or null
 */
public record SidecarConfig(
    String token,
    int controlPort,
    List<Node> nodes,
    List<Link> links,
    List<String> client,
    String noNetworkFaults) {

  /** The environment variable that names a node. */
  public static final String NODE_VARIABLE = "MQ_NODE";

  /**
   * The environment variable by which proxies recognize a node's connections. The node's name would
   * not do, because other clusters on the machine have an n1, too.
   */
  public static final String NODE_URL_VARIABLE = "MQ_NODE_URL";

  /** The environment variable that marks a process as a client, which no network fault affects. */
  public static final String CLIENT_VARIABLE = "MQ_CLIENT";

  /**
   * A node.
   *
   * @param clientUrl of its client API
   * @param folder with its pid file, its log and its data; null if its processes are not needed
   * @param probes tell its status, if the cluster file has {@code ready}
   */
  public record Node(NodeId id, String clientUrl, String folder, Optional<NodeProbes> probes) {

    /** Creates a node without probes. */
    public Node(NodeId id, String clientUrl, String folder) {
      this(id, clientUrl, folder, Optional.empty());
    }

    /** Creates a node as its clients know it. */
    public Node(NodeId id, String clientUrl) {
      this(id, clientUrl, null);
    }
  }

  /**
   * A proxy from one node to another.
   *
   * @param from the same as {@code to} if all other nodes connect to this proxy
   * @param port on which the proxy listens at {@code host}
   * @param targetPort to which it connects at {@code host}
   */
  public record Link(NodeId from, NodeId to, int port, String host, int targetPort) {}

  /** Returns the JSON format. */
  public String write() {
    return Json.writePretty(Json.fields(this)) + "\n";
  }

  /**
   * Parses the JSON format.
   *
   * @throws IOException if the text is invalid
   */
  public static SidecarConfig parse(String text) throws IOException {
    return Json.parse(text).as(SidecarConfig.class);
  }
}
