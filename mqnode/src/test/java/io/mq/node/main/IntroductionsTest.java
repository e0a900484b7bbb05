package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.node.replica.identity.DirectoryId;
import io.mq.node.replica.identity.Founding;
import io.mq.node.replica.identity.Greeting;
import io.mq.node.replica.identity.KnownPeers;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.id.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IntroductionsTest {

  @Test
  void a_greeting_that_arrives_after_the_stop_is_not_stored(@TempDir Path folder) throws Exception {
    NodeId early = new NodeId(2);
    NodeId late = new NodeId(3);
    DirectoryId storage = new DirectoryId(7, List.of());
    Greeting.Status status =
        new Greeting.Status(true, 99, new Founding.Claim(Founding.UNKNOWN, true, false), 0);
    String greeting = new Greeting(storage, Optional.empty(), status).encode();
    CrashedNode node = new CrashedNode(folder, false, disk -> disk);
    try (node) {
      assertEquals(Optional.empty(), node.introductions.admission.answered(early, greeting));
    }

    Optional<String> refusal = node.introductions.admission.answered(late, greeting);

    try (FileDisk disk = FileDisk.open(folder)) {
      KnownPeers peers = KnownPeers.open(disk);
      assertEquals(Optional.of(true), peers.recognizes(early, storage));
      assertEquals(Optional.empty(), peers.recognizes(late, storage));
    }
    assertEquals(Optional.of("this node is stopping"), refusal);
  }
}
