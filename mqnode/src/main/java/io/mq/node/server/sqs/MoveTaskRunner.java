package io.mq.node.server.sqs;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Result;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.server.api.IndirectRights;
import io.mq.node.server.api.ReplicaClient;
import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.auth.DeniedException;
import io.mq.node.server.http.ApiException;
import io.mq.shared.wire.ErrorCode;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Carries out the running {@link MoveTask}s while this node leads, each on a virtual thread. Each
 * move is one command, so no failure loses or repeats a message; only the count may miss a step.
 * Thread-safe.
 */
final class MoveTaskRunner implements AutoCloseable {
  private static final int MESSAGES_PER_STEP = 1_000;
  private static final long STEP_MILLIS = 1_000;

  /** The threads by the handles of their tasks. */
  private final Map<String, Thread> threads = new ConcurrentHashMap<>();

  private volatile ReplicaClient replica;
  private volatile Queues queues;
  private volatile Authenticator users;
  private volatile boolean isClosed;

  void start(ReplicaClient replica, Queues queues, Authenticator users) {
    this.users = users;
    this.queues = queues;
    this.replica = replica;
    if (leads()) {
      resume();
    }
  }

  int count() {
    return threads.size();
  }

  /** Continues the tasks of an earlier leader. Does not block. */
  void resume() {
    if (replica != null) {
      Thread.startVirtualThread(this::findTasks);
    }
  }

  private void findTasks() {
    // The status may show the new role only after the first pause.
    while (pause() && leads()) {
      try {
        queues
            .all()
            .forEach(queue -> MoveTask.running(queue).ifPresent(task -> run(queue.name(), task)));
        return;
      } catch (ApiException e) {
        // Tried again for as long as this node leads.
      }
    }
  }

  /** Returns the thread of a task, which is started unless it runs. */
  Thread run(String source, MoveTask task) {
    return threads.computeIfAbsent(
        task.text(MoveTask.HANDLE),
        handle ->
            Thread.startVirtualThread(() -> {
              try {
                new Run(source, handle).toEnd();
              } finally {
                threads.remove(handle);
              }
            }));
  }

  private boolean leads() {
    return replica.status().raft().role() == RoleName.LEADER;
  }

  /** Returns false if the node is stopping. */
  private boolean pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    return !isClosed;
  }

  private enum Next {
    CONTINUE,
    PAUSE,
    STOP
  }

  private final class Run {
    private final String source;
    private final String handle;

    /** Messages that were moved, but that the stored task does not count yet. */
    private long uncounted;

    Run(String source, String handle) {
      this.source = source;
      this.handle = handle;
    }

    void toEnd() {
      Next next = Next.CONTINUE;
      while (next == Next.CONTINUE || (next == Next.PAUSE && pause())) {
        try {
          next = step();
        } catch (ApiException e) {
          next = leads() ? Next.PAUSE : Next.STOP;
        }
      }
    }

    private Optional<MoveTask> task(Optional<Queue> queue) {
      return queue
          .flatMap(MoveTask::running)
          .filter(task -> task.text(MoveTask.HANDLE).equals(handle));
    }

    private Next step() throws ApiException {
      Optional<Queue> before = queues.find(source);
      if (task(before).isEmpty()) {
        return Next.STOP;
      }
      MoveTask task = task(before).get();
      Optional<String> target =
          Optional.of(task.text(MoveTask.DESTINATION))
              .filter(arn -> !arn.isEmpty())
              .map(arn -> arn.substring(arn.lastIndexOf(':') + 1));
      long rate = task.number(MoveTask.RATE);
      // Later arrivals stay, or a consumer that fails again would keep the task running forever.
      long left = task.number(MoveTask.TO_MOVE) - task.number(MoveTask.MOVED) - uncounted;
      Optional<String> denial = denial(task, target);
      long moved =
          left <= 0 || denial.isPresent()
              ? 0
              : move(target, (int) Math.min(left, rate == 0 ? MESSAGES_PER_STEP : rate));
      uncounted += moved;

      Optional<Queue> after = queues.find(source);
      if (task(after).isEmpty()) {
        return Next.STOP;
      }
      Result.TopicInfo rest = after.get().topic();
      MoveTask next = task.with(MoveTask.MOVED, task.number(MoveTask.MOVED) + uncounted);
      if (moved >= left || rest.messages() == 0) {
        next = next.with(MoveTask.STATUS, "COMPLETED");
      } else if (denial.isPresent()) {
        next = failed(next, SqsError.ACCESS_DENIED.code() + ": " + denial.get());
      } else if (moved == 0 && target.isPresent() && queues.find(target.get()).isEmpty()) {
        next = failed(next, SqsError.QUEUE_UNKNOWN.code());
      } else if (moved == 0 && isAllReady(before.get().topic()) && isAllReady(rest)) {
        next = failed(next, "CouldNotDetermineMessageSource");
      }
      if (uncounted > 0 || !next.isRunning()) {
        queues.change(next.storeIn(after.get()));
        uncounted = 0;
      }
      if (!next.isRunning()) {
        return Next.STOP;
      }
      return moved > 0 && rate == 0 ? Next.CONTINUE : Next.PAUSE;
    }

    /** Returns why the user who has started a task may not continue it. */
    private Optional<String> denial(MoveTask task, Optional<String> target) throws ApiException {
      String owner = task.text(MoveTask.OWNER);
      try {
        if (!owner.isEmpty()) {
          IndirectRights.checkRedrive(users.owner(owner), replica, source, target);
        }
        return Optional.empty();
      } catch (DeniedException e) {
        return Optional.of(e.getMessage());
      }
    }

    private long move(Optional<String> target, int max) throws ApiException {
      Command.Redrive all = new Command.Redrive(source, target, max, target.isPresent());
      return ApiException.recover(
              ErrorCode.NOT_UPGRADED,
              () -> replica.execute(all, Result.Counted.class),
              () -> replica.execute(new Command.Redrive(source, target, max), Result.Counted.class))
          .messages();
    }
  }

  /** Messages that are in flight or delayed can be moved later. */
  private static boolean isAllReady(Result.TopicInfo topic) {
    return topic.ready() > 0 && topic.ready() == topic.messages();
  }

  private static MoveTask failed(MoveTask task, String reason) {
    return task.with(MoveTask.STATUS, "FAILED").with("FailureReason", reason);
  }

  @Override
  public void close() {
    isClosed = true;
    threads.values().forEach(Thread::interrupt);
  }
}
