package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.shared.id.NodeId;
import java.util.Optional;

/**
 * The saved state of a node.
 *
 * @param proxiedAdminUrl URL of the admin API of a node that runs another program; the sidecar
 *     serves it
 * @param overrides settings that differ from the rest of the cluster
 * @param joins whether the node was added to a running cluster
 * @param hasData whether the node has run before, so that it must not start without its data
 *     (lesson 26)
 * @param process the process that was started last, unless it was stopped
 * @param secure whether mqctl reaches the node with TLS; {@link ClusterState} sets it
 */
public record NodeRecord(
    NodeId id,
    String ip,
    int port,
    int internalPort,
    Optional<String> proxiedAdminUrl,
    NodeOverrides overrides,
    boolean joins,
    boolean hasData,
    Optional<ProcessIdentity> process,
    boolean secure) {

  /** Creates one of the first nodes of a cluster, which has not run yet. */
  public NodeRecord(
      NodeId id,
      String ip,
      int port,
      int internalPort,
      Optional<String> proxiedAdminUrl,
      NodeOverrides overrides,
      Optional<ProcessIdentity> process) {
    this(id, ip, port, internalPort, proxiedAdminUrl, overrides, false, false, process, false);
  }

  /** Creates an mqnode with the default settings. */
  public NodeRecord(
      NodeId id, String ip, int port, int internalPort, Optional<ProcessIdentity> process) {
    this(id, ip, port, internalPort, Optional.empty(), NodeOverrides.NONE, process);
  }

  /** Creates a node that joins a running cluster. */
  public static NodeRecord joining(
      NodeId id, String ip, int port, int internalPort, NodeOverrides overrides) {
    return new NodeRecord(
        id,
        ip,
        port,
        internalPort,
        Optional.empty(),
        overrides,
        true,
        false,
        Optional.empty(),
        false);
  }

  public Optional<Integer> chosenPort() {
    return port == 0 ? Optional.empty() : Optional.of(port);
  }

  public Optional<Integer> chosenInternalPort() {
    return internalPort == 0 ? Optional.empty() : Optional.of(internalPort);
  }

  /** Returns the URL of the client API, without a trailing slash. */
  public String clientUrl() {
    return scheme() + host() + ":" + port;
  }

  /** Returns the address at which this machine reaches the node, which may listen on all. */
  public String host() {
    return switch (ip) {
      case "0.0.0.0" -> "127.0.0.1";
      case "[::]" -> "[::1]";
      default -> ip;
    };
  }

  /** Returns the URL of the admin API, without a trailing slash. */
  public String adminUrl() {
    return proxiedAdminUrl.orElse(scheme() + ip + ":" + internalPort);
  }

  String scheme() {
    return secure ? "https://" : "http://";
  }

  /** Returns a copy with other URLs. */
  public NodeRecord withSecure(boolean other) {
    return new NodeRecord(
        id, ip, port, internalPort, proxiedAdminUrl, overrides, joins, hasData, process, other);
  }

  /** Returns true if the node serves the admin API itself, and not the sidecar on its behalf. */
  public boolean servesAdminApi() {
    return proxiedAdminUrl.isEmpty();
  }

  /** Returns a copy with another process. */
  public NodeRecord with(Optional<ProcessIdentity> other) {
    return new NodeRecord(
        id, ip, port, internalPort, proxiedAdminUrl, overrides, joins, hasData, other, secure);
  }

  public NodeRecord withData() {
    return new NodeRecord(
        id, ip, port, internalPort, proxiedAdminUrl, overrides, joins, true, process, secure);
  }
}
