package io.mq.ctl.chaos.drive.adapters.mqnode;

import io.mq.ctl.chaos.drive.adapters.base.ClusterSystem;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.RefusingDialer;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.client.Dialer;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A cluster of mqnode with its own clients, which learn of new nodes while they work. In a sandbox
 * that is all, and it has the faults of any program; otherwise it is a {@link Mqnode}. Several
 * threads may connect and close clients at a time.
 */
public sealed class MqnodeQueues extends ClusterSystem permits Mqnode {

  private static final int DELETE_TIMEOUT_MILLIS = 10_000;

  /** Of so many clients in a row, those with sessions act like the threads of one program. */
  private static final int NEIGHBOURS = 8;

  private final Map<Integer, MqClient> shared = new ConcurrentHashMap<>();
  private final Map<String, String> nodesByUrl = new ConcurrentHashMap<>();

  /** The clients, and the index of the node that each tries first. */
  private final Map<MqClient, Integer> clients = new ConcurrentHashMap<>();

  private final Dialer dialer;

  public MqnodeQueues(Cluster cluster, Traits traits) {
    super(cluster, traits);
    dialer = RefusingDialer.of(cluster.folder(), cluster.state());
    setNodes(cluster.state().nodes());
  }

  final void setNodes(List<NodeRecord> nodes) {
    nodes.forEach(node -> nodesByUrl.put(node.clientUrl(), node.id().toString()));
    clients.forEach((client, firstNode) -> client.setUrls(urls(firstNode)));
  }

  /** Returns the name of the node at a URL, or null if it is unknown. */
  String nodeAt(String url) {
    return nodesByUrl.get(url);
  }

  private List<String> urls(int firstNode) {
    List<String> urls = new ArrayList<>(cluster().state().clientUrls());
    Collections.rotate(urls, firstNode);
    return urls;
  }

  @Override
  public boolean sharesRequests() {
    return true;
  }

  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    MqClient client =
        withSession
            ? shared.computeIfAbsent(firstNode / NEIGHBOURS, _ -> open(firstNode))
            : open(firstNode);
    return new QueueClient(
        client, withSession ? client.session() : client.withoutSession(), false, this);
  }

  /** Returns a client that only peeks. */
  @Override
  public Optional<Client> connectReader() {
    MqClient client = open(0);
    return Optional.of(new QueueClient(client, client.withoutSession(), true, this));
  }

  private MqClient open(int firstNode) {
    MqClient client =
        new MqClient(urls(firstNode), Host.clientSettings(cluster().state()).withDialer(dialer));
    clients.put(client, firstNode);
    return client;
  }

  void forget(MqClient client) {
    clients.remove(client);
    shared.values().remove(client);
  }

  /** Deletes topics, and returns the reason if that fails. */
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
