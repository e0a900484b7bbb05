package io.mq.node.tools.offline;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.BodyRef;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.StoredMessage;
import io.mq.node.raft.Entry;
import io.mq.node.replica.snapshot.SnapshotFiles;
import io.mq.shared.backup.BackupContent;
import io.mq.shared.backup.BackupId;
import io.mq.shared.backup.BackupMessage;
import io.mq.shared.json.Json;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** Writes the queues in the directories of stopped nodes as a backup. Used once. */
public final class OfflineBackup {

  private static final int PIECE_BYTES = 64 << 10;
  private static final long DAY_MILLIS = 86_400_000;

  private final CombinedLog log;
  private final KeptMessages kept;
  private final List<String> findings = new ArrayList<>();
  private final List<String> doubts = new ArrayList<>();

  /** The ids of the messages that no directory has, by topic. */
  private final Map<String, LongSummaryStatistics> lost = new LinkedHashMap<>();

  /**
   * Reads the directories.
   *
   * @throws IOException if they cannot be read, or are not those of one cluster
   */
  public OfflineBackup(List<StoppedNode> nodes, OneFounding founding) throws IOException {
    log = new CombinedLog(nodes, founding, findings::add);
    kept =
        new KeptMessages(
            nodes.stream().filter(it -> it.id().isEmpty() || log.nodes().contains(it)).toList());
    for (StoppedNode node : nodes) {
      node.damages().forEach(damage -> findings.add(node.path() + ": " + damage));
    }
    log.uncommittedTail().ifPresent(findings::add);
    doubts.addAll(log.doubts());
  }

  /** Returns what is wrong with the directories, whether or not others made up for it. */
  List<String> findings() {
    return findings;
  }

  /** Returns why the backup may lack acknowledged messages. Complete after {@link #writeTo}. */
  List<String> doubts() {
    List<String> all = new ArrayList<>(doubts);
    lost.forEach((topic, ids) ->
        all.add(
            "no directory has %d of the messages of topic %s, with ids from %d to %d; they are left out"
                .formatted(ids.getCount(), Json.write(topic), ids.getMin(), ids.getMax())));
    return all;
  }

  /** Writes all topics and all messages that can be read. Returns true if there are no doubts. */
  public boolean writeTo(BackupContent<IOException> backup) throws IOException {
    WithoutLost content = new WithoutLost(backup);
    replay().freeze().writeTo(content, content::read);
    return doubts.isEmpty() && lost.isEmpty();
  }

  private QueueState replay() throws IOException {
    QueueState queues = restore();
    long next = log.start().index().value() + 1;
    for (Entry entry : log.entries()) {
      // After a gap, `next` stays behind.
      boolean isAfterGap = entry.index().value() != next;
      next += isAfterGap ? 0 : 1;
      if (entry.kind() == Entry.Kind.COMMAND) {
        Command command = decode(entry);
        if (isAfterGap) {
          applyAfterGap(queues, command, entry.index().value(), entry.timeMillis());
        } else {
          queues.apply(command, entry.index().value(), entry.timeMillis());
        }
      }
    }
    if (next <= log.end().index().value()) {
      doubts.add(
          "after entry %d, only puts and new topics were applied: messages that were taken may be back, and ids and settings may differ"
              .formatted(next - 1));
    }
    return queues;
  }

  private QueueState restore() throws IOException {
    Optional<InputStream> snapshot = log.openSnapshot();
    if (snapshot.isEmpty()) {
      return new QueueState();
    }
    try (InputStream in = snapshot.get()) {
      return QueueState.restore(
          () ->
              Optional.of(ByteBuffer.wrap(in.readNBytes(PIECE_BYTES)))
                  .filter(ByteBuffer::hasRemaining),
          Formats.NEWEST);
    } catch (QueueState.DamagedException e) {
      throw unreadable("the snapshot", e.getMessage());
    }
  }

  private static Command decode(Entry entry) throws IOException {
    try {
      int format = CommandCodec.newFormat(entry.payload());
      if (format > Formats.NEWEST) {
        throw unreadable("the log", "it has format " + format);
      }
      return CommandCodec.decode(entry.payload());
    } catch (IllegalArgumentException e) {
      throw unreadable("log entry " + entry.index(), e.getMessage());
    }
  }

  private static IOException unreadable(String what, String why) {
    return new IOException(
        "cannot read " + what + ": " + why + "; use the version of mq that the nodes ran");
  }

  /**
   * A get takes whatever is first, so after lost entries it would remove other messages than its
   * client received. Only commands that add something are safe. They may need a topic or a session
   * whose creation is lost.
   */
  static void applyAfterGap(QueueState queues, Command command, long index, long timeMillis) {
    Command inner = command.bare();
    if (inner instanceof Command.Put put) {
      queues.apply(new Command.CreateTopic(put.topic()), index, timeMillis);
    } else if (!(inner instanceof Command.CreateTopic || inner instanceof Command.ChangeFormat)) {
      return;
    }
    Result result = queues.apply(command, index, timeMillis);
    if (command instanceof Command.InSession in
        && result.equals(new Result.Refused(Result.Refusal.SESSION_UNKNOWN))) {
      long opening = in.session() - queues.identity().session(0);
      queues.apply(new Command.OpenSession(DAY_MILLIS), opening, timeMillis);
      result = queues.apply(command, index, timeMillis);
    }
    // Without the gets and timers, a topic may be behind where it was not for the put's client.
    while (result.equals(Result.Refused.BEHIND)) {
      result = queues.apply(command, index, timeMillis);
    }
  }

  /** Leaves out the messages that it could not read, and counts them. */
  private final class WithoutLost implements BackupContent<IOException> {
    private final BackupContent<IOException> backup;
    private String topic = "";
    private boolean isLost;

    WithoutLost(BackupContent<IOException> backup) {
      this.backup = backup;
    }

    /** Reads the message that is passed to {@link #message} next. */
    StoredMessage read(BodyRef body) throws IOException {
      Optional<Entry> entry = log.entry(body.index());
      Optional<StoredMessage> message =
          entry.isPresent()
              ? Optional.of(SnapshotFiles.messageIn(entry.get(), body))
              : kept.find(body);
      isLost = message.isEmpty();
      return message.orElseGet(() -> new StoredMessage(Message.of(Body.of("")), 0));
    }

    /** A lost message that its producer sends again must not count as a duplicate. */
    @Override
    public void recentId(BackupId id) throws IOException {
      LongSummaryStatistics ids = lost.get(topic);
      if (ids == null || id.messageId() < ids.getMin() || id.messageId() > ids.getMax()) {
        backup.recentId(id);
      }
    }

    @Override
    public void time(long logMillis) throws IOException {
      backup.time(logMillis);
    }

    @Override
    public void topic(String name, long nextMessageId, SortedMap<String, String> settings)
        throws IOException {
      topic = name;
      backup.topic(name, nextMessageId, settings);
    }

    @Override
    public void message(BackupMessage message, byte[] body) throws IOException {
      if (isLost) {
        lost.computeIfAbsent(topic, _ -> new LongSummaryStatistics()).accept(message.id());
      } else {
        backup.message(message, body);
      }
    }
  }
}
