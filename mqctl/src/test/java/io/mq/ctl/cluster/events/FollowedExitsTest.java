package io.mq.ctl.cluster.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.events.ClusterEvent.Contact;
import io.mq.ctl.cluster.events.ClusterEvent.ContactChanged;
import io.mq.ctl.cluster.events.ClusterEvent.Exited;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.sidecar.NodeStart;
import io.mq.shared.id.NodeId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FollowedExitsTest {

  @TempDir Path path;

  @Test
  void an_exit_is_passed_on_although_nothing_else_happens() throws Exception {
    try (Socket unused = new Socket()) {
      unused.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      NodeId n1 = new NodeId(1);
      int port = unused.getLocalPort();
      NodeRecord node = new NodeRecord(n1, "127.0.0.1", port, port, Optional.empty());
      ClusterState state = new ClusterState("c", "id", "secret", "token", 0, List.of(node));
      ClusterFolder folder = new ClusterFolder(path);
      folder.save(state);
      BlockingQueue<ClusterEvent> events = new LinkedBlockingQueue<>();

      try (Timeline timeline = new Timeline(folder, () -> state)) {
        var _ = timeline.follow(timed -> events.add(timed.event()));
        assertEquals(new ContactChanged(n1, Contact.ABSENT), events.poll(1, TimeUnit.MINUTES));
        ClusterFolder.writePrivately(folder.nodeFolder(n1).resolve(NodeStart.EXIT_FILE), "3\n");

        assertEquals(new Exited(n1, OptionalInt.of(3)), events.poll(1, TimeUnit.MINUTES));
      }
    }
  }
}
