package io.mq.ctl.checker.txn;

import io.mq.ctl.checker.txn.Transactions.Model;
import io.mq.shared.history.HistoryEvent;
import io.mq.shared.history.HistoryRecorder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** A multi-version database whose clients take their steps in a random order. */
final class SimulatedDatabase {

  enum Bug {
    NONE,
    /** Writes take effect at once, without locks. */
    NO_WRITE_LOCKS,
    /** A transaction that is reported as failed sometimes commits. */
    COMMITS_FAILED,
    /** Of concurrent writers, all commit. */
    NO_CONFLICT_CHECK,
    /** A transaction does not see its own writes. */
    HIDES_OWN_WRITES,
    /** A read sometimes returns a value that was never written. */
    CORRUPTS,
    /** A commit is sometimes acknowledged but dropped. */
    DROPS_COMMITS
  }

  /** How the clients behave. */
  record Load(int clients, int keys, int writesPerKey, int minSteps, int maxSteps) {}

  private record Version(long commit, List<Long> values) {}

  private static final class Running {
    final List<List<Object>> steps = new ArrayList<>();
    final List<List<Object>> results = new ArrayList<>();
    final Map<Long, List<Long>> written = new LinkedHashMap<>();
    long op;
    long snapshot = -1;
    boolean isDone;
    boolean hasCommitted;
  }

  private final Model model;
  private final Level level;
  private final Bug bug;
  private final Load load;
  private final SplittableRandom random;
  private final Map<Long, List<Version>> versions = new HashMap<>();

  /** The transaction that has the write lock of each key. */
  private final Map<Long, Running> locks = new HashMap<>();

  private final long[] keys;
  private final int[] writes;
  private long lastKey;
  private long commits;
  private long nanos;

  SimulatedDatabase(Model model, Level level, Bug bug, Load load, long seed) {
    this.model = model;
    this.level = level;
    this.bug = bug;
    this.load = load;
    this.random = new SplittableRandom(seed);
    this.keys = new long[load.keys()];
    this.writes = new int[load.keys()];
    Arrays.setAll(keys, _ -> ++lastKey);
  }

  void run(int transactions, Consumer<HistoryEvent> events) {
    HistoryRecorder recorder = new HistoryRecorder(events);
    Running[] clients = new Running[load.clients()];
    int begun = 0;
    for (int ended = 0; ended < transactions; nanos += 1_000) {
      int client = random.nextInt(clients.length);
      Running running = clients[client];
      if (running == null && begun < transactions) {
        begun++;
        clients[client] = plan();
        clients[client].op =
            recorder.invoke(nanos, "c" + client, "txn", "t", clients[client].steps);
      } else if (running != null && running.isDone) {
        answer(running, recorder);
        clients[client] = null;
        ended++;
      } else if (running != null) {
        advance(running);
      }
    }
  }

  private Running plan() {
    Running running = new Running();
    for (int left = random.nextInt(load.minSteps(), load.maxSteps() + 1); left > 0; left--) {
      int place = random.nextInt(keys.length);
      if (random.nextBoolean()) {
        running.steps.add(Arrays.asList("r", keys[place], null));
        continue;
      }
      if (writes[place] == load.writesPerKey()) {
        keys[place] = ++lastKey;
        writes[place] = 0;
      }
      running.steps.add(List.of(model.write(), keys[place], (long) ++writes[place]));
    }
    return running;
  }

  private void answer(Running running, HistoryRecorder recorder) {
    if (random.nextInt(50) == 0) {
      recorder.info(nanos, running.op, "n1", 0, "timeout");
    } else if (running.hasCommitted) {
      recorder.ok(nanos, running.op, running.results, "n1", 0);
    } else {
      recorder.fail(nanos, running.op, "n1", 0, "conflict");
    }
  }

  private void advance(Running running) {
    if (running.snapshot < 0) {
      // A fresh snapshot satisfies sessions, too.
      boolean mayLag = level.order() == Level.Order.ANY && isReadOnly(running);
      running.snapshot = Math.max(0, commits - (mayLag ? random.nextInt(4) : 0));
    }
    if (running.results.size() == running.steps.size()) {
      end(running, isValid(running) && random.nextInt(30) > 0);
      return;
    }
    List<Object> step = running.steps.get(running.results.size());
    long key = (Long) step.get(1);
    if (step.get(0).equals("r")) {
      running.results.add(Arrays.asList("r", key, read(running, key)));
    } else if (bug == Bug.NO_WRITE_LOCKS) {
      install(key, List.of((Long) step.get(2)), ++commits);
      running.results.add(step);
    } else if (level.compareTo(Level.READ_COMMITTED) <= 0
        && locks.computeIfAbsent(key, _ -> running) != running) {
      end(running, false);
    } else {
      running.written.computeIfAbsent(key, _ -> new ArrayList<>()).add((Long) step.get(2));
      running.results.add(step);
    }
  }

  private static boolean isReadOnly(Running running) {
    return running.steps.stream().allMatch(step -> step.get(0).equals("r"));
  }

  private Object read(Running running, long key) {
    boolean isSnapshot = level.compareTo(Level.SNAPSHOT_ISOLATION) >= 0;
    List<Long> values = new ArrayList<>(at(key, isSnapshot ? running.snapshot : commits).values());
    if (bug != Bug.HIDES_OWN_WRITES) {
      Running writer = level == Level.READ_UNCOMMITTED ? locks.getOrDefault(key, running) : running;
      values.addAll(writer.written.getOrDefault(key, List.of()));
    }
    if (bug == Bug.CORRUPTS && random.nextInt(100) == 0) {
      values.add(-1L);
    }
    return model == Model.LIST ? values : values.isEmpty() ? null : values.getLast();
  }

  private Version at(long key, long commit) {
    for (Version version : versions.getOrDefault(key, List.of()).reversed()) {
      if (version.commit() <= commit) {
        return version;
      }
    }
    return new Version(0, List.of());
  }

  /** The first committer wins: over the keys written, or from repeatable read on, over all. */
  private boolean isValid(Running running) {
    if (level.compareTo(Level.SNAPSHOT_ISOLATION) < 0
        || bug == Bug.NO_CONFLICT_CHECK
        || isReadOnly(running)) {
      return true;
    }
    return running.steps.stream()
        .filter(step -> level.isolation() != Level.SNAPSHOT_ISOLATION || !step.get(0).equals("r"))
        .allMatch(step -> at((Long) step.get(1), commits).commit() <= running.snapshot);
  }

  private void end(Running running, boolean commit) {
    running.isDone = true;
    running.hasCommitted = commit || bug == Bug.NO_WRITE_LOCKS;
    boolean isWrong =
        bug == (commit ? Bug.DROPS_COMMITS : Bug.COMMITS_FAILED) && random.nextInt(5) == 0;
    if (commit != isWrong && !running.written.isEmpty()) {
      commits++;
      running.written.forEach((key, values) -> install(key, values, commits));
    }
    locks.values().removeIf(running::equals);
  }

  private void install(long key, List<Long> more, long commit) {
    List<Long> values = new ArrayList<>(at(key, commit).values());
    values.addAll(more);
    versions.computeIfAbsent(key, _ -> new ArrayList<>()).add(new Version(commit, values));
    versions.remove(key - 100L * keys.length); // No client uses it any more.
  }
}
