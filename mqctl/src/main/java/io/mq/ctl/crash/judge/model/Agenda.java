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
    Map<String, Integer> counts = new HashMap<>();
    Map<CrashState, Long> keys = new HashMap<>();
    for (CrashState state :
        states.stream()
            .sorted(Comparator.comparingInt(CrashState::point).thenComparing(Agenda::damage))
            .toList()) {
      keys.put(state, key(shape(state) + CrashStates.neighbours(state), counts));
    }
    return firstOfEachShape(states, Agenda::shape, keys::get);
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
                    .thenComparing(failure -> !isShort(replay, failure)))
            .toList();
    Map<String, Integer> counts = new HashMap<>();
    Map<Failure, Long> keys = new HashMap<>();
    for (Failure failure :
        failures.stream().sorted(Comparator.comparingInt(Failure::call)).toList()) {
      keys.put(
          failure,
          key(
              shape(replay, failure)
                  + replay.shape(failure.call() - 1)
                  + replay.shape(failure.call() + 1),
              counts));
    }
    return firstOfEachShape(failures, failure -> shape(replay, failure), keys::get);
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

  private static long key(String place, Map<String, Integer> counts) {
    return Hashes.mix(Hashes.of(place), counts.merge(place, 1, Integer::sum));
  }

  private static <T> List<Item<T>> firstOfEachShape(
      List<T> all, Function<T, String> shapes, Function<T, Long> keys) {
    Map<String, String> seen = new HashMap<>();
    List<Item<T>> items = new ArrayList<>();
    for (T work : all) {
      String shape = shapes.apply(work);
      boolean isFirst = seen.putIfAbsent(shape, shape) == null;
      items.add(new Item<>(work, seen.get(shape), keys.apply(work), isFirst));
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

  private static boolean isShort(Replay replay, Failure failure) {
    return replay.call(failure.call()) instanceof Call.Write write
        && Failure.shortLength(write.offset(), write.bytes().length, write.room()) > 0;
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
      hit = replay.shape(crash.names().isEmpty() ? crash.cut() : crash.names().getFirst().call());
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
