package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.judge.model.Explanation.Line;
import io.mq.ctl.crash.judge.model.Explanation.Plain;
import io.mq.ctl.crash.judge.model.Explanation.Role;
import io.mq.ctl.crash.judge.model.Explanation.Stop;
import io.mq.ctl.os.disk.Loss;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Picks the calls that explain one shrunk state, and the advice that follows from them. */
final class Explainer {

  private static final int MAX_LISTED_CALLS = 6;

  private final CrashState state;
  private final Replay replay;
  private final Damage reason;
  private final boolean hasKills;
  private final int last;
  private final SortedMap<Integer, Line> lines = new TreeMap<>();

  Explainer(CrashState state, Damage reason, boolean hasKills) {
    this.hasKills = hasKills;
    this.state = state;
    this.replay = state.replay();
    this.reason = reason;
    this.last = state.point() - 1;
  }

  /** Explains a kill, given the next point at which one does no harm, or -1. */
  Explanation ofKill(int harmless) {
    mark(IntStream.range(state.point(), harmless).boxed().toList(), _ -> Plain.NOT_REACHED);
    Advice advice =
        last < 0
            ? Advice.Plain.FAILS_AT_START
            : new Advice.Atomic(last, Math.max(-1, harmless - 1));
    return finding(Causes.ofKill(state), List.of(harmless < 0, harmless == last + 2), advice);
  }

  Explanation ofFix(Fix fix) {
    int next = fix.call() + 1;
    mark(state.lost(), this::loss);
    if (next < replay.end()) {
      lines.putIfAbsent(next, new Line(next, Plain.NONE));
    }
    List<Boolean> choices = List.of(fix.isOfFile(), next == replay.end());
    return finding(Causes.ofFix(state, fix), choices, fix.advice());
  }

  Explanation withoutFix() {
    List<Integer> lost = state.lost();
    mark(lost, this::loss);
    int call = lost.isEmpty() ? last : lost.getLast();
    boolean isOverwrite =
        replay.call(call) instanceof Call.Write write
            && write.offset() < replay.disk(call).running.bytes(write.inode()).size();
    boolean hasZeros = state.loss() == Loss.ZEROED_APPEND || state.loss() == Loss.HOLE;
    Advice.Why ofLast = isOverwrite ? Advice.Why.OVERWRITE : Advice.Why.CRASH_DURING_CALL;
    Advice.Why why = hasZeros ? Advice.Why.ZEROS : call != last ? Advice.Why.SEVERAL_CALLS : ofLast;
    List<Boolean> choices = List.of(hasZeros, call != last, isOverwrite);
    return finding(Causes.withoutFix(state), choices, new Advice.NoSync(call, why));
  }

  Explanation unfinished(Advice advice) {
    mark(state.lost(), this::loss);
    return finding(Causes.withoutFix(state), List.of(), advice);
  }

  /**
   * On a disk that stays full, many calls fail, and the first may be harmless. So all are listed,
   * and the first one on the damaged file always is.
   */
  Explanation ofFailure(String damaged) {
    List<Integer> failed = replay.failures().stream().filter(call -> call <= last).toList();
    int failure =
        failed.stream()
            .filter(call -> replay.roles().fileOf(call).equals(damaged))
            .findFirst()
            .orElse(failed.getFirst());
    mark(state.lost(), this::loss);
    mark(failed, _ -> Plain.FAILS);
    lines.putIfAbsent(failure, new Line(failure, Plain.FAILS));
    if (state.loss() == Loss.SHORT_WRITE
        && replay.call(failure - 1) instanceof Call.Write write
        && write.inode() == ((Call.Failed) replay.call(failure)).inode()) {
      lines.put(failure - 1, new Line(failure - 1, Plain.LAST_TO_FIT));
    }
    OptionalInt print =
        IntStream.rangeClosed(failure, last)
            .filter(it -> replay.call(it) instanceof Call.Print)
            .findFirst();
    print.ifPresent(call -> lines.put(call, new Line(call, Plain.NONE)));
    return finding(
        replay.shape(failure), List.of(), new Advice.Unhandled(failed, print.orElse(-1)));
  }

  private Role loss(int call) {
    if (!(replay.call(call) instanceof Call.Write write)) {
      return Plain.LOST;
    }
    Crash.Version version = state.crash().files().get(write.inode());
    if (state.loss() == Loss.ZEROED_APPEND) {
      long synced = replay.disk(state.point()).synced.bytes(write.inode()).size();
      return write.end() > synced ? Plain.ZEROED : Plain.LOST;
    } else if (version == null || version.isWholeFile()) {
      return Plain.LOST;
    }
    long from = Math.max(version.from(), write.offset());
    long to = Math.min(version.to(), write.end());
    if (state.loss() == Loss.HOLE || to < write.end()) {
      return new Explanation.LostBytes(from, to, state.loss() == Loss.HOLE);
    }
    return from == write.offset() ? Plain.LOST : new Explanation.LostRest(from);
  }

  /** Of many calls, lists the first ones and the last. */
  private void mark(List<Integer> calls, Function<Integer, Role> role) {
    calls.stream()
        .limit(MAX_LISTED_CALLS - 1)
        .forEach(it -> lines.put(it, new Line(it, role.apply(it))));
    if (calls.size() >= MAX_LISTED_CALLS) {
      int call = calls.getLast();
      lines.put(call, new Line(call, role.apply(call), calls.size() - MAX_LISTED_CALLS, Stop.NONE));
    }
  }

  /** Takes the choices that have led to the advice, which are part of the pattern. */
  private Explanation finding(String cause, List<Boolean> choices, Advice advice) {
    boolean isFailure = !replay.failures().isEmpty();
    boolean isDuring =
        List.of(Loss.CUT_WRITE, Loss.TORN_PAGE, Loss.PARTIAL_APPEND).contains(state.loss());
    if (last >= 0 && (!isFailure || state.isAfterPowerLoss() || state.point() < replay.end())) {
      Stop stop = isDuring && lines.containsKey(last) ? Stop.DURING : Stop.AFTER;
      Line line = lines.getOrDefault(last, new Line(last, Plain.NONE));
      lines.put(last, new Line(last, line.role(), line.more(), stop));
    }
    List<String> calls =
        lines.values().stream()
            .filter(it -> it.role() != Plain.NONE || it.stop() != Stop.NONE)
            .map(it -> replay.call(it.call()).name())
            .distinct()
            .toList();
    Object event = state.isAfterPowerLoss() ? new TreeSet<>(state.fileSystems()) : state.loss();
    String pattern =
        List.of(event, isFailure, calls, choices, advice instanceof Advice.Sync).toString();
    List<Line> listed = List.copyOf(lines.values());
    return new Explanation(state, reason, List.of(state), cause, pattern, hasKills, listed, advice);
  }
}
