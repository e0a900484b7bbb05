package io.mq.ctl.chaos.words;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.watch.LogTimes;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Cued;
import io.mq.ctl.chaos.events.FaultOutcome;
import io.mq.ctl.chaos.events.MissingNode;
import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.events.RaftEvent;
import io.mq.ctl.chaos.events.Recovery;
import io.mq.ctl.chaos.events.obstacle.Obstacle;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.checker.workload.LostWrites;
import io.mq.shared.check.raft.RaftState;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The folder of a run on three nodes, which a test makes up step by step. Each step takes 100 ms.
 */
public final class ScriptedRun {
  private static final long STEP = 100_000_000;
  private static final Instant NOON =
      LocalDateTime.of(2027, 1, 1, 12, 0).atZone(ZoneId.systemDefault()).toInstant();

  /** The only key, with the prefix that it has on a shared cluster. */
  public static final String KEY = Long.toString(NOON.toEpochMilli() + 3, 36) + "-k7";

  private final RunFolder folder;
  private final HistoryWriter writer;
  private final HistoryRecorder history;
  private final EvidenceLog evidence;
  private final LogTimes times;
  private final Map<NodeId, Path> logs = new TreeMap<>();
  private final List<String> events = new ArrayList<>();
  private final List<RaftEvent> raft = new ArrayList<>();
  private long now;

  public ScriptedRun(Path path) throws IOException {
    folder = new RunFolder(path);
    Files.createDirectories(folder.logs());
    Stream.of(1, 2, 3)
        .map(NodeId::new)
        .forEach(it -> logs.put(it, folder.logs().resolve(it + ".log")));
    times = new LogTimes(() -> logs, () -> now);
    writer =
        new HistoryWriter(
            Files.newOutputStream(folder.history()),
            History.Header.of("lin-kv", 1).with(Map.of("back-within", "60s")));
    history = new HistoryRecorder(writer);
    evidence = new EvidenceLog(folder);
    evidence.add(new Course.Plan(0, 1, 10, List.of("kill"), false, 1, 1_000, Optional.empty()));
    events.add(
        Json.write(Json.object("started", NOON.toString(), "nodes", List.of("n1", "n2", "n3"))));
    events.add(Json.write(Json.object("time", 0L, "node", "n2", "role", "FOLLOWER")));
  }

  private long step() {
    now += STEP;
    return now;
  }

  ScriptedRun pass(int steps) {
    now += steps * STEP;
    return this;
  }

  public ScriptedRun leads(String node, long term) {
    events.add(
        Json.write(
            Json.object(
                "time", step(), "node", node, "condition", "up", "role", "LEADER", "term", term)));
    return this;
  }

  public ScriptedRun writes(String node, long value) {
    long op = history.invoke(now, "c1", "write", KEY, value);
    history.ok(step(), op, null, node, 0);
    return this;
  }

  ScriptedRun writesWithoutAnswer(long value) {
    var _ = history.invoke(step(), "c3", "write", KEY, value);
    return this;
  }

  /** Does something while a fault lasts. */
  ScriptedRun during(String kind, String node, Runnable meanwhile) {
    long op = history.beginFault(step(), kind, "", node);
    evidence.add(
        new FaultOutcome(
            now, kind, op, List.of(node), "", Optional.empty(), List.of(), "", Optional.empty()));
    meanwhile.run();
    history.endFault(step(), op, kind, "ended", node);
    return this;
  }

  ScriptedRun storms(Situation situation, Runnable steps) {
    sees(time -> new Cued.FaultBegun(time, time, 0, "storm", List.of(), "", Optional.empty()));
    steps.run();
    return sees(time -> new Cued.Stormed(time, situation, 1, 1, 1));
  }

  public ScriptedRun reads(String node, Long value) {
    long op = history.invoke(now, "c2", "read", KEY, null);
    history.ok(step(), op, value, node, 0);
    return this;
  }

  /** Lets a node answer {@code status} with the object {@code raft}. A process is a name. */
  ScriptedRun reports(
      String node,
      String process,
      String role,
      long term,
      long lastIndex,
      long commit,
      boolean stored) {
    if (raft.isEmpty()) {
      raft.add(new RaftEvent.Cluster(3, true, false));
    }
    step();
    raft.add(
        new RaftEvent.Report(
            new RaftState(
                node,
                process,
                now,
                now,
                role,
                term,
                RaftState.UNKNOWN,
                commit,
                lastIndex,
                1,
                Optional.empty(),
                Optional.empty(),
                stored)));
    // One answer may be torn, so the node repeats it.
    raft.add(raft.getLast());
    return this;
  }

  /** Writes 99 to another key after the faults, and reads it back. */
  ScriptedRun recovers(Long readBack) {
    long write = history.invoke(step(), LostWrites.PROBER + 1, "write", "k1", 99L);
    history.ok(step(), write, null, "n1", 0);
    long read = history.invoke(step(), LostWrites.PROBER + 1, "read", "k1", null);
    history.ok(step(), read, readBack, "n1", 0);
    return this;
  }

  /** Makes the final read of a node. */
  ScriptedRun finallyReads(String node, Long value) {
    long op =
        history.invoke(step(), LostWrites.FINAL_READER + node.substring(1), "read", KEY, null);
    history.ok(step(), op, value, node, 0);
    return this;
  }

  public ScriptedRun suffers(String kind, String node) {
    return during(kind, node, () -> {});
  }

  public ScriptedRun logs(String node, String text) throws IOException {
    step();
    Files.writeString(
        folder.logs().resolve(node + ".log"),
        text + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    times.poll();
    return this;
  }

  <T extends Record & Observation> ScriptedRun sees(LongFunction<T> observation) {
    evidence.add(observation.apply(step()));
    return this;
  }

  ScriptedRun waitsInVainFor(String node) {
    evidence.add(
        new Recovery.Healed(
            now,
            new Recovery(
                60_000, true, Optional.of(Obstacle.ofNode(node, "does not answer")), false)));
    now += 600 * STEP;
    return sees(time -> new MissingNode(time, node, false, false, false, ""));
  }

  public RunResult end() throws IOException {
    evidence.add(new Course.End(now, 0));
    evidence.close();
    writer.close();
    times.save(folder, logs.keySet().stream().collect(Collectors.toMap(it -> it, _ -> 0L)));
    times.close();
    Files.write(folder.events(), events);
    if (!raft.isEmpty()) {
      Files.write(folder.raftStates(), raft.stream().map(RaftEvent::line).toList());
    }
    return RunResult.judge(folder).save(Map.of("command", "mqctl chaos run -f cluster.yaml"));
  }
}
