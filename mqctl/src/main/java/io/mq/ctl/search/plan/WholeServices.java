package io.mq.ctl.search.plan;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Lasts;
import io.mq.ctl.chaos.faults.OutagePart.Returns;
import io.mq.ctl.search.judge.Knowledge;
import io.mq.ctl.search.model.Attempt;
import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.AttemptId;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Pace;
import io.mq.ctl.search.model.Place;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Topology;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Plans the table: each outage of each service, at no particular point. */
record WholeServices(Knowledge known, Plan plan) {

  /** A job that takes a sixth of a test is met by one of so many restarts. */
  private static final int DEPLOYMENTS = 6;

  List<Attempt> attempts() {
    Set<Attempt> attempts = new LinkedHashSet<>();
    for (Outage outage : Outage.likeliestFirst()) {
      for (Service service : known.layout.targets()) {
        if (plan.hasCell(service, outage) && known.baseline.idle(service, outage).isEmpty()) {
          attempts.addAll(covering(service, outage));
        }
      }
    }
    return attempts.stream().sorted(Comparator.comparing(it -> !it.isPlain())).toList();
  }

  /** Returns the attempts of a cell, and their second forms. */
  List<Attempt> covering(Service service, Outage outage) {
    List<Attempt> first = firstForms(service, outage);
    return Stream.concat(
            first.stream(), first.stream().flatMap(it -> secondForm(it, service).stream()))
        .toList();
  }

  /**
   * An outage in which callers wait comes again for longer than their timeouts. A deployment comes
   * again at several moments of a test, because only one that meets a job can lose it.
   */
  private Optional<Attempt> secondForm(Attempt first, Service service) {
    if (known.layout.load() != Layout.Load.TESTS || known.baseline.passesOnce()) {
      return Optional.empty();
    }
    Move move = first.moves().getFirst();
    Outage outage = move.outage();
    Topology topology = known.baseline.topology();
    long longMillis = known.options.longMillis();
    if (outage.endsBeforeTimeouts()
        && topology.isKnown()
        && topology.isCalled(service.node())
        && known.options.outageMillis() == 0
        && longMillis > move.forMillis()) {

      return Optional.of(second(first, Share.LONG_CELLS, move.prolongedTo(longMillis)));
    }
    boolean isWorker =
        topology.background().contains(service.node())
            && !topology.isCalled(service.node())
            && !topology.unreached().contains(service.node());
    Move again = Move.ofCell(known.pace().usualMillis() / 2, outage, move.nodes(), 0);
    return isWorker && outage == Outage.RESTART && known.layout.keepsData()
        ? Optional.of(second(first, Share.TABLE, again.times(DEPLOYMENTS)))
        : Optional.empty();
  }

  private static Attempt second(Attempt first, Share share, Move move) {
    return new Attempt(first.key().inPass(2), share, List.of(move), first.nodes());
  }

  List<Attempt> firstForms(Service service, Outage outage) {
    List<Service> twins = twins(service);
    boolean shares =
        twins.size() > 1
            && twins.stream().allMatch(each -> known.options.selection().isLikeOthers(each, outage))
            && known.ledger.tally(AttemptId.of(service.cell(outage))).isEmpty();
    if (!shares) {
      return List.of(own(service, outage));
    }
    if (service.isContainer()) {
      // Each outage takes another replica, in case they differ after all.
      return List.of(own(twins.get(Outage.ofTable().indexOf(outage) % twins.size()), outage));
    }
    // A leader that is away is replaced within seconds, and spends the rest of a long outage like a
    // follower. Its return is tried by the short outages and the sequences. The follower's outage
    // is the harder one, since no election gives its peers a new start.
    AttemptId ofLeader = AttemptId.of(new Place.Cell("leader", outage));
    boolean sparesLeader =
        outage.has(Lasts.OVER_A_MINUTE)
            && !known.options.isDeep()
            && known.ledger.tally(ofLeader).isEmpty()
            && !known.outdated.hasFailed(ofLeader);
    return Stream.of("leader", "follower")
        .skip(sparesLeader ? 1 : 0)
        .map(role -> attempt(new Place.Cell(role, outage), role, twins))
        .toList();
  }

  /**
   * One command does not make nodes equal, because it may give each another job. Nodes that elect
   * one of themselves are equal, apart from that role.
   */
  private List<Service> twins(Service service) {
    return known.layout.targets().stream()
        .filter(each ->
            service.isContainer()
                ? each.group().equals(service.group())
                : known.baseline.hasRoles())
        .toList();
  }

  private Attempt own(Service service, Outage outage) {
    return attempt(service.cell(outage), service.selector(), List.of(service));
  }

  private Attempt attempt(Place.Cell cell, String selector, List<Service> victims) {
    Outage outage = cell.outage();
    Pace pace = known.pace();
    boolean isLong = outage.has(Lasts.OVER_A_MINUTE);
    long forMillis = isLong ? known.options.longMillis() : pace.forMillis();
    Move move = Move.ofCell(pace.atMillis(), outage, selector, forMillis);
    // Nothing ever answers on such connections. Many clients then wait for minutes, and confirming
    // that would hold up the search for the application's own bugs.
    boolean mayWaitLong = outage.leavesDeadConnections() && outage.has(Returns.AT_NEW_ADDRESS);
    Share share = isLong || mayWaitLong ? Share.LONG_CELLS : Share.TABLE;
    if (!known.layout.hasTests() && outage.needsCallers() && !isLong) {
      share = Share.CELLS_OF_PEERS;
    } else if (known.layout.hasTests() && outage.isEveryday()) {
      share = Share.EVERYDAY;
    }
    return new Attempt(
        AttemptId.of(cell), share, List.of(move), victims.stream().map(Service::node).toList());
  }
}
