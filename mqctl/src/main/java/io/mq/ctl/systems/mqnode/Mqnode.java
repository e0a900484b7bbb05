package io.mq.ctl.systems.mqnode;

import io.mq.ctl.chaos.load.Connector.Client;
import io.mq.ctl.chaos.system.Members;
import io.mq.ctl.chaos.system.Need;
import io.mq.ctl.chaos.system.Offers;
import io.mq.ctl.chaos.system.SystemUnderTest.Admin;
import io.mq.ctl.chaos.system.SystemUnderTest.Selectable;
import io.mq.ctl.chaos.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.workload.Reply;
import io.mq.ctl.chaos.workload.Request;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.systems.base.ClusterSystem;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.history.Operation;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** A cluster of mqnode, which injects faults into itself and can change its members. */
public class Mqnode extends ClusterSystem implements Admin {

  private static final int DELETE_TIMEOUT_MILLIS = 10_000;
  private static final long TRANSFER_MILLIS = 5_000;

  /** What the nodes inject into themselves. */
  private static final Need[] OWN_FAULTS = {
    Need.NETWORK, Need.PACKETS, Need.DISKS, Need.DAMAGE, Need.CLOCKS
  };

  static final Offers OFFERS =
      Offers.of(OWN_FAULTS)
          .with(Need.PROCESSES, Need.PAUSE, Need.WIPE, Need.MEMBERS, Need.ELECTIONS);

  private final MqnodeMembers members;
  private final boolean allowsFaults;
  private final Map<String, String> nodesByUrl = new ConcurrentHashMap<>();

  /** The clients, and the index of the node that each tries first. */
  private final Map<MqClient, Integer> clients = new ConcurrentHashMap<>();

  /** Opens a running cluster. */
  public static Mqnode open(Cluster cluster) {
    return new Mqnode(cluster);
  }

  Mqnode(Cluster cluster) {
    super(cluster);
    members = new MqnodeMembers(cluster, this::setNodes);
    allowsFaults =
        cluster.state().attachment().isEmpty()
            || cluster.state().nodes().stream().noneMatch(cluster.admin()::refusesFaults);
  }

  public static Traits traits(int nodes) {
    return traits(nodes, OFFERS);
  }

  static Traits traits(int nodes, Offers offers) {
    return new Traits(nodes, offers, true, Selectable.OF_MQNODE, 1);
  }

  @Override
  public Traits traits() {
    return possible(OFFERS);
  }

  /** Leaves out what the host or the nodes of this cluster rule out. */
  final Traits possible(Offers all) {
    Host host = cluster().host();
    String noProcesses = "mqctl cannot do that to the processes of this cluster";
    Offers offers = all;
    if (!host.can(Ability.PROCESSES)) {
      offers = offers.without(noProcesses, Need.PROCESSES);
    }
    if (!host.can(Ability.PAUSE)) {
      offers = offers.without(noProcesses, Need.PAUSE);
    }
    if (!host.can(Ability.DELETE_DATA)) {
      offers = offers.without(noProcesses, Need.WIPE, Need.MEMBERS);
    } else if (host.scaling() == Host.Scaling.BY_STATEFUL_SET) {
      offers = offers.without("a StatefulSet can only lose its last pods", Need.MEMBERS);
    }
    if (!allowsFaults) {
      offers = offers.without("they must run with --allow-faults", OWN_FAULTS);
    }
    return traits(members.initialSize(), offers);
  }

  @Override
  public Optional<Members> members() {
    return Optional.of(members);
  }

  @Override
  public Set<NodeId> damaged() {
    return health().nodes().stream()
        .filter(NodeHealth::isRepairing)
        .map(NodeHealth::id)
        .collect(Collectors.toSet());
  }

  @Override
  public Optional<Admin> admin() {
    return Optional.of(this);
  }

  @Override
  public NodeId transferLeader() {
    return cluster().transferLeader(Optional.empty(), TRANSFER_MILLIS).id();
  }

  @Override
  public List<NodeId> startElections(List<NodeId> nodes) {
    Set<NodeId> refused = cluster().startElections(nodes).keySet();
    return nodes.stream().filter(node -> !refused.contains(node)).toList();
  }

  @Override
  public List<NodeId> losePower(List<NodeId> nodes) {
    return cluster().losePower(nodes);
  }

  private void setNodes(List<NodeRecord> nodes) {
    nodes.forEach(node -> nodesByUrl.put(node.clientUrl(), node.id().toString()));
    clients.forEach((client, firstNode) -> client.setUrls(urls(firstNode)));
  }

  private List<String> urls(int firstNode) {
    List<String> urls = new ArrayList<>(cluster().state().clientUrls());
    Collections.rotate(urls, firstNode);
    return urls;
  }

  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    MqClient client = new MqClient(urls(firstNode), Host.clientSettings(cluster().state()));
    clients.put(client, firstNode);
    return new QueueClient(client, withSession ? client.session() : client.withoutSession(), false);
  }

  @Override
  public Optional<Client> connectReader() {
    MqClient client = new MqClient(urls(0), Host.clientSettings(cluster().state()));
    clients.put(client, 0);
    return Optional.of(new QueueClient(client, client.withoutSession(), true));
  }

  /** A client that retries, and follows the leader. */
  private final class QueueClient implements Client {

    private final MqClient client;
    private final MqSession session;
    private final boolean onlyPeeks;

    QueueClient(MqClient client, MqSession session, boolean onlyPeeks) {
      this.client = client;
      this.session = session;
      this.onlyPeeks = onlyPeeks;
    }

    @Override
    public Reply invoke(Request request, int timeoutMillis) {
      session.setDeadlineMillis(timeoutMillis);
      String key = request.key();
      return switch (request.kind()) {
        case CREATE_TOPIC -> reply(session.createTopic(key).map(_ -> Optional.empty()), 200);
        case ENQUEUE ->
            reply(session.put(key, (String) request.argument()).map(_ -> Optional.empty()), 200);
        case DEQUEUE ->
            onlyPeeks
                ? peek(key)
                : reply(emptyIfNone(session.get(key)), ErrorCode.QUEUE_EMPTY.httpStatus());
        case READ, WRITE, CAS, OTHER ->
            throw new IllegalArgumentException("mqnode has only queues; got " + request.call().f());
      };
    }

    /** Returns an empty topic, or a failure in all other cases. */
    private Reply peek(String topic) {
      Reply reply =
          reply(
              emptyIfNone(session.peek(topic, 1).map(messages -> String.join("", messages))),
              ErrorCode.QUEUE_EMPTY.httpStatus());
      return reply.isOk() && reply.value() == null
          ? reply
          : new Reply(Operation.Outcome.FAIL, null, reply.node(), 0, "peek only");
    }

    /** An unknown topic counts as empty, because the RRMQ API does not tell them apart. */
    private static Outcome<Optional<String>> emptyIfNone(Outcome<String> outcome) {
      return outcome instanceof Outcome.Refused<String>(ErrorCode code, String _)
              && (code == ErrorCode.QUEUE_EMPTY || code == ErrorCode.TOPIC_UNKNOWN)
          ? new Outcome.Done<>(Optional.empty())
          : outcome.map(Optional::of);
    }

    private Reply reply(Outcome<Optional<String>> outcome, int statusWithoutValue) {
      String node = nodesByUrl.get(session.lastNode());
      return switch (outcome) {
        case Outcome.Done<Optional<String>>(Optional<String> value) ->
            new Reply(
                Operation.Outcome.OK,
                value.orElse(null),
                node,
                value.isPresent() ? 200 : statusWithoutValue,
                null);
        case Outcome.Refused<Optional<String>>(ErrorCode code, String detail) ->
            new Reply(Operation.Outcome.FAIL, null, node, code.httpStatus(), code + ": " + detail);
        case Outcome.Unknown<Optional<String>>(String detail) ->
            new Reply(Operation.Outcome.UNKNOWN, null, node, 0, detail);
      };
    }

    @Override
    public void close() {
      clients.remove(client);
      client.close();
    }
  }

  @Override
  public String current(String selector) {
    return members.current(selector);
  }

  @Override
  protected List<NodeId> startable(List<NodeId> nodes) {
    return members.startable(nodes);
  }

  @Override
  protected Collection<NodeId> everNodes() {
    return members.everMembers();
  }

  /** Restores the members, then waits until all have applied what is committed. */
  @Override
  public Optional<String> settle() {
    return members.restore().or(() -> lagging(health()));
  }

  private static Optional<String> lagging(ClusterHealth health) {
    if (health.leader().isEmpty()) {
      return Optional.of("there is no leader");
    }
    long committed = health.leader().flatMap(leader -> leader.state()).orElseThrow().commitIndex();
    return health.nodes().stream()
        .flatMap(node -> node.state().stream())
        .filter(state -> state.appliedIndex() < committed)
        .map(
            (AdminState state) ->
                "%s has applied only %d of %d entries"
                    .formatted(state.node(), state.appliedIndex(), committed))
        .findFirst();
  }

  @Override
  public Optional<String> delete(List<String> topics) {
    try (MqClient client =
        new MqClient(
            urls(0),
            Host.clientSettings(cluster().state()).withDeadlineMillis(DELETE_TIMEOUT_MILLIS))) {
      MqSession session = client.session();
      for (String topic : topics) {
        Outcome<Boolean> outcome = session.deleteTopic(topic);
        boolean isGone =
            outcome instanceof Outcome.Done<Boolean>
                || (outcome instanceof Outcome.Refused<Boolean>(ErrorCode code, String _)
                    && code == ErrorCode.TOPIC_UNKNOWN);
        if (!isGone) {
          return Optional.of(outcome.detail());
        }
      }
      return Optional.empty();
    }
  }
}
