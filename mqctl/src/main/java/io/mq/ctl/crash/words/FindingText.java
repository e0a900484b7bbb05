package io.mq.ctl.crash.words;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.judge.model.Advice;
import io.mq.ctl.crash.judge.model.CrashState;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Explanation;
import io.mq.ctl.crash.judge.model.Explanation.Line;
import io.mq.ctl.crash.judge.model.Explanation.Plain;
import io.mq.ctl.crash.judge.rule.Contents;
import io.mq.ctl.os.disk.FileSystemKind;
import io.mq.ctl.support.Excerpt;
import java.util.List;
import java.util.regex.Pattern;

/** The words for what a finding has damaged, for its calls, and for its advice. */
public final class FindingText {

  private static final Pattern DIGEST = Pattern.compile("(\\b[0-9a-f]{2}/)?[0-9a-f]{16,}");
  private static final int MAX_NAMED = 3;

  private FindingText() {}

  public static String of(Damage damage) {
    String is = damage.file() + " " + damage.kind();
    return switch (damage) {
      case Damage.OfProcess it -> it.said();
      case Damage.OfFile it -> is + details(it) + related(it);
      case Damage.CutAppend _ -> is + ", but only a part of what was appended";
      case Damage.Unready it -> is + ", although " + it.link() + " already leads to it";
      case Damage.Undone _ -> "the command had succeeded, but " + is;
      case Damage.OfSource it ->
          "%s, and %s, which %s it, is %s"
              .formatted(
                  is,
                  it.target(),
                  it.replaces() ? "replaces" : "the command writes after reading",
                  it.isTargetOld() ? "still old" : it.broken().get(it.target()));
    };
  }

  private static String details(Damage.OfFile damage) {
    long size = damage.found().map(Contents::size).orElse(0L);
    if (damage.is() == Damage.Condition.A_LINK_THAT_LEADS_NOWHERE) {
      return ": " + ((Inode.Symlink) damage.found().orElseThrow()).target();
    } else if (size == 0) {
      return "";
    }
    return size == damage.newSize() || size == damage.oldSize()
        ? ": it has the %s size, but other bytes"
            .formatted(size == damage.newSize() ? "new" : "old")
        : ": it has %d bytes, and had %d before the command and %d after it"
            .formatted(size, damage.oldSize(), damage.newSize());
  }

  private static String related(Damage.OfFile damage) {
    return switch (damage.harm()) {
      case COPY_REMAINS -> "; its old contents are in " + damage.related();
      case OLD_BACKUP -> "; the command was overwriting it with the data of " + damage.related();
      case MAY_RECOVER -> "; " + damage.related() + " may be its journal";
      case DAMAGE, BROKEN_PROMISE, LEFTOVER, CUT_APPEND -> "";
    };
  }

  /** Returns words such as "a kill" or "a power loss on ext4 or XFS". */
  public static String event(Explanation finding) {
    CrashState state = finding.state();
    String kill = finding.hasKills() ? "a kill" : "a power loss";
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

  /** Returns what stands beside a call. */
  public static String remark(Explanation finding, Line line) {
    String role =
        switch (line.role()) {
          case Plain.NONE -> "";
          case Plain.NOT_REACHED -> "not reached";
          case Plain.LOST -> "lost";
          case Plain.ZEROED -> "reads as zeros";
          case Plain.LAST_TO_FIT -> "the last write that fits";
          case Plain.FAILS -> "fails";
          case Plain.DISCARDS_OLD -> "discards the old contents";
          case Explanation.LostRest(long from) -> "lost from byte " + from + " on";
          case Explanation.LostBytes(long from, long to, boolean areZeros) ->
              "bytes " + from + " to " + (to - 1) + (areZeros ? " read as zeros" : " are lost");
        };
    String all = role + (line.more() > 0 ? ", like " + line.more() + " more" : "");
    boolean isKill = finding.hasKills() && !finding.state().isAfterPowerLoss();
    String crash =
        (all.isEmpty() ? "" : "; ") + (isKill ? "the command is killed" : "the power fails");
    return switch (line.stop()) {
      case NONE -> all;
      case DURING -> all + crash + " during this";
      case AFTER -> all + crash + " after this";
    };
  }

  /** Returns a sentence with the fix, or with why no sync is one. */
  public static String advice(Explanation finding, List<Call> calls) {
    return switch (finding.advice()) {
      case Advice.Plain.FAILS_AT_START ->
          "The check already fails before the command's first call.";
      case Advice.Plain.OUT_OF_TIME -> "Time ran out before a fix could be tried.";
      case Advice.Plain.TOO_MANY_CAUSES -> "Too many causes to try a fix for each.";
      case Advice.Plain.ASK_PROGRAM -> "Only the program can tell whether data is lost.";
      case Advice.Plain.ACCEPT_APPEND ->
          "No old data is lost. If the file's readers cope with a partial append, accept this"
              + " finding.";
      case Advice.Atomic it -> "No sync helps: " + atomic(it.first() + 1, it.last() + 1, calls);
      case Advice.Sync it -> fix(it, calls.size());
      case Advice.NoSync it -> noSync(it.why(), it.call() + 1);
      case Advice.PartlyTried(int tried, int places) ->
          "A sync was tried at %d of %d places, and helps at none of those."
              .formatted(tried, places);
      case Advice.Unhandled(List<Integer> failed, int print) ->
          "Call%s %s failed, and the command %s."
              .formatted(
                  failed.size() == 1 ? "" : "s",
                  Excerpt.some(failed.stream().map(it -> "" + (it + 1)).toList(), MAX_NAMED),
                  print < 0
                      ? "left the folder like this"
                      : "went on to " + calls.get(print).text());
      case Advice.Remove(List<String> files) ->
          "The state passes once %s %s removed. Remove such files at the next start, or in the check."
              .formatted(Excerpt.some(files, MAX_NAMED), files.size() == 1 ? "is" : "are");
    };
  }

  private static String atomic(int first, int last, List<Call> calls) {
    if (last == 0) {
      return "the calls from " + first + " on must be atomic.";
    }
    return calls.get(first - 1) instanceof Call.Print
        ? "call %d prints what is true only after call %d.".formatted(first, last)
        : "calls " + first + (last == first + 1 ? " and " : " to ") + last + " must be atomic.";
  }

  private static String noSync(Advice.Why why, int call) {
    String sentence =
        switch (why) {
          case ZEROS ->
              "No sync helps: recovery must detect the zeros that call %d can leave, as by a"
                  + " checksum.";
          case SEVERAL_CALLS ->
              "No single sync helps: more than call %d must be synced, or made atomic.";
          case OVERWRITE -> "No sync helps: the write at %d overwrites live data.";
          case CRASH_DURING_CALL ->
              "No sync helps: recovery must cope with a crash during call %d.";
        };
    return sentence.formatted(call);
  }

  private static String fix(Advice.Sync sync, int end) {
    int call = sync.call() + 1;
    List<String> names = sync.targets().stream().map(it -> name(it, call)).toList();
    String noun = sync.isOfFile() ? "file" : names.size() == 1 ? "directory" : "directories";
    String when =
        call == end
            ? "after " + call + ", before the command exits"
            : "between " + call + " and " + (call + 1);
    return "Fix: sync the " + noun + " " + String.join(" and ", names) + " " + when + ".";
  }

  private static String name(Advice.Target target, int call) {
    String path = "`" + DIGEST.matcher(target.path()).replaceAll("*") + "`";
    return target.path().isEmpty()
        ? "of call " + call
        : (target.isLater() ? "that becomes " : "") + path;
  }
}
