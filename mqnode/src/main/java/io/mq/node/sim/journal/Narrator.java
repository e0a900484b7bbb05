package io.mq.node.sim.journal;

import io.mq.node.queue.command.Result;
import io.mq.node.raft.Message;
import io.mq.node.raft.RaftStatus;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.Answer;
import io.mq.node.replica.codec.DigestReport;
import io.mq.node.replica.codec.MessageCodec;
import io.mq.node.replica.codec.SnapshotCodec;
import io.mq.node.replica.snapshot.LogExcerpt;
import io.mq.node.sim.engine.Scheduler;
import io.mq.node.sim.journal.RecordedNode.Brief;
import io.mq.node.sim.plan.FaultKind;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import io.mq.shared.journal.JournalEvent.Cell;
import io.mq.shared.journal.JournalEvent.Detail;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Writes the sentences of the journal. */
public final class Narrator {

  /**
   * What happened, and why.
   *
   * @param says empty for routine events
   */
  public record Sentence(String says, String why) {
    public static final Sentence NONE = new Sentence("", "");
  }

  private Narrator() {}

  /** Returns the short form of a message for traces. */
  static String describe(ByteBuffer message) {
    if (DigestReport.isReport(message)) {
      return "digests";
    }
    try {
      return SnapshotCodec.isSnapshotMessage(message)
          ? SnapshotCodec.decode(message).describe()
          : MessageCodec.decode(message).describe();
    } catch (MessageCodec.UnreadableException e) {
      return e.getMessage();
    }
  }

  /** Returns what a drawing of a message needs. */
  static Detail detail(NodeId to, String type, Message message) {
    boolean isYes =
        switch (message) {
          case Message.PreVoteReply reply -> reply.granted();
          case Message.VoteReply reply -> reply.granted();
          case Message.AppendRejected _ -> false;
          case Message.Repairing repairing ->
              !(repairing.reply() instanceof Message.AppendRejected);
          case Message.PreVoteRequest _,
              Message.VoteRequest _,
              Message.AppendRequest _,
              Message.AppendAccepted _,
              Message.Repaired _,
              Message.TimeoutNow _ ->
              true;
        };
    List<Cell> cells = List.of();
    long after = 0;
    if (message instanceof Message.AppendRequest append) {
      cells = append.entries().stream().map(LogExcerpt::cell).toList();
      after = append.prevIndex().value();
    } else if (message instanceof Message.AppendAccepted accepted) {
      after = accepted.matchIndex().value();
    }
    return new Detail.Sent(to.toString(), type, message.term().value(), isYes, after, cells);
  }

  /** Explains a message between nodes. */
  static Sentence message(RecordedNode from, NodeId to, Message message, long nowNanos) {
    NodeId self = from.id;
    return switch (message) {
      case Message.PreVoteRequest _ ->
          new Sentence(
              self + " asks " + to + ": would you vote for me?",
              "A trial question. It changes nothing, so a node that cannot win disrupts nothing.");
      case Message.PreVoteReply reply ->
          reply.granted()
              ? new Sentence(
                  self + " would vote for " + to + ".",
                  "It hears from no leader either, and the log of "
                      + to
                      + " is as complete as its own.")
              : new Sentence(self + " would not vote for " + to + ".", refusal(from, to, nowNanos));
      case Message.VoteRequest request ->
          new Sentence(
              self + " asks " + to + " for its vote in term " + request.term().value() + ".",
              "A node has one vote in each term, and writes it to disk before it answers.");
      case Message.VoteReply reply ->
          reply.granted()
              ? new Sentence(
                  self + " votes for " + to + ".",
                  "It has not voted for another node in this term, and the log of "
                      + to
                      + " is as complete as its own.")
              : new Sentence(self + " does not vote for " + to + ".", refusal(from, to, nowNanos));
      case Message.AppendRequest append -> append(self, to, append);
      case Message.AppendAccepted _ ->
          new Sentence(
              self + " has all of that on disk.",
              "Its log equals that of " + to + " up to the last entry that it was sent.");
      case Message.AppendRejected rejected ->
          new Sentence(
              self + " refuses: its log differs at entry " + rejected.rejectedIndex() + ".",
              "A log has no gaps. " + to + " goes back to where the two agree.");
      case Message.Repairing _ ->
          new Sentence(
              self + " asks for what its disk has lost.",
              "It does not vote until it has everything again: it may have forgotten a promise.");
      case Message.Repaired _ ->
          new Sentence(to + " has all that it lost.", "It may vote again, and counts again.");
      case Message.TimeoutNow _ ->
          new Sentence(
              self + " tells " + to + " to stand for election at once.",
              "It hands over its leadership.");
    };
  }

  private static Sentence append(NodeId self, NodeId to, Message.AppendRequest append) {
    if (append.entries().isEmpty()) {
      return new Sentence(
          self + " tells " + to + " that it leads.",
          "Without heartbeats, " + to + " would soon stand for election.");
    }
    List<Cell> cells = append.entries().stream().map(LogExcerpt::cell).toList();
    return new Sentence(
        self + " sends " + names(cells) + " to " + to + ".",
        "It follows entry "
            + append.prevIndex()
            + ", which both should have. "
            + (append.commit().equals(LogIndex.ZERO)
                ? "Nothing is safe yet."
                : "Entries up to " + append.commit() + " are safe."));
  }

  /** Returns why a node refuses its vote, by the same rules in the same order. */
  private static String refusal(RecordedNode voter, NodeId candidate, long nowNanos) {
    Brief own = voter.brief.orElseThrow();
    Message request = voter.requests.get(candidate);
    boolean hearsLeader =
        own.leader().isPresent()
            && nowNanos - voter.leaderHeardNanos < 300 * Scheduler.MILLIS
            && !own.leader().get().equals(candidate);
    if (own.role() == RoleName.LEADER) {
      return "It leads term " + own.term().value() + " itself.";
    }
    if (hearsLeader) {
      return "It hears from " + own.leader().get() + ", which leads.";
    }
    LogIndex last = LogIndex.ZERO;
    Term lastTerm = Term.ZERO;
    if (request instanceof Message.VoteRequest vote) {
      last = vote.lastIndex();
      lastTerm = vote.lastTerm();
      if (vote.term().isBefore(own.term())) {
        return "It is in term " + own.term().value() + " already.";
      }
      if (own.vote().isPresent() && !own.vote().get().equals(candidate)) {
        return "It has voted for "
            + own.vote().get()
            + " in term "
            + own.term().value()
            + ", and a node has one vote in each term.";
      }
    } else if (request instanceof Message.PreVoteRequest trial) {
      last = trial.lastIndex();
      lastTerm = trial.lastTerm();
    }
    return "Its own log ends with entry "
        + own.last()
        + ", that of "
        + candidate
        + " with entry "
        + last
        + " of term "
        + lastTerm.value()
        + ". A leader must have everything that was promised.";
  }

  static Sentence snapshot(NodeId from, NodeId to, boolean isPiece) {
    return isPiece
        ? new Sentence(
            from + " sends " + to + " a piece of a snapshot.",
            "The entries that " + to + " lacks are not in the log any more.")
        : new Sentence(from + " asks for the next piece.", "");
  }

  static Sentence started(RecordedNode node) {
    int entries = node.log.size();
    return new Sentence(
        node.id + " is back.",
        entries == 0
            ? "Its disk has no log entries."
            : "Its disk still has its log up to entry " + (node.start + entries) + ".");
  }

  static Sentence stopped(RecordedNode node, boolean powerLost, String why) {
    return switch (why) {
      case "killed" ->
          new Sentence(node.id + " is killed.", "Its disk keeps everything that was written.");
      case "power lost" ->
          new Sentence(
              node.id + " loses power.",
              "Its disk keeps what was forced, and perhaps some of the rest.");
      default ->
          new Sentence(node.id + " stops.", powerLost ? "It lost power during a write." : why);
    };
  }

  /**
   * Explains a new state of a node.
   *
   * @param keeps the log up to this index is as before
   * @param safe entries up to this index are already reported as committed
   */
  static Sentence changed(
      RecordedNode node, Brief now, RaftStatus status, long keeps, long safe, long silentMillis) {
    if (node.brief.isEmpty()) {
      return Sentence.NONE;
    }
    Brief before = node.brief.get();
    Sentence role = role(node, before, now, status, silentMillis);
    if (before.role() != now.role() && !role.equals(Sentence.NONE)) {
      return role;
    }
    if (!before.membership().equals(now.membership())) {
      return membership(node.id, now.membership());
    }
    if (keeps < before.last().value()) {
      return new Sentence(
          node.id + " replaces the end of its log.",
          "From entry "
              + (keeps + 1)
              + " on, the leader has others. What it drops was never promised to anybody.");
    }
    if (now.role() == RoleName.LEADER && now.commit().value() > safe) {
      return committed(node, safe, now, status);
    }
    return Sentence.NONE;
  }

  private static Sentence role(
      RecordedNode node, Brief before, Brief now, RaftStatus status, long silentMillis) {
    int voters = status.configuration().voters().size();
    String majority =
        ": with its own, " + (node.supporters.size() + 1) + " of " + voters + " votes.";
    return switch (now.role()) {
      case PRE_CANDIDATE -> silent(node.id, before, silentMillis);
      case CANDIDATE ->
          new Sentence(
              node.id + " stands for election in term " + now.term().value() + ".",
              node.supporters.isEmpty()
                  ? "It was told to, and asks for votes at once."
                  : and(node.supporters) + " would vote for it. Now it asks for real votes.");
      case LEADER ->
          new Sentence(
              node.id + " leads term " + now.term().value() + ".",
              and(node.supporters)
                  + " voted for it"
                  + majority
                  + " Nobody else can win this term.");
      case FOLLOWER ->
          before.role() != RoleName.LEADER
              ? Sentence.NONE
              : new Sentence(
                  node.id + " leads no more.",
                  now.term().isAfter(before.term())
                      ? "It has learned of term " + now.term().value() + "."
                      : status.pendingWriteTicks() > 60
                          ? "Its disk has stalled, and a leader must be able to write."
                          : "It has heard from no majority for too long. Another node may lead by"
                              + " now.");
    };
  }

  private static Sentence silent(NodeId node, Brief before, long silentMillis) {
    if (silentMillis >= 0 && silentMillis < 250 && before.leader().isPresent()) {
      return new Sentence(
          node + " has lost its connection to " + before.leader().get() + ".",
          "That node led. " + node + " asks the others at once whether they would vote for it.");
    }
    return new Sentence(
        silentMillis < 0
            ? node + " has heard from no leader yet."
            : node + " has heard from no leader for " + silentMillis + " ms.",
        "It asks the others whether they would vote for it.");
  }

  private static Sentence membership(NodeId node, String membership) {
    return switch (membership) {
      case "voter" -> new Sentence(node + " is a full member.", "It votes, and counts.");
      case "learner" ->
          new Sentence(node + " joins.", "It gets the log, but does not vote until it has it all.");
      case "removed" ->
          new Sentence(node + " is no member any more.", "It does not vote, and does not count.");
      default -> Sentence.NONE;
    };
  }

  private static Sentence committed(RecordedNode node, long safe, Brief now, RaftStatus status) {
    List<Cell> puts =
        node.cells(safe + 1, now.commit().value()).stream()
            .filter(cell -> cell.kind().equals("put"))
            .toList();
    if (puts.isEmpty()) {
      return Sentence.NONE;
    }
    List<NodeId> holders = new ArrayList<>();
    if (!now.durable().isBefore(now.commit())) {
      holders.add(node.id);
    }
    status.followers().stream()
        .filter(follower -> !follower.matchIndex().isBefore(now.commit()))
        .forEach(follower -> holders.add(follower.node()));
    holders.sort(null);
    boolean isOne = puts.size() == 1;
    return new Sentence(
        names(puts) + (isOne ? " is safe." : " are safe."),
        and(holders)
            + (isOne ? " have it on disk, " : " have them on disk, ")
            + holders.size()
            + " of "
            + status.configuration().voters().size()
            + ". Every future majority includes one of them.");
  }

  static Sentence request(String client, NodeId to, Cell cell) {
    return new Sentence(
        client + " asks " + to + ": " + phrase(cell) + ".",
        "Only the leader can do it. Any other node names the leader instead.");
  }

  static Sentence response(NodeId from, String client, Answer answer) {
    return switch (answer) {
      case Answer.Done(Result.Appended _, _) ->
          new Sentence(from + " tells " + client + " that the message is in the queue.", "");
      case Answer.Done(Result.Messages(var messages), _) ->
          new Sentence(
              from
                  + " gives "
                  + client
                  + " "
                  + and(messages.stream().map(message -> message.body().text()).toList())
                  + ".",
              "");
      case Answer.Done(var result, _) ->
          new Sentence(from + " answers " + client + ": " + result.describe() + ".", "");
      case Answer.Failed(var code, Optional<NodeId> leader, _) ->
          leader.isPresent()
              ? new Sentence(from + " sends " + client + " to " + leader.get() + ".", "")
              : new Sentence(
                  from
                      + " cannot help "
                      + client
                      + ": "
                      + code.toString().toLowerCase(Locale.ROOT).replace('_', ' ')
                      + ".",
                  "");
    };
  }

  /** Returns the request in words, such as {@code put a}. */
  static String phrase(Cell cell) {
    return switch (cell.kind()) {
      case "put" -> "put " + cell.text();
      case "get" -> "get a message";
      default -> cell.text();
    };
  }

  /** Describes a random fault. Crashes have events of their own. */
  public static Sentence fault(FaultKind kind, NodeId node) {
    String says =
        switch (kind) {
          case DELAY -> "Messages from and to " + node + " are slow.";
          case PARTITION -> "The network splits.";
          case ONE_WAY_CUT -> "Some links work in one direction only.";
          case LINK_RESET -> "A connection of " + node + " breaks.";
          case HUNG_DISK -> "The disk of " + node + " hangs.";
          case FAILING_FORCE -> "The disk of " + node + " fails to write.";
          case FULL_DISK -> "The disk of " + node + " is full.";
          case CUT_FILE -> "A file on the disk of " + node + " is cut short.";
          case DELETED_FILE -> "A file vanishes from the disk of " + node + ".";
          case LOST_DISK -> "The disk of " + node + " is replaced by an empty one.";
          case OLD_COPY -> "The disk of " + node + " is copied, or replaced by its old copy.";
          case OTHER_DISK -> "The disk of " + node + " is replaced by that of another node.";
          case BIT_ROT -> "A bit flips on the disk of " + node + ".";
          case STALL -> node + " stands still.";
          case TRANSFER -> "The leader is asked to hand over.";
          case MEMBER_CHANGE -> "The leader is asked to change the members.";
          case UPGRADE -> node + " gets a newer version.";
          case LOSS,
              DUPLICATION,
              REORDERING,
              KILL,
              POWER_LOSS,
              CRASH_IN_DISK_OPERATION,
              RESTART_SEVERAL,
              SLOW_DISK,
              CLOCK_DRIFT,
              CLIENT_LOSS,
              OPERATOR ->
              "";
        };
    return new Sentence(says, "");
  }

  /** Explains the start of an operation. */
  static Sentence begins(String client, Cell cell) {
    return switch (cell.kind()) {
      case "put" ->
          new Sentence(
              client + " puts " + cell.text() + ".",
              "Only the leader can take it. Any other node names the leader instead.");
      case "get" -> new Sentence(client + " asks for a message.", "");
      default -> Sentence.NONE;
    };
  }

  /** Explains a missing answer. */
  public static Sentence unanswered(String client, boolean hasSession) {
    return new Sentence(
        client + " hears nothing.",
        hasSession
            ? "It asks again with the same number, so that the request cannot take effect twice."
            : "The request may have taken effect or not.");
  }

  /** Explains the outcome of an operation. */
  static Sentence ends(String client, Cell cell, String outcome) {
    boolean puts = cell.kind().equals("put");
    if (cell.kind().equals("note")) {
      return Sentence.NONE;
    }
    return switch (outcome) {
      case "ok" ->
          puts
              ? new Sentence(
                  client + " knows that " + cell.text() + " is in the queue.",
                  "This is a promise: whatever fails, " + cell.text() + " must come out once.")
              : new Sentence(
                  client
                      + (cell.text().isEmpty() ? " finds nothing." : " gets " + cell.text() + "."),
                  cell.text().isEmpty()
                      ? "The queue is empty."
                      : "It was the oldest message. No other client can get it now.");
      case "unknown" ->
          new Sentence(
              client + " will never know what became of its request.",
              "There was no answer. "
                  + (puts ? cell.text() + " may" : "A message may")
                  + " be in the queue or not, and neither would be wrong.");
      default -> Sentence.NONE;
    };
  }

  static Sentence violated(String promise, String found) {
    return new Sentence("A promise is broken: " + promise + ".", found);
  }

  /** Returns names of log entries, such as {@code a, b and the start of term 2}. */
  private static String names(List<Cell> cells) {
    List<String> names = new ArrayList<>();
    for (Cell cell : cells.subList(0, Math.min(3, cells.size()))) {
      names.add(
          switch (cell.kind()) {
            case "put" -> cell.text();
            case "get" -> "a get";
            case "term" -> "the start of term " + cell.term();
            default -> cell.text();
          });
    }
    if (cells.size() > 3) {
      names.add(cells.size() - 3 + " more");
    }
    return and(names);
  }

  /** Joins names as in {@code n1, n2 and n3}. */
  public static String and(Collection<?> all) {
    List<String> names = all.stream().map(Object::toString).toList();
    int last = names.size() - 1;
    return last < 1
        ? String.join("", names)
        : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
  }
}
