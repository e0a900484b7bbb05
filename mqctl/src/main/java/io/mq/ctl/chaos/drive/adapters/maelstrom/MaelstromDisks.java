package io.mq.ctl.chaos.drive.adapters.maelstrom;

import io.mq.ctl.chaos.drive.system.SystemUnderTest.Injection;
import io.mq.ctl.cluster.fault.Disks;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Tells;
import io.mq.ctl.os.clock.ClockRecord;
import io.mq.ctl.os.disk.DiskRecord;
import io.mq.ctl.os.disk.FileDamage;
import io.mq.ctl.os.disk.PowerLoss;
import io.mq.ctl.os.disk.Supervisor;
import io.mq.ctl.os.disk.Supervisor.Job;
import io.mq.ctl.os.process.FolderProcesses;
import io.mq.shared.fault.Effect.SlowForce;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.fault.FaultView;
import io.mq.shared.fault.Timers.SystemTimers;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/** The folders in which nodes for Maelstrom may keep data, and their supervisors if asked for. */
final class MaelstromDisks extends Disks implements AutoCloseable {

  /** The environment variable that tells a node its folder. */
  static final String FOLDER_VARIABLE = "MQ_DATA";

  private final Path root;
  private final List<NodeId> nodes;
  private final SystemTimers timers = new SystemTimers();
  private final Map<NodeId, FaultTable> faults = new TreeMap<>();
  private final Map<NodeId, Supervisor> supervisors = new TreeMap<>();
  private final Set<NodeId> damaged = new TreeSet<>();
  private final Set<NodeId> afflicted = ConcurrentHashMap.newKeySet();

  MaelstromDisks(Path root, List<NodeId> nodes, Set<Job> jobs) throws IOException {
    this.root = root;
    this.nodes = nodes;
    for (NodeId node : nodes) {
      Files.createDirectory(folder(node));
      if (!jobs.isEmpty()) {
        faults.put(node, new FaultTable(TreeSet::new, timers, _ -> {}));
        supervisors.put(node, new Supervisor(folder(node), jobs, faults.get(node), _ -> {}));
      }
    }
  }

  private Path folder(NodeId node) {
    return root.resolve(node.toString());
  }

  Process start(NodeId node, ProcessBuilder builder) throws IOException {
    builder.environment().put(FOLDER_VARIABLE, folder(node).toString());
    builder.environment().putAll(FolderProcesses.mark(root));
    return supervisors.containsKey(node) ? supervisors.get(node).start(builder) : builder.start();
  }

  /** Returns true if a fault of its disk or clock gives a node a reason to end. Thread-safe. */
  boolean excuses(NodeId node) {
    return afflicted.contains(node);
  }

  /** Injects a plan if its faults are a supervisor's. They end with this process anyway. */
  Optional<Injection> inject(FaultPlan plan) {
    if (!plan.specs().values().stream()
        .flatMap(List::stream)
        .allMatch(spec -> Supervisor.jobFor(spec.effect()).isPresent())) {
      return Optional.empty();
    }
    List<Runnable> ends = new ArrayList<>();
    plan.specs()
        .forEach((node, specs) -> {
          if (specs.stream().anyMatch(spec -> !(spec.effect() instanceof SlowForce))) {
            afflicted.add(node);
          }
          FaultTable table = faults.get(node);
          List<String> ids = table.add(specs).stream().map(FaultView::id).toList();
          table.renew(ids, FaultSpec.MAX_LEASE_MILLIS);
          ends.add(() -> ids.forEach(table::clear));
        });
    return Optional.of(new Injection(() -> ends.forEach(Runnable::run), Optional::empty));
  }

  Optional<ClockRecord> clock(NodeId node) {
    return Optional.ofNullable(supervisors.get(node))
        .filter(supervisor -> supervisor.has(Job.CLOCK))
        .map(Supervisor::clockRecord);
  }

  void heal() {
    faults.values().forEach(FaultTable::clearAll);
  }

  @Override
  protected List<NodeId> nodes() {
    return nodes;
  }

  @Override
  protected boolean isSupervised() {
    return supervisors.values().stream().anyMatch(each -> each.has(Job.DISK));
  }

  @Override
  protected Optional<PowerLoss> losePowerOf(NodeId node, OptionalLong seed, Tells tells) {
    afflicted.add(node);
    OptionalLong own = seed.isPresent() ? OptionalLong.of(seed.getAsLong() + node.number()) : seed;
    return supervisors.get(node).losePower(own);
  }

  @Override
  protected void syncOf(NodeId node) {
    supervisors.get(node).sync();
  }

  @Override
  protected DiskRecord recordOf(NodeId node, long sinceMillis) {
    return supervisors.get(node).record(sinceMillis);
  }

  @Override
  protected Optional<String> damageOf(NodeId node, FileDamage damage, RandomGenerator random)
      throws IOException {
    Optional<String> what = damage.apply(folder(node), "**", random);
    if (what.isPresent()) {
      damaged.add(node);
      afflicted.add(node);
    }
    return what;
  }

  @Override
  protected boolean isDamaged(NodeId node) {
    return damaged.contains(node);
  }

  @Override
  protected String noFiles() {
    return "the nodes keep no data in $" + FOLDER_VARIABLE + ".";
  }

  @Override
  public void close() throws IOException {
    timers.close();
    for (Supervisor supervisor : supervisors.values()) {
      supervisor.close();
    }
  }
}
