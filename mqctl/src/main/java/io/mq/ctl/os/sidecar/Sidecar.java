package io.mq.ctl.os.sidecar;

import io.mq.ctl.os.disk.Supervisor;
import io.mq.ctl.os.disk.Supervisor.Job;
import io.mq.shared.fault.FaultEvidence;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The process beside the nodes of another program. It owns their network, their disks and their
 * faults, and watches their roles. {@link ControlServer} passes it the requests of mqctl.
 */
public final class Sidecar implements AutoCloseable {

  final FaultTables faults;
  final SupervisedDisks disks;
  final Hosts hosts;
  private final Consumer<String> log;
  private final Map<NodeId, WatchedNode> nodes = new ConcurrentHashMap<>();
  private final RaftAnswers raftAnswers;
  private final Pace pace = new Pace();
  private Network network;
  private StatusFeed feed;
  private ControlServer control;

  private Sidecar(SidecarConfig config, Hosts hosts, Consumer<String> log) {
    this.hosts = hosts;
    this.log = log;
    raftAnswers = new RaftAnswers(config.nodes().stream().map(it -> it.id().toString()).toList());
    faults =
        new FaultTables(
            config.nodes().stream().map(SidecarConfig.Node::id).toList(), this::logFault);
    disks = new SupervisedDisks(config.nodes(), hosts, faults, this::logFault);
  }

  /**
   * Opens the network, and then the control port.
   *
   * @param log receives a line for every fault that begins or ends
   * @throws IOException if either fails; nothing keeps running then
   */
  public static Sidecar start(
      SidecarConfig config, Network.Factory network, Hosts hosts, Consumer<String> log)
      throws IOException {
    Sidecar sidecar = new Sidecar(config, hosts, log);
    try {
      sidecar.network = network.open(config, sidecar.faults);
      config.nodes().forEach(node -> sidecar.nodes.put(node.id(), sidecar.watch(config, node)));
      sidecar.feed =
          new StatusFeed(config.token(), sidecar.pace, sidecar.raftAnswers, sidecar::answers);
      sidecar.control = new ControlServer(config, sidecar);
      return sidecar;
    } catch (IOException e) {
      sidecar.close();
      throw e;
    }
  }

  private WatchedNode watch(SidecarConfig config, SidecarConfig.Node node) {
    Consumer<String> errors =
        line -> log.accept("client for the status of " + node.id() + ": " + line);
    Optional<ClientProgram> client =
        config.client().isEmpty()
            ? Optional.empty()
            : Optional.of(
                ClientProgram.of("mqctl", config.client(), config.nodes(), errors).probing(hosts));
    return new WatchedNode(node, client, hosts, raftAnswers, pace);
  }

  Optional<WatchedNode> node(NodeId id) {
    return Optional.ofNullable(nodes.get(id));
  }

  /** Asks a node for its status. */
  ProgramStatus status(NodeId node) throws Refusal {
    try {
      return told(node, nodes.get(node).status());
    } catch (IOException e) {
      throw new Refusal(503, e.getMessage());
    }
  }

  private ProgramStatus told(NodeId node, WatchedNode.Status said) {
    return new ProgramStatus(
        said.role(), said.term(), said.applied(), faults.of(node).list().size());
  }

  private Map<String, StatusFeed.Answer> answers() {
    Map<String, StatusFeed.Answer> answers = new HashMap<>();
    nodes.forEach((id, node) -> {
      WatchedNode.Latest latest = node.latest();
      answers.put(
          id.toString(),
          new StatusFeed.Answer(latest.askedNanos(), latest.status().map(it -> told(id, it))));
    });
    return answers;
  }

  int feedPort() {
    return feed.port();
  }

  /** Injects faults, all or none, if the node's supervisor or the network can apply them. */
  List<FaultView> addFaults(NodeId node, List<FaultSpec> specs) throws Refusal {
    List<Job> jobs =
        specs.stream().flatMap(spec -> Supervisor.jobFor(spec.effect()).stream()).toList();
    if (jobs.size() == specs.size()) {
      for (Job job : jobs) {
        var _ = disks.of(node, job);
      }
    } else {
      network.requireSupported(specs);
    }
    return faults.of(node).add(specs);
  }

  /**
   * Returns what adds a doubt to the evidence of a node's faults, unless the network has checked
   * them. On a busy machine, a fault can be over before that.
   */
  UnaryOperator<List<FaultView>> checked(NodeId node, long waitMillis) throws InterruptedException {
    if (network.awaitChecked(node, waitMillis)) {
      return views -> views;
    }
    FaultEvidence doubt =
        new FaultEvidence(
            0, 0, 0, "the machine was too busy to look for traffic around the proxies");
    return views ->
        views.stream()
            .map(view ->
                new FaultView(
                    view.id(),
                    view.spec(),
                    view.remainingMillis(),
                    view.evidence().map(known -> known.plus(doubt))))
            .toList();
  }

  Network network() {
    return network;
  }

  private void logFault(NodeId node, String text) {
    log.accept(node + " " + text);
    node(node).ifPresent(each -> each.addEvent("fault", text, Optional.empty()));
  }

  @Override
  public void close() throws IOException {
    if (control != null) {
      control.close();
    }
    if (feed != null) {
      feed.close();
    }
    disks.close();
    hosts.close();
    nodes.values().forEach(WatchedNode::close);
    if (network != null) {
      network.close();
    }
    faults.close();
  }
}
