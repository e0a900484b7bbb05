package io.mq.ctl.cluster.change;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.OlderNodes;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.Ability;
import io.mq.ctl.cluster.state.CertificateAuthority;
import io.mq.ctl.cluster.state.ClusterLock;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.TlsFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.Credentials;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Turns TLS on and off, and replaces certificates, while the cluster serves. After an interruption,
 * the same call finishes the work.
 */
public final class TlsChange {

  private static final long POLL_MILLIS = 100;

  private final Cluster cluster;
  private final TlsFolder files;
  private final long timeoutMillis;
  private final Progress progress;

  /**
   * Prepares a change.
   *
   * @throws ClusterException if mqctl does not manage the certificates of this cluster
   */
  public TlsChange(Cluster cluster, long timeoutMillis, Progress progress) {
    cluster.requireMqnode("manage certificates");
    cluster.host().require(Ability.LOCAL_FILES, "manage certificates");
    this.cluster = cluster;
    this.files = cluster.folder().tls();
    this.timeoutMillis = timeoutMillis;
    this.progress = progress;
  }

  /**
   * Moves the cluster to another mode. Nodes without TLS and nodes that require it cannot talk to
   * each other, so a running cluster passes through optional TLS, with one rolling restart each.
   */
  public void moveTo(Tls target, long graceMillis) {
    if (!Host.isRunning(cluster.state())) {
      save(target);
      return;
    }
    OlderNodes.requireNone(cluster);
    boolean isUsed = cluster.state().access().tls().isUsed();
    if (target.isUsed() && !isUsed) {
      restartAs(Tls.STARTING, graceMillis);
    } else if (!target.isUsed() && isUsed) {
      restartAs(Tls.OPTIONAL, graceMillis);
    }
    restartAs(target, graceMillis);
  }

  private void restartAs(Tls tls, long graceMillis) {
    for (NodeHealth node : cluster.health().nodes()) {
      if (node.state().isEmpty()) {
        throw ClusterException.failed(
            "all nodes must be up to change TLS, but %s is %s; then run the command again."
                .formatted(node.id(), node.condition().word()));
      }
    }
    save(tls);
    String wanted = (tls == Tls.STARTING ? Tls.OPTIONAL : tls).word();
    if (!cluster.health().nodes().stream().allMatch(node -> mode(node).equals(wanted))) {
      progress.note("Restarting the nodes one by one, with TLS " + wanted + ".");
      new RollingRestart(cluster, graceMillis, timeoutMillis, progress).run();
    }
  }

  private static String mode(NodeHealth node) {
    return node.state().isEmpty()
        ? ""
        : node.tls().map(AdminState.Tls::mode).orElse(Tls.OFF.word());
  }

  private void save(Tls tls) {
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      ClusterState state = files.with(cluster.state(), tls);
      state.nodes().forEach(node -> files.prepare(state, node));
      cluster.folder().save(state);
    }
  }

  /**
   * Replaces all certificates and keys, without a restart.
   *
   * @param withCa also replace the CA: all nodes trust the new one before any has a certificate
   *     from it, and the old one until none has one from that
   */
  public void rotate(boolean withCa) {
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      ClusterState state = requireTls();
      // Nodes that do not answer, perhaps because their certificate has expired, follow later.
      Map<NodeId, AdminState.Tls> before = new TreeMap<>();
      cluster
          .health()
          .nodes()
          .forEach(node -> node.tls().ifPresent(tls -> before.put(node.id(), tls)));
      Optional<CertificateAuthority> next =
          withCa ? Optional.of(CertificateAuthority.create(state.name())) : Optional.empty();
      next.ifPresent(ca -> {
        files.trust(ca);
        await(before, "trusts the new CA", (_, now) -> now.authorities().contains(ca.name()));
        files.signWith(ca);
      });
      state.nodes().forEach(node -> files.issue(state, node));
      files.clients().forEach(files::issueClient);
      await(before, "uses its new certificate", (old, now) -> !now.serial().equals(old.serial()));
      next.ifPresent(ca -> {
        files.trustOnly(ca);
        await(before, "trusts only the new CA", (_, now) -> now.authorities().size() == 1);
      });
    }
  }

  private void await(
      Map<NodeId, AdminState.Tls> before,
      String what,
      BiPredicate<AdminState.Tls, AdminState.Tls> isDone) {
    before.forEach((id, old) -> {
      if (!Threads.await(
          POLL_MILLIS,
          timeoutMillis,
          () -> tlsOf(id).filter(now -> isDone.test(old, now)).isPresent())) {
        throw ClusterException.unreachable(
            "timed out waiting until %s %s (%s); run the command again."
                .formatted(
                    id, what, tlsOf(id).map(AdminState.Tls::problem).orElse("see mqctl status")));
      }
      progress.node(id, what);
    });
  }

  private Optional<AdminState.Tls> tlsOf(NodeId id) {
    return cluster.pollHealth().node(id).flatMap(NodeHealth::tls);
  }

  /** Issues a client certificate, and returns its files. */
  public Credentials issueClient(String name) {
    try (ClusterLock _ = ClusterLock.take(cluster.folder())) {
      requireTls();
      return files.issueClient(name);
    }
  }

  private ClusterState requireTls() {
    ClusterState state = cluster.state();
    if (state.access().tls() == Tls.OFF) {
      throw ClusterException.usage(
          "cluster " + state.name() + " does not use TLS; run mqctl tls enable.");
    }
    return state;
  }
}
