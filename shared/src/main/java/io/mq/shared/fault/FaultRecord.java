package io.mq.shared.fault;

import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The faults that mqctl has injected into a cluster. Only mqctl writes this record. A node on the
 * same machine reads it when it starts, so that a fault outlives the node's process.
 *
 * @param nodes the nodes of the cluster when the record was written
 */
public record FaultRecord(List<NodeId> nodes, List<RecordedFault> faults) {

  /** The environment variable that names the file for a node. */
  public static final String VARIABLE = "MQ_FAULT_RECORD";

  /** Copies the lists. */
  public FaultRecord {
    nodes = List.copyOf(nodes);
    faults = List.copyOf(faults);
  }

  /**
   * Reads the output of {@link #json}; empty if there is no such file.
   *
   * @throws IOException if the file holds anything else
   */
  public static Optional<FaultRecord> read(Path file) throws IOException {
    try {
      JsonObject json = Json.parse(Files.readString(file));
      List<RecordedFault> faults = new ArrayList<>();
      for (JsonObject each : json.objects("faults")) {
        faults.add(
            new RecordedFault(
                node(each.text("node")),
                each.text("id"),
                FaultJson.spec(each.object("fault")),
                each.number("endMillis"),
                each.number("injection"),
                RecordedFault.Status.valueOf(each.text("status"))));
      }
      List<NodeId> nodes = json.texts("nodes").stream().map(FaultRecord::node).toList();
      return Optional.of(new FaultRecord(nodes, faults));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException(
          "cannot read the faults in %s: %s; mqctl cluster down ends all faults, and deletes it"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  private static NodeId node(String name) {
    return NodeId.parse(name).orElseThrow(() -> new IllegalArgumentException(name + " is no node"));
  }

  /** Returns the text of the file. */
  public String json() {
    return Json.write(
        Json.object(
            "nodes",
            nodes.stream().map(NodeId::toString).toList(),
            "faults",
            faults.stream().map(FaultRecord::json).toList()));
  }

  private static Map<String, Object> json(RecordedFault fault) {
    Map<String, Object> json = Json.object("node", fault.node().toString(), "id", fault.id());
    json.put("fault", FaultJson.json(fault.spec()));
    json.put("endMillis", fault.endMillis());
    json.put("injection", fault.injection());
    json.put("status", fault.status().name());
    return json;
  }
}
