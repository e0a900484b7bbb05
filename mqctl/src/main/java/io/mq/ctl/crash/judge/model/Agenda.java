package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Hashes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Puts the work of a test in order: one item of each shape, and then the rest. States have one
 * shape if the same kind of loss hits the same kind of call on files with the same role.
 */
public final class Agenda {

  /**
   * A state to check, or a call to fail.
   *
   * @param key finds it again in another recording of the command, whose bytes may differ
   * @param isFirst whether it stands for its shape
   */
  public record Item<T>(T work, String shape, long key, boolean isFirst) {}

  private Agenda() {}

  /** Takes the states of {@link CrashStates#of}, and otherwise keeps their order. */
  public static List<Item<CrashState>> ofStates(List<CrashState> states) {
    return items(
        states,
        Comparator.comparingInt(CrashState::point).thenComparing(Agenda::damage),
        Agenda::shape,
        CrashStates::neighbours);
  }

  /** Returns the calls to fail. */
  public static List<Item<Failure>> ofFailures(CallLog log) {
    Replay replay = new Replay(log);
    // A program that fails before it has printed anything has promised little, and a short write is
    // ignored more often than an error.
    boolean prints = replay.disk(replay.end()).said > 0;
    List<Failure> failures =
        Failure.choose(log).stream()
            .sorted(
                Comparator.comparing(
                        (Failure failure) -> prints && replay.disk(failure.call()).said == 0)
                    .thenComparing(failure -> !Failure.isMadeShort(replay.call(failure.call()))))
            .toList();
    return items(
        failures,
        Comparator.comparingInt(Failure::call),
        failure -> shape(replay, failure),
        failure -> replay.shape(failure.call() - 1) + replay.shape(failure.call() + 1));
  }

  /** Returns a hash of all calls of a log, with their names and bytes. */
  public static long fingerprint(CallLog log) {
    long hash = Arrays.hashCode(log.output());
    Folder folder = log.initial();
    for (Call call : log.calls()) {
      folder = folder.after(call);
      hash = Hashes.mix(Hashes.mix(hash, Hashes.of(call.text())), folder.identity());
    }
    return hash;
  }

  /** A key counts the items with the same shape and neighbours, in the order of the log. */
  private static <T> List<Item<T>> items(
      List<T> all,
      Comparator<T> inLog,
      Function<T, String> shapes,
      Function<T, String> neighbours) {
    Map<String, Integer> counts = new HashMap<>();
    Map<T, Long> keys = new HashMap<>();
    for (T work : all.stream().sorted(inLog).toList()) {
      String place = shapes.apply(work) + neighbours.apply(work);
      keys.put(work, Hashes.mix(Hashes.of(place), counts.merge(place, 1, Integer::sum)));
    }
    Map<String, String> seen = new HashMap<>();
    List<Item<T>> items = new ArrayList<>();
    for (T work : all) {
      String shape = shapes.apply(work);
      boolean isFirst = seen.putIfAbsent(shape, shape) == null;
      items.add(new Item<>(work, seen.get(shape), keys.get(work), isFirst));
    }
    items.sort(Comparator.comparing(item -> !item.isFirst()));
    return items;
  }

  /** A failure that lasts hits all later calls too, so where it begins matters little. */
  private static String shape(Replay replay, Failure failure) {
    return failure.errno()
        + " "
        + (!failure.lasts()
            ? replay.shape(failure.call())
            : failure.kind() == Failure.Kind.NAME ? "no new name from then on" : "from then on");
  }

  private static String shape(CrashState state) {
    Replay replay = state.replay();
    Crash crash = state.crash();
    int last = state.point() - 1;
    boolean followsPromise = state.isAtEnd() || replay.call(last) instanceof Call.Print;
    while (replay.call(last) instanceof Call.Print) {
      last--;
    }
    String hit;
    if (crash.losesNames()) {
      hit = replay.shape(crash.firstLostName());
    } else if (!crash.files().isEmpty()) {
      hit = replay.roles().of(Collections.min(crash.files().keySet()));
    } else {
      hit = replay.shape(last);
    }
    return state.loss().label() + " " + followsPromise + " " + hit;
  }

  /** Tells the states of one point apart, without their bytes. */
  private static String damage(CrashState state) {
    Crash crash = state.crash();
    List<Long> offsets = crash.files().values().stream().map(Crash.Version::from).sorted().toList();
    return crash.data() + " " + crash.cut() + " " + crash.names().size() + " " + offsets;
  }
}
