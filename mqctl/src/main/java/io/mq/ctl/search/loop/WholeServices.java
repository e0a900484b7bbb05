package io.mq.ctl.search.loop;

import io.mq.ctl.search.loop.Attempt.Share;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The source of the table: each outage of each service, at no particular point. */
final class WholeServices implements Source {

  /** By column, so that the likeliest outages come first. */
  @Override
  public List<Attempt> attempts(Knowledge known) {
    Set<Attempt> attempts = new LinkedHashSet<>();
    for (Outage outage : Outage.columns()) {
      for (Service service : known.layout.targets()) {
        if (known.hasCell(service, outage) && known.calm.idle(service, outage).isEmpty()) {
          attempts.addAll(covering(known, service, outage));
        }
      }
    }
    return List.copyOf(attempts);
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
    Move move = Move.after(pace.atMillis(), outage, selector, pace.forMillis()).in(Move.Form.WHOLE);
    return new Attempt(
        key, "", Share.TABLE, List.of(move), victims.stream().map(Service::node).toList(), "");
  }
}
