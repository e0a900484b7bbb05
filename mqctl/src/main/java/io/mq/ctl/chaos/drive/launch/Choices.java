package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.drive.adapters.Systems;
import io.mq.ctl.chaos.drive.driver.CommandDriver;
import io.mq.ctl.chaos.drive.driver.WorkloadDriver;
import io.mq.ctl.chaos.drive.load.Connector;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.schedule.ScheduleGenerator;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.trial.Driver;
import io.mq.ctl.chaos.drive.trial.SchedulePlan;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.drive.trial.Trial.Limits;
import io.mq.ctl.chaos.drive.trial.Trial.Patience;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.checker.workload.Availability;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.support.ClusterException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a user or a command has chosen for a trial. Whatever stays empty gets its default in {@link
 * #trial} and nowhere else, so that all commands test a system in the same way.
 */
public final class Choices {

  private static final List<String> FAULTS = List.of("kill", "pause", "partition", "one-way");
  private static final long INTERVAL_MILLIS = 5_000;
  private static final long DURATION_MILLIS = 60_000;
  private static final int MINIMUM = 100;

  /** Enough for a busy machine. */
  private static final Patience PATIENCE = new Patience(60_000, 10_000);

  /** For Maelstrom's nodes, as in its challenges, and for SDKs, whose clients are processes. */
  private static final int SLOW_RATE = 100;

  /**
   * A search starts its clients for each run, on several clusters at once. With the usual load,
   * they take more of the processors than the system does.
   */
  private static final int LIGHT_CLIENTS = 3;

  private static final int LIGHT_RATE = 150;

  private static final long MAELSTROM_MILLIS = 20_000;

  public final Subject system;

  // The driver.
  public Optional<String> workload = Optional.empty();
  public Optional<TestPlan> tests = Optional.empty();
  public Optional<Connector> clientsOfTest = Optional.empty();
  public Optional<Integer> clients = Optional.empty();
  public Optional<Integer> rate = Optional.empty();
  public Optional<Integer> topics = Optional.empty();
  public Optional<WorkloadPlan.Sessions> sessions = Optional.empty();
  public Optional<String> availability = Optional.empty();
  public Optional<String> converge = Optional.empty();
  public Optional<Long> backWithinMillis = Optional.empty();

  /** Whether a built-in workload gets fewer clients and a lower rate by default. */
  public boolean isLight;

  public final List<WorkloadPlan.Option> options = new ArrayList<>();

  /** The driver's settings in an earlier run. They replace all of the above, except the tests. */
  public Optional<WorkloadPlan> recorded = Optional.empty();

  // The faults: a schedule, or what is needed to draw one. Both take the duration.
  public Optional<Schedule> schedule = Optional.empty();
  public Optional<List<String>> faults = Optional.empty();
  public Optional<Long> intervalMillis = Optional.empty();
  public Optional<Long> longestMillis = Optional.empty();
  public Optional<Long> durationMillis = Optional.empty();

  // The limits.
  public Optional<Integer> minimum = Optional.empty();
  public Optional<Patience> patience = Optional.empty();

  private final Supplier<Cluster> selected;

  /** Creates empty choices for a system. The cluster is only asked for if it is that system. */
  public Choices(Subject system, Supplier<Cluster> selected) {
    this.system = system;
    this.selected = selected;
  }

  /**
   * Returns the trial, with the seed of its schedule or else 1.
   *
   * @throws ClusterException if the cluster is missing, or the workload is unknown
   */
  public Trial trial(Path runs, String name) {
    return trial(runs, name, backWithinMillis, List.of());
  }

  /**
   * Returns one of the trials of a search, and leaves these choices as they are.
   *
   * @param limitMillis replaces the chosen limit for coming back
   * @param defaults apply unless an option of the same name was chosen
   */
  public Trial trial(
      Path runs, String name, Optional<Long> limitMillis, List<WorkloadPlan.Option> defaults) {
    WorkloadPlan plan = recorded.orElseGet(() -> workloadPlan(limitMillis, defaults));
    Driver.Plan driver =
        tests.isPresent()
            ? new CommandDriver.Commands(plan, tests.get())
            : new WorkloadDriver.Clients(plan, clientsOfTest);
    // A recorded plan has the limit among its options.
    Optional<Long> backMillis =
        WorkloadPlan.millis(plan.optionsByName(), TestsWorkload.BACK_WITHIN);
    Limits limits =
        new Limits(
            minimum.orElse(tests.isPresent() ? 1 : MINIMUM),
            patience
                // A system that acknowledges nothing has stalled after twice the idle time.
                .or(() -> backMillis.map(limit -> new Patience(limit, limit / 2)))
                .orElseGet(this::defaultPatience));
    return new Trial(system, driver, schedulePlan(), limits, runs, name);
  }

  /** Returns the workload that the trial will have: the chosen one, or that of the cluster file. */
  public Workload workload() {
    return tests
        .map(_ -> TestsWorkload.NAME)
        .or(() -> workload)
        .map(Workloads::named)
        .orElseGet(() -> Systems.defaultWorkload(program()));
  }

  private WorkloadPlan workloadPlan(
      Optional<Long> limitMillis, List<WorkloadPlan.Option> defaults) {
    Workload kind = workload();
    WorkloadPlan usual = WorkloadPlan.DEFAULT;
    boolean isSdk = kind.equals(QueueWorkload.SQS);
    int usualRate = isLight && tests.isEmpty() ? LIGHT_RATE : usual.ratePerSecond();
    List<WorkloadPlan.Option> all = new ArrayList<>(options);
    // Maelstrom demands an answer to every echo, and its partitions keep no node from giving one.
    boolean demandsAll =
        isMaelstrom()
            && kind.name().equals("echo")
            && schedule.isEmpty()
            && List.of("partition").containsAll(kinds());
    availability
        .or(() -> Optional.of("total").filter(_ -> demandsAll))
        .ifPresent(share -> all.add(new WorkloadPlan.Option(Availability.OPTION, share)));
    converge
        .or(() -> program().flatMap(other -> other.description().find(Fields.CONVERGE)))
        // The idle time is the default, but not if it comes from the limit for coming back.
        .or(() ->
            limitMillis
                .filter(_ -> tests.isEmpty())
                .map(_ -> Durations.format(PATIENCE.idleMillis())))
        .ifPresent(time -> all.add(new WorkloadPlan.Option(WorkloadPlan.CONVERGE, time)));
    limitMillis.ifPresent(
        limit -> all.add(WorkloadPlan.Option.time(TestsWorkload.BACK_WITHIN, limit)));
    defaults.stream()
        .filter(it -> options.stream().noneMatch(own -> own.name().equals(it.name())))
        .forEach(all::add);
    return new WorkloadPlan(
        kind.name(),
        // Each built-in client stays with one node, so there must be one for each.
        clients
            .or(() -> tests.map(TestPlan::defaultClients))
            .orElseGet(() -> Math.max(isLight ? LIGHT_CLIENTS : usual.clients(), nodes())),
        rate.orElse(isSdk || isMaelstrom() ? SLOW_RATE : usualRate),
        topics.orElse(kind.defaultKeys()),
        // An SDK always repeats its requests.
        isSdk ? WorkloadPlan.Sessions.ALL : sessions.orElse(usual.sessions()),
        isSdk ? WorkloadPlan.SDK_TIMEOUT_MILLIS : usual.timeoutMillis(),
        all);
  }

  private SchedulePlan schedulePlan() {
    if (schedule.isPresent()) {
      return new SchedulePlan.Fixed(
          durationMillis.map(schedule.get()::withDuration).orElse(schedule.get()));
    }
    long millis = durationMillis.orElse(isMaelstrom() ? MAELSTROM_MILLIS : DURATION_MILLIS);
    if (isMaelstrom()
        && kinds().equals(List.of("partition"))
        && intervalMillis.isEmpty()
        && longestMillis.isEmpty()) {
      return new SchedulePlan.Seeded(
          1, (seed, traits) -> ScheduleGenerator.partitionsOfMaelstrom(seed, traits, millis));
    }
    // An attached cluster may lack some of the default faults, which the user has not asked for.
    boolean skips =
        faults.isEmpty()
            && !system.isTemporary()
            && selected.get().state().attachment().isPresent();
    long interval = intervalMillis.orElse(INTERVAL_MILLIS);
    long longest = longestMillis.orElse(interval);
    List<String> kinds = kinds();
    return new SchedulePlan.Seeded(
        1,
        (seed, traits) ->
            ScheduleGenerator.generate(
                seed, skips ? supported(kinds, traits) : kinds, traits, interval, longest, millis));
  }

  /** If none is left, the refusal of a partition tells the user what the cluster lacks. */
  private static List<String> supported(List<String> kinds, Traits traits) {
    List<String> left =
        new SupportedFaults(traits).names().stream().filter(kinds::contains).toList();
    return left.isEmpty() ? List.of("partition") : left;
  }

  private List<String> kinds() {
    return faults.orElseGet(
        () -> !isMaelstrom() ? defaultKinds() : nodes() == 1 ? List.of() : List.of("partition"));
  }

  /** One node cannot be partitioned, so its network fails between it and the tests instead. */
  private List<String> defaultKinds() {
    List<Container> containers = containers();
    if (nodes() - containers.stream().filter(Container::isSpared).count() > 1) {
      return FAULTS;
    }
    if (containers.stream().anyMatch(each -> each.role() == Container.Role.TESTS)) {
      return List.of("kill", "pause", "drop");
    }
    return program().filter(OtherProgram::isSandboxed).isPresent()
        ? List.of("kill", "pause", "client-cut")
        : List.of("kill", "pause");
  }

  /** Returns the usual times; a container that starts again has its {@code start_period} on top. */
  public Patience defaultPatience() {
    long startMillis =
        containers().stream()
            .flatMap(each -> each.health().stream())
            .mapToLong(Container.HealthCheck::startPeriodMillis)
            .max()
            .orElse(0);
    return new Patience(PATIENCE.recoveryMillis() + startMillis, PATIENCE.idleMillis());
  }

  private List<Container> containers() {
    return program().map(other -> other.description().get(Fields.CONTAINERS)).orElse(List.of());
  }

  private boolean isMaelstrom() {
    return system instanceof Subject.Maelstrom;
  }

  private int nodes() {
    return switch (system) {
      case Subject.Mqnodes(int nodes) -> nodes;
      case Subject.FromFile from -> from.file().nodes().size();
      case Subject.Maelstrom program -> program.nodes().orElse(Clusters.DEFAULT_SIZE);
      case Subject.Selected _, Subject.OfJunit _ -> selected.get().state().nodes().size();
    };
  }

  /** Returns the program of the cluster under test, unless that is mqnode. */
  private Optional<OtherProgram> program() {
    if (system.isTemporary()) {
      return system instanceof Subject.FromFile from ? from.file().program() : Optional.empty();
    }
    try {
      return selected.get().state().program().map(ProgramState::program);
    } catch (ClusterException e) {
      return Optional.empty(); // A missing cluster is reported after mistakes in the options.
    }
  }
}
