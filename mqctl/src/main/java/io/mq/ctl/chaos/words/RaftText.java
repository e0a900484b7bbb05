package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.RaftCoverage;
import io.mq.ctl.chaos.judge.RaftCoverage.Field;
import io.mq.ctl.support.Excerpt;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.raft.Contradiction;
import io.mq.shared.check.raft.RaftRule;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The words for the rules of Raft, and for the states that nodes report. */
public final class RaftText {

  public static final String NONE = "-";

  /** The paper's name of a rule, or ours if it has none, and the section that states it. */
  private record Source(String name, String section) {}

  private RaftText() {}

  private static Source source(RaftRule rule) {
    return switch (rule) {
      case ELECTION_SAFETY -> new Source("Election Safety", "5.2");
      case LEADER_COMPLETENESS -> new Source("Leader Completeness", "5.4");
      case STATE_MACHINE_SAFETY -> new Source("State Machine Safety", "5.4.3");
      case RISING_TERMS -> new Source("Rising Terms", "5.1");
      case ONE_VOTE_PER_TERM -> new Source("One Vote per Term", "5.2");
      case DURABLE_COMMITS -> new Source("Durable Commits", "5.3");
      case MAJORITY_OF_VOTES -> new Source("Majority of Votes", "5.2");
      case LOG_MATCHING -> new Source("Log Matching", "5.3");
    };
  }

  /** Returns what was wrong and which rule forbids it, without a full stop. */
  public static Sentence finding(Contradiction breach) {
    Source rule = source(breach.rule());
    return clause(breach).plus(" (%s, section %s of the Raft paper)", rule.name(), rule.section());
  }

  /** Returns what a run has shown without proving it, or why it has checked no terms. */
  public static Optional<Sentence> advice(Facts facts) {
    return facts.raft().hasUnreadTerm()
        ? Optional.of(
            Sentence.of(
                "a node sends a term that is no whole number, so its terms were not checked"))
        : observation(facts)
            .or(() -> facts.raft().suspicions().stream().findFirst().map(RaftText::suspicion));
  }

  /** Returns the first thing that a node has forgotten in a restart, without a full stop. */
  public static Optional<Sentence> observation(Facts facts) {
    return facts.raft().forgotten().stream().findFirst().map(RaftText::forgetting);
  }

  private static Sentence forgetting(Contradiction lapse) {
    RaftState now = lapse.accused();
    RaftState before = lapse.other();
    if (now.hasOnlyTerm()) {
      return Sentence.of(
          "%s forgot its term in a restart: it was %s in term %d at %s, and then %s in term %d at"
              + " %s. A node must store its term and its vote, or it can vote twice and lose"
              + " commits",
          Sentence.node(now.node()),
          before.role(),
          before.term(),
          Sentence.time(before.nanos()),
          now.role(),
          now.term(),
          Sentence.time(now.nanos()));
    }
    return clause(lapse)
        .plus(
            " at %s. That is a bug if it had synced what it reported at %s; it can say so with"
                + " raft.stored",
            Sentence.time(now.nanos()), Sentence.time(before.nanos()));
  }

  private static Sentence suspicion(Contradiction breach) {
    return Sentence.of(
        "by the status at %s, %s. No further answer has confirmed that, so it is no violation",
        Sentence.time(breach.nanos()), clause(breach));
  }

  /** Returns what was wrong, such as {@code term 4 had two leaders, n1 and n3}. */
  public static Sentence clause(Contradiction breach) {
    RaftState now = breach.accused();
    RaftState other = breach.other();
    Sentence node = Sentence.node(now.node());
    boolean isBack = !now.isOfSameProcess(other);
    return switch (breach.rule()) {
      case ELECTION_SAFETY ->
          Sentence.of(
              "term %d had two leaders, %s and %s", now.term(), Sentence.node(other.node()), node);
      case LEADER_COMPLETENESS ->
          Sentence.of(
              "%s became the leader of term %d without entries that %s had committed",
              node,
              now.term(),
              other.node().equals(now.node()) ? "it" : Sentence.node(other.node()));
      case STATE_MACHINE_SAFETY ->
          now.node().equals(other.node())
              ? Sentence.of("%s had two different states after entry %d", node, now.applied())
              : Sentence.of(
                  "%s and %s had different states after entry %d",
                  Sentence.node(other.node()), node, now.applied());
      case LOG_MATCHING ->
          Sentence.of(
              "%s had committed other entries up to %d than %s",
              node,
              now.applied(),
              other.node().equals(now.node()) ? "before" : Sentence.node(other.node()));
      case RISING_TERMS ->
          Sentence.of(
              isBack
                  ? "%s had been in term %d, and came back in term %d"
                  : "%s went back from term %d to term %d",
              node,
              other.term(),
              now.term());
      case ONE_VOTE_PER_TERM ->
          Sentence.of(
              "%s voted for %s in term %d, and %s with %s in the same term",
              node,
              vote(other),
              now.term(),
              isBack ? "came back" : "went on",
              now.hasVoted() ? Sentence.of("a vote for %s", vote(now)) : "no vote");
      case DURABLE_COMMITS ->
          Sentence.of(
              "%s %s entries that it had committed",
              node, isBack ? "came back without" : "dropped");
      case MAJORITY_OF_VOTES ->
          Sentence.of(
              "%s became the leader of term %d, although %s had voted for others",
              node,
              now.term(),
              Sentence.nodes(" and ", breach.others().stream().map(RaftState::node).toList()));
    };
  }

  public static Sentence vote(RaftState state) {
    return Sentence.node(state.vote().orElseThrow());
  }

  /** Returns the line of a story for one of the states of a breach, with the fields that matter. */
  public static Sentence reported(Contradiction breach, RaftState state) {
    Sentence fields =
        switch (breach.rule()) {
          case ELECTION_SAFETY, RISING_TERMS -> Sentence.EMPTY;
          case LEADER_COMPLETENESS, DURABLE_COMMITS ->
              Sentence.of(", last entry %s, commit %s", lastEntry(state), number(state.commit()));
          case STATE_MACHINE_SAFETY, LOG_MATCHING ->
              Sentence.of(", applied %d, hash %s", state.applied(), state.hash().orElseThrow());
          case ONE_VOTE_PER_TERM, MAJORITY_OF_VOTES ->
              state.hasVoted()
                  ? Sentence.of(", voted for %s", vote(state))
                  : Sentence.of(", no vote");
        };
    return Sentence.of(
        "%s reported%s: %s%s%s%s",
        Sentence.node(state.node()),
        side(breach, state),
        state.role().isEmpty() ? "checkpoint" : state.role(),
        state.term() == RaftState.UNKNOWN ? "" : " in term " + state.term(),
        fields,
        state.equals(breach.accused()) ? "  <- " + flaw(breach) : "");
  }

  /** A kill takes a moment, so the times in a story may not show which process has answered. */
  private static String side(Contradiction breach, RaftState state) {
    RaftState now = breach.accused();
    if (!now.node().equals(breach.other().node()) || now.isOfSameProcess(breach.other())) {
      return "";
    }
    return state.nanos() < breach.nanos() ? " before it went away" : " when it was back";
  }

  private static String flaw(Contradiction breach) {
    RaftState now = breach.accused();
    long commit = breach.other().commit();
    return switch (breach.rule()) {
      case LEADER_COMPLETENESS, DURABLE_COMMITS -> {
        if (!now.isShorterThanCommitOf(breach.other())) {
          yield "lacks the entry " + lastEntry(breach.other());
        }
        yield now.lastIndex() + 1 == commit
            ? "lacks the entry " + commit
            : "lacks the entries %d to %d".formatted(now.lastIndex() + 1, commit);
      }
      case ELECTION_SAFETY -> "a second leader";
      case STATE_MACHINE_SAFETY, LOG_MATCHING -> "another hash";
      case RISING_TERMS -> "an earlier term";
      case ONE_VOTE_PER_TERM -> now.hasVoted() ? "a second vote" : "the vote is gone";
      case MAJORITY_OF_VOTES -> "too few votes";
    };
  }

  public static String lastEntry(RaftState state) {
    return number(state.lastIndex()) + (state.lastTerm() > 0 ? " of t" + state.lastTerm() : "");
  }

  public static String number(long value) {
    return value == RaftState.UNKNOWN ? NONE : Long.toString(value);
  }

  /** Returns sentences that name the rules, and the fields that would add others. */
  public static List<String> coverage(RaftCoverage of) {
    List<String> sentences = new ArrayList<>();
    if (!of.checked().isEmpty()) {
      sentences.add(
          "Checked in the status of the nodes: " + Excerpt.and(names(of.checked())) + ".");
    }
    if (of.fields().isEmpty()) {
      sentences.add("Add the object raft to your answer to status to check Raft's other rules.");
    } else {
      sentences.addAll(missingFields(of));
    }
    if (of.hasLostData()) {
      sentences.add("After a node may have lost its data, a run checked only that terms rise.");
    }
    of.suspected()
        .map(it -> source(it).name())
        .map(it -> "An answer seemed to break " + it + ", but no further one confirmed that.")
        .ifPresent(sentences::add);
    sentences.addAll(of.notes());
    return sentences;
  }

  private static List<String> missingFields(RaftCoverage of) {
    Map<List<Field>, List<RaftRule>> byLack = new LinkedHashMap<>();
    for (RaftRule rule : RaftRule.values()) {
      if (!of.missing(rule).isEmpty()) {
        byLack.computeIfAbsent(of.missing(rule), _ -> new ArrayList<>()).add(rule);
      }
    }
    List<String> sentences = new ArrayList<>();
    byLack.forEach((lack, rules) -> {
      String fields = Excerpt.and(lack.stream().map(RaftText::path).toList());
      sentences.add("Send " + fields + " to check " + Excerpt.and(names(rules)) + ".");
    });
    if (of.checked().contains(RaftRule.LEADER_COMPLETENESS)
        && !of.fields().contains(Field.LAST_TERM)) {
      sentences.add("Send raft.last_term to find logs that are long enough, but too old.");
    }
    if (of.wantsStored() && !of.fields().contains(Field.STORED)) {
      sentences.add("Send raft.stored to check what a node remembers after a restart.");
    }
    return sentences;
  }

  private static List<String> names(List<RaftRule> rules) {
    return rules.stream().map(it -> source(it).name()).toList();
  }

  /** Returns the coverage for programs. The names are stable. */
  public static Map<String, Object> asMap(RaftCoverage of) {
    return Json.object(
        "checked", of.checked().stream().map(it -> it.name().toLowerCase(Locale.ROOT)).toList(),
        "notes", coverage(of));
  }

  private static String path(Field field) {
    return (field == Field.TERM || field == Field.APPLIED ? "" : "raft.")
        + field.name().toLowerCase(Locale.ROOT);
  }
}
