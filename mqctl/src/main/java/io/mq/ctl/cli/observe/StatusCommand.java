package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Table;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.admin.AccessFindings;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.admin.FoundingFindings;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.TlsWarnings;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.config.Tls;
import io.mq.ctl.cluster.explain.Connections;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.ctl.cluster.host.Containers;
import io.mq.ctl.cluster.host.Inside;
import io.mq.ctl.cluster.host.SidecarProcess;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.FaultFile;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.process.ProcessIdentity;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code mqctl status}. */
@Command(
    name = "status",
    description = {
      "Show each node's process, role, term and log positions",
      "",
      "A terminal also shows the cluster's name, and the address that reaches any",
      "running node; in JSON and YAML, they are the fields cluster and shared_url.",
      "A deposed node takes itself for the leader, although another leads a later term.",
      "Waits up to 3s for an election. Exit code 3 if there is no leader that serves."
    },
    footer = {"  mqctl status", "  mqctl status -o json"})
public final class StatusCommand extends BaseCommand {

  @Override
  protected ExitCode run() {
    Cluster cluster = cluster();
    ClusterHealth health = cluster.health();
    if (expectsLeader(cluster, health)) {
      health = cluster.awaitElection(health);
    }
    ClusterState saved = cluster.state();
    if (isTable() && style().terminal()) {
      String address = saved.sharedUrl().map(url -> ", any running node at " + url).orElse("");
      out().println(style().wrapped("Cluster " + cluster.folder().name() + address, 0));
    }
    printer().rows(table(cluster, health, isTable()));
    saved.program().ifPresent(this::noteSidecar);
    if (mayHaveSurprises(cluster, health)) {
      Vocabulary.of(saved).renamer().in(faults(cluster, health).surprises()).forEach(this::note);
    }
    health.pendingUpgrade().ifPresent(this::note);
    health.nodes().forEach(node -> node.diskFindings().forEach(this::note));
    FoundingFindings.of(health).forEach(this::note);
    if (saved.access().tls() != Tls.OFF) {
      TlsWarnings.of(saved, cluster.folder().tls(), health, Instant.now())
          .forEach(warning -> warn(warning.text() + "."));
    }
    AccessFindings.of(saved, health).forEach(finding -> warn(finding.sentence()));
    if (health.leader().isEmpty()) {
      note(Vocabulary.of(saved).hasRoles() ? "There is no leader." : "No node is ready.");
      return ExitCode.UNREACHABLE;
    }
    return health.leader().get().hasDiverged() ? ExitCode.UNREACHABLE : ExitCode.OK;
  }

  private static FaultList faults(Cluster cluster, ClusterHealth health) {
    return FaultList.of(cluster, health, cluster.admin());
  }

  /** Spares a healthy cluster the requests for its faults. */
  private static boolean mayHaveSurprises(Cluster cluster, ClusterHealth health) {
    return health.nodes().stream().anyMatch(node -> !node.answers())
        || !new FaultFile(cluster.folder()).read().isEmpty();
  }

  /** Returns true if there is no leader, but a majority runs that no fault keeps apart. */
  private static boolean expectsLeader(Cluster cluster, ClusterHealth health) {
    return health.leader().isEmpty()
        && !health.awaitsInit()
        && Vocabulary.of(cluster.state()).hasElections(health)
        && new Connections(health.nodes(), faults(cluster, health).enforced())
            .allowMajorityOf(health.nodes().size());
  }

  private void noteSidecar(ProgramState program) {
    note(
        program
            .process()
            .filter(_ -> SidecarProcess.isRunning(program))
            .map(process -> "The sidecar is running, pid " + process.pid())
            .orElse("The sidecar is down; mqctl cluster up starts it")
            .concat("."));
  }

  /**
   * Returns the table of all nodes, with the host names and published ports of a sandbox.
   *
   * @param isForPeople whether it may leave out what the nodes do not have; scripts get each column
   */
  public static Table table(Cluster cluster, ClusterHealth health, boolean isForPeople) {
    ClusterState state = cluster.state();
    List<NodeId> ids = health.ids();
    Table table = table(health, isForPeople);
    if (!state.description().get(Fields.PER_NODE).isEmpty()) {
      OtherProgram program = state.program().orElseThrow().program();
      table = table.with("name", ids.stream().map(id -> program.names(id).getFirst()).toList());
    }
    if (!state.description().get(Fields.PUBLISH).isEmpty()) {
      table =
          table.with("published", ids.stream().map(id -> published(cluster, state, id)).toList());
    }
    if (isForPeople && !state.runsMqnode()) {
      // Other programs have no shared address, and few of them report their last index.
      return forPeople(table.optional("last", "applied", "pid", "url"), state, ids);
    }
    return table
        .with("cluster", Collections.nCopies(ids.size(), cluster.folder().name()))
        .with("shared_url", Collections.nCopies(ids.size(), state.sharedUrl().orElse(null)))
        .fieldsFrom("cluster");
  }

  /** Puts the names first, and shows only what is known about another program. */
  private static Table forPeople(Table table, ClusterState state, List<NodeId> ids) {
    List<String> names = ids.stream().map(id -> Containers.nameOf(state, id)).toList();
    List<String> columns = new ArrayList<>(List.of("node", "state"));
    if (!names.equals(ids.stream().map(NodeId::toString).toList())) {
      columns.addFirst("service");
    }
    if (Vocabulary.of(state).hasRoles()) {
      columns.add("role");
    }
    if (!Vocabulary.isProbed(state)) {
      columns.addAll(List.of("term", "commit", "applied", "last"));
    }
    columns.addAll(List.of("faults", "pid", Vocabulary.isProbed(state) ? "address" : "url"));
    if (!state.description().get(Fields.PUBLISH).isEmpty()) {
      columns.add("published");
    }
    // A container listens where it likes; mqctl knows only the ports that it publishes.
    List<String> addresses =
        ids.stream()
            .map(state::node)
            .map(node ->
                node.host()
                    + (Containers.of(state, node.id()).isPresent() ? "" : ":" + node.port()))
            .toList();
    return table.with("service", names).with("address", addresses).only(columns);
  }

  private static String published(Cluster cluster, ClusterState state, NodeId node) {
    return Inside.published(cluster.folder(), state, node).entrySet().stream()
        .map(port -> port.getValue() + "->" + port.getKey())
        .collect(Collectors.joining(","));
  }

  public static Table table(ClusterHealth health, boolean isForPeople) {
    Table table =
        new Table(
            "node", "state", "role", "term", "commit", "applied", "last", "faults", "pid", "url");
    for (NodeHealth node : health.nodes()) {
      Optional<AdminState> state = node.state();
      table.add(
          node.id().toString(),
          node.condition().word(),
          isForPeople && isDeposed(node, health) ? "deposed" : role(node, health),
          node.answers() ? node.term() : null,
          state.map(AdminState::commitIndex).orElse(null),
          node.appliedIndex().orElse(null),
          state.map(AdminState::lastIndex).orElse(null),
          node.faults().orElse(null),
          node.condition() == NodeHealth.Condition.DOWN
              ? null
              : node.node().process().map(ProcessIdentity::pid).orElse(null),
          node.node().clientUrl());
    }
    return table.optional("url", "pid", "applied", "last");
  }

  /** Returns true if a node takes itself for the leader, although another leads a later term. */
  private static boolean isDeposed(NodeHealth node, ClusterHealth health) {
    return node.role().equals("leader") && health.requireLeader().term() > node.term();
  }

  /** Distinguishes followers with and without a vote, as the leader sees them if there is one. */
  private static String role(NodeHealth node, ClusterHealth health) {
    if (!node.role().equals("follower")) {
      return node.role();
    }
    String membership = node.state().map(AdminState::membership).orElse("voter");
    String suffrage =
        health
            .leader()
            .flatMap(NodeHealth::state)
            .filter(leader -> !leader.members().isEmpty())
            .map(leader -> leader.suffrage(node.id().toString()))
            .orElse(membership);
    return switch (suffrage) {
      case "learner" -> "learner";
      case "none" -> membership.equals("removed") ? "removed" : "joining";
      default -> "follower";
    };
  }
}
