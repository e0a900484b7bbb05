package io.mq.ctl.cluster.config;

import io.mq.ctl.cluster.config.Field.Syntax;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the field {@code per_node} says about one node of a sandbox.
 *
 * @param names its host name and further names, besides that of the node; may be empty
 * @param command runs instead of the file's {@code command}, unless it is empty
 * @param port replaces the file's {@code port}
 * @param ready replaces the file's {@code ready}, unless it is empty
 */
public record NodeExtras(
    List<String> names, List<String> command, Optional<Integer> port, List<String> ready) {

  /** A node like all others. */
  public static final NodeExtras NONE =
      new NodeExtras(List.of(), List.of(), Optional.empty(), List.of());

  private static final Syntax<List<String>> NAMES =
      Syntaxes.listOf(
          Syntaxes.matching(
              "[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}", "expected a host name of at most 64 characters"));

  /** YAML reads the name of the command that always succeeds as a flag. */
  private static final Syntax<List<String>> READY =
      value -> Boolean.TRUE.equals(value.value()) ? List.of("true") : Syntaxes.PROBE.read(value);

  static final Syntax<Map<NodeId, NodeExtras>> SYNTAX =
      Syntaxes.resolved(Syntaxes.written(NodeExtras::read, NodeExtras::write), NodeExtras::at);

  private static Map<NodeId, NodeExtras> read(ConfigValue value) throws ConfigException {
    Map<NodeId, NodeExtras> nodes = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> each : value.fields().entrySet()) {
      ConfigValue node = each.getValue();
      Optional<NodeId> id = NodeId.parse(each.getKey());
      if (id.isEmpty()
          || !Set.of("names", "command", "port", "ready").containsAll(node.fields().keySet())) {
        throw new ConfigException(
            node.place()
                + "expected a node such as n1, with the fields names, command, port and ready");
      }
      Optional<ConfigValue> port = node.field("port");
      nodes.put(
          id.get(),
          new NodeExtras(
              words(node.field("names"), NAMES),
              words(node.field("command"), Syntaxes.COMMAND),
              port.isPresent() ? Optional.of(Syntaxes.PORT.read(port.get())) : Optional.empty(),
              words(node.field("ready"), READY)));
    }
    return Collections.unmodifiableMap(nodes);
  }

  private static List<String> words(Optional<ConfigValue> value, Syntax<List<String>> syntax)
      throws ConfigException {
    return value.isPresent() ? syntax.read(value.get()) : List.of();
  }

  private static Object write(Map<NodeId, NodeExtras> nodes) {
    Map<String, Object> written = new LinkedHashMap<>();
    nodes.forEach((id, node) -> {
      Map<String, Object> fields =
          Json.object("names", node.names, "command", node.command, "ready", node.ready);
      node.port.ifPresent(port -> fields.put("port", port));
      fields.values().removeIf(List.of()::equals);
      written.put(id.toString(), fields);
    });
    return written;
  }

  private static Map<NodeId, NodeExtras> at(Map<NodeId, NodeExtras> nodes, Path folder) {
    Map<NodeId, NodeExtras> resolved = new TreeMap<>(nodes);
    resolved.replaceAll((_, node) ->
        node.with(
            Syntaxes.COMMAND.resolve(node.command, folder),
            Syntaxes.PROBE.resolve(node.ready, folder)));
    return Collections.unmodifiableMap(resolved);
  }

  NodeExtras with(List<String> otherCommand, List<String> otherReady) {
    return new NodeExtras(names, otherCommand, port, otherReady);
  }
}
