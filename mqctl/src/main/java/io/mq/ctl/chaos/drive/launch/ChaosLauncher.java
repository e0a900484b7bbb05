package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.drive.adapters.Systems;
import io.mq.ctl.chaos.drive.adapters.maelstrom.Latency;
import io.mq.ctl.chaos.drive.adapters.maelstrom.MaelstromSystem;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.system.Need;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.ctl.chaos.drive.trial.SchedulePlan;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.events.LogEvents;
import io.mq.ctl.chaos.faults.Cue;
import io.mq.ctl.chaos.judge.TestVerdict;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.script.Words;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Progress;
import io.mq.ctl.support.Threads;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Starts or selects the systems that trials name. Thread-safe.
 *
 * @param selected returns the cluster of trials that start none
 */
public record ChaosLauncher(Clusters clusters, Supplier<Cluster> selected) {

  private static final long START_MILLIS = 60_000;

  /** Numbers the temporary clusters of this process. */
  private static final AtomicInteger CLUSTERS = new AtomicInteger();

  /**
   * Runs a trial. If one of the user's tests fails after a fault, runs the tests again on a new
   * cluster without faults, so that the verdict can say whether the faults were needed.
   *
   * @throws InterruptedException if interrupted before the run recorded anything
   */
  public RunResult run(Trial trial, Consumer<String> log) throws IOException, InterruptedException {
    RunResult result = runOnce(trial, log);
    Optional<Long> millis = TestVerdict.controlMillis(result.verdict());
    if (millis.isEmpty() || !trial.system().isTemporary() || result.wasInterrupted()) {
      return result;
    }
    log.accept(
        "A test has failed; running the tests again for %d s without faults."
            .formatted(Math.ceilDiv(millis.get(), 1_000)));
    Schedule calm = new Schedule(OptionalLong.of(result.seed()), millis.get(), List.of());
    RunFolder folder = result.folder();
    try {
      // Its nodes run under the same supervisors, so that only the faults differ.
      RunResult control =
          runOnce(trial, trial.with(calm).asFollowUp(folder.path(), "control"), log);
      if (control.wasInterrupted()) {
        throw new InterruptedException();
      }
      try (EvidenceLog evidence = new EvidenceLog(folder)) {
        evidence.add(
            TestVerdict.asEvidence(
                control.verdict(), control.folder().path().toString(), result.verdict().facts()));
        control.verdict().facts().evidence().all(LogEvents.CalmErrors.class).forEach(evidence::add);
      }
      return Testbed.conclude(RunResult.judge(folder), folder.readVerdict().object("run").fields());
    } catch (ClusterException e) {
      log.accept("The run without faults failed: " + e.getMessage());
      return result;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The violation is still worth reporting.
      return result;
    }
  }

  /**
   * Runs a trial on a testbed of its own, without a control run.
   *
   * @throws InterruptedException if interrupted before the run recorded anything
   */
  public RunResult runOnce(Trial trial, Consumer<String> log)
      throws IOException, InterruptedException {
    return runOnce(trial, trial, log);
  }

  private RunResult runOnce(Trial equippedFor, Trial trial, Consumer<String> log)
      throws IOException, InterruptedException {
    try (Testbed testbed = open(equippedFor, log)) {
      return testbed.run(trial, log);
    } catch (ClusterException e) {
      if (trial.system().isTemporary() && Thread.interrupted()) {
        throw new InterruptedException(e.getMessage());
      }
      throw e;
    }
  }

  /**
   * Returns the system of a trial. A temporary one is equipped only for what the faults of this
   * trial need, and a mistake in them is reported before any node starts.
   */
  public Testbed open(Trial trial, Consumer<String> log) throws IOException {
    return switch (trial.system()) {
      case Subject.Selected _, Subject.OfJunit _ -> {
        Cluster cluster = selected.get();
        requireClient(trial, cluster.state().description());
        yield open(trial, cluster, () -> {});
      }
      case Subject.Mqnodes _, Subject.FromFile _ ->
          start(trial, aimed(fileOf(trial), trial).temporary(), log);
      case Subject.Maelstrom program -> start(trial, program);
    };
  }

  private static Testbed open(Trial trial, Cluster cluster, Runnable remove) {
    // Every system can be opened for queues, and a driver with its own clients needs no more.
    Workload workload =
        trial.driver().usesClientsOfSystem()
            ? trial.driver().workload().workload()
            : QueueWorkload.QUEUE;
    List<String> texts = texts(trial, cluster.state().program().map(ProgramState::program));
    return new Testbed(Systems.open(cluster, workload), Optional.of(cluster), texts, remove);
  }

  private static List<String> texts(Trial trial, Optional<OtherProgram> program) {
    return program
        .map(OtherProgram::texts)
        .orElse(
            trial.system().isTemporary()
                ? List.of("MQNODE MQ_HEAP MQ_TUNING MQ_JAVA_OPTS")
                : List.of());
  }

  /** Returns the names of the variables on which a trial on a temporary cluster depends. */
  public static List<String> usedVariables(Trial trial) {
    return Testbed.usedVariables(trial, texts(trial, fileOf(trial).program()));
  }

  /**
   * Returns what the temporary cluster of a trial offers to schedules that aim each fault at a node
   * that it fits.
   *
   * @throws ClusterException if the cluster does not support the workload
   */
  public static Traits traitsForAimedFaults(Trial trial) {
    return traits(trial, withDataOnlyOf(fileOf(trial), (_, _) -> false));
  }

  private static ClusterFile fileOf(Trial trial) {
    return switch (trial.system()) {
      case Subject.Mqnodes(int nodes) -> ClusterFile.ofSize(nodes);
      case Subject.FromFile from -> from.file();
      case Subject.Selected _, Subject.OfJunit _, Subject.Maelstrom _ ->
          throw new IllegalArgumentException("no temporary cluster: " + trial.system());
    };
  }

  private static Traits traits(Trial trial, ClusterFile file) {
    requireClient(trial, file.description());
    return Systems.traits(
        file.nodes().size(),
        equipped(file, _ -> true).program(),
        trial.driver().workload().workload());
  }

  /**
   * Disk faults are refused if they could miss the data of a container. If a schedule names their
   * victims, the data of the other containers does not matter.
   */
  private static ClusterFile aimed(ClusterFile file, Trial trial) {
    if (!(trial.schedule() instanceof SchedulePlan.Fixed(Schedule schedule))) {
      return file;
    }
    List<String> victims =
        schedule.faults().stream()
            .filter(fault -> fault.needs(Need.DISKS))
            .flatMap(fault -> Stream.of(fault.nodes().strip().split("[\\s,]+")))
            .filter(word -> !word.equals(Cue.SAME) && !word.equals(Cue.OTHERS))
            .toList();
    List<Container> containers = file.description().get(Fields.CONTAINERS);
    boolean areNamed =
        victims.stream()
            .allMatch(word ->
                word.matches("n[0-9]+")
                    || containers.stream().anyMatch(each -> each.names().contains(word)));
    return victims.isEmpty() || !areNamed
        ? file
        : withDataOnlyOf(
            file,
            (node, container) ->
                victims.contains(node.toString())
                    || container.names().stream().anyMatch(victims::contains));
  }

  private static ClusterFile withDataOnlyOf(
      ClusterFile file, BiPredicate<NodeId, Container> isVictim) {
    List<Container> containers = new ArrayList<>();
    for (Container each : file.description().get(Fields.CONTAINERS)) {
      boolean stays =
          each.diskRefusal().isEmpty() || isVictim.test(new NodeId(containers.size() + 1), each);
      containers.add(stays ? each : each.withoutData());
    }
    return containers.isEmpty() ? file : file.with(Fields.CONTAINERS, List.copyOf(containers));
  }

  private Testbed start(Trial trial, ClusterFile file, Consumer<String> log) {
    int nodes = file.nodes().size();
    Schedule schedule = Testbed.draw(trial, traits(trial, file));
    String name =
        clusters.unusedName(
            "chaos-" + ProcessHandle.current().pid() + "-" + CLUSTERS.incrementAndGet());
    log.accept("Starting a temporary cluster of " + nodes + (nodes == 1 ? " node." : " nodes."));
    try {
      Cluster cluster =
          clusters.up(
              name,
              Optional.of(equipped(file, schedule::needs)),
              Optional.empty(),
              file.description().find(Fields.START_TIMEOUT).orElse(START_MILLIS),
              Progress.NONE);
      return open(trial, cluster, () -> remove(name));
    } catch (RuntimeException | Error e) {
      remove(name);
      throw e;
    }
  }

  private static Testbed start(Trial trial, Subject.Maelstrom nodes) throws IOException {
    int size = nodes.nodes().orElse(Clusters.DEFAULT_SIZE);
    Schedule schedule = Testbed.draw(trial, MaelstromSystem.traits(size));
    List<String> program = commandOf(nodes.command());
    WorkloadPlan plan = trial.driver().workload();
    SystemUnderTest system =
        MaelstromSystem.start(
            program,
            size,
            plan.workload(),
            schedule.seed().orElse(1),
            Latency.of(plan.optionsByName()),
            schedule::needs);
    return new Testbed(system, Optional.empty(), program, () -> {});
  }

  private void remove(String name) {
    Threads.finish(() -> clusters.discard(name));
  }

  /** Turns on those jobs of the supervisor that are needed. Each makes the nodes slower. */
  private static ClusterFile equipped(ClusterFile file, Predicate<Need> isNeeded) {
    ClusterFile withDisks = isNeeded.test(Need.DISKS) ? file.supervised() : file;
    return isNeeded.test(Need.CLOCKS) ? withDisks.withOwnClocks() : withDisks;
  }

  /**
   * Splits a command into words as a shell does. If its first words together name a file, they are
   * the program, so that a path with spaces needs no second pair of quotes.
   */
  private static List<String> commandOf(String text) {
    String line = text.strip();
    List<String> words = new ArrayList<>();
    int end = line.length();
    while (end > 0 && !Files.isRegularFile(Path.of(line.substring(0, end)))) {
      end = Math.max(0, line.lastIndexOf(' ', end - 1));
    }
    if (end > 0) {
      words.add(line.substring(0, end));
    }
    Words.Scan rest = Words.scan(line.substring(end));
    rest.words().forEach(word -> words.add(word.text()));
    if (words.isEmpty() || rest.openQuote().isPresent()) {
      throw ClusterException.usage(
          "--maelstrom needs a command, with all its quotes closed; got \"" + text + "\".");
    }
    return words;
  }

  private static void requireClient(Trial trial, Description cluster) {
    if (trial.driver().usesClientsOfSystem()
        && cluster.find(Fields.READY).isPresent()
        && cluster.find(Fields.CLIENT).isEmpty()) {
      throw ClusterException.usage(
          "the cluster file has no client for a built-in workload; "
              + (trial.system() instanceof Subject.OfJunit
                  ? "give the workload one with client() or clients()."
                  : "run your own tests with -- COMMAND or --tests DIR."));
    }
  }
}
