package io.mq.ctl.os.proxy;

import io.mq.ctl.os.proxy.Caller.Identity;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.ctl.os.sidecar.Sockets;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells which node or client a process belongs to. No single mark survives everything that servers
 * do: a process title overwrites the environment, a daemon leaves its parent and its session, and
 * closes its output. So any mark counts, on the process or on an ancestor:
 *
 * <ul>
 *   <li>the variable {@code MQ_CLIENT} or {@code MQ_NODE_URL};
 *   <li>being in the session that mqctl started for a node;
 *   <li>a working directory or an open file in a node's folder, such as its log.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class Callers {

  /** The kernel may skip a socket or a process if its tables change while they are read. */
  private static final int ATTEMPTS = 2;

  private static final int MAX_WAITING = 8_192;
  private static final int MAX_ANCESTORS = 64;

  /** Positions in {@code /proc/PID/stat}, counted from the state. */
  private static final int PARENT = 1;

  private static final int SESSION = 3;

  /** A way from one node to a port of another that passes no proxy. */
  record Bypass(NodeId from, NodeId to, int port, boolean isUdp) {

    String describe() {
      return isUdp
          ? "%s can receive UDP on port %s, and the proxies carry only TCP".formatted(to, port)
          : "%s is connected to port %s of %s around the proxies; nodes must name each other by {peer_port} or {proxied_port}"
              .formatted(from, port, to);
    }
  }

  private final Map<NodeId, Path> folders = new TreeMap<>();
  private final List<SidecarConfig.Node> nodes;

  private record Lookup(int port, int to, CompletableFuture<Identity> result) {}

  private final BlockingQueue<Lookup> waiting = new ArrayBlockingQueue<>(MAX_WAITING);

  /**
   * One thread answers all waiting lookups with one pass through {@code /proc}, so that their cost
   * does not grow with a backlog. It is no virtual thread, whose reads would block all traffic.
   */
  private final Executor worker =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(1),
          Thread.ofPlatform().daemon().name("callers").factory(),
          new ThreadPoolExecutor.DiscardPolicy());

  Callers(List<SidecarConfig.Node> nodes) {
    this.nodes = List.copyOf(nodes);
    nodes.stream()
        .filter(node -> node.folder() != null)
        .forEach(node -> folders.put(node.id(), Path.of(node.folder())));
  }

  /** Begins to find out who has connected from one port to another. */
  CompletableFuture<Identity> identify(int port, int to) {
    Lookup lookup = new Lookup(port, to, new CompletableFuture<>());
    if (waiting.offer(lookup)) {
      worker.execute(this::answerWaiting);
    } else {
      lookup.result().complete(new Identity.Unknown(port));
    }
    return lookup.result();
  }

  private void answerWaiting() {
    List<Lookup> lookups = new ArrayList<>();
    waiting.drainTo(lookups);
    try {
      for (int attempt = 0; attempt <= ATTEMPTS && !lookups.isEmpty(); attempt++) {
        answer(lookups, attempt);
        lookups.removeIf(lookup -> lookup.result().isDone());
      }
    } finally {
      lookups.forEach(lookup -> lookup.result().complete(new Identity.Unknown(lookup.port())));
    }
  }

  /** The first attempt searches only marked processes; the last one only sees who has hung up. */
  private void answer(List<Lookup> lookups, int attempt) {
    List<Sockets.Entry> sockets = Sockets.all();
    Map<Sockets.Entry, Lookup> open = new HashMap<>();
    for (Lookup lookup : lookups) {
      Optional<Sockets.Entry> socket =
          sockets.stream()
              .filter(each -> each.localPort() == lookup.port() && each.remotePort() == lookup.to())
              .findFirst();
      socket.ifPresent(found -> open.put(found, lookup));
      // Where no sockets can be seen at all, not even those of the proxies, nothing is known.
      if (socket.isEmpty() && attempt > 0 && !sockets.isEmpty()) {
        lookup.result().complete(new Identity.HungUp());
      }
    }
    if (open.isEmpty() || attempt == ATTEMPTS) {
      return;
    }
    Marks marks = new Marks();
    BiConsumer<Sockets.Entry, Path> found =
        (socket, process) ->
            marks.owner(process).ifPresent(owner -> open.remove(socket).result().complete(owner));
    for (Path process : attempt == 0 ? marks.marked() : Sockets.processes().reversed()) {
      Set<String> files = open.isEmpty() ? Set.of() : new HashSet<>(Sockets.openFiles(process));
      List.copyOf(open.keySet()).stream()
          .filter(socket -> files.contains(socket.file()))
          .forEach(socket -> found.accept(socket, process));
    }
    for (Sockets.Entry socket : List.copyOf(open.keySet())) {
      Sockets.ownerAsSeenByItsUser(socket).ifPresent(process -> found.accept(socket, process));
    }
  }

  /** Returns the ways on which nodes reach each other around the proxies right now. */
  List<Bypass> bypasses() {
    Map<String, Sockets.Entry> byFile = new HashMap<>();
    List<Sockets.Entry> udp = Sockets.udp();
    Stream.concat(Sockets.all().stream(), udp.stream())
        .forEach(socket -> byFile.put(socket.file(), socket));
    Map<Sockets.Entry, NodeId> owners = new HashMap<>();
    Marks marks = new Marks();
    for (Path process : marks.marked()) {
      List<Sockets.Entry> own =
          Sockets.openFiles(process).stream().filter(byFile::containsKey).map(byFile::get).toList();
      if (!own.isEmpty() && marks.owner(process).orElse(null) instanceof Identity.Node(NodeId id)) {
        own.forEach(socket -> owners.put(socket, id));
      }
    }
    Map<Sockets.Entry, NodeId> ofUdp = new HashMap<>(owners);
    ofUdp.keySet().retainAll(udp);
    owners.keySet().removeAll(ofUdp.keySet());
    Set<Integer> listening =
        owners.keySet().stream()
            .filter(Sockets.Entry::isListening)
            .map(Sockets.Entry::localPort)
            .collect(Collectors.toSet());
    List<Bypass> found = new ArrayList<>();
    owners.forEach((dialled, from) ->
        owners.forEach((accepted, to) -> {
          if (!from.equals(to)
              && listening.contains(accepted.localPort())
              && dialled.remotePort() == accepted.localPort()
              && dialled.localPort() == accepted.remotePort()) {
            found.add(new Bypass(from, to, accepted.localPort(), false));
          }
        }));
    found.addAll(udpBypasses(ofUdp));
    return found;
  }

  /**
   * The kernel does not tell who sends to a UDP socket, so one that is not connected may hear from
   * any node. A connected one, such as that of a resolver, hears only from its peer.
   */
  private List<Bypass> udpBypasses(Map<Sockets.Entry, NodeId> owners) {
    List<Bypass> found = new ArrayList<>();
    owners.forEach((socket, to) ->
        folders.keySet().stream()
            .filter(from -> !from.equals(to))
            .filter(from ->
                socket.remotePort() == 0
                    || owners.entrySet().stream()
                        .anyMatch(other ->
                            other.getValue().equals(from)
                                && other.getKey().localPort() == socket.remotePort()))
            .forEach(from -> found.add(new Bypass(from, to, socket.localPort(), true))));
    return found;
  }

  /** The marks of the nodes at one moment: a restart changes a node's session. */
  private final class Marks {

    private final Map<String, NodeId> sessions = new HashMap<>();
    private final Map<Path, NodeId> places = new HashMap<>();

    Marks() {
      folders.forEach((node, folder) -> {
        // The process that mqctl starts leads its session.
        Sockets.startedPid(folder).ifPresent(pid -> sessions.put(pid, node));
        for (Path place : List.of(folder, folder.resolve("data"))) {
          try {
            places.put(place.toRealPath(), node);
          } catch (IOException e) {
            // No process can be in a folder that is gone.
          }
        }
      });
    }

    /**
     * Returns the processes with a mark that is quick to see, and their descendants, newest first.
     * Listing the open files of all processes of a machine can take seconds.
     */
    List<Path> marked() {
      Set<String> pids = new HashSet<>();
      List<Path> found = new ArrayList<>();
      for (Path process : Sockets.processes()) {
        List<String> stat = stat(process);
        if (stat.size() > SESSION
            && (sessions.containsKey(stat.get(SESSION))
                || pids.contains(stat.get(PARENT))
                || byVariable(process).isPresent())) {
          pids.add(process.getFileName().toString());
          found.add(process);
        }
      }
      return found.reversed();
    }

    Optional<Identity> owner(Path process) {
      List<Path> lineage = new ArrayList<>();
      for (Path each = process; lineage.size() < MAX_ANCESTORS; ) {
        List<String> stat = stat(each);
        if (stat.size() <= SESSION) {
          break;
        }
        lineage.add(each);
        Optional<NodeId> node = Optional.ofNullable(sessions.get(stat.get(SESSION)));
        if (node.isPresent()) {
          return Optional.of(new Identity.Node(node.get()));
        }
        each = each.resolveSibling(stat.get(PARENT));
      }
      // Files come last: a client may read those of a node.
      return lineage.stream()
          .flatMap(each -> byVariable(each).stream())
          .findFirst()
          .or(() -> lineage.stream().flatMap(each -> byFiles(each).stream()).findFirst());
    }

    private Optional<Identity> byVariable(Path process) {
      List<String> variables = Sockets.variables(process);
      if (variables.stream()
          .anyMatch(each -> each.startsWith(SidecarConfig.CLIENT_VARIABLE + "="))) {
        return Optional.of(new Identity.Client());
      }
      return nodes.stream()
          .filter(
              node -> variables.contains(SidecarConfig.NODE_URL_VARIABLE + "=" + node.clientUrl()))
          .findFirst()
          .map(node -> new Identity.Node(node.id()));
    }

    /** A process with files of several nodes, such as mqctl, belongs to none. */
    private Optional<Identity> byFiles(Path process) {
      List<NodeId> nodes =
          Stream.concat(
                  Stream.of(Sockets.target(process.resolve("cwd"))),
                  Sockets.openFiles(process).stream())
              .flatMap(file ->
                  places.keySet().stream().filter(place -> (file + "/").startsWith(place + "/")))
              .map(places::get)
              .distinct()
              .toList();
      return nodes.size() == 1
          ? Optional.of(new Identity.Node(nodes.getFirst()))
          : Optional.empty();
    }
  }

  /** The fields after the name of the process, which may contain anything. */
  private static List<String> stat(Path process) {
    String line = String.join(" ", Sockets.lines(process.resolve("stat")));
    return List.of(line.substring(line.lastIndexOf(')') + 1).strip().split(" "));
  }
}
