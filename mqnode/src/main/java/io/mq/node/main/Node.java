package io.mq.node.main;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.ReplicaEvent;
import io.mq.node.replica.ReplicaSettings;
import io.mq.node.replica.ReplicaSettings.SnapshotSettings;
import io.mq.node.replica.StopVerdict;
import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.node.replica.identity.Decision;
import io.mq.node.replica.link.AddressBook;
import io.mq.node.replica.link.MemberAddress;
import io.mq.node.server.admin.AdminApi;
import io.mq.node.server.admin.EventLog;
import io.mq.node.server.admin.EventWriter;
import io.mq.node.server.api.ClientApi;
import io.mq.node.server.auth.NodeSecrets;
import io.mq.node.server.auth.UserDirectory;
import io.mq.node.server.forward.Forwarder;
import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Limits;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.http.Route;
import io.mq.node.server.loop.NodeLoop;
import io.mq.node.server.peer.ConnectionLog;
import io.mq.node.server.peer.PeerIdentity;
import io.mq.node.server.peer.PeerLinks;
import io.mq.node.server.sqs.SqsApi;
import io.mq.node.server.tls.NodeTls;
import io.mq.node.server.tls.TlsSettings;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.NodeConfig;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.events.EventFile;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A running node. It binds its ports before it opens the data directory, and accepts connections
 * when the replica runs; until then they wait in the backlog.
 */
final class Node {

  /**
   * The options of a node.
   *
   * @param mustExist reject a missing data directory
   * @param joins if the node has no data, join an existing cluster
   * @param bootstrap how the node comes to count if it has no data
   * @param allowFaults allow fault injection through the admin API
   * @param faultRecord see {@link io.mq.shared.fault.FaultRecord}
   * @param sqsCredentials {@code ACCESS_KEY:SECRET_KEY} of a key with all rights
   * @param users the file of users
   * @param mayBeOpen see {@link io.mq.shared.config.OpenAccess}
   */
  record Options(
      NodeConfig config,
      Path data,
      boolean mustExist,
      boolean joins,
      boolean allowFaults,
      Optional<Path> faultRecord,
      NodeSecrets secrets,
      Optional<String> sqsCredentials,
      Optional<TlsSettings> tls,
      MonitorOptions monitor,
      Optional<Path> users,
      boolean mayBeOpen,
      Bootstrap bootstrap) {

    /** Returns true if clients need neither credentials nor a certificate. */
    boolean isOpen() {
      return users.isEmpty()
          && sqsCredentials.isEmpty()
          && tls.map(TlsSettings::mode).orElse(null) != TlsSettings.Mode.MUTUAL;
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
      return config.self() + " in " + data;
    }
  }

  /** Time limit for requests in flight when the node stops. */
  static final long DRAIN_MILLIS = 5_000;

  /** An election timeout may be minutes long, while whoever stops a node kills it after seconds. */
  private static final long MAX_HAND_OVER_MILLIS = 3_000;

  private static final long LAST_REQUESTS_MILLIS = 500;
  private static final long LAST_RESPONSES_MILLIS = 2_000;
  private static final long STOP_CHECK_MILLIS = 2_000;

  private final NodeConfig config;
  private final Consumer<String> log;
  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private final EventLog events;
  private volatile Optional<EventWriter> eventWriter = Optional.empty();
  private final NodeFaults faults;
  private final LockedDirectory directory;
  private final Introductions introductions;
  private final MemberLinks memberLinks;
  private final PeerConnections connections;
  private final NodeLoop loop;
  private final HttpServer peerServer;
  private final NodeUsers users;
  private final Forwarder forwarder;
  private final SqsApi sqs;
  private final ClientApi clientApi;
  private final MemoryBudget memory;
  private final Optional<NodeTls> tls;
  private final NodeMonitor monitor;

  private Node(
      Options options,
      Ports ports,
      NodeUsers users,
      EventLog events,
      AddressBook book,
      NodeFaults faults,
      LockedDirectory directory,
      ConnectionLog log,
      NodeParts parts) {
    this.config = options.config();
    this.log = log;
    this.memory = MemoryBudget.of(config);
    this.users = users;
    this.directory = directory;
    DataDirectory data = directory.data();
    this.events = events;
    this.faults = faults;
    this.forwarder = forwarder(book);
    this.sqs = new SqsApi(forwarder);
    this.monitor = new NodeMonitor(options, data, memory);
    this.loop = loop(data, parts);
    this.tls = ports.tls();
    monitor.watch(loop, tls);
    PeerLinks links = new PeerLinks(tls);
    this.introductions = new Introductions(data, loop, links::greetAgain, this::onDiskFailure, log);
    this.memberLinks =
        new MemberLinks(config, data.origin().initial(), introductions.admission, links, book);
    this.connections =
        new PeerConnections(
            identity(options), memberLinks, links, tls, faults, parts.incoming(loop), log);
    loop.onThreadDeath(this::onThreadDeath);
    loop.start(parts.links(connections.messages()), connections.snapshots(), faults.clock());
    Absence absence = absenceFromSharedPort();
    this.peerServer = servePeers(options, ports, book, absence);
    connections.start(this::onLinkRefused);
    memberLinks.recordMoves(loop, log);
    this.clientApi =
        new ClientApi(
            ports.clients(),
            config.hostNames(),
            users.authenticator(),
            parts.replica(loop),
            config.limits(),
            memory.transferBytes(),
            book::clientUrl,
            forwarder,
            (replica, polling, known) -> otherRoutes(sqs.routes(replica, polling, known), book),
            monitor.observer(),
            log);
    connections.serveForwarded(
        clientApi.server(), config.timing().electionMaxMillis(), this::silentMillis);
    monitor.start(clientApi.limits(), ports.metrics(), log);
    absence.started();
    tls.ifPresent(files -> files.watch(parts.tlsPoll()));
    users.directory().ifPresent(UserDirectory::start);
  }

  /** Returns for how long a follower has not answered; 0 unless this node leads it. */
  private long silentMillis(NodeId peer) {
    return loop.status().raft().followers().stream()
        .filter(follower -> follower.node().equals(peer))
        .mapToLong(follower -> follower.silentTicks() * config.timing().tickMillis())
        .sum();
  }

  private Forwarder forwarder(AddressBook book) {
    return new Forwarder(
        config.limits().requestTimeoutMillis(),
        config.failsFast()
            ? OptionalInt.of(config.timing().electionMaxMillis())
            : OptionalInt.empty(),
        config.forwards(),
        node ->
            book.clientUrl(node).isPresent()
                ? Optional.of(connections.wayTo(node))
                : Optional.empty());
  }

  private HttpServer servePeers(Options options, Ports ports, AddressBook book, Absence absence) {
    AdminApi admin =
        new AdminApi(
            nodeInfo(options),
            book,
            loop,
            connections,
            introductions,
            faults.table(),
            faults::losePower,
            absence::begin,
            events,
            options.secrets().adminTokens());
    return HttpServer.start(
        "peer",
        ports.peers(),
        config.hostNames(),
        Stream.concat(connections.routes().stream(), admin.routes().stream()).toList(),
        Limits.ofPeerPort(connections::peers),
        log);
  }

  private List<Route> otherRoutes(List<Route> ofSqs, AddressBook book) {
    Route redirect =
        AdminApi.redirect(() -> book.peerUrl(config.self()).orElse(config.selfAddress().peerUrl()));
    return Stream.of(monitor.routes(), ofSqs, List.of(redirect)).flatMap(List::stream).toList();
  }

  private PeerIdentity identity(Options options) {
    return new PeerIdentity(
        config.self(),
        config.clusterId(),
        config.selfAddress().peerUrl(),
        directory.data().origin().incarnationText(),
        () -> loop.status().formats(),
        options.secrets().cluster(),
        memberLinks::movedTo);
  }

  /** Other nodes accept connections at this port, so the node can do without. */
  private void listenAtShared(int port) {
    try {
      clientApi.share(ListeningPort.bindShared(config.listenIp(), port));
    } catch (IOException e) {
      log.accept(e.getMessage());
    }
  }

  /** The process is suspended during its absence. When it is resumed, the time is over. */
  private Absence absenceFromSharedPort() {
    return new Absence(
        () -> clientApi.leaveSharedPort(),
        () -> config.sharedPort().ifPresent(this::listenAtShared),
        CompletableFuture.delayedExecutor(
            NodeConfig.SHARED_PORT_ABSENCE_MILLIS, TimeUnit.MILLISECONDS));
  }

  private NodeLoop loop(DataDirectory data, NodeParts parts) {
    NodeSnapshots snapshots = memory.snapshots();
    ReplicaSettings settings =
        ReplicaSettings.of(RaftTiming.settings(config.timing(), memory.uncommittedBytes()))
            .withQueuesUpTo(memory.queueBytes())
            .withLogUpTo(memory.logBytes())
            .withWaitingUpTo(memory.waitingRequests())
            .with(new SnapshotSettings(snapshots.everyBytes(), snapshots.everyEntries()))
            .with(parts.build());
    return new NodeLoop(
        config.self(),
        settings,
        data.opened(),
        data.standing(),
        parts.log(data.opened().log()),
        monitor::forced,
        new SecureRandom(),
        this::onReplicaEvent,
        this::onDiskFailure,
        parts.rules());
  }

  private record Ports(
      ListeningPort clients,
      ListeningPort peers,
      Optional<ListeningPort> metrics,
      Optional<NodeTls> tls) {}

  private static Optional<NodeTls> secure(
      ListeningPort clients, ListeningPort peers, Options options, Consumer<String> log)
      throws IOException {
    if (options.tls().isEmpty()) {
      return Optional.empty();
    }
    NodeConfig config = options.config();
    boolean hasPeers = options.joins() || config.addresses().size() > 1;
    NodeTls tls = new NodeTls(options.tls().get(), config.selfAddress().peerUrl(), hasPeers, log);
    clients.secure(tls, tls.mode() == TlsSettings.Mode.MUTUAL);
    peers.secure(tls, false); // Administrators have a token, and peers are checked when they link.
    return Optional.of(tls);
  }

  /**
   * Starts a node, which accepts requests when this returns.
   *
   * @param mark a file to create before the node meets a peer
   * @throws IOException if it cannot start; ports and data directory are released
   */
  static Node start(Options options, ConnectionLog log, NodeParts parts, Optional<Path> mark)
      throws IOException {
    NodeConfig config = options.config();
    NodeAddress address = config.selfAddress();
    ListeningPort clients = null;
    ListeningPort peers = null;
    Optional<ListeningPort> metrics = Optional.empty();
    try {
      clients = ListeningPort.bind(config.listenIp(), address.port());
      peers = ListeningPort.bind(config.listenIp(), address.internalPort());
      metrics = NodeMonitor.bind(options);
      Ports ports = new Ports(clients, peers, metrics, secure(clients, peers, options, log));
      if (options.secrets().cluster().isEmpty()) {
        log.accept("started without a cluster secret: accepts peers from loopback addresses only");
      }
      NodeUsers users = NodeUsers.load(options, clients.isLoopback(), log);
      EventLog events = new EventLog(config.self(), Clock.systemUTC());
      if (peers.isLoopback()) {
        warnOfLoopback(config, events, log);
      }
      AddressBook book = new AddressBook();
      NodeFaults faults =
          new NodeFaults(
              options.allowFaults(),
              config.self(),
              () -> book.others(config.self()),
              options.faultRecord(),
              text -> {
                log.accept(text);
                events.fault(text);
              });
      LockedDirectory directory = openData(options, faults, log, parts);
      if (mark.isPresent() && !Files.exists(mark.get())) {
        Files.createFile(mark.get());
      }
      directory.data().opened().lost().ifPresent(what -> events.storage("under repair: " + what));
      faults.restore();
      return new Node(options, ports, users, events, book, faults, directory, log, parts);
    } catch (IOException e) {
      closeQuietly(clients);
      closeQuietly(peers);
      metrics.ifPresent(Node::closeQuietly);
      throw e;
    }
  }

  /** Uses a thread, because the names of peers may take long to resolve. */
  private static void warnOfLoopback(NodeConfig config, EventLog events, Consumer<String> log) {
    Thread.ofPlatform()
        .daemon()
        .name("loopback-check")
        .start(() ->
            LoopbackCheck.warning(config, InetAddress::getByName)
                .ifPresent(log.andThen(events::members)));
  }

  private static LockedDirectory openData(
      Options options, NodeFaults faults, Consumer<String> log, NodeParts parts)
      throws IOException {
    NodeConfig config = options.config();
    DataDirectory.Setup setup =
        new DataDirectory.Setup(
            new Identity(config.clusterId(), config.self()),
            members(config, options.joins()),
            options.bootstrap(),
            LogSettings.DEFAULT
                .withSegmentBytes(config.snapshots().segmentBytes())
                .withFormatsUpTo(parts.build().newestFormat()),
            parts.admissionRules());
    return LockedDirectory.open(
        options.data(),
        setup,
        options.mustExist(),
        disk -> parts.disk(faults.disk(disk, parts::halt)),
        log);
  }

  /** Returns the members in a configuration file. */
  static Configuration members(NodeConfig config, boolean joins) {
    TreeMap<NodeId, String> members = new TreeMap<>();
    for (NodeAddress member : config.addresses()) {
      MemberAddress address = new MemberAddress(member.clientUrl(), member.peerUrl());
      members.put(member.node(), address.text());
    }
    return joins ? Configuration.joining(members) : Configuration.of(members);
  }

  /** Appends the events of this node to a file, from its start until its end. */
  void keepEventsIn(Path file) {
    eventWriter = Optional.of(new EventWriter(events, new EventFile(file)));
  }

  /** Returns the table of routes of the client port. */
  List<Route> clientRoutes() {
    return clientApi.routes();
  }

  /** Returns how many requests wait for messages on the client port. */
  int waitingClients() {
    return clientApi.limits().waitingRequests();
  }

  /** Finds out whether the cluster would keep its quorum if this node stopped now. */
  StopVerdict checkStop() {
    return loop.checkStop()
        .completeOnTimeout(
            new StopVerdict.Unknown("no answer"), STOP_CHECK_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  /** Returns a future that completes with the reason if the node fails. */
  CompletableFuture<String> failure() {
    return failure;
  }

  /**
   * Transfers leadership, rejects new requests, waits for those in flight for a limited time, and
   * closes everything.
   */
  void stop() throws IOException, InterruptedException {
    stop(Math.min(config.timing().electionMaxMillis(), MAX_HAND_OVER_MILLIS));
  }

  /** Stops, with another time limit for the transfer of leadership. */
  void stop(long handOverMillis) throws IOException, InterruptedException {
    log.accept("stopping");
    monitor.stopping();
    // First, so that there is a new leader before this node rejects requests (Raft thesis §3.10).
    if (!loop.handOver(handOverMillis, connections::outgoing)) {
      log.accept("stops as the leader, because no other node has taken over");
    }
    if (!clientApi.drain(DRAIN_MILLIS)) {
      log.accept("requests still in flight after " + DRAIN_MILLIS + " ms");
    }
    faults.close(); // A slow disk must not delay the shutdown.
    loop.close(LAST_REQUESTS_MILLIS);
    if (!forwarder.drain(LAST_RESPONSES_MILLIS)) {
      log.accept("forwarded requests still without a response");
    }
    if (!clientApi.awaitLongPolls(LAST_RESPONSES_MILLIS)) {
      log.accept("waiting clients still without a response after " + LAST_RESPONSES_MILLIS + " ms");
    }
    introductions.close();
    tls.ifPresent(NodeTls::close);
    connections.close();
    clientApi.close();
    users.directory().ifPresent(UserDirectory::close);
    sqs.close();
    peerServer.close();
    monitor.close();
    directory.close();
    eventWriter.ifPresent(EventWriter::close);
    log.accept("stopped");
  }

  private void onReplicaEvent(ReplicaEvent event) {
    // Under load there are hundreds of checkpoints a second, too many for the log.
    if (!(event instanceof ReplicaEvent.CheckpointReached)) {
      log.accept(event.describe());
    }
    // The replica reports its first events while the loop is being built.
    events.replica(event, loop == null ? Instant.now() : loop.batchTime());
    monitor.observe(event);
    if (event instanceof ReplicaEvent.Decided(Decision decision)) {
      introductions.admission.record(decision);
      if (decision instanceof Decision.Refused(String reason)) {
        failure.complete(reason);
      }
    }
    if (event instanceof ReplicaEvent.RoleChanged changed) {
      changed.stepDown().ifPresent(reason -> log.accept("stepped down: " + reason));
      forwarder.onLeaderChange(changed.leader());
      if (changed.role() == RoleName.LEADER) {
        sqs.onElected();
      }
    }
    if (event instanceof ReplicaEvent.MembersChanged members) {
      memberLinks.follow(members);
      Set<NodeId> all = members.configuration().members();
      tls.ifPresent(files -> files.setHasPeers(!all.equals(Set.of(config.self()))));
      connections.dismissLater();
      if (memberLinks.isRemoved(members)) {
        removed(config.self() + " was removed from the cluster and can be stopped");
      }
    }
  }

  private void removed(String text) {
    log.accept(text);
    events.members(text);
  }

  private void onLinkRefused(NodeId by, ErrorCode code, String reason) {
    if (code == ErrorCode.NODE_REMOVED) {
      removed(by + " rejected this node: " + reason);
    }
  }

  private void onDiskFailure(IOException e) {
    events.storage("disk failure: " + e.getMessage());
    log.accept("disk failure, stopping: " + e.getMessage());
    failure.complete("disk failure: " + e.getMessage());
  }

  /** Stops the node, because the state of its loop is unknown. */
  private void onThreadDeath(Thread thread, Throwable e) {
    thread.getThreadGroup().uncaughtException(thread, e); // Prints the stack trace.
    failure.complete("thread " + thread.getName() + " failed: " + e);
  }

  private AdminApi.NodeInfo nodeInfo(Options options) {
    return new AdminApi.NodeInfo(
        options.config().self(),
        options.config().clusterId(),
        ProcessHandle.current().pid(),
        Instant.now(),
        options.data().toAbsolutePath().toString(),
        memory.queueBytes(),
        directory.data().opened().lost(),
        options.allowFaults(),
        users.directory(),
        options.isOpen(),
        users.isOpenToAll());
  }

  /** Releases a port or a directory, which may be null, after a start has failed. */
  static void closeQuietly(Closeable opened) {
    if (opened != null) {
      try {
        opened.close();
      } catch (IOException e) {
        // The caller reports the original failure.
      }
    }
  }
}
