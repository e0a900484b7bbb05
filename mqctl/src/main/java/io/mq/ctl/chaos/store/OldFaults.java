package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.FaultSpan;
import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.faults.FaultDetails;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryEvent.FaultEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Puts the faults of a run together from its history. Releases up to 0.12.0 recorded their
 * beginnings and ends only there, and a history that is checked alone has nothing else.
 */
public final class OldFaults {

  /** What 0.11.0 and 0.12.0 saved about the fault that began at a time. */
  public record OldFaultDetails(long time, FaultDetails details, String point)
      implements Observation {}

  /** A search made an outage of two faults: one of the peers' links, and one of the clients'. */
  private record Pair(String ofPeers, String ofClients, String outage) {}

  private static final List<Pair> PAIRS =
      List.of(
          new Pair("isolate", "client-cut", "cut-off"),
          new Pair("delay", "client-delay", "slow"),
          new Pair("reset", "lost-reply", "reset"));

  /** The two faults of a pair began and ended one right after the other. */
  private static final long PAIR_NANOS = 1_000_000_000;

  private OldFaults() {}

  static List<FaultSpan> read(History history, Evidence evidence) {
    Map<Long, OldFaultDetails> saved = new HashMap<>();
    evidence.all(OldFaultDetails.class).forEach(it -> saved.put(it.time(), it));
    Map<Long, String> points = new HashMap<>();
    evidence.all(Cued.FaultBegun.class).forEach(it -> points.putIfAbsent(it.time(), it.point()));
    Map<Long, FaultSpan> spans = new LinkedHashMap<>();
    for (FaultEvent event : history.faults()) {
      long time = event.timeNanos();
      if (spans.containsKey(event.op())) {
        spans.put(event.op(), spans.get(event.op()).until(time));
      } else if (saved.containsKey(time)) {
        spans.put(event.op(), begun(event, saved.get(time).details(), saved.get(time).point()));
      } else {
        FaultDetails details =
            OldFaultWords.details(Objects.requireNonNullElse(event.detail(), ""));
        spans.put(event.op(), begun(event, details, points.getOrDefault(time, "")));
      }
    }
    evidence.all(FaultOutcome.class).stream()
        .filter(outcome -> !outcome.hasActed())
        .forEach(idle -> spans.remove(idle.op()));
    return joined(List.copyOf(spans.values()));
  }

  private static FaultSpan begun(FaultEvent event, FaultDetails details, String point) {
    List<String> victims = event.node() == null ? List.of() : List.of(event.node().split(" "));
    // A history has no version, but a restart that sends SIGTERM says so in its words.
    boolean wasKill = event.action().equals("restart") && !details.words().equals("terminated");
    return new FaultSpan(
        wasKill ? "kill" : event.action(),
        victims,
        event.timeNanos(),
        Long.MAX_VALUE,
        point,
        details);
  }

  /** Replaces each {@link Pair} of faults by its outage. */
  static List<FaultSpan> joined(List<FaultSpan> faults) {
    List<FaultSpan> joined = new ArrayList<>(faults);
    for (Pair pair : PAIRS) {
      for (FaultSpan first : ofKind(pair.ofPeers(), faults)) {
        List<FaultSpan> seconds =
            ofKind(pair.ofClients(), faults).stream()
                .filter(it -> it.victims().equals(first.victims()))
                .filter(it -> coincide(first, it))
                .toList();
        if (!seconds.isEmpty()) {
          joined.removeAll(seconds);
          joined.replaceAll(it -> it.equals(first) ? renamed(first, pair.outage()) : it);
        }
      }
    }
    return List.copyOf(joined);
  }

  /** The faults of a user's schedule may merely overlap, and must then both stay. */
  private static boolean coincide(FaultSpan one, FaultSpan other) {
    return one.overlaps(other.fromNanos(), other.toNanos())
        && Math.abs(one.fromNanos() - other.fromNanos()) <= PAIR_NANOS
        && Math.abs(one.toNanos() - other.toNanos()) <= PAIR_NANOS;
  }

  private static List<FaultSpan> ofKind(String kind, List<FaultSpan> faults) {
    return faults.stream().filter(it -> it.kind().equals(kind)).toList();
  }

  private static FaultSpan renamed(FaultSpan fault, String kind) {
    return new FaultSpan(
        kind, fault.victims(), fault.fromNanos(), fault.toNanos(), fault.point(), fault.details());
  }
}
