package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.judge.model.Crash.Version;
import io.mq.ctl.crash.judge.model.Explanation.Line;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.os.disk.Loss;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Puts the cause of one shrunk state into words. Calls are numbered from 1. */
final class Wording {

  private static final int MAX_LISTED_CALLS = 6;

  private final CrashState state;
  private final Replay replay;
  private final String reason;
  private final boolean hasKills;
  private final int last;
  private final SortedMap<Integer, String> remarks = new TreeMap<>();

  Wording(CrashState state, String reason, boolean hasKills) {
    this.hasKills = hasKills;
    this.state = state;
    this.replay = state.replay();
    this.reason = reason;
    this.last = state.point() - 1;
  }

  /** Describes a kill, given the next point at which one does no harm, or -1. */
  Explanation ofKill(int harmless) {
    String advice;
    if (last < 0) {
      advice = "The check already fails before the command's first call.";
    } else if (harmless < 0) {
      advice = "No sync helps: the calls from " + (last + 1) + " on must be atomic.";
    } else if (replay.call(last) instanceof Call.Print) {
      advice =
          "No sync helps: call %d prints what is true only after call %d."
              .formatted(last + 1, harmless);
    } else {
      String joint = harmless == last + 2 ? " and " : " to ";
      advice = "No sync helps: calls " + (last + 1) + joint + harmless + " must be atomic.";
    }
    List<Integer> missing = new ArrayList<>();
    for (int call = state.point(); call < harmless; call++) {
      missing.add(call);
    }
    remark(missing, "not reached");
    return finding(
        Causes.ofKill(state), List.of(harmless < 0, harmless == last + 2), advice, false);
  }

  Explanation ofFix(Fix fix) {
    int call = fix.call() + 1;
    String when = call == replay.end() ? "after %d, before the command exits" : "between %d and %d";
    String advice = "Fix: sync " + fix.target() + " " + when.formatted(call, call + 1) + ".";
    remarkLost();
    if (call < replay.end()) {
      remarks.putIfAbsent(call, "");
    }
    return finding(
        Causes.ofFix(state, fix), List.of(fix.isOfFile(), call == replay.end()), advice, true);
  }

  Explanation withoutFix() {
    List<Integer> lost = remarkLost();
    int call = lost.isEmpty() ? last : lost.getLast();
    boolean isOverwrite =
        replay.call(call) instanceof Call.Write write
            && write.offset() < replay.disk(call).running.bytes(write.inode()).size();
    String advice;
    if (state.loss() == Loss.ZEROED_APPEND || state.loss() == Loss.HOLE) {
      advice =
          "No sync helps: recovery must detect the zeros that call %d can leave, as by a checksum.";
    } else if (call != last) {
      advice = "No single sync helps: more than call %d must be synced, or made atomic.";
    } else if (isOverwrite) {
      advice = "No sync helps: the write at %d overwrites live data.";
    } else {
      advice = "No sync helps: recovery must cope with a crash during call %d.";
    }
    return finding(
        Causes.withoutFix(state),
        List.of(
            state.loss() == Loss.ZEROED_APPEND || state.loss() == Loss.HOLE,
            call != last,
            isOverwrite),
        advice.formatted(call + 1),
        false);
  }

  Explanation outOfTime() {
    return unfinished("Time ran out before a fix could be tried.");
  }

  Explanation unfinished(String advice) {
    remarkLost();
    return finding(Causes.withoutFix(state), List.of(), advice, false);
  }

  Explanation ofFailure() {
    int failure = replay.failures().getFirst();
    remarkLost();
    if (state.loss() == Loss.SHORT_WRITE
        && replay.call(failure - 1) instanceof Call.Write write
        && write.inode() == ((Call.Failed) replay.call(failure)).inode()) {
      remarks.put(failure - 1, "the last write that fits");
    }
    remarks.put(failure, "fails");
    String advice = "Call " + (failure + 1) + " failed, and the command left the folder like this.";
    for (int call = failure; call <= last; call++) {
      if (replay.call(call) instanceof Call.Print print) {
        remarks.put(call, "");
        advice =
            "Call %d failed, and the command went on to %s.".formatted(failure + 1, print.text());
        break;
      }
    }
    return finding(Causes.ofFailure(state), List.of(), advice, false);
  }

  private List<Integer> remarkLost() {
    List<Integer> lost = state.lost();
    remark(lost, "lost");
    for (int call : lost) {
      if (remarks.containsKey(call) && replay.call(call) instanceof Call.Write write) {
        remarks.put(call, remarks.get(call).replaceFirst("lost", damage(write)));
      }
    }
    return lost;
  }

  private String damage(Call.Write write) {
    Version version = state.crash().files().get(write.inode());
    if (state.loss() == Loss.ZEROED_APPEND) {
      return write.end() > replay.disk(state.point()).synced.bytes(write.inode()).size()
          ? "reads as zeros"
          : "lost";
    }
    if (version == null || version.isWholeFile()) {
      return "lost";
    }
    long from = Math.max(version.from(), write.offset());
    long to = Math.min(version.to(), write.end());
    if (state.loss() == Loss.HOLE) {
      return "bytes " + from + " to " + (to - 1) + " read as zeros";
    }
    if (to < write.end()) {
      return "bytes " + from + " to " + (to - 1) + " are lost";
    }
    return from == write.offset() ? "lost" : "lost from byte " + from + " on";
  }

  /** Of many calls, lists the first ones and the last. */
  private void remark(List<Integer> calls, String remark) {
    int hidden = calls.size() - MAX_LISTED_CALLS;
    calls.stream().limit(MAX_LISTED_CALLS - 1).forEach(call -> remarks.put(call, remark));
    if (!calls.isEmpty()) {
      remarks.put(calls.getLast(), hidden > 0 ? remark + ", like " + hidden + " more" : remark);
    }
  }

  /** Takes the choices that have led to the advice, which are part of the pattern. */
  private Explanation finding(
      String cause, List<Boolean> choices, String advice, boolean isFixTried) {
    boolean isFailure = !replay.failures().isEmpty();
    String crash =
        state.isAfterPowerLoss() || !hasKills ? "the power fails" : "the command is killed";
    boolean isDuring =
        state.loss() == Loss.CUT_WRITE
            || state.loss() == Loss.TORN_PAGE
            || state.loss() == Loss.PARTIAL_APPEND;
    if (last >= 0 && (!isFailure || state.isAfterPowerLoss() || state.point() < replay.end())) {
      String when =
          crash + (isDuring && remarks.containsKey(last) ? " during this" : " after this");
      remarks.merge(last, when, (old, _) -> old.isEmpty() ? when : old + "; " + when);
    }
    List<Line> lines = new ArrayList<>();
    remarks.forEach((call, remark) -> lines.add(new Line(call, replay.call(call).text(), remark)));
    List<String> calls =
        lines.stream()
            .filter(it -> !it.remark().isEmpty())
            .map(it -> replay.call(it.call()).name())
            .distinct()
            .toList();
    Object event = state.isAfterPowerLoss() ? new TreeSet<>(state.fileSystems()) : state.loss();
    String pattern = List.of(event, isFailure, calls, choices, isFixTried).toString();
    return new Explanation(
        state,
        reason,
        List.of(state),
        cause,
        pattern,
        event(),
        List.copyOf(lines),
        advice,
        isFixTried);
  }

  private String event() {
    String kill = hasKills ? "a kill" : "a power loss";
    String powerLoss = "a power loss on " + FileSystemKind.describe(state.fileSystems());
    return switch (state.loss()) {
      case KILL -> kill;
      case CUT_WRITE -> kill + " during a write";
      case SHORT_WRITE -> "a full disk";
      case FAILED_SYNC -> "a failed sync" + (state.isAfterPowerLoss() ? " and " + powerLoss : "");
      case TORN_PAGE -> powerLoss + ", on a disk with sectors of 512 bytes";
      default -> powerLoss;
    };
  }
}
