package io.mq.ctl.cluster;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.ctl.cluster.host.FreePorts;
import io.mq.ctl.cluster.host.Inside;
import io.mq.ctl.cluster.state.ClusterAccess;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.NodeSetup;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.cluster.state.ProgramState.Proxy;
import io.mq.ctl.os.sandbox.net.Addresses;
import io.mq.shared.id.NodeId;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Chooses the ports, the id and the secrets of new clusters. */
public final class NewCluster {

  private static final int SECRET_BYTES = 24;
  private static final int ID_BYTES = 6;

  private final SecureRandom random = new SecureRandom();
  private final StateHome home;

  public NewCluster(StateHome home) {
    this.home = home;
  }

  /** Returns a cluster without secrets and proxies, and with port 0 where the file sets none. */
  static ClusterState draft(String name, ClusterFile file) {
    Optional<ProgramState> program =
        file.program().map(each -> new ProgramState(each, 0, List.of(), Optional.empty()));
    return state(name, "", "", "", file, program, () -> 0);
  }

  public ClusterState create(String name, ClusterFile file) {
    Set<Integer> taken = pinned(home);
    file.description().find(Fields.SHARED_PORT).ifPresent(taken::add);
    Set<String> ips = new TreeSet<>(Set.of(ProgramState.CONTROL_IP));
    for (ClusterFile.Node node : isSandboxed(file) ? List.<ClusterFile.Node>of() : file.nodes()) {
      node.port().ifPresent(taken::add);
      node.internalPort().ifPresent(taken::add);
      ips.add(node.ip());
    }
    int sidecarPorts =
        file.program().map(each -> 1 + program(each, file, () -> 0).proxies().size()).orElse(0);
    int count = 1 + 2 * file.nodes().size() + sidecarPorts;
    Iterator<Integer> free = FreePorts.find(count, ips, taken).iterator();
    Optional<ProgramState> program = file.program().map(each -> program(each, file, free::next));
    String id = name + "-" + hex(ID_BYTES);
    return state(name, id, hex(SECRET_BYTES), hex(SECRET_BYTES), file, program, free::next);
  }

  private static ClusterState state(
      String name,
      String id,
      String secret,
      String adminToken,
      ClusterFile file,
      Optional<ProgramState> program,
      Supplier<Integer> freePorts) {
    return new ClusterState(
        name,
        id,
        secret,
        adminToken,
        NodeSetup.of(file, Map.of()),
        program,
        file.description()
            .find(Fields.SHARED_PORT)
            .orElseGet(() -> sharesPort(file) ? freePorts.get() : 0),
        nodes(file, program, freePorts),
        0,
        ClusterAccess.PLAIN);
  }

  private static boolean isSandboxed(ClusterFile file) {
    return file.description().get(Fields.SANDBOX);
  }

  /** Returns whether all nodes are mqnodes at one address. */
  private static boolean sharesPort(ClusterFile file) {
    return file.program().isEmpty()
        && file.nodes().stream().map(ClusterFile.Node::ip).distinct().count() == 1;
  }

  private static List<NodeRecord> nodes(
      ClusterFile file, Optional<ProgramState> program, Supplier<Integer> freePorts) {
    List<NodeRecord> nodes = new ArrayList<>();
    for (ClusterFile.Node node : file.nodes()) {
      NodeId id = new NodeId(nodes.size() + 1);
      boolean isInside = isSandboxed(file);
      Optional<Integer> port =
          node.port()
              .or(() -> file.program().flatMap(it -> it.extras(id).port()))
              .or(() -> file.description().find(Fields.PORT));
      nodes.add(
          new NodeRecord(
              id,
              isInside ? Addresses.of(id) : node.ip(),
              port.orElseGet(isInside ? () -> Inside.defaultPort(id) : freePorts),
              node.internalPort()
                  .orElseGet(isInside ? () -> Inside.defaultInternalPort(id) : freePorts),
              program.map(each -> each.adminUrl(id)),
              overrides(id, node, file),
              Optional.empty()));
    }
    return nodes;
  }

  private static NodeOverrides overrides(NodeId id, ClusterFile.Node node, ClusterFile file) {
    NodeOverrides own = node.overrides();
    Optional<String> parent = file.description().find(Fields.DATA);
    return own.withData(own.data().or(() -> parent.map(folder -> folder + "/" + id)));
  }

  /**
   * Chooses a port for the admin API, and a proxy for each ordered pair of nodes and each port.
   * Nodes of other systems insist on the same address for all, so they have one proxy for each
   * port.
   */
  private static ProgramState program(
      OtherProgram program, ClusterFile file, Supplier<Integer> freePorts) {
    int controlPort = freePorts.get();
    List<NodeId> ids = IntStream.rangeClosed(1, file.nodes().size()).mapToObj(NodeId::new).toList();
    List<Proxy> proxies = new ArrayList<>();
    for (NodeId node : ids) {
      if (!isSandboxed(file)) {
        for (NodeId to : ids) {
          if (program.isSystem() ? to.equals(node) : !to.equals(node)) {
            for (PeerPort port : program.peersDial().each()) {
              proxies.add(new Proxy(node, to, port, freePorts.get()));
            }
          }
        }
      } else if (!program.isSystem()) {
        // mqctl itself is the client of the RRMQ API, and runs outside the sandbox.
        proxies.add(new Proxy(NodeId.CLIENT, node, PeerPort.PORT, freePorts.get()));
      }
    }
    return new ProgramState(program, controlPort, proxies, Optional.empty());
  }

  /** Returns the ports of all clusters, including those of nodes that are down. */
  public static Set<Integer> pinned(StateHome home) {
    Set<Integer> taken = new TreeSet<>();
    for (ClusterFolder folder : home.folders()) {
      folder.read().ifPresent(state -> pinned(state, taken));
    }
    return taken;
  }

  private static void pinned(ClusterState state, Set<Integer> taken) {
    taken.add(state.sharedPort());
    for (NodeRecord node : state.nodes()) {
      taken.add(node.port());
      taken.add(node.internalPort());
    }
    state
        .program()
        .ifPresent(program -> {
          taken.add(program.controlPort());
          program.proxies().forEach(proxy -> taken.add(proxy.port()));
        });
  }

  private String hex(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
