package io.mq.ctl.search.drive;

import io.mq.ctl.chaos.drive.launch.ChaosLauncher;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.chaos.faults.FaultCatalog;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.FaultKind.Impact;
import io.mq.ctl.chaos.faults.FaultNames;
import io.mq.ctl.chaos.faults.FaultWords;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.OutagePart.Open;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.checker.workload.Availability;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Selection;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.text.Suggestions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The services of a system and the outages that fit them, and how moves become a schedule for it.
 *
 * @param traits of the system when it is equipped for all faults
 */
public record Grid(Layout layout, Traits traits) {

  /** Returns the grid of a trial on a temporary cluster. */
  public static Grid of(Trial trial) {
    Layout.Load load =
        trial
            .driver()
            .tests()
            .map(plan -> plan.template().isPresent() ? Layout.Load.TEMPLATE : Layout.Load.TESTS)
            .orElse(Layout.Load.WORKLOAD);
    // A storm leaves no majority for much of its time, so no system could meet a demand to answer.
    boolean allowsStorms =
        load == Layout.Load.WORKLOAD
            && !trial.driver().workload().optionsByName().containsKey(Availability.OPTION);
    return of(
        Nodes.of(trial.system()), ChaosLauncher.traitsForAimedFaults(trial), load, allowsStorms);
  }

  public static Grid of(Nodes nodes, Traits traits, Layout.Load load, boolean allowsStorms) {
    List<Service> services = new ArrayList<>();
    for (Service node : nodes.all()) {
      boolean isSpared = services.size() >= traits.nodes();
      Set<Outage> fits = EnumSet.copyOf(node.fits());
      fits.removeIf(outage -> isSpared || !fits(outage, traits, nodes.all().size()));
      services.add(node.with(node.name(), fits));
    }
    boolean hasPoints =
        !traits.isMqnode()
            && (traits.offers().refusal(List.of(Need.SANDBOX)).isEmpty()
                || services.stream().anyMatch(Service::hasDisk));
    return new Grid(
        new Layout(
            services,
            traits.nodes(),
            load,
            traits.keepsData(),
            hasPoints,
            nodes.hasOneProgram(),
            Stream.of(Situation.values())
                .filter(it -> allowsStorms && StormFault.misfit(it, traits).isEmpty())
                .toList()),
        traits);
  }

  private static boolean fits(Outage outage, Traits system, int nodes) {
    // Without data on disk, only a minority may stop, and one or two nodes have none.
    boolean mayStop = system.keepsData() || system.nodes() >= 3;
    // An error of the disk strikes at a point, which needs what a power loss needs.
    FaultKind kind = (outage.error().isPresent() ? Outage.POWER_LOSS : outage).kind();
    // A cut leaves the links to spared nodes alone, while other faults meet their traffic, too.
    boolean hasPeers = (outage.has(Open.SILENT) ? system.nodes() : nodes) > 1;
    boolean hasLinks = hasPeers || system.carriesClients();
    return (mayStop || !outage.stopsNodes())
        && (nodes > 1 || !outage.needsCallers())
        && (hasLinks || !kind.has(Impact.LINKS))
        && new SupportedFaults(system).supports(kind);
  }

  /** Returns the name of a fault's kind, or else the word itself. */
  static String nameInCatalog(String word) {
    return FaultNames.find(word).map(FaultKind::name).orElse(word);
  }

  /**
   * Returns the selection with the names of these services.
   *
   * @throws ClusterException if it names something else, or leaves nothing to try
   */
  public Selection check(Selection typed) {
    Selection selection = typed.among(layout.targets(), Grid::nameInCatalog);
    Optional<String> mistake =
        selection
            .mistake(layout.targets(), this::advice)
            .or(() ->
                Stream.of(Situation.values())
                    .filter(it -> selection.only().contains(it.storm()))
                    .flatMap(it -> StormFault.misfit(it, traits).stream())
                    .findFirst());
    if (mistake.isPresent()) {
      throw ClusterException.usage(mistake.get());
    }
    List<Outage> named = Stream.of(Outage.values()).filter(selection::asksFor).toList();
    if (!named.isEmpty()
        && named.stream().allMatch(it -> misfit(it).isPresent())
        && selection.isOnlyOfNamedFaults()) {
      String hint =
          nearest(named.getFirst().word()).stream()
              .filter(it -> !selection.skip().contains(it))
              .findFirst()
              .map(it -> " Did you mean " + it + "?")
              .orElse("");
      throw ClusterException.usage(misfit(named.getFirst()).orElseThrow() + hint);
    }
    boolean hasCell =
        layout.targets().stream()
            .anyMatch(each ->
                Outage.ofTable().stream()
                    .anyMatch(it -> each.fits().contains(it) && selection.includes(each, it)));
    if (!hasCell
        && layout.situations().stream().noneMatch(selection::includes)
        && !(selection.hasPoints() && layout.hasPoints())) {
      throw ClusterException.usage(
          "no fault that fits a service is left; change --only or --skip"
              + (traits.keepsData() ? "." : ", or write keeps_data: true in the cluster file."));
    }
    return selection;
  }

  /**
   * Returns what the file lacks for the faults that the user has named, or else for power losses.
   */
  public List<String> misfits(Selection selection) {
    return Stream.of(Outage.values())
        .filter(it ->
            selection.asksFor(it)
                || (it == Outage.POWER_LOSS
                    && layout.targets().stream()
                        .anyMatch(service -> selection.includes(service, it))))
        .flatMap(it -> misfit(it).stream())
        .toList();
  }

  /** Returns a sentence if an outage fits no service. */
  private Optional<String> misfit(Outage outage) {
    if (layout.targets().stream().anyMatch(it -> it.fits().contains(outage))) {
      return Optional.empty();
    }
    String reason =
        traits
            .offers()
            .refusal(outage.kind().needs())
            .filter(it -> !it.isEmpty())
            .orElse(
                outage.needsDisk()
                    ? "it needs a service with a volume of its own"
                    : "it needs more nodes");
    if (!traits.keepsData()
        && (outage.needsDisk() || (outage.stopsNodes() && traits.nodes() < 3))) {
      reason = "it needs keeps_data: true in the cluster file";
    }
    return Optional.of(outage.word() + " does not work on this cluster: " + reason + ".");
  }

  private String advice(String word, List<String> services) {
    int start = word.indexOf(':') + 1;
    String service = start == 0 ? word : word.substring(0, start - 1);
    List<String> similar = Suggestions.of(service, services);
    if (!similar.isEmpty() && !services.contains(service)) {
      return Suggestions.ending(similar);
    }
    List<String> faults = nearest(word.substring(start));
    return faults.isEmpty() || faults.contains(word.substring(start))
        ? "; see mqctl chaos search --help."
        : Suggestions.ending(faults);
  }

  /** Returns the outages that fit a service and are nearest to what was typed. */
  private List<String> nearest(String typed) {
    List<String> fitting =
        layout.targets().stream().flatMap(each -> each.fits().stream()).map(Outage::word).toList();
    UnaryOperator<String> outage = name -> Outage.including(name).map(Outage::word).orElse(name);
    return FaultWords.suggestions(typed, kind -> fitting.contains(outage.apply(kind.name())))
        .stream()
        .map(outage)
        .distinct()
        .toList();
  }

  /**
   * Returns faults for which a cluster gets supervisors, if that is wanted and a service has data.
   */
  Schedule equipment(boolean isSupervised) {
    List<Move> losses =
        layout.targets().stream()
            .filter(each -> isSupervised && each.hasDisk())
            .map(each -> Move.after(0, Outage.POWER_LOSS, each.selector(), 0))
            .toList();
    return plan(losses, 0, 0);
  }

  /**
   * Returns an ordinary schedule, with one fault for each time of each move.
   *
   * @param comebackMillis how long the system may take to serve after each move
   */
  Schedule plan(List<Move> moves, long comebackMillis, long lingerMillis) {
    if (moves.isEmpty()) {
      return new Schedule(OptionalLong.of(1), lingerMillis, List.of());
    }
    List<PlannedFault> faults =
        moves.stream()
            .flatMap(move -> IntStream.range(0, move.times()).mapToObj(time -> planned(move, time)))
            .toList();
    long millis =
        moves.stream()
            .mapToLong(move -> move.millis() + comebackMillis(move, comebackMillis))
            .sum();
    long durationMillis = Math.ceilDiv(millis + lingerMillis, 1_000) * 1_000;
    return new Schedule(OptionalLong.of(1), durationMillis, faults, OptionalLong.of(lingerMillis));
  }

  /**
   * If the system stays broken, a run waits out the time of all faults that are left. So the times
   * of a count get what is enough on average.
   */
  private static long comebackMillis(Move move, long eachMillis) {
    boolean waitsInBetween = move.aim().isEmpty() || move.outage().stopsNodes();
    return waitsInBetween ? eachMillis * (move.times() + 1) / 2 : eachMillis;
  }

  private static PlannedFault planned(Move move, int time) {
    // If a point stops coming, the rest of the count has no node, and waits no longer.
    boolean follows = time > 0 && move.aim().isPresent();
    boolean overlaps = time == 0 ? move.overlaps() : follows && !move.outage().stopsNodes();
    OptionalLong delay = OptionalLong.of(move.delayMillis(time));
    Cue cue =
        new Cue(
            overlaps ? OptionalLong.empty() : delay,
            overlaps ? delay : OptionalLong.empty(),
            move.aim()
                .map(it ->
                    new Cue.Aim(
                        it.pattern(),
                        it.times(),
                        it.unsyncedBytes(),
                        OptionalLong.of(it.withinMillis()),
                        it.manner().threads().filter(_ -> move.hasThreads()),
                        it.manner().runsOn())));
    Map<String, String> settings = new TreeMap<>(move.settings());
    move.aim().ifPresent(it -> settings.putAll(it.manner().settings()));
    FaultKind kind = FaultCatalog.find(move.kind()).orElseThrow();
    PlannedFault fault =
        new PlannedFault(
            0,
            Optional.empty(),
            kind,
            kind.name(),
            follows ? Move.SAME : move.nodes(),
            kind.read(settings),
            move.forMillis(),
            cue);
    return move.storm().map(it -> it.configure(fault)).orElse(fault);
  }
}
