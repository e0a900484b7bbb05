package io.mq.ctl.crash.words;

import io.mq.ctl.crash.events.Untested;
import io.mq.ctl.crash.judge.CrashResult;
import io.mq.ctl.crash.judge.Warning;
import io.mq.ctl.crash.judge.model.Damage;
import io.mq.ctl.crash.judge.model.Doubt;
import io.mq.ctl.crash.judge.model.Harm;
import io.mq.ctl.crash.plan.CrashPlan;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The sentences for the doubts and the warnings of a test. They lack a full stop. */
public final class DoubtText {

  private DoubtText() {}

  public static List<String> doubts(CrashResult result) {
    return result.doubts().stream().map(doubt -> of(doubt, result)).toList();
  }

  public static List<String> warnings(CrashResult result) {
    return result.warnings().stream().map(DoubtText::of).toList();
  }

  private static String of(Doubt doubt, CrashResult result) {
    CrashPlan plan = result.plan();
    return switch (doubt) {
      case Doubt.Plain.TIMED_OUT ->
          "the command did not end within %s; raise --time".formatted(CrashPlan.text(plan.time()));
      case Doubt.Plain.IDLE -> "the command changed nothing in " + plan.places().text();
      case Doubt.Plain.JOURNALS_OVERLAP ->
          "the command changes folders on two file systems with no sync of the first in between,"
              + " and not all that they can lose independently was tried; put them on one";
      case Doubt.Plain.NO_EVENT_APPLIES ->
          "none of the chosen events applies to a call of the command; choose others";
      case Doubt.Plain.VACUOUS_RULE ->
          "the command changes no file that exists before and after it, so the rule that such a"
              + " file is old or new tests nothing; add --read, --check or --durable";
      case Doubt.Plain.READING_VARIES ->
          "the output of --read differs after each run of the command, so it cannot tell what is"
              + " new after a failed call; leave out times and random ids";
      case Doubt.Plain.TOO_MANY_TO_ACCEPT ->
          "too many runs damaged files to compare them all with the accepted findings; fix some of"
              + " those first";
      case Doubt.Plain.NOT_VERIFIED ->
          "the time ran out before a finding was verified; raise --time";
      case Doubt.MayRecover it -> mayRecover(it);
      case Doubt.Refused(String way) ->
          "the command asked for %s, whose writes mqctl cannot see, and was refused; turn that off"
              .formatted(way);
      case Doubt.Gap it -> (it.hasFailedCall() ? "in a run with a failed call, " : "") + it.why();
      case Doubt.InnerMount(Path mount) ->
          "the command changes %s, a mount of its own, which the copy lacks; give --data for folders with no mount inside"
              .formatted(mount);
      case Doubt.CommandFailed(String ending) ->
          "the command may have failed before it did its work, since without any crash it %s; fix that, or if it is expected, give --read a command that prints the data that it changes"
              .formatted(ending);
      case Doubt.RejectsStart(Damage reason, Untested ofSetup) ->
          "the check fails before the command's first call (%s); let it accept the old data too%s"
              .formatted(FindingText.of(reason), ofSetup.hint("setup"));
      case Doubt.MayBeCut(String file, long size, long least) ->
          "%s differs in each run, and after a failed call it has %d bytes instead of at least %d, so it may be cut short; let --read or --check decide"
              .formatted(file, size, least);
      case Doubt.NeverFailed(int call) ->
          "call %d (%s) could not be made to fail, because three further runs made other calls; let the command do the same in each run"
              .formatted(call + 1, result.log().calls().get(call).text());
      case Doubt.PassedAlone it -> passed(it.reason()) + "when it ran alone; try --jobs 1";
      case Doubt.PassedAfterKill it ->
          passed(it.reason()) + "after a real kill; let it depend only on the files and the output";
      case Doubt.PassedWithOutside it ->
          "%swith the command's changes to %s; name their folder with --data"
              .formatted(passed(it.reason()), it.outside().text(3));
    };
  }

  private static String passed(Damage reason) {
    return "the check rejected a state (" + FindingText.of(reason) + "), but passed it ";
  }

  /** Says first how to let the program decide about a damage from which it may recover. */
  private static String mayRecover(Doubt.MayRecover found) {
    String what =
        FindingText.event(found.finding()) + ", " + FindingText.of(found.finding().reason());
    if (found.finding().reason().harm() == Harm.OLD_BACKUP) {
      return found.finding().isFixTried()
          ? "a sync is missing, although " + found.file() + " may only be a backup: after " + what
          : "is %s only a backup? If so, add --ignore for it. If not, write a new file and rename it. After %s"
              .formatted(found.file(), what);
    }
    return "add --read CMD with a command that prints the data, since only the program can tell"
        + " whether data is lost: after "
        + what;
  }

  private static String of(Warning warning) {
    String blind = ", so it may notice no loss of data";
    String collide = " that run at once disturb each other (%s), so one runs at a time";
    return switch (warning) {
      case Warning.Plain.LEFT_PROCESSES ->
          "the command left processes running, which were killed after 2s";
      case Warning.Plain.CONSTANT_READING ->
          "--read prints the same before and after the command" + blind;
      case Warning.Plain.PASSES_EMPTY_FOLDER -> "the check passes even on an empty folder" + blind;
      case Warning.Plain.PASSES_WITHOUT_CHANGES ->
          "the check passes even without the files that the command changes" + blind;
      case Warning.Plain.HUNG_AFTER_FAILURE ->
          "the command did not end after a failed call, and was killed";
      case Warning.Plain.COMMANDS_COLLIDE ->
          "commands" + collide.formatted("one of two did not end as it does alone");
      case Warning.ChecksCollide it -> "checks" + collide.formatted(FindingText.of(it.reason()));
      case Warning.SetupDiscarded(Untested files) ->
          files.changedBy("setup")
              + ", which was discarded, because it is unreadable or more than 256 MiB or 20,000"
              + " files";
      case Warning.LinkLeadsOut(String path) ->
          path + " leads out of the folder; what is written there is not tested";
      case Warning.CommandFailed(String ending, Optional<String> accepted) ->
          accepted.isEmpty()
              ? "without any crash, the command " + ending
              : "the command %s, which is accepted: %s"
                  .formatted(ending, accepted.get().replaceFirst("[.]$", ""));
      case Warning.MissedCalls(int count) ->
          CrashText.counted(count, "call") + " that should fail did not occur again";
    };
  }
}
