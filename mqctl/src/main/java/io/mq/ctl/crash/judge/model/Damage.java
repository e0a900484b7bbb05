package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.support.Excerpt;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** One thing that is wrong with a state. */
public sealed interface Damage {

  Harm harm();

  /** Returns an empty text if only the user's process has spoken. */
  default String file() {
    return "";
  }

  /**
   * Returns what it has in common with the same damage in other states and to other files, such as
   * {@code is empty}. Accepted entries have it, so it must not change.
   */
  default String kind() {
    return switch (this) {
      case OfFile it -> "is " + it.is();
      case OfSource it -> "is " + it.is();
      case Undone it -> "is " + it.is();
      case Unready _ -> "is " + Condition.INCOMPLETE;
      case CutAppend _ -> "has its old contents";
      case OfProcess it -> StableText.of(it.cause(), OfProcess.MAX_KIND_CHARS);
    };
  }

  /** Returns a key that is equal for damages which no accepted entry could tell apart. */
  default List<Object> identity() {
    return switch (this) {
      case OfProcess it -> List.of(harm(), StableText.of(it.said()));
      case OfSource it -> List.of(harm(), file(), kind(), it.broken());
      case OfFile _, CutAppend _, Unready _, Undone _ -> List.of(harm(), file(), kind());
    };
  }

  /** What has become of a file. Accepted entries have these names, so they must not change. */
  enum Condition {
    EMPTY,
    MISSING,
    INCOMPLETE,
    NEITHER_OLD_NOR_NEW,
    A_LINK_THAT_LEADS_NOWHERE,
    GONE,
    EMPTIED,
    OVERWRITTEN,
    NOT_AS_IT_LEFT_IT,
    BACK,
    OLD;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /**
   * A file is neither old nor new.
   *
   * @param related the copy, the original or the journal that makes the harm a doubt
   */
  record OfFile(
      Harm harm,
      String file,
      Condition is,
      Optional<Inode> found,
      long oldSize,
      long newSize,
      String related)
      implements Damage {}

  /** A file has only a part of what was appended. */
  record CutAppend(Harm harm, String file) implements Damage {}

  /** A link already leads to a new file that is incomplete. */
  record Unready(Harm harm, String file, String link) implements Damage {}

  /**
   * A source is given up before its data is elsewhere.
   *
   * @param broken each file that should have the data, of which {@code target} is the likeliest
   * @param replaces whether the target is known to get the data
   */
  record OfSource(
      Harm harm,
      String file,
      Condition is,
      Map<String, Condition> broken,
      String target,
      boolean replaces,
      boolean isTargetOld)
      implements Damage {}

  /** A file is not as a command that has succeeded left it. */
  record Undone(Harm harm, String file, Condition is) implements Damage {}

  /** Why an outcome of the user's process is not acceptable. */
  enum Objection {
    FAILED,
    OTHER_OUTPUT,
    OLD_OUTPUT
  }

  /**
   * The user's process has rejected the state.
   *
   * @param removed the leftovers that hid this damage until they were removed
   */
  record OfProcess(Harm harm, Objection objection, Outcome outcome, List<String> removed)
      implements Damage {

    private static final int MAX_KIND_CHARS = 200;
    private static final int MAX_NAMED_FILES = 3;

    public OfProcess(Objection objection, Outcome outcome) {
      this(Harm.DAMAGE, objection, outcome, List.of());
    }

    /** Returns the text by which an accepted entry knows it, so it must not change. */
    public String said() {
      String files =
          Excerpt.some(removed, MAX_NAMED_FILES) + (removed.size() == 1 ? " is" : " are");
      return cause() + (removed.isEmpty() ? "" : " (once " + files + " removed)");
    }

    private String cause() {
      String output = "%d bytes (\"%s\")".formatted(outcome.bytes(), outcome.line());
      return switch (objection) {
        case FAILED -> outcome.line();
        case OTHER_OUTPUT ->
            "--read printed %s, which is neither its old nor its new output"
                .formatted(outcome.bytes() == 0 ? "nothing" : output);
        case OLD_OUTPUT -> "the command had succeeded, but --read finds the old data";
      };
    }
  }
}
