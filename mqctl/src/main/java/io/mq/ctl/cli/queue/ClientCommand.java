package io.mq.ctl.cli.queue;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.FailureCause;
import io.mq.ctl.cli.base.RequestException;
import io.mq.ctl.cli.base.ShutdownGuard;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.state.NodeKind;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Base class of commands that use the client API. */
abstract class ClientCommand extends BaseCommand {

  @Option(names = "--timeout", paramLabel = "TIME", description = "Timeout (default: 10s)")
  TimeSpan timeout = TimeSpan.parse("10s");

  @Option(
      names = "--node",
      paramLabel = "NODE",
      description = "Send requests only to this node and follow no redirects")
  String node;

  private Cluster cluster;

  abstract ExitCode run(MqSession session) throws Exception;

  @Override
  protected final String silence() {
    return node == null ? super.silence() : node + " did not serve the request in time";
  }

  /** Marks the start of a request. A command that first waits for its user calls this again. */
  final void beginRequest() {
    beginWait(cluster, node == null ? "the leader" : node);
  }

  /** Sends requests that change something, and says after Ctrl-C whether they may have done so. */
  final void change(Runnable requests) {
    try (ShutdownGuard _ = new ShutdownGuard()) {
      try {
        requests.run();
      } catch (RequestException e) {
        if (Thread.currentThread().isInterrupted()) {
          Threads.finish(() -> warn("interrupted; " + afterInterrupt(e.code().isEmpty())));
        }
        throw e;
      }
    }
  }

  /** Says what has become of a request that was interrupted. */
  String afterInterrupt(boolean mayTakeEffect) {
    return mayTakeEffect ? unconfirmed() : "the request had no effect.";
  }

  @Override
  protected final void confirm(String question) {
    super.confirm(question);
    beginRequest();
  }

  @Override
  protected final ExitCode run() throws Exception {
    int deadlineMillis = (int) timeout.millis();
    cluster = cluster();
    if (cluster.state().kind() instanceof NodeKind.WithClient) {
      throw ClusterException.usage(
          "the nodes do not speak mqnode's API; mqctl chaos run uses them through their"
              + " client program or your tests.");
    }
    if (node == null) {
      MqSession session = context().session(cluster);
      session.setDeadlineMillis(deadlineMillis);
      ExitCode code = runReporting(context().client(), session);
      // Only after a success is the last node known to be the leader.
      if (code == ExitCode.OK && !session.lastNode().isEmpty()) {
        noteNewLeader(session.lastNode());
      }
      return code;
    }
    String url = cluster.state().node(selectOne(cluster, node)).clientUrl();
    // There is no other node to try before the deadline.
    ClientSettings settings =
        context()
            .withToken(Host.clientSettings(cluster.state()))
            .withoutRedirects()
            .withTryTimeoutMillis(deadlineMillis)
            .withDeadlineMillis(deadlineMillis);
    try (MqClient client = new MqClient(List.of(url), settings)) {
      MqSession session = needsSession() ? client.session() : client.withoutSession();
      session.setDeadlineMillis(deadlineMillis);
      return runReporting(client, session);
    }
  }

  /** Returns false if a request that is aimed at one node is sent once, without a session. */
  boolean needsSession() {
    return true;
  }

  /** Returns true if {@code -v} prints the attempts of this command. */
  boolean showsAttempts() {
    return false;
  }

  /**
   * Finds the leader with a read, if the node that this session last asked has stopped leading. A
   * change that a dead node's connection swallows, or that a follower holds until the timeout,
   * would have an unknown outcome. A new session is safe from that, because it is opened first.
   */
  final void findLeader(MqSession session) {
    if (!context().isSessionFresh()
        && cluster.state().runsMqnode()
        && !session.lastNode().isEmpty()
        && !claimsToLead(session.lastNode())
        && session.topicNames() instanceof Outcome.Refused<?> refused
        && refused.code() == ErrorCode.NO_LEADER) {
      RequestException.require(refused);
    }
  }

  private boolean claimsToLead(String url) {
    Optional<NodeRecord> asked =
        cluster.state().nodes().stream().filter(it -> it.clientUrl().equals(url)).findAny();
    try (AdminClient admin = new AdminClient(cluster.state()).forPolling()) {
      return asked.isPresent() && admin.state(asked.get()).role().equals("LEADER");
    } catch (IOException e) {
      return false;
    }
  }

  private void noteNewLeader(String url) {
    Optional<String> before = context().servedBy(url);
    if (before.isPresent() && !before.get().equals(url) && cluster.state().runsMqnode()) {
      String move = "Moved from " + before.get() + " to the new leader " + url + ".";
      note(FailureCause.withNames(move, cluster.state()));
    }
  }

  private ExitCode runReporting(MqClient client, MqSession session) throws Exception {
    client.onAttempt(
        isVerbose() && showsAttempts() ? new AttemptLines(cluster.state(), this::note) : null);
    try {
      beginRequest();
      return run(session);
    } catch (RequestException e) {
      throw e.suggesting(() ->
          session.topicNames() instanceof Outcome.Done<List<String>>(List<String> names)
              ? names
              : List.of());
    } finally {
      client.onAttempt(null);
    }
  }
}
