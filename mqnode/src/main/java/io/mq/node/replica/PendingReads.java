package io.mq.node.replica;

import io.mq.node.raft.Output.ReadAnswer;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Linearizable reads in progress. Each waits until the core confirms a read index, then until this
 * index is applied.
 */
final class PendingReads {

  private record Read(Runnable whenReady, Consumer<Answer> client) {}

  private record Confirmed(LogIndex index, Read read) {}

  private final Map<Long, Read> unconfirmed = new LinkedHashMap<>();
  private final ArrayDeque<Confirmed> confirmed = new ArrayDeque<>();
  private long lastId;

  int size() {
    return unconfirmed.size() + confirmed.size();
  }

  long begin(Runnable whenReady, Consumer<Answer> client) {
    lastId++;
    unconfirmed.put(lastId, new Read(whenReady, client));
    return lastId;
  }

  void answered(ReadAnswer answer) {
    switch (answer) {
      case ReadAnswer.Ready(long readId, LogIndex index) -> {
        Read read = unconfirmed.remove(readId);
        if (read != null) {
          confirmed.addLast(new Confirmed(index, read)); // Read indexes never decrease.
        }
      }
      case ReadAnswer.NotLeader(long readId, Optional<NodeId> leader) -> {
        Read read = unconfirmed.remove(readId);
        if (read != null) {
          read.client().accept(Answer.notLeader(leader));
        }
      }
    }
  }

  /** Runs the reads that waited for {@code appliedIndex} or an earlier index. */
  void applied(LogIndex appliedIndex) {
    while (!confirmed.isEmpty() && !confirmed.peekFirst().index().isAfter(appliedIndex)) {
      confirmed.removeFirst().read().whenReady().run();
    }
  }

  void failAll(ErrorCode code) {
    unconfirmed.values().forEach(read -> fail(read, code));
    unconfirmed.clear();
    while (!confirmed.isEmpty()) {
      fail(confirmed.removeFirst().read(), code);
    }
  }

  private static void fail(Read read, ErrorCode code) {
    read.client().accept(Answer.failed(code));
  }
}
