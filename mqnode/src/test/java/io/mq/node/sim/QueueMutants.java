package io.mq.node.sim;

import io.mq.node.queue.QueueState;
import io.mq.node.queue.command.AheadLeases;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Command.Acknowledge;
import io.mq.node.queue.command.Command.Extend;
import io.mq.node.queue.command.Command.Get;
import io.mq.node.queue.command.Command.InSession;
import io.mq.node.queue.command.Command.Lease;
import io.mq.node.queue.command.Command.Put;
import io.mq.node.queue.command.Command.Return;
import io.mq.node.queue.command.Command.TopicCommand;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.MessageTimes;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.replica.Answer;
import io.mq.node.replica.AnswerMemory;
import io.mq.node.replica.Replica;
import io.mq.node.sim.clients.JobWork;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Profile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Bugs in the queues themselves, the same on every node, and in what is kept out of the log. */
final class QueueMutants {

  private QueueMutants() {}

  static List<Mutant> all() {
    List<Mutant> all = new ArrayList<>(inLeases());
    all.addAll(inSettings());
    all.addAll(inSessions());
    all.addAll(inWaiting());
    all.addAll(inTheLog());
    return all;
  }

  private static List<Mutant> inLeases() {
    return List.of(
        queues(
            "leases for a day whatever is asked",
            "30: every lease ends",
            () -> new Changed(QueueMutants::forADay)),
        queues(
            "ends a lease after half its time",
            "30: a lease lasts as long as was asked",
            () -> new Changed(QueueMutants::forHalf)),
        queues(
            "takes any receipt of a message for the newest",
            "35: a stale receipt is refused",
            AnyReceipt::new),
        queues(
            "takes an acknowledgement for a return",
            "35: what is acknowledged never comes again",
            () -> new Changed(QueueMutants::givenBack)),
        queues(
            "forgets that a message was delivered before",
            "35: a receipt names one delivery",
            ForgetsAttempts::new),
        queues(
            "finds a topic empty while one of its messages is leased",
            "30: a lease holds up nothing else",
            EmptyWhileLeased::new),
        queues(
            "calls every receipt stale",
            "35: a receipt is good until its lease ends",
            AllStale::new),
        queues(
            "hands a message out before its lease is committed",
            "34: commit the lease, then send the body",
            () -> new HandsOutTooSoon(command -> command instanceof Lease)),
        queues(
            "hands a message out before it is taken",
            "34: commit the delivery, then send the body",
            () -> new HandsOutTooSoon(command -> command instanceof Get)));
  }

  private static List<Mutant> inSettings() {
    return List.of(
        settings(
            "forgets the group of messages",
            "messages of a group are delivered in order",
            texts -> texts.remove("ordered")),
        settings(
            "delivers a message once more before it is a dead letter",
            "a message is not delivered more often than the topic allows",
            texts -> texts.put("maxDeliveries", "3")),
        settings(
            "forgets the deduplication ids",
            "duplicates are not delivered",
            texts -> texts.remove("deduplication")),
        settings(
            "forgets which topic gets copies",
            "a put reaches all bound topics",
            texts -> texts.remove("source")),
        queues(
            "copies duplicates, too",
            "a bound topic gets what its source has accepted",
            CopiesDuplicates::new),
        settings(
            "keeps a message twice as long as it may live",
            "a message is not delivered after its time to live",
            texts ->
                texts.computeIfPresent(
                    "timeToLiveMillis", (_, millis) -> Long.toString(2 * Long.parseLong(millis)))),
        queues(
            "ends a delay after half its time",
            "a delayed message is not delivered early",
            () -> new Changed(QueueMutants::halfDelayed)),
        queues("drops dead letters on their way", "no message is lost", LosesDeadLetters::new),
        queues(
            "extends a lease by half of what was asked",
            "30: a lease lasts as long as was asked",
            () -> new Changed(QueueMutants::halfExtended)));
  }

  static Mutant settings(String name, String lesson, Consumer<Map<String, String>> change) {
    return queues(
        name,
        lesson,
        () ->
            new Changed(command -> {
              if (!(command instanceof Command.CreateTopic(String topic, TopicSettings asked))) {
                return command;
              }
              SortedMap<String, String> texts = asked.toTexts();
              change.accept(texts);
              return new Command.CreateTopic(topic, TopicSettings.ofTexts(texts));
            }));
  }

  private static List<Mutant> inSessions() {
    return List.of(
        queues("evicts a session in use", "33: a session in use stays", EvictsSessions::new),
        queues(
            "forgets an answer that is not confirmed",
            "33: a repeat gets the first answer",
            ForgetsAnswers::new));
  }

  private static List<Mutant> inWaiting() {
    return List.of(
        queues(
            "looks for messages before a put is applied, and never again",
            "a put wakes a waiting request",
            WakesTooSoon::new),
        queues(
            "does not know when leases expire",
            "an expired lease wakes a waiting request",
            NeverReadyAgain::new),
        new Mutant(
            "wakes the last of the waiting requests first",
            "waiting requests are served in order of arrival",
            Profile.CALM,
            LastComeFirstServed::new));
  }

  private static List<Mutant> inTheLog() {
    return List.of(
        queues(
            "puts into the log what changes nothing",
            "29: no-ops are dropped before they are proposed",
            NothingDropped::new),
        new Mutant(
            "puts a sign of life into the log",
            "29: the log does not grow by itself",
            Profile.CALM,
            SignsOfLife::new));
  }

  static Mutant queues(String name, String lesson, Supplier<QueueState> queues) {
    return new Mutant(
        name,
        lesson,
        Profile.CLOCK,
        () ->
            new Assembly() {
              @Override
              public QueueState queues(QueueState sound) {
                return queues.get();
              }
            });
  }

  private static TopicCommand forADay(TopicCommand command) {
    return command instanceof Lease(String topic, int max, _, _, _, _)
        ? new Lease(topic, max, Long.MAX_VALUE)
        : command;
  }

  private static TopicCommand forHalf(TopicCommand command) {
    return command instanceof Lease(String topic, int max, long leaseMillis, _, _, _)
        ? new Lease(topic, max, leaseMillis / 2)
        : command;
  }

  private static TopicCommand givenBack(TopicCommand command) {
    return command instanceof Acknowledge(String topic, List<Receipt> receipts)
        ? new Return(topic, receipts)
        : command;
  }

  private static TopicCommand halfDelayed(TopicCommand command) {
    return command instanceof Put(String topic, List<Message> messages)
        ? new Put(topic, messages.stream().map(QueueMutants::halfDelayed).toList())
        : command;
  }

  private static Message halfDelayed(Message message) {
    return new Message(
        message.group(),
        message.deduplicationId(),
        message.delayMillis().isEmpty()
            ? message.delayMillis()
            : OptionalLong.of(message.delayMillis().getAsLong() / 2),
        message.attributes(),
        message.body());
  }

  private static TopicCommand halfExtended(TopicCommand command) {
    return command instanceof Extend(String topic, List<Receipt> receipts, long leaseMillis, _)
        ? new Extend(topic, receipts, leaseMillis / 2)
        : command;
  }

  /** The command without its session. */
  static Command bare(Command command) {
    return command instanceof InSession wrapped ? wrapped.command() : command;
  }

  /** Queues that make another command of some. */
  static class Changed extends QueueState {
    private final UnaryOperator<Command> change;

    Changed(UnaryOperator<TopicCommand> change) {
      this.change = RequestMutants.inside(change);
    }

    @Override
    public Result apply(Command command, long index, long entryTimeMillis) {
      return super.apply(change.apply(command), index, entryTimeMillis);
    }

    @Override
    public Optional<Result> preview(Command command, long entryTimeMillis) {
      return super.preview(change.apply(command), entryTimeMillis);
    }
  }

  /** Now and then ends the session that was idle longest. */
  private static final class EvictsSessions extends QueueState {
    private final Map<Long, Long> usedAt = new TreeMap<>();

    @Override
    public Result apply(Command command, long index, long entryTimeMillis) {
      if (command instanceof InSession in) {
        usedAt.put(in.session(), index);
        if (index % 20 == 0) {
          long evicted =
              usedAt.entrySet().stream().min(Map.Entry.comparingByValue()).orElseThrow().getKey();
          usedAt.remove(evicted);
          super.apply(new Command.CloseSession(evicted), index, entryTimeMillis);
        }
      }
      return super.apply(command, index, entryTimeMillis);
    }
  }

  /** Takes each repeat for a new request. */
  private static final class ForgetsAnswers extends QueueState {
    private static Command renumbered(Command command, long sequence) {
      return command instanceof InSession in
          ? new InSession(in.session(), sequence, 0, Long.MAX_VALUE, in.command())
          : command;
    }

    @Override
    public Result apply(Command command, long index, long entryTimeMillis) {
      return super.apply(renumbered(command, index), index, entryTimeMillis);
    }

    @Override
    public Optional<Result> preview(Command command, long entryTimeMillis) {
      return super.preview(renumbered(command, Long.MAX_VALUE), entryTimeMillis);
    }
  }

  /** Knows of each message what it was handed out as last. */
  private abstract static class Remembering extends QueueState {
    final Map<Long, Result.Reference> newest = new TreeMap<>();

    @Override
    public Result apply(Command command, long index, long entryTimeMillis) {
      Result result = super.apply(command, index, entryTimeMillis);
      if (bare(command) instanceof Lease
          && result instanceof Result.References(List<Result.Reference> messages)) {
        messages.forEach(one -> newest.put(one.receipt().messageId(), one));
      }
      return result;
    }
  }

  private static final class AnyReceipt extends Remembering {
    private List<Receipt> renewed(List<Receipt> receipts) {
      return receipts.stream().map(r -> newest.get(r.messageId()).receipt()).toList();
    }

    private Command renewed(Command command) {
      return switch (command) {
        case InSession in -> in.with((TopicCommand) renewed(in.command()));
        case Acknowledge(String topic, List<Receipt> receipts) ->
            new Acknowledge(topic, renewed(receipts));
        case TopicCommand other -> other;
        case Command.OpenSession open -> open;
        case Command.CloseSession close -> close;
        case Command.RemoveExpired removal -> removal;
        case Command.ChangeFormat newer -> newer;
        case Command.RetriablePut put -> put;
        case Command.Once once -> once;
      };
    }

    /** The answer speaks of the receipts that the client had. */
    private static Result asked(Command command, Result result) {
      return bare(command) instanceof Acknowledge(String ignored, List<Receipt> receipts)
              && result instanceof Result.ReceiptsChecked checked
          ? new Result.ReceiptsChecked(
              receipts.stream().filter(r -> isIn(checked.honoured(), r)).toList(),
              receipts.stream().filter(r -> !isIn(checked.honoured(), r)).toList())
          : result;
    }

    private static boolean isIn(List<Receipt> some, Receipt receipt) {
      return some.stream().anyMatch(one -> one.messageId() == receipt.messageId());
    }

    @Override
    public Result apply(Command command, long index, long entryTimeMillis) {
      return asked(command, super.apply(renewed(command), index, entryTimeMillis));
    }

    @Override
    public Optional<Result> preview(Command command, long entryTimeMillis) {
      return super.preview(renewed(command), entryTimeMillis).map(result -> asked(command, result));
    }
  }

  /** Numbers each delivery as if it were the first. */
  private static final class ForgetsAttempts extends QueueState {
    @Override
    public Result apply(Command command, long index, long entryTimeMillis) {
      Result result = super.apply(command, index, entryTimeMillis);
      return bare(command) instanceof Lease
              && result instanceof Result.References(List<Result.Reference> messages)
          ? new Result.References(messages.stream().map(ForgetsAttempts::first).toList())
          : result;
    }

    private static Result.Reference first(Result.Reference message) {
      return new Result.Reference(
          new Receipt(message.receipt().messageId(), 1),
          message.body(),
          Optional.empty(),
          MessageTimes.NONE,
          AheadLeases.NONE);
    }
  }

  private static final class CopiesDuplicates extends Changed {
    CopiesDuplicates() {
      super(command ->
          command instanceof Command.CreateTopic(String topic, _) && topic.equals(JobWork.COPIES)
              ? new Command.CreateTopic(topic)
              : command);
    }

    @Override
    public Result apply(Command command, long index, long entryTimeMillis) {
      Result result = super.apply(command, index, entryTimeMillis);
      if (bare(command) instanceof Put(String topic, List<Message> messages)
          && topic.equals(JobWork.JOBS)
          && result instanceof Result.Appended) {
        super.apply(new Put(JobWork.COPIES, messages), index, entryTimeMillis);
      }
      return result;
    }
  }

  private static final class LosesDeadLetters extends QueueState {
    @Override
    public Result apply(Command command, long index, long entryTimeMillis) {
      Result result = super.apply(command, index, entryTimeMillis);
      filledTopics()
          .forEach(topic -> super.apply(new Command.Purge(topic), index, entryTimeMillis));
      return result;
    }
  }

  private static final class HandsOutTooSoon extends QueueState {
    private final Predicate<TopicCommand> when;

    HandsOutTooSoon(Predicate<TopicCommand> when) {
      this.when = when;
    }

    @Override
    public Optional<Result> preview(Command command, long entryTimeMillis) {
      return bare(command) instanceof TopicCommand bare && when.test(bare)
          ? Optional.of(query(new Query.Peek(bare.topic(), 1), entryTimeMillis))
          : super.preview(command, entryTimeMillis);
    }
  }

  private static final class EmptyWhileLeased extends QueueState {
    @Override
    public Optional<Result> preview(Command command, long entryTimeMillis) {
      return bare(command) instanceof Lease lease
              && query(new Query.ShowTopic(lease.topic()), entryTimeMillis)
                  instanceof Result.TopicInfo info
              && info.leased() > 0
          ? Optional.of(new Result.Refused(Result.Refusal.QUEUE_EMPTY))
          : super.preview(command, entryTimeMillis);
    }
  }

  /** The first look after a put still finds nothing. Only a waiting request does not look twice. */
  private static final class WakesTooSoon extends QueueState {
    private boolean hasPut;

    @Override
    public Result apply(Command command, long index, long entryTimeMillis) {
      hasPut |= bare(command) instanceof Command.Put;
      return super.apply(command, index, entryTimeMillis);
    }

    @Override
    public Optional<Result> preview(Command command, long entryTimeMillis) {
      boolean isTooSoon = hasPut && (command instanceof Get || command instanceof Lease);
      hasPut &= !isTooSoon;
      return isTooSoon
          ? Optional.of(new Result.Refused(Result.Refusal.QUEUE_EMPTY))
          : super.preview(command, entryTimeMillis);
    }

    /** Does not tell that a message is ready already. */
    @Override
    public OptionalLong nextReadyMillis(String topic) {
      OptionalLong next = super.nextReadyMillis(topic);
      return next.orElse(0) == 0 ? OptionalLong.empty() : next;
    }
  }

  private static final class NeverReadyAgain extends QueueState {
    @Override
    public OptionalLong nextReadyMillis(String topic) {
      return OptionalLong.empty();
    }
  }

  /** Answers only long waits so: others would get leases that they did not ask for. */
  private static final class LastComeFirstServed extends Assembly {
    private static final long LONG_MILLIS = 10_000;

    private final Deque<Consumer<Answer>> clients = new ArrayDeque<>();

    @Override
    public Consumer<Answer> waiting(long waitMillis, Consumer<Answer> client) {
      if (waitMillis < LONG_MILLIS) {
        return client;
      }
      clients.push(client);
      return answer -> clients.pop().accept(answer);
    }
  }

  private static final class AllStale extends QueueState {
    @Override
    public Optional<Result> preview(Command command, long entryTimeMillis) {
      return bare(command) instanceof Acknowledge(String ignored, List<Receipt> receipts)
          ? Optional.of(new Result.ReceiptsChecked(List.of(), receipts))
          : super.preview(command, entryTimeMillis);
    }
  }

  private static final class NothingDropped extends QueueState {
    @Override
    public Optional<Result> preview(Command command, long entryTimeMillis) {
      return Optional.empty();
    }
  }

  private static final class SignsOfLife extends Assembly {
    private static final int EVERY_TICKS = 20;

    private int ticks;

    @Override
    public void tick(Replica replica) {
      super.tick(replica);
      ticks++;
      if (ticks % EVERY_TICKS == 0) {
        replica.execute(new Command.OpenSession(1), AnswerMemory.UNLIMITED, ignored -> {});
      }
    }
  }
}
