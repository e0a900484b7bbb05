package io.mq.ctl.proxy;

import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells which node or client a process belongs to. No single mark survives everything that servers
 * do: a process title overwrites the environment, a daemon leaves its parent and its session, and
 * closes its output. So any mark counts, on the process or on an ancestor:
 *
 * <ul>
 *   <li>the variable {@code MQ_CLIENT} or {@code MQ_NODE};
 *   <li>being in the session that mqctl started for a node;
 *   <li>a working directory or an open file in a node's folder, such as its log.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class Callers {

  /** The kernel may skip a socket or a process if its tables change while they are read. */
  private static final int ATTEMPTS = 3;

  private static final int MAX_RECENT = 64;
  private static final int MAX_ANCESTORS = 64;

  /** Positions in {@code /proc/PID/stat}, counted from the state. */
  private static final int PARENT = 1;

  private static final int SESSION = 3;

  /** Whom a process belongs to: a node, or a client if that is empty. */
  record Owner(Optional<NodeId> node) {}

  /** A connection from one node to a port of another that passes no proxy. */
  record Bypass(NodeId from, NodeId to, int port) {}

  private final Map<NodeId, Path> folders = new TreeMap<>();

  /** The processes that called last, newest first. They are likely to call again. */
  private final SequencedSet<Path> recent = new LinkedHashSet<>();

  Callers(List<ProxyConfig.Node> nodes) {
    nodes.stream()
        .filter(node -> node.folder() != null)
        .forEach(node -> folders.put(node.id(), Path.of(node.folder())));
  }

  /** Returns who has connected from one port to another; empty if that cannot be found out. */
  Optional<Owner> identify(int port, int to) {
    for (int i = 0; i < ATTEMPTS; i++) {
      Optional<Owner> owner = socket(port, to).flatMap(this::owner);
      if (owner.isPresent()) {
        return owner;
      }
    }
    return Optional.empty();
  }

  /** Returns true if whoever has connected from one port to another has closed its socket. */
  static boolean hasHungUp(int port, int to) {
    // Where no sockets can be seen at all, not even that of the proxy, nothing is known.
    return socket(port, to).isEmpty() && socket(to, 0).isPresent();
  }

  private static Optional<Sockets.Entry> socket(int port, int to) {
    return Sockets.all().stream()
        .filter(socket -> socket.localPort() == port && socket.remotePort() == to)
        .findFirst();
  }

  private Optional<Owner> owner(Sockets.Entry socket) {
    List<Path> likely;
    synchronized (recent) {
      likely = List.copyOf(recent);
    }
    Optional<Path> process =
        Stream.concat(likely.stream(), Sockets.processes().reversed().stream())
            .filter(each -> Sockets.openFiles(each).contains(socket.file()))
            .findFirst()
            .or(() -> Sockets.ownerAsSeenByItsUser(socket));
    process.ifPresent(this::remember);
    return process.flatMap(new Marks()::owner);
  }

  private void remember(Path process) {
    synchronized (recent) {
      recent.addFirst(process);
      if (recent.size() > MAX_RECENT) {
        recent.removeLast();
      }
    }
  }

  /** Returns the connections that nodes have with each other around the proxies right now. */
  List<Bypass> bypasses() {
    List<Sockets.Entry> sockets = Sockets.all();
    Map<String, Sockets.Entry> byFile = new HashMap<>();
    sockets.forEach(socket -> byFile.put(socket.file(), socket));
    Map<Sockets.Entry, NodeId> owners = new HashMap<>();
    Marks marks = new Marks();
    for (Path process : Sockets.processes()) {
      List<Sockets.Entry> own =
          Sockets.openFiles(process).stream().filter(byFile::containsKey).map(byFile::get).toList();
      if (!own.isEmpty()) {
        marks
            .owner(process)
            .flatMap(Owner::node)
            .ifPresent(node -> own.forEach(socket -> owners.put(socket, node)));
      }
    }
    Set<Integer> listening =
        owners.keySet().stream()
            .filter(Sockets.Entry::isListening)
            .map(Sockets.Entry::localPort)
            .collect(Collectors.toSet());
    List<Bypass> found = new ArrayList<>();
    owners.forEach(
        (dialled, from) ->
            owners.forEach(
                (accepted, to) -> {
                  if (!from.equals(to)
                      && listening.contains(accepted.localPort())
                      && dialled.remotePort() == accepted.localPort()
                      && dialled.localPort() == accepted.remotePort()) {
                    found.add(new Bypass(from, to, accepted.localPort()));
                  }
                }));
    return found;
  }

  /** The marks of the nodes at one moment: a restart changes a node's session. */
  private final class Marks {

    private final Map<String, NodeId> sessions = new HashMap<>();
    private final Map<Path, NodeId> places = new HashMap<>();

    Marks() {
      folders.forEach(
          (node, folder) -> {
            // The process that mqctl starts leads its session.
            Sockets.lines(folder.resolve("pid")).stream()
                .findFirst()
                .ifPresent(line -> sessions.put(line.strip().split(" ", 2)[0], node));
            for (Path place : List.of(folder, folder.resolve("data"))) {
              try {
                places.put(place.toRealPath(), node);
              } catch (IOException e) {
                // No process can be in a folder that is gone.
              }
            }
          });
    }

    Optional<Owner> owner(Path process) {
      List<Path> lineage = new ArrayList<>();
      for (Path each = process; lineage.size() < MAX_ANCESTORS; ) {
        List<String> stat = stat(each);
        if (stat.size() <= SESSION) {
          break;
        }
        lineage.add(each);
        Optional<NodeId> node = Optional.ofNullable(sessions.get(stat.get(SESSION)));
        if (node.isPresent()) {
          return Optional.of(new Owner(node));
        }
        each = each.resolveSibling(stat.get(PARENT));
      }
      // Files come last: a client may read those of a node.
      return lineage.stream()
          .flatMap(each -> byVariable(each).stream())
          .findFirst()
          .or(() -> lineage.stream().flatMap(each -> byFiles(each).stream()).findFirst());
    }

    private Optional<Owner> byVariable(Path process) {
      List<String> variables =
          List.of(String.join("\n", Sockets.lines(process.resolve("environ"))).split("\0"));
      if (variables.stream().anyMatch(each -> each.startsWith(ProxyConfig.CLIENT_VARIABLE + "="))) {
        return Optional.of(new Owner(Optional.empty()));
      }
      return folders.keySet().stream()
          .filter(node -> variables.contains(ProxyConfig.NODE_VARIABLE + "=" + node))
          .findFirst()
          .map(node -> new Owner(Optional.of(node)));
    }

    /** A process with files of several nodes, such as mqctl, belongs to none. */
    private Optional<Owner> byFiles(Path process) {
      List<NodeId> nodes =
          Stream.concat(
                  Stream.of(Sockets.target(process.resolve("cwd"))),
                  Sockets.openFiles(process).stream())
              .flatMap(
                  file ->
                      places.keySet().stream()
                          .filter(place -> (file + "/").startsWith(place + "/")))
              .map(places::get)
              .distinct()
              .toList();
      return nodes.size() == 1
          ? Optional.of(new Owner(Optional.of(nodes.getFirst())))
          : Optional.empty();
    }
  }

  /** The fields after the name of the process, which may contain anything. */
  private static List<String> stat(Path process) {
    String line = String.join(" ", Sockets.lines(process.resolve("stat")));
    return List.of(line.substring(line.lastIndexOf(')') + 1).strip().split(" "));
  }
}
