package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.drive.tests.TestHost;
import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.judge.tests.Baseline;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Inside;
import io.mq.ctl.cluster.host.SupervisorClient;
import io.mq.ctl.cluster.host.ThisMachine;
import io.mq.ctl.cluster.state.AssertionFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.process.FolderProcesses;
import io.mq.ctl.os.sidecar.ContactLog;
import io.mq.ctl.os.sidecar.KeptRequests;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.ctl.os.sidecar.Sockets;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Runs the user's tests where the clients of a cluster run. */
final class ClusterTests implements TestHost, AutoCloseable {

  private final Cluster cluster;
  private final Optional<ClientTaps> taps;
  private final Map<String, Baseline> baselines = new ConcurrentHashMap<>();
  private boolean isWatching;

  ClusterTests(Cluster cluster) {
    this.cluster = cluster;
    this.taps = Optional.of(cluster).filter(ClientTaps::fit).map(ClientTaps::new);
  }

  @Override
  public List<String> commandLine(List<String> command) {
    ClusterState state = cluster.layout();
    return Inside.onNode(
        cluster.folder(), state, Containers.ofTests(state).orElse(NodeId.CLIENT), command);
  }

  @Override
  public void requireFolder(Path directory) {
    Inside.requireFolderOfTests(cluster.folder(), cluster.state(), directory);
  }

  @Override
  public Map<String, String> variables() {
    return variables(NodeRecord::port);
  }

  @Override
  public Map<String, String> variables(String client) {
    if (cluster.layout().isSandboxed()) {
      watchSwitch();
    }
    Map<NodeId, Integer> ports = taps.map(each -> each.ports(client)).orElse(Map.of());
    Map<String, String> variables = variables(node -> ports.getOrDefault(node.id(), node.port()));
    if (cluster.layout().isSandboxed() && Containers.ofTests(cluster.layout()).isEmpty()) {
      keepHomeOfBuildTools(variables);
    }
    return variables;
  }

  /**
   * In a sandbox, root is mapped to the user "nobody". A JVM takes that user's home from
   * /etc/passwd, whatever $HOME says, and so would not find the settings and the libraries of the
   * build.
   */
  private static void keepHomeOfBuildTools(Map<String, String> variables) {
    String home = System.getProperty("user.home");
    if (home.matches("[\\w./-]+")) { // Their start scripts split the options at blanks.
      for (String name : List.of("MAVEN_OPTS", "GRADLE_OPTS")) {
        variables.put(
            name, ("-Duser.home=" + home + " " + System.getenv().getOrDefault(name, "")).strip());
      }
    }
  }

  /** The switch records contacts once it has been asked for them. */
  private synchronized void watchSwitch() {
    isWatching = isWatching || contacts(Long.MAX_VALUE).isPresent();
  }

  private Optional<ContactLog.Report> contacts(long sinceMillis) {
    ClusterState state = cluster.layout();
    return SupervisorClient.contacts(
        state, Containers.ofTests(state).orElse(NodeId.CLIENT), sinceMillis);
  }

  @Override
  public Traffic traffic(String client, long sinceMillis) {
    if (!cluster.layout().isSandboxed()) {
      return taps.map(each -> each.traffic(client, sinceMillis)).orElse(Traffic.UNKNOWN);
    }
    return contacts(sinceMillis)
        .map(report ->
            new Traffic(
                report.contacts(),
                report.isComplete() ? Traffic.View.EXACT : Traffic.View.CUT_OFF,
                report.usesOlder()))
        .orElse(Traffic.UNKNOWN);
  }

  @Override
  public KeptRequests.Reply repeat(String node, int request) {
    ClusterState state = cluster.layout();
    return state.isSandboxed()
        ? SupervisorClient.repeat(state, node, request)
        : taps.stream()
            .flatMap(ClientTaps::logs)
            .map(log ->
                log.requests.repeat(
                    NodeId.parse(node).orElseThrow(),
                    request,
                    (id, port) -> new InetSocketAddress(state.node(id).host(), port)))
            .filter(it -> !it.equals(KeptRequests.Reply.NONE))
            .findFirst()
            .orElse(KeptRequests.Reply.NONE);
  }

  @Override
  public void cutAfter(int requests) throws IOException {
    if (cluster.layout().isSandboxed()) {
      SupervisorClient.cutTestsAfter(cluster.layout(), requests);
    }
    taps.stream().flatMap(ClientTaps::logs).forEach(log -> log.cutAfter(requests));
  }

  @Override
  public boolean isConnected(long pid) {
    if (taps.isEmpty()) {
      return false;
    }
    ClusterState state = cluster.state();
    return Sockets.tree(pid)
        .flatMap(Sockets::remotePorts)
        .anyMatch(port ->
            state.nodes().stream().anyMatch(node -> ThisMachine.mayListen(state, node, port)));
  }

  @Override
  public boolean mixesClients() {
    return cluster.layout().isSandboxed();
  }

  private Map<String, String> variables(ToIntFunction<NodeRecord> port) {
    Function<NodeRecord, String> url =
        node -> node.clientUrl().replaceFirst(":[0-9]+$", ":" + port.applyAsInt(node));
    ClusterState state = cluster.layout();
    List<NodeRecord> nodes = Containers.targets(state).stream().map(state::node).toList();
    Map<String, String> variables =
        new LinkedHashMap<>(FolderProcesses.mark(cluster.folder().path()));
    variables.put(SidecarConfig.CLIENT_VARIABLE, "tests");
    variables.put("MQ_CLUSTER", cluster.folder().name());
    variables.put("MQ_NODES", list(nodes, node -> node.id().toString()));
    variables.put("MQ_ADDRESSES", list(nodes, node -> node.host() + ":" + port.applyAsInt(node)));
    variables.put("MQ_URLS", list(nodes, url));
    for (NodeRecord node : state.nodes()) {
      String prefix = "MQ_" + node.id().toString().toUpperCase(Locale.ROOT);
      variables.put(prefix + "_HOST", node.host());
      variables.put(prefix + "_PORT", Integer.toString(port.applyAsInt(node)));
      variables.put(prefix + "_URL", url.apply(node));
    }
    return variables;
  }

  private static String list(List<NodeRecord> nodes, Function<NodeRecord, String> text) {
    return nodes.stream().map(text).collect(Collectors.joining(","));
  }

  @Override
  public Map<String, Baseline> baselines() {
    return baselines;
  }

  @Override
  public Path folder() {
    return AssertionFolder.ofTests(cluster.folder()).create().path();
  }

  @Override
  public Map<String, AssertionFolder> assertionsOfNodes() {
    ClusterState state = cluster.state();
    Map<String, AssertionFolder> folders = new LinkedHashMap<>();
    if (state.program().isPresent()) {
      OtherProgram program = state.program().get().program();
      for (NodeId node : state.nodeIds()) {
        folders.put(node.toString(), AssertionFolder.of(cluster.folder(), program, node));
      }
    }
    return folders;
  }

  @Override
  public void close() {
    taps.ifPresent(ClientTaps::close);
  }
}
