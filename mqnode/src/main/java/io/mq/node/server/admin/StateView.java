package io.mq.node.server.admin;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftStatus;
import io.mq.node.replica.ReplicaStatus;
import io.mq.node.replica.link.AddressBook;
import io.mq.node.replica.link.MemberAddress;
import io.mq.node.server.auth.UserDirectory;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.ErrorCode;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** Collects the state of this node for {@code GET /admin/state}. */
record StateView(
    AdminApi.NodeInfo info,
    AddressBook addresses,
    ReplicaPort replica,
    AdminApi.Links links,
    FoundingPort founding,
    FaultTable faults) {

  /** Returns the state, with the URLs of members as {@code urls} changes them. */
  AdminState get(UnaryOperator<String> urls) {
    ReplicaStatus status = replica.status();
    RaftStatus raft = status.raft();
    Map<NodeId, MemberAddress> known = addresses.all();
    TreeSet<NodeId> nodes = new TreeSet<>(raft.configuration().members());
    nodes.addAll(known.keySet());
    return new AdminState(
        info.node().toString(),
        info.clusterId(),
        status.formats().version(),
        info.pid(),
        info.startedAt().toString(),
        raft.role().name(),
        raft.term().value(),
        text(raft.vote()),
        text(raft.leader()),
        raft.firstIndex().value(),
        raft.lastIndex().value(),
        raft.lastTerm().value(),
        raft.durableIndex().value(),
        raft.slowForceMillis(),
        raft.commitIndex().value(),
        status.appliedIndex().value(),
        HexFormat.of().toHexDigits(status.stateHash()),
        status.logTimeMillis(),
        status.pendingRequests(),
        status.messages(),
        status.messagesPut(),
        status.queueBytes(),
        info.maxQueueBytes(),
        status.refuses().map(ErrorCode::name).orElse(null),
        raft.membership(),
        !raft.settled(),
        raft.configuration().lastNumber(),
        members(nodes, raft.configuration(), known, urls),
        raft.followers().stream().map(StateView::follower).toList(),
        known.keySet().stream().filter(peer -> !peer.equals(info.node())).map(this::link).toList(),
        faults.list().size(),
        info.dataDirectory(),
        raft.repairing() ? info.lost().orElse("the disk has lost data") : null,
        status.disk().damaged(),
        status
            .disk()
            .lastRepaired()
            .or(() -> info.lost().filter(_ -> !raft.repairing()))
            .orElse(null),
        status.divergence().orElse(null),
        links.tls(),
        info.users().map(StateView::users),
        info.isOpenToAll(),
        Optional.of(founding.founding()));
  }

  static AdminState.Users users(UserDirectory directory) {
    UserDirectory.Status status = directory.status();
    return new AdminState.Users(status.users(), status.error().orElse(null));
  }

  private AdminState.Link link(NodeId peer) {
    boolean isUp = links.outgoing(peer);
    return new AdminState.Link(
        peer.toString(),
        isUp,
        links.incoming(peer),
        links.problem(peer),
        founding.objection(peer).filter(_ -> !isUp));
  }

  private static AdminState.Follower follower(RaftStatus.FollowerStatus follower) {
    return new AdminState.Follower(
        follower.node().toString(),
        follower.matchIndex().value(),
        follower.nextIndex().value(),
        follower.active(),
        follower.repairing());
  }

  /** Returns the members of a configuration. */
  static List<AdminState.Member> members(Configuration configuration) {
    AddressBook addresses = new AddressBook();
    addresses.replace(configuration.addresses());
    return members(configuration.members(), configuration, addresses.all(), url -> url);
  }

  private static List<AdminState.Member> members(
      Collection<NodeId> nodes,
      Configuration configuration,
      Map<NodeId, MemberAddress> addresses,
      UnaryOperator<String> urls) {
    return nodes.stream()
        .map(node -> {
          Optional<MemberAddress> address = Optional.ofNullable(addresses.get(node));
          String suffrage = configuration.learners().contains(node) ? "learner" : "none";
          return new AdminState.Member(
              node.toString(),
              address.map(MemberAddress::clientUrl).map(urls).orElse(null),
              address.map(MemberAddress::peerUrl).map(urls).orElse(null),
              configuration.isVoter(node) ? "voter" : suffrage);
        })
        .toList();
  }

  private static String text(Optional<NodeId> node) {
    return node.map(NodeId::toString).orElse(null);
  }
}
