package io.mq.ctl.chaos.drive.driver;

import io.mq.ctl.chaos.drive.load.Connector;
import io.mq.ctl.chaos.drive.load.Convergence;
import io.mq.ctl.chaos.drive.load.Load;
import io.mq.ctl.chaos.drive.load.RecordedClient;
import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.nemesis.Nemesis;
import io.mq.ctl.chaos.drive.nemesis.StarvationMeter;
import io.mq.ctl.chaos.drive.system.SystemUnderTest;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.trial.Driver;
import io.mq.ctl.chaos.drive.trial.Subject;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.checker.workload.FinalState;
import io.mq.ctl.checker.workload.Generator;
import io.mq.ctl.checker.workload.Generator.Drained;
import io.mq.ctl.checker.workload.LostWrites;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.Threads;
import io.mq.shared.history.Operation;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Runs the clients of a built-in workload. */
public final class WorkloadDriver implements Driver {

  private static final long PAUSE_MILLIS = 50;

  /** After a fault, answers may be slow for so long because of it. */
  private static final long CALM_MILLIS = 3_000;

  /**
   * A built-in workload.
   *
   * @param clients of a JUnit test, which take the place of those of the system
   */
  public record Clients(WorkloadPlan workload, Optional<Connector> clients) implements Driver.Plan {

    @Override
    public Optional<TestPlan> tests() {
      return Optional.empty();
    }

    @Override
    public boolean usesClientsOfSystem() {
      return clients.isEmpty();
    }

    @Override
    public Driver open(Context run) {
      SystemUnderTest system = run.site().system();
      // A shared cluster may still have the keys of earlier runs.
      String prefix =
          run.site().isShared() ? Long.toString(System.currentTimeMillis(), 36) + "-" : "";
      boolean isMaelstrom = run.trial().system() instanceof Subject.Maelstrom;
      Workload.Setup setup =
          new Workload.Setup(prefix, workload.topics(), system.nodes().size(), !isMaelstrom);
      return new WorkloadDriver(run, clients.orElse(system), workload.workload().generator(setup));
    }
  }

  private final Context run;
  private final SystemUnderTest system;
  private final RunClock clock;
  private final Generator generator;
  private final Load load;

  /** Each client in a history has a name of its own, also after a second recovery. */
  private int earlierClients;

  private long quietSinceMillis;
  private long lostBeforeMillis;

  /** Creates a driver whose clients perform the operations of a generator. */
  public WorkloadDriver(Context run, Connector connector, Generator generator) {
    this.run = run;
    this.system = run.site().system();
    this.clock = run.clock();
    this.generator = generator;
    this.load =
        new Load(
            run.trial().driver().workload(),
            connector,
            generator,
            run.seed(),
            clock,
            run.history());
  }

  /** Waits until a node serves the workload. Tries all of them, because followers may refuse. */
  @Override
  public boolean prepare() throws InterruptedException {
    List<RecordedClient> clients = new ArrayList<>(List.of(load.client("setup", true, 0)));
    if (generator.prepare(clients.getFirst())) {
      return true;
    }
    int nodes = system.nodes().size();
    long endMillis = clock.millis() + PREPARE_MILLIS;
    for (int i = 1;
        !generator.isServed(clients.get((i - 1) % nodes)) && !run.hasProgramFailed().getAsBoolean();
        i++) {
      if (i < nodes) {
        clients.add(load.client("setup" + (i + 1), true, i));
      } else if (clock.millis() > endMillis) {
        throw ClusterException.unreachable(
            "the system does not serve the workload %s: %s."
                .formatted(run.trial().driver().workload().kind(), clients.getFirst().lastError()));
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    return !run.hasProgramFailed().getAsBoolean();
  }

  @Override
  public void work(Nemesis nemesis) throws InterruptedException {
    load.start();
    // Clients can take many seconds to start, and nobody has asked the system meanwhile.
    quietSinceMillis = clock.millis();
    try (StarvationMeter meter = StarvationMeter.start()) {
      nemesis.run(
          (disturbedMillis, hasFaultsLeft) -> {
            load.adapt(clock.millis() - disturbedMillis > CALM_MILLIS);
            boolean isQuiet =
                quietMillis(disturbedMillis, meter) > run.trial().limits().patience().idleMillis();
            if (isQuiet && !hasFaultsLeft) {
              run.log()
                  .accept("nothing is acknowledged, although no fault is active; ending the run");
            }
            return isQuiet && !hasFaultsLeft;
          },
          nanos -> load.counts().lastDoneNanos() >= nanos);
    }
    load.stop();
  }

  /**
   * Returns the time since the start of the clients, the last fault or the last acknowledgement. It
   * leaves out the time in which mqctl got no CPU, because no client could ask then.
   */
  private long quietMillis(long disturbedMillis, StarvationMeter meter) {
    long latestMillis = Math.max(disturbedMillis, load.counts().lastDoneNanos() / 1_000_000);
    if (latestMillis > quietSinceMillis) {
      quietSinceMillis = latestMillis;
      lostBeforeMillis = meter.lostMillis();
    }
    return clock.millis() - quietSinceMillis - (meter.lostMillis() - lostBeforeMillis);
  }

  @Override
  public IntPredicate probe() {
    Map<Integer, RecordedClient> clients = new HashMap<>();
    return node ->
        generator.isServed(clients.computeIfAbsent(node, _ -> client(LostWrites.PROBER, node)));
  }

  @Override
  public void finish(Recovery recovery) throws InterruptedException {
    if (recovery.isServing()) {
      run.log().accept("reading what is left");
      Drained drained = drain(recovery);
      run.evidence()
          .add(
              new Course.Drain(
                  clock.nanos(), drained.messages(), system.names().render(drained.problem())));
    }
    earlierClients += system.nodes().size();
  }

  private Drained drain(Recovery recovery) throws InterruptedException {
    Map<Integer, RecordedClient> clients = new HashMap<>();
    IntFunction<RecordedClient> reader =
        node -> clients.computeIfAbsent(node, _ -> client(LostWrites.FINAL_READER, node));
    long millis = run.convergeMillis();
    Optional<FinalState> state = generator.finalState();
    if (state.isPresent() && run.trial().system() instanceof Subject.Maelstrom) {
      // Maelstrom waits and then reads once. Earlier reads would bring a client of seq-kv up to
      // date, and the messages during the wait count in the figures.
      TimeUnit.MILLISECONDS.sleep(millis);
    } else if (state.isPresent()) {
      // A node that has not come back can never agree with the others.
      List<NodeId> nodes = system.nodes();
      List<NodeId> down = recovery.succeeded() ? List.of() : system.stopped();
      List<RecordedClient> running =
          IntStream.range(0, nodes.size())
              .filter(i -> !down.contains(nodes.get(i)))
              .mapToObj(reader)
              .toList();
      if (!running.isEmpty() && Convergence.await(state.get(), running, clock, millis)) {
        return Drained.COMPLETE;
      }
    }
    return generator.drain(reader::apply, millis);
  }

  @Override
  public void readAgain(List<String> keys) {
    for (int node = 0; node < system.targets().size(); node++) {
      RecordedClient reader = client(LostWrites.FINAL_READER, node);
      for (String key : keys) {
        // A node that does not answer may still have the write, whatever the others say.
        if (generator.readKey(reader, key) == Operation.Outcome.UNKNOWN) {
          return;
        }
      }
    }
  }

  private RecordedClient client(String job, int node) {
    return load.client(job + (earlierClients + node + 1), true, node);
  }

  @Override
  public String progress() {
    return load.counts() + ", " + run.leadership().get();
  }

  @Override
  public Optional<Load> load() {
    return Optional.of(load);
  }

  @Override
  public void cancel() {
    load.close();
  }

  @Override
  public void close() {
    load.close();
    run.evidence().add(new Course.LastServed(load.counts().lastDoneNanos(), load.chokedAt()));
    if (run.site().isShared()) {
      Threads.finish(this::deleteKeys);
    }
  }

  private void deleteKeys() {
    List<String> keys = generator.keys;
    String failure = "Could not delete " + String.join(", ", keys);
    system.delete(keys).ifPresent(problem -> run.log().accept(failure + ": " + problem + "."));
  }
}
