package io.mq.node.replica;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.Command;
import io.mq.node.raft.RaftCore;
import io.mq.shared.id.LogIndex;
import io.mq.shared.wire.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Rejects commands when disk space or memory runs low. The leader checks this before it proposes a
 * command: once committed, every replica must apply it. So a command counts with the most that it
 * can add, from its admission until it is applied.
 */
final class AdmissionControl {

  /** Full queues have room again below this fraction of their limit, to avoid frequent events. */
  private static final double HAS_ROOM_FRACTION = 0.9;

  /** Minimum time between removals of expired messages. */
  private static final int REMOVAL_TICKS = 100;

  private final ReplicaEnvironment environment;
  private final long maxQueueBytes;
  private final QueueLimits limits;
  private final Reservations reservations;
  private final long maxLogBytes;
  private final long maxAnswerBytes;
  private boolean announcedDisk = true;
  private boolean announcedFull;
  private long removalTick;

  AdmissionControl(
      ReplicaEnvironment environment,
      ReplicaSettings settings,
      RaftCore core,
      Supplier<LogIndex> applied) {
    this.reservations = new Reservations(core, applied);
    this.environment = environment;
    this.maxQueueBytes = settings.maxQueueBytes();
    this.limits = new QueueLimits(maxQueueBytes);
    this.maxLogBytes = settings.maxLogBytes();
    this.maxAnswerBytes = settings.maxAnswerBytes();
  }

  /**
   * Rejects a command, or passes it to {@code proposer} in the form for the log. Its memory stays
   * reserved until the client that {@code proposer} gets is answered.
   */
  void admit(
      Command asked,
      QueueState queues,
      boolean isLogFull,
      AnswerMemory memory,
      Consumer<Answer> client,
      BiConsumer<Command, Consumer<Answer>> proposer) {
    if (isLogFull) {
      client.accept(Answer.failed(ErrorCode.BUSY));
      return;
    }
    reservations.inherit(queues, limits.consumerCeiling());
    boolean isNew = !queues.isRepeat(asked);
    Command command = bounded(isNew ? fitted(asked, queues) : asked, queues);
    long growth = isNew ? reservations.maxGrowthBytes(command, queues) : 0;
    Optional<Answer> rejection = isNew ? rejection(command, growth, queues) : Optional.empty();
    if (rejection.isPresent()) {
      client.accept(rejection.get());
      return;
    }
    long answerBytes = queues.maxDeliveredBytes(command);
    if (answerBytes > 0 && !memory.reserve(answerBytes)) {
      client.accept(Answer.failed(ErrorCode.BUSY));
      return;
    }
    Runnable release = reservations.reserve(command, growth);
    proposer.accept(
        command,
        answer -> {
          release.run();
          client.accept(answer);
        });
  }

  private Optional<Answer> rejection(Command command, long growth, QueueState queues) {
    boolean addsContent = command.addsContent();
    if (addsContent && !environment.hasRoom()) {
      return Optional.of(Answer.failed(ErrorCode.DISK_FULL));
    }
    // A command that adds only its answer is never rejected: the sessions limit those themselves.
    if (!addsContent && reservations.maxGrowthBytes(command.bare(), queues) == 0) {
      return Optional.empty();
    }
    long room = limits.room(command, queues);
    if (growth > room) {
      return Optional.of(noRoom(command, queues));
    }
    if (growth > room - reservations.bytes()) {
      // The pending commands will most likely take less than is reserved for them.
      return Optional.of(Answer.failed(ErrorCode.BUSY));
    }
    if (!(command instanceof Command.RetriablePut)
        && command.bare() instanceof Command.Put put
        && !limits.hasRoomForIds(put, queues)) {
      return Optional.of(
          Answer.failed(
              ErrorCode.QUEUES_FULL,
              "the deduplication ids of the last five minutes have reached their memory limit; put"
                  + " more slowly, or restart the nodes with a larger heap"));
    }
    return Optional.empty();
  }

  private Answer noRoom(Command command, QueueState queues) {
    if (command.bare() instanceof Command.Put) {
      long bytes = queues.maxGrowthBytes(command, _ -> List.of());
      if (bytes > limits.maxPutBytes()) {
        return Answer.failed(
            ErrorCode.TOO_LARGE,
            "with its copies, this put may take "
                + (bytes >> 10)
                + " KiB of memory, and the queues have "
                + (maxQueueBytes >> 10)
                + " KiB; put fewer messages at once, or restart the nodes with a larger heap");
      }
    }
    return Answer.failed(ErrorCode.QUEUES_FULL);
  }

  /** Returns a command for as many of its messages as there is room for, at least one. */
  private Command fitted(Command command, QueueState queues) {
    int max =
        switch (command.bare()) {
          case Command.Lease lease -> lease.max();
          case Command.Redrive redrive -> redrive.max();
          case Command.Mark mark -> mark.messages().size();
          case Command _ -> 1;
        };
    if (max <= 1) {
      return command;
    }
    long room = limits.room(command, queues) - reservations.bytes();
    long one = reservations.maxGrowthBytes(upTo(1, command), queues);
    return one * max <= room ? command : upTo((int) Math.max(1, room / one), command);
  }

  private static Command upTo(int max, Command command) {
    return switch (command) {
      case Command.InSession in -> in.with((Command.TopicCommand) upTo(max, in.command()));
      case Command.Lease lease -> lease.upTo(max);
      case Command.Mark mark -> new Command.Mark(mark.topic(), mark.messages().subList(0, max));
      case Command.Redrive redrive ->
          new Command.Redrive(redrive.topic(), redrive.target(), max, redrive.takesAll());
      case Command _ -> command;
    };
  }

  /** Returns why new messages are rejected now; empty if they are accepted. */
  Optional<ErrorCode> refusal(long queueBytes, boolean isLogFull) {
    if (isLogFull) {
      return Optional.of(ErrorCode.BUSY);
    }
    if (!environment.hasRoom()) {
      return Optional.of(ErrorCode.DISK_FULL);
    }
    return queueBytes < maxQueueBytes ? Optional.empty() : Optional.of(ErrorCode.QUEUES_FULL);
  }

  /**
   * Returns the limit of the log, with all memory that the queues and snapshots leave free.
   *
   * @param snapshotBytes memory that a snapshot needs in addition to the queues, or may soon need
   * @param waitingRequests number of requests that wait for messages
   */
  long maxLogBytes(QueueState queues, long snapshotBytes, int waitingRequests) {
    long used =
        queues.memoryBytes()
            + snapshotBytes
            + waitingRequests * ReplicaSettings.WAITING_REQUEST_BYTES;
    return maxLogBytes + Math.max(0, 2 * maxQueueBytes - used);
  }

  /** Returns a command with the limits that all replicas must share, in the cluster's format. */
  private Command bounded(Command command, QueueState queues) {
    return switch (command) {
      case Command.InSession in ->
          in.with((Command.TopicCommand) bounded(in.command(), queues))
              .withMaxAnswerBytes(limits.maxAnswerBytes(maxAnswerBytes, queues));
      case Command.RetriablePut(_, Command.Put put) ->
          new Command.RetriablePut(limits.maxRetriablePutBytes(), put);
      case Command.Once once ->
          new Command.Once(limits.maxRetriablePutBytes(), once.requestKey(), once.command());
      case Command.Get get -> get.inFormat(queues.format());
      case Command.Lease lease -> lease.inFormat(queues.format());
      case Command _ -> command;
    };
  }

  /**
   * Returns the command that removes expired messages from topics that no other command touches.
   */
  Optional<Command> dueRemoval(QueueState queues, long tick, long logTimeMillis) {
    Command removal = new Command.RemoveExpired();
    if (tick < removalTick) {
      return Optional.empty();
    }
    removalTick = tick + REMOVAL_TICKS;
    return queues.preview(removal, logTimeMillis).isEmpty()
        ? Optional.of(removal)
        : Optional.empty();
  }

  /** Takes the answer to that command. If it has left work, the next one is due at once. */
  void removed(Answer answer) {
    if (answer.equals(Backlogs.BEHIND)) {
      removalTick = 0;
    }
  }

  /** Reports changes of disk space and queue memory. */
  void tick(QueueState queues) {
    if (environment.hasRoom() != announcedDisk) {
      announcedDisk = environment.hasRoom();
      environment.note(
          announcedDisk
              ? "the disk has room again"
              : "the disk is nearly full: new messages are refused until there is room");
    }
    long bytes = queues.memoryBytes();
    boolean changed =
        announcedFull ? bytes < HAS_ROOM_FRACTION * maxQueueBytes : bytes >= maxQueueBytes;
    if (changed) {
      announcedFull = !announcedFull;
      String size = (bytes >> 20) + " MiB of memory";
      environment.note(
          announcedFull
              ? "the queues are full with "
                  + size
                  + ": new messages are refused until some are taken"
              : "the queues have room again, with " + size + " in use");
    }
  }
}
