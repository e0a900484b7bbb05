package io.mq.node.sim;

import static io.mq.node.sim.QueueMutants.queues;
import static io.mq.node.sim.QueueMutants.settings;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import io.mq.shared.wire.Formats;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/** Bugs that only {@link FanOutWork} and {@link BurstWork} can show. */
final class FanOutMutants {

  private FanOutMutants() {}

  static List<Mutant> all() {
    return List.of(
        settings(
            "keeps what it should only publish",
            "a source need not store",
            texts -> texts.remove("publishesOnly")),
        settings(
            "forgets the delay of a topic",
            "each copy follows its own settings",
            texts -> texts.remove("delayMillis")),
        settings(
            "forgets the lease time of a topic",
            "30: every lease ends",
            texts -> texts.remove("leaseMillis", "1")),
        settings(
            "refuses every expired receipt",
            "a topic may accept late receipts",
            texts -> texts.remove("acceptsExpired")),
        settings(
            "finds duplicates only by their id",
            "duplicates are not delivered",
            texts -> texts.replace("deduplication", "BY_CONTENT", "BY_ID")),
        settings(
            "forgets the attributes of a topic",
            "settings read back as they were set",
            texts -> texts.remove("attribute.owner")),
        settings(
            "lets a full subscriber lose copies",
            "a put reaches all subscribers or none",
            texts -> {
              if (texts.containsKey("source") && texts.containsKey("maxMessages")) {
                texts.put("dropsOldest", "true");
              }
            }),
        queues(
            "confirms new settings and keeps the old",
            "a subscription can end",
            () -> new QueueMutants.Changed(FanOutMutants::unchanged)),
        queues("tells bodies apart by a 64-bit hash", "no message is lost", WeakHashes::new),
        new Mutant(
            "admits a put without counting its copies",
            "memory is admitted before it is used",
            Profile.CALM,
            WithMemoryLimit::new));
  }

  private static Command.TopicCommand unchanged(Command.TopicCommand command) {
    return command instanceof Command.ChangeSettings(String topic, TopicSettings expected, _)
        ? new Command.ChangeSettings(topic, expected, expected)
        : command;
  }

  private static final class WeakHashes extends QueueState {
    @Override
    public Result apply(Command command, long index, long entryTimeMillis) {
      boolean upgrades = command instanceof Command.ChangeFormat;
      return super.apply(
          upgrades ? new Command.ChangeFormat(Formats.RETRIED_LEASES) : command,
          index,
          entryTimeMillis);
    }

    @Override
    public int format() {
      return Formats.NEWEST;
    }
  }

  /** Only runs with snapshots limit the memory. Calm ones never restart a node from one. */
  private static final class WithMemoryLimit extends Assembly {
    @Override
    public boolean takesSnapshots() {
      return true;
    }

    @Override
    public QueueState queues(QueueState sound) {
      return new CountsNoCopies();
    }
  }

  private static final class CountsNoCopies extends QueueState {
    @Override
    public long maxGrowthBytes(
        Command command, Function<String, Collection<TopicSettings>> pending) {
      return command.bare() instanceof Command.Put put
          ? put.messages().size()
          : super.maxGrowthBytes(command, pending);
    }
  }
}
