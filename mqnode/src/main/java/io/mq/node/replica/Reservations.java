package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.CommandCodec;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.raft.Entry;
import io.mq.node.raft.RaftCore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.Term;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The memory that a leader sets aside for commands that are admitted but not applied yet. It also
 * knows the settings that these commands will give to topics, since they decide what a later put
 * costs.
 */
final class Reservations {

  private final RaftCore core;
  private final Supplier<LogIndex> appliedIndex;
  private final Map<String, Collection<TopicSettings>> settingsByTopic = new HashMap<>();
  private final List<Runnable> inherited = new ArrayList<>();
  private LogIndex inheritedUpTo = LogIndex.ZERO;
  private Term term = Term.ZERO;
  private long bytes;

  Reservations(RaftCore core, Supplier<LogIndex> appliedIndex) {
    this.core = core;
    this.appliedIndex = appliedIndex;
  }

  long bytes() {
    return bytes;
  }

  /** Returns the most that a command adds to the queues if it follows all reserved ones. */
  long maxGrowthBytes(Command command, QueueState queues) {
    return queues.maxGrowthBytes(command, topic -> settingsByTopic.getOrDefault(topic, List.of()));
  }

  /**
   * Sets memory aside for a command.
   *
   * @return releases it; must be called once, when the command is applied or given up
   */
  Runnable reserve(Command command, long growthBytes) {
    bytes += growthBytes;
    Optional<TopicSettings> settings = newSettings(command);
    if (settings.isEmpty()) {
      return () -> bytes -= growthBytes;
    }
    List<String> topics = new ArrayList<>(List.of(command.affectedTopic().orElseThrow()));
    settings.get().source().ifPresent(topics::add);
    for (String topic : topics) {
      settingsByTopic.computeIfAbsent(topic, _ -> new ArrayDeque<>()).add(settings.get());
    }
    return () -> {
      bytes -= growthBytes;
      for (String topic : topics) {
        Collection<TopicSettings> pending = settingsByTopic.get(topic);
        pending.remove(settings.get());
        if (pending.isEmpty()) {
          settingsByTopic.remove(topic);
        }
      }
    };
  }

  private static Optional<TopicSettings> newSettings(Command command) {
    return switch (command.bare()) {
      case Command.CreateTopic(_, TopicSettings settings) -> Optional.of(settings);
      case Command.ChangeSettings(_, _, TopicSettings settings) -> Optional.of(settings);
      case Command _ -> Optional.empty();
    };
  }

  /**
   * Reserves memory for the commands that earlier leaders have left in the log, until the last of
   * them is applied. Must be called before every decision.
   *
   * @param enoughBytes with this much reserved, nothing is admitted, so the rest need not be read
   */
  void inherit(QueueState queues, long enoughBytes) {
    LogIndex applied = appliedIndex.get();
    boolean isNewTerm = !core.term().equals(term);
    if (isNewTerm || !inheritedUpTo.isAfter(applied)) {
      inherited.forEach(Runnable::run);
      inherited.clear();
    }
    if (!isNewTerm) {
      return;
    }
    term = core.term();
    inheritedUpTo = core.lastIndex();
    long before = bytes;
    for (LogIndex index = applied.next();
        !index.isAfter(inheritedUpTo) && bytes - before <= enoughBytes;
        index = index.next()) {
      Entry entry = core.entry(index);
      if (entry.kind() == Entry.Kind.COMMAND) {
        Command command = CommandCodec.decode(entry.payload());
        inherited.add(reserve(command, maxGrowthBytes(command, queues)));
      }
    }
  }
}
