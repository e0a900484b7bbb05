package io.mq.node.sim.operator;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.raft.Configuration;
import io.mq.node.replica.Answer;
import io.mq.node.replica.MemberChange;
import io.mq.node.replica.link.MemberAddress;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.machine.Machine;
import io.mq.node.sim.machine.SimProcess;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A cluster on simulated servers, and the commands with which an operator runs it. */
final class ServerCluster {

  final List<Server> servers = new ArrayList<>();

  /** The right files for the first members. */
  final ServerFiles files;

  private final Site site;
  private final RandomGenerator random;
  private boolean isOrdered;
  private boolean hadEntries;
  private long newestTerm;

  ServerCluster(Site site, int size, List<String> backup, Release release) {
    this.site = site;
    this.random = site.seeds.of("commands");
    this.files = new ServerFiles(members(size), backup);
    for (NodeId id : files.initial().voters()) {
      servers.add(new Server(site, this::server, id, files, release));
    }
  }

  /** Returns the configuration of the first nodes. */
  static Configuration members(int size) {
    SortedMap<NodeId, String> addresses = new TreeMap<>();
    for (int number = 1; number <= size; number++) {
      addresses.put(new NodeId(number), Machine.address(new NodeId(number)).text());
    }
    return Configuration.of(addresses);
  }

  Server server(NodeId id) {
    return servers.get(id.number() - 1);
  }

  /** Returns the servers whose files let them found a cluster. */
  List<Server> founders() {
    return servers.subList(0, files.initial().voters().size());
  }

  /** Returns true from the first order to found the cluster on. */
  boolean isOrdered() {
    return isOrdered;
  }

  /** Gives the order to found the cluster, under the conditions of {@code mqctl cluster init}. */
  void init() {
    hadEntries |= isOrdered && servers.stream().anyMatch(Server::hasEntries);
    if (hadEntries || site.invariants.isFounded() || !servers.stream().allMatch(this::isReady)) {
      return;
    }
    site.trace("op", () -> "orders the founding");
    isOrdered = true;
    for (Server server : servers) {
      server.own = server.mounted();
      SimProcess process = server.running().orElseThrow();
      site.within(30, random, () -> process.event(() -> process.replica().found(_ -> {})));
    }
  }

  private boolean isReady(Server server) {
    return server.isUp()
        && !server.hasEntries()
        && !server.mounted().isOfOtherCluster
        && (server.hasOwnDisk() || !isOrdered)
        // No check can tell that the only server, or each of them, has the wrong files.
        && (server.files.equals(files) || servers.stream().anyMatch(it -> it.files.equals(files)))
        && servers.stream()
            .allMatch(
                other -> other.equals(server) || site.network.isConnected(server.id(), other.id()));
  }

  /** Empties all disks and corrects all files, to found the cluster again. */
  void startOver() {
    site.trace("op", () -> "sets up all servers again");
    isOrdered = false;
    hadEntries = false;
    servers.forEach(server -> setUp(server, files));
  }

  /** Gives a server other files and an empty disk. */
  void setUp(Server server, ServerFiles given) {
    server.files = given;
    server.own = server.blank();
    server.isAmbiguous = isOrdered;
    server.mount(server.own);
  }

  /** Returns the latest leader, if it has committed in its term and changes no members. */
  Optional<SimProcess> leader() {
    List<SimProcess> running =
        servers.stream()
            .filter(server -> !server.mounted().isOfOtherCluster)
            .filter(Server::leads)
            .map(Server::process)
            .toList();
    running.forEach(it -> newestTerm = Math.max(newestTerm, it.core().term().value()));
    return running.stream()
        .max(Comparator.comparing(it -> it.core().term()))
        .filter(it -> it.core().term().value() == newestTerm && it.core().hasCommittedInTerm())
        .filter(it -> it.core().isConfigurationSettled());
  }

  /** Returns true if most voters have a whole disk, not counting that of {@code victim}. */
  boolean survives(SortedSet<NodeId> voters, Server victim) {
    long whole =
        voters.stream().map(this::server).filter(it -> !it.equals(victim) && it.isWhole()).count();
    return 2 * whole > voters.size();
  }

  /** Sets up a server, and adds it as a learner. Returns false if that is not possible now. */
  boolean grow() {
    Optional<SimProcess> leader = leader();
    if (leader.isEmpty() || servers.size() == Site.MAX_SERVERS) {
      return false;
    }
    NodeId id = new NodeId(servers.size() + 1);
    servers.add(
        new Server(site, this::server, id, ServerFiles.JOINING, servers.getFirst().release));
    SortedMap<NodeId, MemberAddress> added = new TreeMap<>();
    added.put(id, Machine.address(id));
    change(leader.get(), new MemberChange.Add(added));
    return true;
  }

  /** Gives a vote to a learner that has joined. */
  void promote() {
    leader()
        .ifPresent(leader ->
            leader.core().configuration().learners().stream()
                .filter(learner -> server(learner).isWhole())
                .findFirst()
                .ifPresent(it -> change(leader, new MemberChange.Promote(setOf(it)))));
  }

  /** Removes a member, whose server keeps running. Returns false if that is not possible now. */
  boolean shrink(Server leaving) {
    Optional<SimProcess> leader =
        leader().filter(it -> it.core().configuration().isMember(leaving.id()));
    if (leader.isEmpty()) {
      return false;
    }
    SortedSet<NodeId> rest = new TreeSet<>(leader.get().core().configuration().voters());
    rest.remove(leaving.id());
    if (!survives(rest, leaving)) {
      return false;
    }
    change(leader.get(), new MemberChange.Remove(setOf(leaving.id())));
    return true;
  }

  private static SortedSet<NodeId> setOf(NodeId node) {
    return new TreeSet<>(List.of(node));
  }

  private void change(SimProcess leader, MemberChange change) {
    site.trace("op", change::describe);
    leader.event(() -> leader.replica().changeMembers(change, _ -> {}));
  }

  /** Puts a message to each node that claims to lead, as clients all over the network would. */
  void put() {
    for (Server server : servers) {
      if (server.leads()) {
        put(server, server.process());
      }
    }
  }

  private void put(Server server, SimProcess leader) {
    String message = server.id() + "-" + site.scheduler.nowNanos() / Scheduler.MILLIS;
    Volume volume = server.mounted();
    site.trace("c1", () -> "to " + server.id() + ": put " + message);
    execute(
        leader,
        Command.Put.of(ServerFiles.TOPIC, List.of(Body.of(message))),
        answer -> {
          site.trace("c1", () -> "from " + server.id() + ": " + answer.describe());
          if (answer instanceof Answer.Done(Result.Appended put, _)) {
            site.counters.operations++;
            site.counters.committedEntries++;
            // A cluster that was ordered may serve until it meets the first; see SecondFoundings.
            if (!volume.isOfOrderedCluster) {
              site.invariants.acknowledged(
                  server.id(), volume.isOfOtherCluster, put.firstMessageId(), message);
            }
          } else if (answer instanceof Answer.Done) {
            Command create = new Command.CreateTopic(ServerFiles.TOPIC);
            site.scheduler.after(0, () -> execute(leader, create, _ -> {}));
          }
        });
  }

  /** Runs a command. A process that has ended gives no answer. */
  static void execute(SimProcess node, Command command, Consumer<Answer> client) {
    node.execute(
        command,
        0,
        () -> false,
        answer -> {
          if (node.isUp()) {
            client.accept(answer);
          }
        });
  }
}
