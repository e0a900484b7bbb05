package io.mq.node.sim.operator;

import io.mq.node.queue.BackupLoader;
import io.mq.node.queue.command.Hashes;
import io.mq.node.raft.Configuration;
import io.mq.node.replica.identity.DataDirectory;
import io.mq.shared.backup.BackupMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;

/**
 * The configuration of a simulated server. It stays in place when the members change, and fills any
 * empty disk on which the server starts.
 *
 * @param initial the first members; none for a server that joins
 * @param backup the messages that the server restores; none if it has no backup
 */
record ServerFiles(Configuration initial, List<String> backup) implements DataDirectory.Backup {

  static final String TOPIC = "t";
  static final ServerFiles JOINING = new ServerFiles(Configuration.of(List.of()), List.of());

  @Override
  public long readInto(BackupLoader<IOException> loader) throws IOException {
    loader.topic(TOPIC, backup.size() + 1, new TreeMap<>());
    for (int i = 0; i < backup.size(); i++) {
      loader.message(
          new BackupMessage(i + 1, 0, 0, new TreeMap<>()),
          backup.get(i).getBytes(StandardCharsets.UTF_8));
    }
    return Hashes.of(String.join(" ", backup));
  }
}
