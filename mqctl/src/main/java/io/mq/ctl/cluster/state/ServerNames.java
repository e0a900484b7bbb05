package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.ServersFile.Server;
import io.mq.shared.id.NodeId;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Names the servers to which a cluster file gives no name. A server must keep its name when the
 * list changes around it, because its data is under that name. And a new one needs a name that no
 * node has had, because a cluster never admits a name twice (lesson 26).
 *
 * @param folder holds the files of the servers, and need not exist
 * @param notes gets a sentence for each new server that does not get the name of its position
 */
public record ServerNames(Path folder, Consumer<String> notes)
    implements Function<List<Server>, List<NodeId>> {

  @Override
  public List<NodeId> apply(List<Server> servers) {
    Optional<ServerFiles.Saved> before = ServerFiles.readSaved(folder);
    if (before.isEmpty()) {
      return servers.stream().map(server -> server.address().node()).toList();
    }
    Map<String, String> addresses = before.get().addresses();
    List<NodeId> earlier =
        addresses.keySet().stream().flatMap(name -> NodeId.parse(name).stream()).toList();
    // Null until a server has its name. Each pass is less sure than the one before.
    List<NodeId> names = Arrays.asList(new NodeId[servers.size()]);
    for (int i = 0; i < servers.size(); i++) {
      names.set(i, servers.get(i).isNamed() ? servers.get(i).address().node() : null);
    }
    for (int i = 0; i < servers.size(); i++) {
      for (NodeId name : earlier) {
        if (addresses.get(name.toString()).equals(servers.get(i).address().peerUrl())) {
          offer(names, i, name);
        }
      }
    }
    // A server at the place of one that is gone from the list is that server, with a new address.
    for (int i = 0; i < Math.min(servers.size(), earlier.size()); i++) {
      offer(names, i, earlier.get(i));
    }
    int last = before.get().lastNumber();
    for (NodeId name : names) {
      last = name == null ? last : Math.max(last, name.number());
    }
    for (int i = 0; i < servers.size(); i++) {
      if (names.get(i) == null) {
        last++;
        names.set(i, new NodeId(last));
        noteUnlessExpected(servers.get(i), names.get(i));
      }
    }
    return List.copyOf(names);
  }

  private static void offer(List<NodeId> names, int server, NodeId name) {
    if (names.get(server) == null && !names.contains(name)) {
      names.set(server, name);
    }
  }

  private void noteUnlessExpected(Server server, NodeId name) {
    if (!name.equals(server.address().node())) {
      notes.accept(
          ("The new server at %s is %s, because names are never used twice. If it is still a"
                  + " member under another name, write that as node: beside its ip.")
              .formatted(server.address().ip(), name));
    }
  }
}
