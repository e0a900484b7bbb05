package io.mq.ctl.chaos.search.loop;

import io.mq.ctl.chaos.search.loop.Ledger.State;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** All that a search has learnt, and the questions that its sources ask about it. */
final class Knowledge {

  private static final long CATCH_UP_MILLIS = 5_000;
  private static final long COMEBACK_MILLIS = 10_000;
  private static final int MAX_FRUITFUL = 200;

  final Layout layout;
  final Options options;
  final Calm calm;
  final Company company;
  final PointCatalog catalog;
  final Ledger ledger;
  final Trust trust;
  final Oddities oddities;
  final Findings findings;
  private final Map<String, Attempt> fruitful = new LinkedHashMap<>();
  private long slowestMillis;

  /** These follow from the rest, and are computed again after {@link #changed}. */
  private Optional<List<Attempt>> plan = Optional.empty();

  private final Map<String, List<Attempt>> cells = new HashMap<>();
  private final Map<String, Boolean> usable = new HashMap<>();

  Knowledge(Layout layout, Options options, Saved saved) {
    this.layout = layout;
    this.options = options;
    calm = new Calm(saved.calm(), layout, options);
    company = new Company(saved.company(), layout);
    catalog = new PointCatalog(saved.catalog(), layout, options);
    ledger = new Ledger(saved.tallies());
    trust = new Trust(saved.trust(), options);
    oddities = new Oddities(saved.oddities());
    findings = new Findings(saved.findings(), options, ledger);
    saved.fruitful().forEach(this::addFruitful);
    slowestMillis = saved.slowestMillis();
  }

  Saved saved(Map<String, Long> spentMillis) {
    return new Saved(
        calm.saved(),
        company.answer(),
        catalog.saved(),
        ledger.all(),
        trust.saved(),
        oddities.saved(),
        findings.all(),
        fruitful(),
        slowestMillis,
        spentMillis);
  }

  Pace pace() {
    return calm.pace().orElseThrow();
  }

  boolean seeksPoints() {
    return calm.seeksPoints();
  }

  /** Returns what the sources want tried; nothing until the load has passed without faults. */
  List<Attempt> plan() {
    if (plan.isEmpty() && calm.pace().isPresent()) {
      plan =
          Optional.of(Source.ALL.stream().flatMap(each -> each.attempts(this).stream()).toList());
    }
    return plan.orElse(List.of());
  }

  /** Must be called after anything has happened that a source may ask about. */
  void changed() {
    plan = Optional.empty();
    cells.clear();
    usable.clear();
  }

  /** Returns true if an attempt still needs a run, or may need one. */
  boolean isOpen(Attempt attempt) {
    boolean hasLostReason =
        findings.blames(attempt.follows()) && findings.convicts(attempt.follows());
    return !ledger.isClosed(attempt) && !findings.blames(attempt.key()) && !hasLostReason;
  }

  /**
   * Returns true unless an attempt has to wait for its first pass. A failure there that no new
   * cluster has repeated may need just the later occurrence of the second pass.
   */
  boolean isDue(Attempt attempt) {
    String before = attempt.follows();
    return before.isEmpty()
        || (findings.blames(before) ? !findings.suspects(before) : ledger.is(before, State.PASSED));
  }

  /** Returns the long outages that have brought new points. */
  List<Attempt> fruitful() {
    return List.copyOf(fruitful.values());
  }

  void addFruitful(Attempt attempt) {
    if (fruitful.size() < MAX_FRUITFUL) {
      fruitful.putIfAbsent(attempt.key(), attempt);
    }
  }

  void cameBackAfter(long millis) {
    slowestMillis = Math.max(slowestMillis, millis);
  }

  /** Returns how long a run waits for the system to serve before it gives up its next move. */
  long comebackMillis() {
    return COMEBACK_MILLIS
        + 2 * (slowestMillis == 0 ? COMEBACK_MILLIS : slowestMillis)
        + 3 * pace().usualMillis();
  }

  /** Returns how long a run continues after an attempt. */
  long lingerMillis(boolean isLong) {
    return isLong ? CATCH_UP_MILLIS : pace().settleMillis();
  }

  /** Returns the ids of the nodes on which faults act. */
  List<String> targets() {
    return layout.targets().stream()
        .map(Service::node)
        .filter(node -> !calm.hasEnded(node))
        .toList();
  }

  String selectors(List<String> nodes) {
    return String.join(" ", nodes.stream().map(node -> layout.service(node).selector()).toList());
  }

  /** Returns true if the table has such a cell. */
  boolean hasCell(Service service, Outage outage) {
    boolean isPointless =
        outage.has(Outage.Trait.NEEDS_CALLERS)
            && !calm.topology().isCalled(service.node())
            && !options.selection().names(outage);
    return !isPointless
        && service.fits().contains(outage)
        && options.selection().includes(service, outage);
  }

  /** Returns the attempts that show what an outage does to a node at no particular point. */
  List<Attempt> plain(String node, Outage outage) {
    return cells.computeIfAbsent(
        node + outage.column(),
        _ -> {
          Service service = layout.service(node);
          return service.fits().contains(outage.column())
                  && calm.idle(service, outage.column()).isEmpty()
              ? WholeServices.covering(this, service, outage.column())
              : List.of();
        });
  }

  /** Returns those for all moves of some attempts. */
  Set<Attempt> plain(List<Attempt> attempts) {
    Set<Attempt> all = new LinkedHashSet<>();
    for (Attempt attempt : attempts) {
      for (Move move : attempt.moves()) {
        attempt.nodes().forEach(node -> all.addAll(plain(node, move.outage())));
      }
    }
    return all;
  }

  /** Returns the test cases that are not believed during some attempts; empty if none is. */
  Optional<List<String>> fragile(List<Attempt> attempts) {
    return layout.load() != Layout.Load.TESTS || attempts.stream().anyMatch(Attempt::isCell)
        ? Optional.empty()
        : trust.fragile(Attempt.moves(attempts), plain(attempts), pace());
  }

  /** Returns true if the system does not stand a cell, so that aiming its outage shows nothing. */
  boolean isHopeless(Attempt cell) {
    return findings.of(cell).filter(Finding::isProven).isPresent()
        || (!trust.hasComeBack(cell) && !isOpen(cell) && !findings.suspects(cell.key()));
  }

  /**
   * Returns true if an outage may be used beyond the table: it fits, is wanted, and is survived.
   */
  boolean mayUse(String node, Outage outage) {
    return usable.computeIfAbsent(
        node + outage,
        _ -> {
          Service service = layout.service(node);
          return service.fits().contains(outage)
              && !calm.hasEnded(node)
              && (calm.canSupervise() || !outage.has(Outage.Trait.NEEDS_DISK))
              && !options.selection().skips(service, outage)
              && plain(node, outage).stream().noneMatch(this::isHopeless);
        });
  }

  boolean mayUseAll(Outage outage) {
    return targets().stream().allMatch(node -> mayUse(node, outage));
  }
}
