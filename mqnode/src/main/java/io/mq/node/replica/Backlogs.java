package io.mq.node.replica;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Content;
import io.mq.node.queue.command.Result;
import io.mq.shared.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Holds the commands for a topic that has too much overdue work for one step, and works that off in
 * slices. Other topics are served meanwhile.
 *
 * <p>Each command does one slice before its own work. So the slices are proposed as commands that
 * ask for nothing, such as a put of no messages. For a consumer of text, the work begins with
 * {@link ContentChecks}.
 *
 * <p>Some work is not sliced. A snapshot begins by visiting each message group, and a timer visits
 * each topic every second. A redrive scans past the messages that it cannot move, and a peek past
 * those that have just expired, or whose delay has just ended.
 */
final class Backlogs {

  static final Answer BEHIND = new Answer.Done(Result.Refused.BEHIND);

  /** So many slices share a commit. */
  private static final int SLICES_AT_ONCE = 10;

  private record Held(Runnable retry, Consumer<Answer> client) {}

  private final CommandBatch batch;
  private final RequestRouting routing;
  private final ContentChecks checks;

  /** They count toward the replica's limit on pending requests. */
  private final Map<String, List<Held>> byTopic = new TreeMap<>();

  private int size;

  Backlogs(CommandBatch batch, RequestRouting routing, ContentChecks checks) {
    this.batch = batch;
    this.routing = routing;
    this.checks = checks;
  }

  int size() {
    return size;
  }

  /**
   * Proposes a command, and holds it if its topic is behind or turns out to be.
   *
   * @param retry starts the command again
   * @param proposer proposes it, with the receiver of its answer
   */
  void whenCaughtUp(
      Command command,
      Consumer<Answer> client,
      Runnable retry,
      Consumer<Consumer<Answer>> proposer) {
    if (size > 0 && command.affectedTopic().filter(byTopic::containsKey).isPresent()) {
      hold(command, retry, client);
      return;
    }
    proposer.accept(answer -> {
      if (BEHIND.equals(answer)) {
        hold(command, retry, client);
      } else if (answer instanceof Answer.Done && changesDelays(command)) {
        // It has taken effect, but its client must not read counts with some of the old delays.
        hold(command, () -> client.accept(answer), _ -> client.accept(answer));
      } else {
        client.accept(answer);
      }
    });
  }

  /** Holds a request until its topic has caught up. */
  private void hold(Command command, Runnable retry, Consumer<Answer> client) {
    String topic = command.affectedTopic().orElseThrow();
    boolean isFirst = !byTopic.containsKey(topic);
    byTopic.computeIfAbsent(topic, _ -> new ArrayList<>()).add(new Held(retry, client));
    size++;
    if (!isFirst) {
      return;
    }
    // Only a put drops messages beyond a limit, and only a delivery moves dead letters.
    Command.TopicCommand slice =
        switch (command.bare()) {
          case Command.Put _ -> new Command.Put(topic, List.of());
          case Command.Get _, Command.Lease _ -> new Command.Get(topic, 0);
          case Command _ -> new Command.Acknowledge(topic, List.of());
        };
    if (command.bare().accepts() == Content.BINARY) {
      workOff(slice);
    } else {
      checks.checkNext(topic, answer -> afterCheck(slice, answer));
    }
  }

  private void afterCheck(Command.TopicCommand slice, Answer answer) {
    if (answer instanceof Answer.Done) {
      workOff(slice);
    } else {
      release(slice, answer);
    }
  }

  private void workOff(Command.TopicCommand slice) {
    propose(
        slice,
        answer -> {
          if (answer.equals(BEHIND)) {
            workOff(slice);
          } else {
            release(slice, answer);
          }
        });
  }

  private void propose(Command slice, Consumer<Answer> last) {
    for (int i = 1; i < SLICES_AT_ONCE; i++) {
      batch.add(slice, _ -> {});
    }
    batch.add(slice, last);
  }

  private void release(Command.TopicCommand slice, Answer last) {
    List<Held> held = byTopic.remove(slice.topic());
    size -= held.size();
    if (last instanceof Answer.Done) {
      propose(slice, _ -> {}); // For what has become due since.
      held.forEach(this::retry);
    } else {
      held.forEach(it -> it.client().accept(Answer.failed(ErrorCode.BUSY)));
    }
  }

  private void retry(Held held) {
    if (routing.admit(() -> retry(held), held.client())) {
      held.retry().run();
    }
  }

  private static boolean changesDelays(Command command) {
    return command.bare() instanceof Command.ChangeSettings change
        && change.settings().ordered()
        && change.settings().delayMillis() != change.expected().delayMillis();
  }
}
