package io.mq.ctl.cluster;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Field;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.config.NodeTiming;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the settings of a cluster file that an existing cluster does not have, and will not get.
 */
public final class ChangedSettings {

  /** {@code cluster up} applies the first three, and the data folder is compared for each node. */
  private static final List<Field<?>> NOT_COMPARED =
      List.of(Fields.NAME, Fields.TOPICS, Fields.START_TIMEOUT, Fields.DATA);

  private ChangedSettings() {}

  /** Returns their names, such as {@code heap} or {@code port of n2}, and never their values. */
  public static List<String> of(ClusterFile file, ClusterState state, ClusterFolder folder) {
    List<String> names = new ArrayList<>();
    for (Field<?> field : Fields.all()) {
      if (!NOT_COMPARED.contains(field) && differs(field, file.description(), state)) {
        names.add(field.name());
      }
    }
    Map<String, List<String>> ofNodes = new LinkedHashMap<>();
    for (int i = 0; i < Math.min(file.nodes().size(), state.nodes().size()); i++) {
      NodeRecord node = state.nodes().get(i);
      for (String name : ofNode(file, file.nodes().get(i), state, node, folder)) {
        ofNodes.computeIfAbsent(name, _ -> new ArrayList<>()).add(node.id().toString());
      }
    }
    ofNodes.forEach((name, nodes) -> names.add(name + " of " + String.join(" ", nodes)));
    return names;
  }

  /** Returns true if the nodes have another timing than this one. */
  public static boolean hasOtherTiming(ClusterState state, NodeTiming timing) {
    return !state.description().find(Fields.TIMING).orElse(NodeTiming.DEFAULT).equals(timing);
  }

  private static boolean differs(Field<?> field, Description wanted, ClusterState state) {
    if (field.equals(Fields.USERS)) {
      // A cluster can get users, but cannot lose them.
      return wanted.isGiven(field)
          && wanted.get(Fields.USERS).isEmpty()
          && state.setup().users().isPresent();
    }
    if (field.equals(Fields.TIMING) && state.runsMqnode()) {
      return hasOtherTiming(state, wanted.find(Fields.TIMING).orElse(NodeTiming.DEFAULT));
    }
    // A file that leaves out one of the next three agrees with whatever mqctl has chosen.
    if (field.equals(Fields.SHARED_PORT)) {
      return wanted.find(Fields.SHARED_PORT).filter(port -> port != state.sharedPort()).isPresent();
    }
    if (field.equals(Fields.TLS)) {
      return wanted.isGiven(field) && wanted.get(Fields.TLS) != state.access().tls().inFile();
    }
    if (field.equals(Fields.PEERS_DIAL) && !wanted.isGiven(field)) {
      return false;
    }
    return !Objects.equals(
        wanted.fields().get(field.name()), state.description().fields().get(field.name()));
  }

  private static List<String> ofNode(
      ClusterFile file,
      ClusterFile.Node wanted,
      ClusterState state,
      NodeRecord node,
      ClusterFolder folder) {
    NodeOverrides own = wanted.overrides();
    Optional<String> data =
        own.data().or(() -> file.description().find(Fields.DATA).map(it -> it + "/" + node.id()));
    Map<String, Boolean> same = new LinkedHashMap<>();
    same.put("ip", state.isSandboxed() || wanted.ip().equals(node.ip()));
    same.put("port", wanted.port().orElse(node.port()) == node.port());
    same.put(
        "internal_port", wanted.internalPort().orElse(node.internalPort()) == node.internalPort());
    if (state.runsMqnode()) {
      same.put("timing", own.timing().equals(node.overrides().timing()));
      same.put("heap", own.heap().equals(node.overrides().heap()));
      same.put("jvm_options", own.jvmOptions().equals(node.overrides().jvmOptions()));
    }
    same.put("data", data.equals(node.overrides().data()));
    String began = ClusterFolder.readOrEmpty(folder.initialFile(node.id()));
    same.put("log", wanted.initial().map(it -> it.write().equals(began)).orElse(true));
    return same.keySet().stream().filter(name -> !same.get(name)).toList();
  }
}
