package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.ctl.cluster.state.AssertionFolder;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.ctl.cluster.state.MemberStatus;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.NodeSetup;
import io.mq.ctl.cluster.state.NodeUser;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.disk.Supervisor.Job;
import io.mq.ctl.os.process.FolderProcesses;
import io.mq.ctl.os.process.Launcher;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.config.OpenAccess;
import io.mq.shared.events.EventFile;
import io.mq.shared.fault.FaultRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A program that runs as a node: mqnode or one that the cluster file names. */
public interface NodeProgram {

  /**
   * Returns the command that starts a node. Ports that are not chosen yet stay placeholders.
   *
   * @param restoreOptions see {@link ClusterFolder#restoreOptions}
   */
  List<String> command(
      ClusterFolder folder, ClusterState state, NodeRecord node, List<String> restoreOptions);

  /** Returns the command that starts a node whose files exist. */
  default List<String> command(ClusterFolder folder, ClusterState state, NodeRecord node) {
    return command(folder, state, node, folder.restoreOptions(node));
  }

  /** Returns the environment variables of a node, without secrets. */
  Map<String, String> environment(ClusterState state, NodeRecord node);

  /** Returns the environment variables that contain secrets. */
  Map<String, String> secrets(ClusterState state);

  /** Returns the names of the variables that the program inherits from mqctl and reads. */
  List<String> inherited();

  /** Returns the words before the command that prepare the process. */
  default List<String> launcher(ClusterFolder folder, NodeRecord node) {
    return List.of();
  }

  /** Returns all environment variables with which a node starts. */
  default Map<String, String> variables(ClusterFolder folder, ClusterState state, NodeRecord node) {
    Map<String, String> variables = new LinkedHashMap<>(secrets(state));
    variables.putAll(environment(state, node));
    variables.putAll(FolderProcesses.mark(folder.path()));
    if (node.servesAdminApi()) {
      variables.put("MQ_DATA_MARK", folder.nodeFolder(node.id()).resolve("has-data").toString());
      variables.put(FaultRecord.VARIABLE, FaultFile.path(folder).toString());
      variables.put(EventFile.VARIABLE, folder.events(node.id()).path().toString());
    } else {
      variables.put(DetachedServer.MARK, DetachedServer.mark(folder, node));
      OtherProgram program = state.program().orElseThrow().program();
      variables.putAll(AssertionFolder.of(folder, program, node.id()).create().variables());
    }
    return variables;
  }

  /** Starts a node that outlives mqctl. */
  default ProcessIdentity start(ClusterFolder folder, ClusterState state, NodeRecord node) {
    List<String> command = new ArrayList<>(launcher(folder, node));
    command.addAll(command(folder, state, node));
    Map<String, String> variables = variables(folder, state, node);
    new ExitFile(folder, node.id()).create();
    if (state.disks().isSupervised()
        || SupervisorClient.hasOwnClocks(state)
        || state.isSandboxed()) {
      return SupervisorClient.start(folder, state, node, command, variables);
    }
    DetachedProcess way = node.servesAdminApi() ? DetachedProcess.PLAIN : DetachedProcess.WATCHED;
    Path home = folder.nodeFolder(node.id());
    return way.start(node.id().toString(), command, variables, home, folder.logFile(node.id()))
        .identity();
  }

  /**
   * Returns the given program, else the mqnode that {@code $MQNODE} names, else the one installed
   * with mqctl.
   *
   * @throws ClusterException if mqnode is not executable
   */
  static NodeProgram find(Map<String, String> environment, Optional<OtherProgram> other) {
    if (other.isPresent()) {
      Needs.requireFiles(other.get(), environment);
      if (other.get().disks().isSupervised()) {
        Needs.requireSupervisor(Set.of(Job.DISK));
      }
      if (other.get().hasOwnClocks()) {
        Needs.requireSupervisor(Set.of(Job.CLOCK));
      }
      if (!other.get().isMqnode()) {
        return new Other(other.get());
      }
    }
    String named = environment.getOrDefault("MQNODE", "");
    Path program =
        named.isEmpty() ? Launcher.of("mqnode").toAbsolutePath() : Path.of(named).toAbsolutePath();
    if (!Files.isExecutable(program)) {
      throw ClusterException.failed(program + " does not exist or is not executable.");
    }
    Mqnode mqnode = new Mqnode(program, environment);
    return other.isPresent() ? new MqnodeInSandbox(mqnode, new Other(other.get())) : mqnode;
  }

  /** {@code mqnode CONFIG.json INDEX --data DIR}. */
  record Mqnode(Path program, Map<String, String> toolEnvironment) implements NodeProgram {

    @Override
    public List<String> command(
        ClusterFolder folder, ClusterState state, NodeRecord node, List<String> restoreOptions) {
      List<String> command = new ArrayList<>();
      command.add(program.toString());
      command.add(folder.configFile(node.id()).toString());
      command.add(Integer.toString(state.indexOf(node.id())));
      command.add("--data");
      command.add(folder.dataFolder(node.id()).toString());
      command.add("--allow-faults");
      folder
          .usersFile(state)
          .ifPresent(file -> command.addAll(List.of("--users", file.toString())));
      if (node.hasData()) {
        command.add("--existing");
      }
      if (node.joins()) {
        command.add("--join");
      }
      command.addAll(folder.tls().options(state.access().tls(), node));
      command.addAll(restoreOptions);
      return command;
    }

    @Override
    public ProcessIdentity start(ClusterFolder folder, ClusterState state, NodeRecord node) {
      folder.tls().prepare(state, node);
      return NodeProgram.super.start(folder, state, node);
    }

    @Override
    public Map<String, String> environment(ClusterState state, NodeRecord node) {
      Map<String, String> variables = new LinkedHashMap<>();
      for (String name : inherited()) {
        state
            .setup()
            .variable(name, toolEnvironment)
            .ifPresent(value -> variables.put(name, value));
      }
      // With --existing or MQ_DATA_MARK, only a node that has never run starts without data.
      variables.put("MQ_BOOTSTRAP", "new");
      if (toolEnvironment.getOrDefault("MQ_TUNING", "").isEmpty()) {
        variables.putIfAbsent("MQ_TUNING", "startup");
      }
      variables.putAll(state.jvmVariables(node));
      return variables;
    }

    @Override
    public Map<String, String> secrets(ClusterState state) {
      Map<String, String> variables = new LinkedHashMap<>();
      variables.put("MQ_CLUSTER_SECRET", state.secret());
      variables.put("MQ_ADMIN_TOKEN", state.adminToken());
      state
          .setup()
          .sqsCredentials()
          .or(() -> state.setup().variable(NodeSetup.SQS_VARIABLE, toolEnvironment))
          .ifPresent(pair -> variables.put(NodeSetup.SQS_VARIABLE, pair));
      return variables;
    }

    @Override
    public List<String> inherited() {
      return List.of(
          "MQ_JAVA_HOME", "JAVA_HOME", "MQ_HEAP", "MQ_TUNING", "MQ_JAVA_OPTS", OpenAccess.VARIABLE);
    }
  }

  /** Another program. */
  record Other(OtherProgram program) implements NodeProgram {

    /** Limits each file to 4 GiB, so that an endless log cannot fill the disk. */
    private static final String SCRIPT = "ulimit -f 8388608; cd \"$0\" && exec \"$@\"";

    @Override
    public List<String> command(
        ClusterFolder folder, ClusterState state, NodeRecord node, List<String> restoreOptions) {
      return Containers.of(state, node.id()).isPresent()
          ? new Containers(folder, state).command(node.id())
          : new ArrayList<>(program.command(node.id(), values(folder, state, node)));
    }

    /** Returns the values of all placeholders. */
    public Map<String, String> values(ClusterFolder folder, ClusterState state, NodeRecord node) {
      Map<String, String> values = address(state, node);
      values.put("config", folder.configFile(node.id()).toString());
      values.put("index", Integer.toString(node.id().number() - 1));
      values.put("data", folder.dataFolder(node.id()).toString());
      if (NodeUser.of(program).isPresent()) {
        Path data = LocalFiles.realPath(folder.dataFolder(node.id()));
        values.put("config", data.resolve("config.json").toString());
        values.put("data", data.toString());
      }
      if (program.isSystem()) {
        for (NodeRecord each : state.nodes()) {
          address(state, each).forEach((name, value) -> values.put(each.id() + "." + name, value));
        }
        String peer = program.description().get(Fields.PEER);
        List<String> peers =
            state.nodes().stream()
                .filter(each ->
                    each.id().equals(node.id())
                        || MemberStatus.of(folder, each.id()) != MemberStatus.REMOVED)
                .map(each -> OtherProgram.fill(peer, address(state, each)))
                .toList();
        values.put("peers", String.join(",", peers));
        values.put("peer_lines", String.join("\n", peers));
        boolean isFounder = MemberStatus.of(folder, node.id()) == MemberStatus.FOUNDER;
        values.put("cluster_state", isFounder ? "new" : "existing");
      }
      return values;
    }

    private static Map<String, String> address(ClusterState state, NodeRecord node) {
      Map<String, String> values = new LinkedHashMap<>();
      values.put("node", node.id().toString());
      values.put("number", Integer.toString(node.id().number()));
      values.put("ip", node.ip());
      node.chosenPort().ifPresent(port -> values.put("port", port.toString()));
      node.chosenInternalPort().ifPresent(port -> values.put("internal_port", port.toString()));
      Optional<Integer> toClientPort = proxy(state, node, PeerPort.PORT);
      toClientPort.ifPresent(port -> values.put("proxied_port", port.toString()));
      proxy(state, node, PeerPort.INTERNAL_PORT)
          .or(() -> toClientPort)
          .ifPresent(port -> values.put("peer_port", port.toString()));
      return values;
    }

    /** A sandbox needs no proxies, so there this is the port itself. */
    private static Optional<Integer> proxy(ClusterState state, NodeRecord node, PeerPort reaches) {
      ProgramState other = state.program().orElseThrow();
      if (state.isSandboxed() && other.program().peersDial().each().contains(reaches)) {
        return Optional.of(reaches == PeerPort.PORT ? node.port() : node.internalPort());
      }
      return other.port(node.id(), node.id(), reaches);
    }

    @Override
    public ProcessIdentity start(ClusterFolder folder, ClusterState state, NodeRecord node) {
      prepare(folder, state, node);
      return NodeProgram.super.start(folder, state, node);
    }

    /** Writes the files of the cluster file before the first start, and those of a sandbox. */
    void prepare(ClusterFolder folder, ClusterState state, NodeRecord node) {
      if (!MemberStatus.of(folder, node.id()).mayRun()) {
        throw ClusterException.failed(
            "%1$s has lost its data; run mqctl node rejoin %1$s."
                .formatted(Containers.nameOf(state, node.id())));
      }
      Path data = folder.dataFolder(node.id());
      Map<String, String> values = values(folder, state, node);
      GivenFiles.write(program, data, values);
      new Copies(folder, state, data).write();
      NodeUser.of(program).ifPresent(user -> user.own(data, program.givenFiles()));
      if (state.isSandboxed()) {
        new SandboxFiles(folder, state).writeNode(node, values);
      }
      if (Containers.of(state, node.id()).isPresent()) {
        new Containers(folder, state).prepare(node.id());
      }
    }

    @Override
    public List<String> launcher(ClusterFolder folder, NodeRecord node) {
      String cwd = program.cwd().orElseGet(() -> folder.dataFolder(node.id()).toString());
      List<String> words = new ArrayList<>(List.of("/bin/sh", "-c", SCRIPT, cwd));
      NodeUser.of(program).ifPresent(user -> words.addAll(user.launcher()));
      if (program.isSandboxed() && NodeUser.leavesRoot(program)) {
        words.addAll(List.of("env", "HOME=" + LocalFiles.realPath(Path.of(cwd))));
      }
      return words;
    }

    @Override
    public Map<String, String> environment(ClusterState state, NodeRecord node) {
      Map<String, String> variables = new LinkedHashMap<>(program.env());
      if (state.isSandboxed()) {
        variables.putIfAbsent("TMPDIR", "/tmp");
        variables.putIfAbsent("XDG_RUNTIME_DIR", "/run");
        NodeUser.inSandbox(program)
            .ifPresent(user ->
                List.of("USER", "LOGNAME").forEach(name -> variables.putIfAbsent(name, user)));
      }
      if (program.isSystem()) {
        variables.put(SidecarConfig.NODE_VARIABLE, node.id().toString());
        variables.put(SidecarConfig.NODE_URL_VARIABLE, node.clientUrl());
      }
      return variables;
    }

    @Override
    public Map<String, String> secrets(ClusterState state) {
      return Map.of();
    }

    @Override
    public List<String> inherited() {
      return List.of();
    }
  }
}
