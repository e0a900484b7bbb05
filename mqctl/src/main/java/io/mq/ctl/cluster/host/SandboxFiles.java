package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.config.PublishedPort;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.sandbox.MachineSpec;
import io.mq.ctl.os.sandbox.MachineSpec.File;
import io.mq.ctl.os.sandbox.MachineSpec.Mount;
import io.mq.ctl.os.sandbox.SandboxConfig;
import io.mq.ctl.os.sandbox.SandboxConfig.Names;
import io.mq.ctl.os.sandbox.SandboxConfig.Port;
import io.mq.ctl.os.sandbox.SharedPaths;
import io.mq.ctl.os.sandbox.net.Addresses;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells the sidecar, through files in the cluster's folder, what the sandbox looks like. */
final class SandboxFiles {

  private final ClusterFolder folder;
  private final ClusterState state;
  private final OtherProgram program;

  SandboxFiles(ClusterFolder folder, ClusterState state) {
    this.folder = folder;
    this.state = state;
    program = state.program().orElseThrow().program();
  }

  /** Writes what the sidecar reads when it starts. */
  void writeShared() {
    ClusterFolder.writePrivately(folder.path().resolve(SandboxConfig.HOSTS), hosts());
    try {
      if (hasContainers()) {
        SharedImages.link(folder, new Containers(folder, state).storeLink());
      }
      new SandboxConfig(ports(), portsOnClients(), names()).write(folder.path());
    } catch (IOException e) {
      throw ClusterException.failed("cannot write " + e.getMessage() + ".");
    }
    write(NodeId.CLIENT, Optional.empty(), List.of());
  }

  private boolean hasContainers() {
    return !program.description().get(Fields.CONTAINERS).isEmpty();
  }

  /** A node may take the name of the clients' host. */
  private String hosts() {
    StringBuilder text = new StringBuilder("127.0.0.1 localhost\n::1 ip6-localhost\n");
    boolean isClientTaken = false;
    for (NodeId id : state.nodeIds()) {
      List<String> names =
          Containers.of(state, id).isPresent() ? Containers.names(state, id) : program.names(id);
      isClientTaken |= names.contains(NodeId.CLIENT.toString());
      text.append(Addresses.of(id)).append(' ').append(String.join(" ", names)).append('\n');
    }
    return isClientTaken
        ? text.toString()
        : text + Addresses.of(NodeId.CLIENT) + " " + NodeId.CLIENT + "\n";
  }

  private List<Names> names() {
    List<Names> names = new ArrayList<>();
    Containers files = new Containers(folder, state);
    for (NodeId id : state.nodeIds()) {
      Containers.of(state, id)
          .ifPresent(container ->
              names.add(
                  new Names(
                      id,
                      Containers.names(state, id),
                      files.stopped(id).toString(),
                      container.usesDns())));
    }
    return names;
  }

  private List<Port> ports() {
    List<Port> ports = new ArrayList<>();
    for (ProgramState.Proxy proxy : state.program().orElseThrow().proxies()) {
      ports.add(new Port(proxy.to(), state.node(proxy.to()).port(), proxy.port()));
    }
    for (PublishedPort port : program.description().get(Fields.PUBLISH)) {
      List<NodeId> ids = port.node().map(List::of).orElse(state.nodeIds());
      for (NodeId id : ids) {
        int outside = port.outside().map(first -> first + ids.indexOf(id)).orElse(0);
        ports.add(new Port(id, port.inside().orElse(state.node(id).port()), outside));
      }
    }
    return ports;
  }

  /** Tests that were written for a compose file expect its published ports at localhost. */
  private List<Port> portsOnClients() {
    List<Port> ports = new ArrayList<>();
    for (NodeId id : state.nodeIds()) {
      Containers.of(state, id).stream()
          .flatMap(container -> container.ports().stream())
          .forEach(port -> ports.add(new Port(id, port.target(), port.published())));
    }
    return ports;
  }

  /** Writes what the sidecar reads when it starts a node. */
  void writeNode(NodeRecord node, Map<String, String> placeholders) {
    String data = LocalFiles.realPath(folder.dataFolder(node.id())).toString();
    write(
        node.id(),
        program.description().find(Fields.DATA_PATH).map(path -> new Mount(data, path)),
        program.filesOutsideData().entrySet().stream()
            .map(file -> new File(file.getKey(), OtherProgram.fill(file.getValue(), placeholders)))
            .toList());
  }

  /** Returns the paths of the field {@code writable}. One that is missing becomes a folder. */
  private List<String> namedPaths() {
    List<String> paths = program.description().get(Fields.WRITABLE);
    for (String path : paths) {
      try {
        if (!Files.exists(Path.of(path))) {
          Files.createDirectories(Path.of(path));
        }
      } catch (IOException e) {
        throw ClusterException.failed(
            "cannot create " + path + " of writable; create it, or name another folder.");
      }
    }
    return paths;
  }

  private void write(NodeId id, Optional<Mount> data, List<File> files) {
    List<Path> run = new ArrayList<>(List.of(folder.path().toAbsolutePath()));
    state.nodeIds().forEach(node -> run.add(LocalFiles.realPath(folder.dataFolder(node))));
    if (hasContainers()) {
      Optional.of(new Containers(folder, state).store())
          .filter(store -> !store.startsWith(run.getFirst()))
          .ifPresent(run::add);
    }
    List<Path> needed = new ArrayList<>(run);
    program.cwd().map(Path::of).ifPresent(needed::add);
    List<String> texts = new ArrayList<>(program.texts());
    texts.addAll(program.env().values());
    texts.addAll(program.description().find(Fields.READY).orElse(List.of()));
    program.description().get(Fields.PER_NODE).values().forEach(it -> texts.addAll(it.ready()));
    texts.addAll(program.description().get(Fields.LEADER));
    program
        .description()
        .find(Fields.MEMBERS)
        .ifPresent(members -> Stream.of(members.add(), members.remove()).forEach(texts::addAll));
    SharedPaths shared = SharedPaths.ofThisProcess(needed, texts);
    MachineSpec spec =
        new MachineSpec(
            program.names(id).getFirst(),
            !id.equals(NodeId.CLIENT),
            run.stream().map(Path::toString).toList(),
            namedPaths(),
            shared.writable(),
            shared.visible(),
            SharedPaths.stateOfServices(),
            shared.home().filter(_ -> !id.equals(NodeId.CLIENT)),
            data,
            files);
    ClusterFolder.writePrivately(
        folder.nodeFolder(id).resolve(MachineSpec.FILE), Json.writePretty(Json.fields(spec)));
  }
}
