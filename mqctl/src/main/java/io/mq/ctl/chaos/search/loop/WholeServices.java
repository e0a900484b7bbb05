package io.mq.ctl.chaos.search.loop;

import io.mq.ctl.chaos.search.loop.Attempt.Share;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The source of the table: each outage of each service, at no particular point. */
final class WholeServices implements Source {

  @Override
  public List<Attempt> attempts(Knowledge known) {
    boolean isOrdered = known.options.uses(Heuristic.DEPENDENCIES_FIRST);
    Set<Attempt> attempts = new LinkedHashSet<>();
    for (Outage outage : isOrdered ? Outage.likeliestFirst() : Outage.columns()) {
      for (Service service : known.layout.targets()) {
        if (known.hasCell(service, outage) && known.calm.idle(service, outage).isEmpty()) {
          attempts.addAll(covering(known, service, outage));
        }
      }
    }
    Topology topology = known.calm.topology();
    return attempts.stream()
        .sorted(
            Comparator.comparing(
                (Attempt it) -> isOrdered && it.nodes().stream().noneMatch(topology::isCalled)))
        .toList();
  }

  /** Returns the attempts that fill a cell: its own, or those of equal replicas. */
  static List<Attempt> covering(Knowledge known, Service service, Outage outage) {
    List<Service> twins = twins(known, service);
    boolean shares =
        known.options.uses(Heuristic.SHARED_CELLS)
            && twins.size() > 1
            && twins.stream().allMatch(each -> known.options.selection().isLikeOthers(each, outage))
            && known.ledger.tally(service.cell(outage)).isEmpty();
    if (!shares) {
      return List.of(own(known, service, outage));
    }
    if (service.isContainer()) {
      // Each column takes another replica, in case they differ after all.
      return List.of(
          own(known, twins.get(Outage.columns().indexOf(outage) % twins.size()), outage));
    }
    return Stream.of("leader", "follower")
        .map(role -> attempt(known, role + ":" + outage.word(), outage, role, twins))
        .toList();
  }

  /**
   * One command does not make nodes equal, because it may give each another job. Nodes that elect
   * one of themselves are equal, apart from that role.
   */
  private static List<Service> twins(Knowledge known, Service service) {
    return known.layout.targets().stream()
        .filter(
            each ->
                service.isContainer()
                    ? each.group().equals(service.group())
                    : known.calm.hasRoles())
        .toList();
  }

  private static Attempt own(Knowledge known, Service service, Outage outage) {
    return attempt(known, service.cell(outage), outage, service.selector(), List.of(service));
  }

  private static Attempt attempt(
      Knowledge known, String key, Outage outage, String selector, List<Service> victims) {
    Pace pace = known.pace();
    boolean isLong = outage.has(Outage.Trait.LONG);
    long forMillis = isLong ? known.options.longMillis() : pace.forMillis();
    Move move = Move.after(pace.atMillis(), outage, selector, forMillis).in(Move.Form.WHOLE);
    Share share = isLong ? Share.LONG_CELLS : Share.TABLE;
    if (!known.layout.hasTests() && outage.has(Outage.Trait.NEEDS_CALLERS)) {
      share = Share.CELLS_OF_PEERS;
    }
    return new Attempt(
        key, "", share, List.of(move), victims.stream().map(Service::node).toList(), "");
  }
}
