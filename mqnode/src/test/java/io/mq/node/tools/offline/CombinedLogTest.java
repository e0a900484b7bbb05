package io.mq.node.tools.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.replica.identity.Origin;
import io.mq.node.storage.Identity;
import io.mq.node.storage.LogSettings;
import io.mq.node.storage.Recovered;
import io.mq.node.storage.SegmentedLog;
import io.mq.node.storage.disk.FileDisk;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logs that disagree, as in figure 8 of the Raft paper. */
final class CombinedLogTest {

  private static final Configuration MEMBERS =
      Configuration.of(List.of(new NodeId(1), new NodeId(2), new NodeId(3)));

  @TempDir private Path folder;

  /** Writes entries, given as {@code term/index}, in this order. */
  private StoppedNode node(String cluster, int number, String entries) throws IOException {
    Path path = folder.resolve("n" + number);
    Identity identity = new Identity(cluster, new NodeId(number));
    try (FileDisk disk = FileDisk.open(path)) {
      new Origin(number, MEMBERS).create(disk);
      SegmentedLog.create(disk, identity, LogSettings.DEFAULT, number);
      try (SegmentedLog log =
          ((Recovered.Intact) SegmentedLog.open(disk, identity, LogSettings.DEFAULT)).log()) {
        for (String word : entries.split(" ")) {
          Term term = new Term(word.charAt(0) - '0');
          LogIndex index = new LogIndex(word.charAt(2) - '0');
          Entry entry = Entry.of(index, term, Entry.Kind.NO_OP, 0, ByteBuffer.allocate(0));
          log.write(List.of(new Output.Write(1, Optional.empty(), List.of(entry))));
          log.force();
        }
      }
    }
    return StoppedNode.inspect(path.toString(), FileDisk.openReadOnly(path));
  }

  @Test
  void the_log_with_the_latest_term_wins_over_a_longer_one_and_over_newer_entries_inside()
      throws IOException {
    CombinedLog log =
        new CombinedLog(
            List.of(
                node("c", 1, "1/1 3/2 3/3 3/4 3/5"),
                node("c", 2, "1/1 3/2 2/2 4/3"),
                node("c", 3, "1/1 2/2")));

    assertEquals("[1/1, 2/2, 4/3]", List.copyOf(log.entries()).toString());
    assertEquals(List.of(), log.doubts());
    assertTrue(log.uncommittedTail().orElseThrow().contains("log entry 3:"));
  }

  @Test
  void directories_of_two_clusters_are_refused() throws IOException {
    List<StoppedNode> nodes = List.of(node("blue", 1, "1/1"), node("green", 2, "1/1"));

    IOException refused = assertThrows(IOException.class, () -> new CombinedLog(nodes));

    assertTrue(refused.getMessage().contains("directories of one cluster"), refused.getMessage());
  }
}
