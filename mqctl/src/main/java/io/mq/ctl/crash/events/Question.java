package io.mq.ctl.crash.events;

import java.util.OptionalInt;

/**
 * All that a check can see of a crash.
 *
 * @param said what the command had printed
 * @param exit its exit code, if it had ended
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and never changed.
public record Question(Folder folder, byte[] said, OptionalInt exit) {

  /** Returns a folder of which nothing has been promised. */
  public static Question of(Folder folder) {
    return new Question(folder, new byte[0], OptionalInt.empty());
  }

  public Question with(Folder other) {
    return new Question(other, said, exit);
  }

  /** Returns the value of {@code $MQ_EXIT}. */
  public String exitText() {
    return exit.isPresent() ? Integer.toString(exit.getAsInt()) : "";
  }
}
