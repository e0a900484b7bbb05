package io.mq.ctl.chaos.judge;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.raft.Contradiction;
import io.mq.shared.check.raft.RaftRule;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.NodeEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Finds nodes that keep their data and come back from a restart with an earlier term. That is no
 * violation, since clients may never notice, but it lets a node vote twice in a term.
 *
 * <p>A correct server may report a term before it has stored it, 0 while it starts, and the terms
 * of old entries while it replays them. So a term counts only if the node led it, or kept reporting
 * it, and 0 only if the node kept leading it. If nodes send the object {@code raft}, this also
 * reports any term, vote or entry that they forgot but had never claimed to have synced.
 */
public final class ForgottenTerms {

  private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Report(long nanos, String role, long term) {

    Sentence describe() {
      return Sentence.of(
          "%s in term %d at %s", role.toLowerCase(Locale.ROOT), term, Sentence.time(nanos));
    }
  }

  private record Fall(String node, Report before, Report after) {}

  private ForgottenTerms() {}

  /**
   * Returns a sentence about the first such restart, or about a term that cannot be read; without a
   * full stop.
   */
  public static Optional<Sentence> describe(Facts facts) {
    return unreadTerm(facts).or(() -> forgetting(facts));
  }

  private static Optional<Sentence> unreadTerm(Facts facts) {
    return facts.events().stream()
        .filter(event -> event.text("text", "").endsWith(NodeEvent.UNREAD_TERM))
        .map(event -> Sentence.node(event.text("node", "")))
        .map(
            node ->
                node.plus(" sends a term that is no whole number, so its terms were not checked"))
        .findFirst();
  }

  /** Returns a sentence about the first thing that a node has forgotten, without a full stop. */
  public static Optional<Sentence> forgetting(Facts facts) {
    if (facts.evidence().last(Course.StoredTerms.class).isEmpty()
        || facts.raft().violations().stream().anyMatch(it -> it.rule() == RaftRule.RISING_TERMS)) {
      return Optional.empty();
    }
    return steadyFall(facts)
        .or(
            () ->
                facts.raft().forgotten().stream()
                    .findFirst()
                    .map(ForgottenTerms::describeUnsynced));
  }

  private static Sentence describeUnsynced(Contradiction lapse) {
    return RaftText.clause(lapse)
        .plus(
            " at %s. That is a bug if it had synced what it reported at %s; it can say so with"
                + " raft.stored",
            Sentence.time(lapse.accused().nanos()), Sentence.time(lapse.other().nanos()));
  }

  private static Optional<Sentence> steadyFall(Facts facts) {
    List<FaultSpan> spans = facts.spans();
    List<Fall> falls =
        facts.events().stream()
            .filter(event -> event.has("term"))
            .map(event -> event.text("node", ""))
            .distinct()
            .flatMap(node -> firstFall(node, facts.events(), spans).stream())
            .sorted(Comparator.comparingLong(fall -> fall.after().nanos()))
            .toList();
    if (falls.isEmpty()) {
      return Optional.empty();
    }
    Fall first = falls.getFirst();
    List<String> others = falls.stream().skip(1).map(Fall::node).toList();
    return Optional.of(
        Sentence.of(
            "%s forgot its term in a restart: it was %s, and then %s%s. A node must store its term"
                + " and its vote, or it can vote twice and lose commits",
            Sentence.node(first.node()),
            first.before().describe(),
            first.after().describe(),
            others.isEmpty() ? "" : Sentence.of(" (so did %s)", Sentence.nodes(" and ", others))));
  }

  private static Optional<Fall> firstFall(
      String node, List<JsonObject> events, List<FaultSpan> spans) {
    List<Report> reports = reports(node, events);
    List<FaultSpan> own =
        spans.stream()
            .filter(span -> span.victims().contains(node) || hasRestartedBeside(span, node, events))
            .toList();
    Report highest = new Report(0, "", 0);
    Report since = highest;
    Report previous = highest;
    for (Report now : reports) {
      boolean keepsLeading =
          now.role().equals("LEADER")
              && previous.role().equals("LEADER")
              && previous.term() == now.term();
      previous = now;
      since = now.term() == since.term() ? since : now;
      boolean isSure = now.role().equals("LEADER") || now.nanos() - since.nanos() >= STEADY_NANOS;
      boolean isEarlier = now.term() < highest.term();
      if (isEarlier || (isElectedAgain(highest, now) && hasRestartedIn(now, reports, own))) {
        if (isBetween(own, Impact.DAMAGES, highest, now)) {
          highest = new Report(0, "", 0);
        } else if ((now.term() > 0 || (keepsLeading && now.nanos() - since.nanos() >= STEADY_NANOS))
            && (isSure || now.role().equals("CANDIDATE"))
            && isBetween(own, Impact.RESTARTS, highest, now)) {
          return Optional.of(new Fall(node, highest, now));
        }
      }
      if (isSure && !isEarlier) {
        highest = now;
      }
    }
    return Optional.empty();
  }

  /**
   * Some faults, such as a late start, also restart other nodes than their victims. Such a node is
   * away or in term 0 meanwhile. Damage is done only to the victims, so it excuses no other node.
   */
  private static boolean hasRestartedBeside(FaultSpan span, String node, List<JsonObject> events) {
    return !span.has(Impact.DAMAGES)
        && events.stream()
            .filter(it -> it.text("node", "").equals(node))
            .filter(it -> span.overlaps(it.number("time", 0), it.number("time", 0)))
            .anyMatch(it -> !it.text("condition", "up").equals("up") || it.number("term", 1) == 0);
  }

  /**
   * A candidate raises its term, so a follower can lead its own term only if it has forgotten it.
   */
  private static boolean isElectedAgain(Report before, Report now) {
    return now.term() == before.term()
        && before.role().equals("FOLLOWER")
        && now.role().equals("LEADER");
  }

  /** Some clients call a candidate a follower, so it must have had the term before the restart. */
  private static boolean hasRestartedIn(Report now, List<Report> reports, List<FaultSpan> spans) {
    long first =
        reports.stream().filter(it -> it.term() == now.term()).findFirst().orElse(now).nanos();
    return spans.stream()
        .filter(span -> span.has(Impact.RESTARTS))
        .anyMatch(span -> span.fromNanos() >= first && span.fromNanos() <= now.nanos());
  }

  private static boolean isBetween(List<FaultSpan> spans, Impact impact, Report from, Report to) {
    return spans.stream()
        .filter(span -> span.has(impact))
        .anyMatch(span -> span.toNanos() >= from.nanos() && span.fromNanos() <= to.nanos());
  }

  private static List<Report> reports(String node, List<JsonObject> events) {
    List<Report> reports = new ArrayList<>();
    for (JsonObject event : events) {
      if (event.has("term") && event.text("node", "").equals(node)) {
        reports.add(
            new Report(event.number("time", 0), event.text("role", ""), event.number("term", 0)));
      }
    }
    reports.sort(Comparator.comparingLong(Report::nanos));
    return reports;
  }
}
