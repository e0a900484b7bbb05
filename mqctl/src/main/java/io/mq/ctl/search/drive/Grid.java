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
import io.mq.ctl.checker.workload.Availability;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.Selection;
import io.mq.ctl.search.model.Selection.Choice;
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

  static final String NO_POINTS =
      "points need sandbox: true or keeps_data: true in the cluster file.";

  private static final String NEEDS_VOLUME = "it needs a service with a volume of its own";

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
      fits.removeIf(outage -> isSpared || !lacks(outage, traits, nodes.all().size()).isEmpty());
      services.add(node.with(node.name(), fits));
    }
    List<Layout.Misfit> misfits = new ArrayList<>();
    for (Outage outage : Outage.values()) {
      if (services.stream().noneMatch(it -> it.fits().contains(outage))) {
        List<String> reasons = lacks(outage, traits, services.size());
        misfits.add(new Layout.Misfit(outage, reasons.isEmpty() ? List.of(NEEDS_VOLUME) : reasons));
      }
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
                .toList(),
            List.copyOf(misfits)),
        traits);
  }

  /** Returns all reasons why a system does not allow an outage, whichever service it would hit. */
  private static List<String> lacks(Outage outage, Traits system, int nodes) {
    // An error of the disk strikes at a point, which needs what a power loss needs.
    FaultKind kind = (outage.error().isPresent() ? Outage.POWER_LOSS : outage).kind();
    List<Need> needs = new ArrayList<>(kind.needs());
    List<String> reasons = new ArrayList<>();
    if (!system.keepsData()) {
      // A search traces files by itself, so only this field is missing for the faults of the disk.
      boolean needsData = needs.removeAll(List.of(Need.DATA, Need.DISKS));
      // Without data on disk, only a minority may stop, and one or two nodes have none.
      if (needsData || (outage.stopsNodes() && system.nodes() < 3)) {
        reasons.add("it needs keeps_data: true in the cluster file");
      }
    }
    system
        .offers()
        .refusal(needs)
        .map(it -> it.isEmpty() ? "mqctl cannot inject such faults into these nodes" : it)
        .ifPresent(reasons::add);
    // A cut leaves the links to spared nodes alone, while other faults meet their traffic, too.
    boolean hasPeers = (outage.has(Open.SILENT) ? system.nodes() : nodes) > 1;
    if (nodes == 1 && outage.needsCallers()) {
      reasons.add("it needs more nodes");
    } else if (kind.has(Impact.LINKS) && !hasPeers && !system.carriesClients()) {
      reasons.add("it needs more nodes, or sandbox: true in the cluster file");
    }
    return reasons;
  }

  /** Returns the name of a fault's kind, or else the word itself. */
  static String nameInCatalog(String word) {
    return FaultNames.find(word).map(FaultKind::name).orElse(word);
  }

  /**
   * Returns the selection with the names of these services.
   *
   * @throws ClusterException if it names anything that the search would not try, or leaves nothing
   *     to try
   */
  public Selection check(Selection typed) {
    Selection selection = typed.among(layout.targets(), Grid::nameInCatalog);
    Optional<String> refusal =
        selection
            .mistake(layout.targets(), this::advice)
            .or(() -> unplannedStorm(selection))
            .or(() -> unplannedDemand(selection))
            .or(() -> emptiness(selection));
    if (refusal.isPresent()) {
      throw ClusterException.usage(refusal.get());
    }
    return selection;
  }

  private Optional<String> unplannedStorm(Selection selection) {
    List<Situation> named = Stream.of(Situation.values()).filter(selection::names).toList();
    boolean hasAny = layout.situations().stream().anyMatch(selection::includes);
    if (!selection.namesStorms() || (hasAny && layout.situations().containsAll(named))) {
      return Optional.empty();
    }
    List<Situation> wanted = named.isEmpty() ? List.of(Situation.values()) : named;
    return wanted.stream()
        .flatMap(it -> StormFault.misfit(it, traits).stream())
        .findFirst()
        .or(() -> Optional.of("storms need a built-in workload, and no --availability."));
  }

  private Optional<String> unplannedDemand(Selection selection) {
    for (List<Choice> choices : selection.demands(layout.targets())) {
      if (choices.stream().noneMatch(it -> isPlanned(it, selection))) {
        return Optional.of(
            choices.stream()
                .filter(Grid::fits)
                .findFirst()
                .map(it -> whyNotChosen(it, selection))
                .orElseGet(() -> whyMisfit(choices.getFirst(), selection)));
      }
    }
    return selection.choosesPoints() && !layout.hasPoints()
        ? Optional.of(NO_POINTS)
        : Optional.empty();
  }

  private static boolean fits(Choice choice) {
    return choice.service().fits().contains(choice.outage());
  }

  private boolean isPlanned(Choice choice, Selection selection) {
    boolean isAtPoints =
        layout.hasPoints() && selection.includesAtPoints(choice.service(), choice.outage());
    return fits(choice) && (isAtPoints || isCell(choice.service(), choice.outage(), selection));
  }

  private static boolean isCell(Service service, Outage outage, Selection selection) {
    return Outage.ofTable().contains(outage) && selection.includes(service, outage);
  }

  private String whyMisfit(Choice choice, Selection selection) {
    String fault = choice.outage().word();
    String problem =
        layout
            .misfit(choice.outage())
            .map(Layout.Misfit::sentence)
            .orElse(
                "%s does not work on %s: %s."
                    .formatted(fault, choice.service().name(), NEEDS_VOLUME));
    if (selection.only().size() > 1) {
      return problem + " Change that, or leave " + fault + " out.";
    }
    return nearest(fault).stream()
        .filter(it -> !it.equals(fault) && !selection.skip().contains(it))
        .findFirst()
        .map(it -> problem + " Did you mean " + it + "?")
        .orElse(problem);
  }

  /** Says why the values of a selection rule each other out. */
  private String whyNotChosen(Choice choice, Selection selection) {
    String fault = choice.outage().word();
    if (!layout.hasPoints()) {
      return NO_POINTS;
    }
    if (!selection.choosesPoints()) {
      return "%s strikes only at points, which SERVICE:FAULT and --skip points leave out; try --only %s,%1$s."
          .formatted(fault, choice.service().name());
    }
    return selection.hasPoints()
        ? "%s is not tried at the points that --only selects; give it a search of its own."
            .formatted(choice.service().cell(choice.outage()))
        : "--only asks for faults at points, and --skip leaves them out; remove --skip points.";
  }

  private Optional<String> emptiness(Selection selection) {
    boolean hasCell =
        layout.targets().stream()
            .anyMatch(each -> each.fits().stream().anyMatch(it -> isCell(each, it, selection)));
    boolean hasStorm = layout.situations().stream().anyMatch(selection::includes);
    return hasCell || hasStorm || (selection.hasPoints() && layout.hasPoints())
        ? Optional.empty()
        : Optional.of(
            "no fault that fits a service is left; change --only or --skip"
                + (traits.keepsData() ? "." : ", or write keeps_data: true in the cluster file."));
  }

  /** Returns a warning for kills and for power losses, if they are chosen and do not work. */
  public List<String> misfits(Selection selection) {
    return Stream.concat(
            layout
                .missing(Outage.KILL, selection)
                .map(it -> it.sentence() + " Without kills, the search cannot end with OK.")
                .stream(),
            layout.missing(Outage.POWER_LOSS, selection).map(Layout.Misfit::sentence).stream())
        .toList();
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
