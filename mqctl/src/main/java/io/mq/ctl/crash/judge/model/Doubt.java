package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Untested;
import java.nio.file.Path;

/** What keeps the verdict of a test from being OK, although it has shown no violation. */
public sealed interface Doubt {

  enum Plain implements Doubt {
    TIMED_OUT,
    IDLE,
    JOURNALS_OVERLAP,
    NO_EVENT_APPLIES,
    VACUOUS_RULE,
    READING_VARIES,
    TOO_MANY_TO_ACCEPT,
    NOT_VERIFIED
  }

  /** The command was denied a way to write that cannot be recorded. */
  record Refused(String way) implements Doubt {}

  /** The log of a run is incomplete. */
  record Gap(String why, boolean hasFailedCall) implements Doubt {}

  /** The worst finding is one from which the program may recover. */
  record MayRecover(Explanation finding, String file, Recorded run) implements Doubt {}

  record InnerMount(Path mount) implements Doubt {}

  record CommandFailed(String ending) implements Doubt {}

  record RejectsStart(Damage reason, Untested ofSetup) implements Doubt {}

  /** A file that differs in each run is shorter than usual. */
  record MayBeCut(String file, long size, long least) implements Doubt {}

  record NeverFailed(int call) implements Doubt {}

  record PassedAlone(Damage reason) implements Doubt {}

  record PassedAfterKill(Damage reason) implements Doubt {}

  record PassedWithOutside(Damage reason, Untested outside) implements Doubt {}
}
