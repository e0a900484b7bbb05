package io.mq.node.sim.clients;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.sim.engine.InvariantViolation;
import java.util.List;
import java.util.Optional;

/** A client that sends commands without effect to drained queues. */
final class IdleClient extends SimClient {

  private static final List<Receipt> STALE = List.of(new Receipt(1, 1));

  private final List<TopicCommand> commands;
  private int asked;
  private int left;
  private boolean changed;

  IdleClient(Clients all, String topic, int requests, long thinkNanos) {
    super(all, "idle", false, thinkNanos);
    this.left = requests;
    this.commands =
        List.of(
            new Command.Get(topic, 1),
            new Command.Lease(topic, 1, 1_000),
            new Command.Acknowledge(topic, STALE),
            new Command.CreateTopic(topic),
            new Command.Return(topic, STALE),
            Command.Put.of("no such topic", List.of(Body.of("lost"))));
  }

  @Override
  Optional<Request> plan() {
    left--;
    return left < 0
        ? Optional.empty()
        : Optional.of(new Request.Write(commands.get(asked++ % commands.size())));
  }

  /** Returns true if a command had an effect after all, because a late put arrived. */
  boolean hadEffect() {
    return changed;
  }

  @Override
  void begins() {}

  @Override
  void done(Result result, String node) {
    changed |=
        switch (result) {
          case Result.Refused _ -> false;
          case Result.ReceiptsChecked checked -> !checked.honoured().isEmpty();
          case Result.TopicChanged _,
              Result.Appended _,
              Result.Counted _,
              Result.Messages _,
              Result.SessionOpened _,
              Result.SessionClosed _,
              Result.Topics _,
              Result.TopicInfo _,
              Result.References _ ->
              true;
        };
  }

  @Override
  void failed(boolean mayHappen) {
    throw new InvariantViolation("without faults requests are answered", name());
  }
}
