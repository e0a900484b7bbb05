package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.judge.Timeline.Leader;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.chaos.store.SentMessage;
import io.mq.ctl.chaos.store.SentMessages;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Explains a violation by the messages of the nodes, if the system records them. */
record MessageEvidence(SentMessages messages, Timeline timeline) {

  private static final int MAX_COPIES = 3;

  /** Reads the messages around a violation, and around the elections of two leaders in one term. */
  static MessageEvidence read(
      RunFolder folder, List<JsonObject> events, Timeline timeline, Violation violation)
      throws IOException {
    List<Long> moments = new ArrayList<>();
    violation.operations().forEach(operation -> moments.add(operation.callNanos()));
    timeline.rivals().forEach(leader -> moments.add(leader.fromNanos()));
    return new MessageEvidence(
        SentMessages.read(folder, SentMessages.started(events), moments), timeline);
  }

  /** Returns everything that the messages tell about a violation. */
  List<Sentence> explain(Violation violation) {
    return Stream.of(lostCopies(violation), localReads(violation), votes())
        .flatMap(List::stream)
        .toList();
  }

  /** Returns which messages with a missing element a fault has dropped. */
  private List<Sentence> lostCopies(Violation violation) {
    if (!Scene.isLoss(violation)) {
      return List.of();
    }
    Pattern element =
        Pattern.compile(
            "\\b"
                + Pattern.quote(String.valueOf(violation.operations().getFirst().value()))
                + "\\b");
    return messages.sorted().stream()
        .filter(message -> message.isLost() && element.matcher(message.content()).find())
        .limit(MAX_COPIES)
        .map(
            message ->
                Sentence.of(
                    "a fault dropped the %s from %s to %s at %s (%s)",
                    message.type(),
                    Sentence.node(message.from()),
                    Sentence.node(message.to()),
                    Sentence.time(message.nanos()),
                    message.content()))
        .toList();
  }

  /** Returns who voted for the leaders of one term, which should have only one. */
  private List<Sentence> votes() {
    return timeline.rivals().stream()
        .filter(_ -> messages.sorted().stream().anyMatch(SentMessage::isVote))
        .map(
            leader -> {
              Stream<String> voters =
                  messages.sorted().stream()
                      .filter(SentMessage::isVote)
                      .filter(vote -> vote.to().equals(leader.node()))
                      .filter(vote -> vote.term() == leader.term())
                      .map(SentMessage::from)
                      .distinct();
              return Sentence.of(
                  "%s led term %d with the votes of %s, of %d nodes",
                  Sentence.node(leader.node()),
                  leader.term(),
                  Sentence.join(
                      " ",
                      Stream.concat(Stream.of(Sentence.of("itself")), voters.map(Sentence::node))
                          .toList()),
                  timeline.nodes().size());
            })
        .distinct()
        .toList();
  }

  /** Returns which reads a node answered although it could not know the latest value. */
  private List<Sentence> localReads(Violation violation) {
    boolean isAboutLatest =
        violation.kind() == Violation.Kind.STALE_READ
            || violation.kind() == Violation.Kind.NOT_LINEARIZABLE;
    if (!isAboutLatest || timeline.nodes().size() == 1) {
      return List.of();
    }
    return violation.operations().stream()
        .filter(o -> o.kind() == Operation.Kind.READ && o.outcome() == Outcome.OK)
        .flatMap(read -> localRead(read).stream())
        .toList();
  }

  private Optional<Sentence> localRead(Operation read) {
    String client = read.process().replaceFirst("\\.[0-9]+$", "");
    List<SentMessage> during =
        messages.sorted().stream()
            .filter(message -> message.nanos() >= read.callNanos())
            .filter(message -> message.nanos() <= read.returnNanos())
            .toList();
    Optional<String> node =
        during.stream()
            .filter(message -> message.to().equals(client))
            .map(SentMessage::from)
            .findFirst();
    if (node.isEmpty()) {
      return Optional.empty();
    }
    List<Leader> leaders = timeline.leadersDuring(read.callNanos(), read.returnNanos());
    if (!leaders.isEmpty() && leaders.stream().noneMatch(it -> it.node().equals(node.get()))) {
      return Optional.of(
          Sentence.of(
              "%s answered %s itself, although it was not the leader: it may not have had the"
                  + " latest value",
              Sentence.node(node.get()), client));
    }
    return during.stream().anyMatch(message -> informs(node.get(), message))
        ? Optional.empty()
        : Optional.of(
            Sentence.of(
                "%s answered %s without hearing from another node: it could not know the latest"
                    + " value",
                Sentence.node(node.get()), client));
  }

  /** A read that another node passed on tells nothing new. */
  private static boolean informs(String node, SentMessage message) {
    return message.to().equals(node)
        && !message.isLost()
        && !message.isFromClient()
        && !message.type().equals("read");
  }
}
