package io.mq.node.server.admin;

import io.mq.node.replica.AdminOutcome;
import io.mq.node.replica.link.AddressBook;
import io.mq.node.server.api.FakeReplica;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.ErrorCode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Builds the admin API of n1, in a cluster of three. */
final class AdminFixture {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final NodeId N3 = new NodeId(3);

  private AdminFixture() {}

  static AdminApi api(
      FakeReplica replica,
      FaultTable faults,
      EventLog events,
      List<String> log,
      Optional<String> token) {
    TreeMap<NodeId, String> addresses = new TreeMap<>();
    addresses.put(N1, "http://c1 http://p1");
    addresses.put(N2, "http://c2 http://p2");
    addresses.put(N3, "http://c3 http://p3");
    AddressBook book = new AddressBook();
    book.replace(addresses);
    AdminApi.NodeInfo info =
        new AdminApi.NodeInfo(
            N1,
            "blue",
            77,
            Instant.ofEpochSecond(5),
            "/data",
            1000,
            Optional.empty(),
            true,
            Optional.empty(),
            true,
            false);
    AdminApi.Links links =
        new AdminApi.Links() {
          @Override
          public Optional<String> problem(NodeId peer) {
            return Optional.empty();
          }

          @Override
          public Optional<AdminState.Tls> tls() {
            return Optional.empty();
          }

          @Override
          public boolean outgoing(NodeId peer) {
            return peer.equals(N2);
          }

          @Override
          public boolean incoming(NodeId peer) {
            return peer.equals(N3);
          }
        };
    Runnable powerOff = () -> log.add("power off");
    Runnable leave = () -> log.add("left the port");
    return new AdminApi(
        info,
        book,
        replica,
        links,
        new Founded(),
        faults,
        powerOff,
        leave,
        events,
        token.stream().toList());
  }

  private static final class Founded implements FoundingPort {
    @Override
    public CompletableFuture<AdminOutcome<NodeId>> found() {
      return CompletableFuture.completedFuture(
          AdminOutcome.failed(ErrorCode.CHANGE_REFUSED, "already founded"));
    }

    @Override
    public AdminState.Founding founding() {
      return new AdminState.Founding("f0", "ordered", true);
    }

    @Override
    public Optional<String> objection(NodeId peer) {
      return Optional.empty();
    }
  }
}
