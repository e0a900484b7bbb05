package io.mq.ctl.chaos.search.plan;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Lasts;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.chaos.search.judge.Knowledge;
import io.mq.ctl.chaos.search.model.Attempt;
import io.mq.ctl.chaos.search.model.Attempt.Share;
import io.mq.ctl.chaos.search.model.Move;
import io.mq.ctl.chaos.search.model.Pace;
import io.mq.ctl.chaos.search.model.Service;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Plans the table: each outage of each service, at no particular point. */
record WholeServices(Knowledge known, Plan plan) {

  List<Attempt> attempts() {
    Set<Attempt> attempts = new LinkedHashSet<>();
    for (Outage outage : Outage.likeliestFirst()) {
      for (Service service : known.layout.targets()) {
        if (plan.hasCell(service, outage) && known.baseline.idle(service, outage).isEmpty()) {
          attempts.addAll(covering(service, outage));
        }
      }
    }
    return List.copyOf(attempts);
  }

  List<Attempt> covering(Service service, Outage outage) {
    List<Service> twins = twins(service);
    boolean shares =
        twins.size() > 1
            && twins.stream().allMatch(each -> known.options.selection().isLikeOthers(each, outage))
            && known.ledger.tally(service.cell(outage)).isEmpty();
    if (!shares) {
      return List.of(own(service, outage));
    }
    if (service.isContainer()) {
      // Each outage takes another replica, in case they differ after all.
      return List.of(own(twins.get(Outage.ofTable().indexOf(outage) % twins.size()), outage));
    }
    return Stream.of("leader", "follower")
        .map(role -> attempt(role + ":" + outage.word(), outage, role, twins))
        .toList();
  }

  /**
   * One command does not make nodes equal, because it may give each another job. Nodes that elect
   * one of themselves are equal, apart from that role.
   */
  private List<Service> twins(Service service) {
    return known.layout.targets().stream()
        .filter(
            each ->
                service.isContainer()
                    ? each.group().equals(service.group())
                    : known.baseline.hasRoles())
        .toList();
  }

  private Attempt own(Service service, Outage outage) {
    return attempt(service.cell(outage), outage, service.selector(), List.of(service));
  }

  private Attempt attempt(String key, Outage outage, String selector, List<Service> victims) {
    Pace pace = known.pace();
    boolean isLong = outage.has(Lasts.OVER_A_MINUTE);
    long forMillis = isLong ? known.options.longMillis() : pace.forMillis();
    Move move = Move.after(pace.atMillis(), outage, selector, forMillis).in(Move.Form.WHOLE);
    // Nothing ever answers on such connections. Many clients then wait for minutes, and confirming
    // that would hold up the search for the application's own bugs.
    boolean mayWaitLong = outage.leavesDeadConnections() && outage.has(Returns.AT_NEW_ADDRESS);
    Share share = isLong || mayWaitLong ? Share.LONG_CELLS : Share.TABLE;
    if (!known.layout.hasTests() && outage.needsCallers()) {
      share = Share.CELLS_OF_PEERS;
    }
    return new Attempt(
        key, "", share, List.of(move), victims.stream().map(Service::node).toList(), "");
  }
}
