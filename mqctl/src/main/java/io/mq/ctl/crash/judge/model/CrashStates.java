package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.judge.model.Crash.Data;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.Loss;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Lists the states to check for a log: each once, and the likeliest first. */
public final class CrashStates {

  /** After a failed call, the machine goes down after each of this many prints. */
  private static final int PRINTS_AFTER_FAILURE = 3;

  /** States from before any output wait this many turns, since nothing was promised yet. */
  private static final int DELAY_BEFORE_OUTPUT = 4;

  private CrashStates() {}

  /**
   * Returns the states that the given file systems can leave, and after them, if asked for, those
   * that only POSIX allows.
   *
   * <p>A folder that several crashes leave is listed with the most output under which it can occur,
   * since that asks the most of it. A less likely loss adds it again only with more output.
   *
   * <p>For a log with a failed call, it returns only what that failure can lead to, and first the
   * end of the run. The log without a failure covers the rest.
   */
  public static List<CrashState> of(CallLog log, Set<FileSystemKind> wanted, boolean withPosix) {
    Replay replay = new Replay(log);
    return replay.failures().isEmpty()
        ? inTurns(distinct(replay, wanted, withPosix))
        : afterFailure(replay, wanted);
  }

  static List<CrashState> distinct(Replay replay, Set<FileSystemKind> wanted, boolean withPosix) {
    Map<Long, List<CrashState>> byFolder = new LinkedHashMap<>();
    Crashes.forEach(
        replay,
        crash -> {
          CrashState state = replay.state(crash);
          if (state.isOnlyPosix()
              ? withPosix
              : !Collections.disjoint(state.fileSystems(), wanted)) {
            add(
                byFolder.computeIfAbsent(state.folder().identity(), _ -> new ArrayList<>(1)),
                state);
          }
        });
    return byFolder.values().stream().flatMap(List::stream).toList();
  }

  /** Adds a state to those with the same folder, none of which has more output. */
  private static void add(List<CrashState> same, CrashState state) {
    CrashState added = state;
    if (!same.isEmpty() && same.getLast().promised() == state.promised()) {
      CrashState other = same.removeLast();
      Set<FileSystemKind> kinds = EnumSet.noneOf(FileSystemKind.class);
      kinds.addAll(other.fileSystems());
      kinds.addAll(state.fileSystems());
      added = isLikelier(state, other) ? state : other;
      added = kinds.equals(added.fileSystems()) ? added : added.on(kinds);
    }
    while (!same.isEmpty() && !isLikelier(same.getLast(), added)) {
      same.removeLast();
    }
    same.add(added);
  }

  private static boolean isLikelier(CrashState one, CrashState other) {
    return one.isOnlyPosix() == other.isOnlyPosix()
        ? one.loss().compareTo(other.loss()) < 0
        : other.isOnlyPosix();
  }

  /**
   * Takes the losses in turn. Within a loss, one state of each shape comes before any second one.
   * Their hashes shuffle the states of one shape, so that late steps of a program come up early.
   */
  private static List<CrashState> inTurns(List<CrashState> states) {
    record Place(CrashState state, int turn) {}
    Map<String, Integer> ofShape = new HashMap<>();
    List<Place> rounds = new ArrayList<>();
    for (CrashState state : sorted(states, Comparator.comparingLong(s -> s.folder().identity()))) {
      int round = ofShape.merge(neighbours(state), 1, Integer::sum);
      rounds.add(new Place(state, round + (state.isBeforeOutput() ? DELAY_BEFORE_OUTPUT : 0)));
    }
    Map<Loss, Integer> ofLoss = new HashMap<>();
    List<Place> turns = new ArrayList<>();
    for (Place place : sorted(rounds, Comparator.comparingInt(Place::turn))) {
      turns.add(new Place(place.state(), ofLoss.merge(place.state().loss(), 1, Integer::sum)));
    }
    turns.sort(
        Comparator.comparing((Place place) -> place.state().isOnlyPosix())
            .thenComparingInt(Place::turn)
            .thenComparing(place -> place.state().loss()));
    return turns.stream().map(Place::state).toList();
  }

  /** Returns the loss of a state, and the shapes of the calls around it. */
  static String neighbours(CrashState state) {
    Replay replay = state.replay();
    return String.join(
        "\n",
        state.loss().name() + state.isBeforeOutput(),
        replay.shape(state.point() - 1),
        replay.shape(state.point()),
        replay.shape(state.crash().firstLostName()));
  }

  private static <T> List<T> sorted(List<T> items, Comparator<T> order) {
    return items.stream().sorted(order).toList();
  }

  private static List<CrashState> afterFailure(Replay replay, Set<FileSystemKind> wanted) {
    int first = replay.failures().getFirst();
    Call.Failed failed = (Call.Failed) replay.call(first);
    Loss loss = failed.errno() == Failure.Errno.EIO ? Loss.FAILED_SYNC : Loss.SHORT_WRITE;
    // A clean shutdown can repair the damage, so the end of the run is not enough.
    List<Integer> points = new ArrayList<>(List.of(replay.end()));
    for (int call = first; call < replay.end() && points.size() <= PRINTS_AFTER_FAILURE; call++) {
      if (replay.call(call) instanceof Call.Print) {
        points.add(call + 1);
      }
    }
    List<Crash> crashes = new ArrayList<>();
    points.forEach(point -> crashes.add(Crash.of(point, loss, Data.CACHED)));
    for (int point : loss == Loss.FAILED_SYNC ? points : List.<Integer>of()) {
      crashes.addAll(Crashes.afterFailedSync(replay, point, first));
    }
    Set<CrashState.Key> seen = new HashSet<>();
    return crashes.stream()
        .map(replay::state)
        .filter(state -> !Collections.disjoint(state.fileSystems(), wanted))
        .filter(state -> seen.add(state.key()))
        .toList();
  }
}
