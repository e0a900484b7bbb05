package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and writes {@link ClusterState} as JSON. */
final class ClusterStateJson {

  /** A file of version 1 has the same form, but neither TLS, users nor attached nodes. */
  private static final long VERSION = 2;

  private ClusterStateJson() {}

  static String write(ClusterState state) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("version", VERSION);
    json.put("name", state.name());
    json.put("clusterId", state.clusterId());
    json.put("secret", state.secret());
    json.put("adminToken", state.adminToken());
    Map<String, Object> described = SavedDescription.write(state.setup(), json);
    if (state.program().isPresent()) {
      json.put("program", program(state.program().get(), described));
    } else if (!described.isEmpty()) {
      json.put("description", described);
    }
    json.put("sharedPort", state.sharedPort());
    if (!state.access().equals(ClusterAccess.PLAIN)) {
      json.put("access", state.access().fields());
    }
    json.put("lastNumber", state.lastNumber());
    json.put("nodes", state.nodes().stream().map(ClusterStateJson::node).toList());
    return Json.writePretty(json) + "\n";
  }

  static ClusterState parse(String text) throws IOException {
    JsonObject json = Json.parse(text);
    long version = json.number("version");
    if (version < 1 || version > VERSION) {
      throw new IOException("expected version 1 or 2, got " + version);
    }
    NodeSetup setup = SavedDescription.read(json, json.has("program") ? "program" : "description");
    Optional<ProgramState> program =
        json.has("program")
            ? Optional.of(program(json.object("program"), setup))
            : Optional.empty();
    List<NodeRecord> nodes = new ArrayList<>();
    for (JsonObject each : json.objects("nodes")) {
      nodes.add(node(each, program));
    }
    if (nodes.isEmpty()) {
      throw new IOException("field nodes must list at least one node");
    }
    return new ClusterState(
        json.text("name"),
        json.text("clusterId"),
        json.text("secret"),
        json.text("adminToken"),
        setup,
        program,
        (int) json.number("sharedPort", 0),
        nodes,
        (int) json.number("lastNumber", 0),
        json.has("access") ? ClusterAccess.read(json.object("access")) : ClusterAccess.PLAIN);
  }

  private static Map<String, Object> node(NodeRecord node) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("node", node.id().toString());
    json.put("ip", node.ip());
    json.put("port", node.port());
    json.put("internalPort", node.internalPort());
    if (!node.overrides().equals(NodeOverrides.NONE)) {
      json.put("overrides", Json.fields(node.overrides()));
    }
    json.put("joins", node.joins());
    json.put("hasData", node.hasData());
    process(node.process(), json);
    return json;
  }

  private static NodeRecord node(JsonObject json, Optional<ProgramState> program)
      throws IOException {
    NodeId id = nodeId(json, "node");
    return new NodeRecord(
        id,
        json.text("ip"),
        (int) json.number("port"),
        (int) json.number("internalPort"),
        program.map(each -> each.adminUrl(id)),
        json.optional("overrides", NodeOverrides.class).orElse(NodeOverrides.NONE),
        json.truth("joins", false),
        json.truth("hasData", false),
        process(json),
        false);
  }

  private static NodeId nodeId(JsonObject json, String field) throws IOException {
    String name = json.text(field);
    return NodeId.parse(name)
        .orElseThrow(() -> new IOException("field " + field + " must be n1, n2, ..., got " + name));
  }

  private static void process(Optional<ProcessIdentity> process, Map<String, Object> json) {
    process.ifPresent(known -> {
      json.put("pid", known.pid());
      json.put("startMillis", known.startMillis());
      known.startTicks().ifPresent(ticks -> json.put("startTicks", ticks));
    });
  }

  private static Optional<ProcessIdentity> process(JsonObject json) throws IOException {
    return json.has("pid")
        ? Optional.of(
            new ProcessIdentity(
                json.number("pid"),
                json.number("startMillis"),
                Optional.ofNullable(json.text("startTicks", null))))
        : Optional.empty();
  }

  private static Map<String, Object> program(ProgramState state, Map<String, Object> described) {
    Map<String, Object> json = new LinkedHashMap<>(described);
    json.put("controlPort", state.controlPort());
    json.put("proxies", state.proxies().stream().map(ClusterStateJson::proxy).toList());
    process(state.process(), json);
    return json;
  }

  private static Map<String, Object> proxy(ProgramState.Proxy it) {
    return Json.object(
        "from", it.from(), "to", it.to(), "reaches", it.reaches().word(), "port", it.port());
  }

  private static ProgramState program(JsonObject json, NodeSetup setup) throws IOException {
    OtherProgram program =
        setup.description().program().orElseThrow(() -> json.wrong("command", "a list"));
    List<ProgramState.Proxy> proxies = new ArrayList<>();
    for (JsonObject each : json.objects("proxies")) {
      PeerPort reaches = PeerPort.parse(each.text("reaches")).orElse(PeerPort.INTERNAL_PORT);
      boolean isFromOutside = each.text("from").equals(NodeId.CLIENT.toString());
      NodeId from = isFromOutside ? NodeId.CLIENT : nodeId(each, "from");
      proxies.add(
          new ProgramState.Proxy(from, nodeId(each, "to"), reaches, (int) each.number("port")));
    }
    return new ProgramState(program, (int) json.number("controlPort"), proxies, process(json));
  }
}
