package io.mq.ctl.chaos.words;

import java.util.List;

/** The lines that say how to see a finding again, and how often it has shown so far. */
public final class Repeat {
  private static final String RUN = "mqctl chaos run";
  private static final int TRIES = 10;

  /** A finding that has shown in each of so many tries probably needs only one more. */
  private static final int RELIABLE = 3;

  private Repeat() {}

  /** Returns the lines for the violation of a run. */
  public static List<String> ofRun(String command, int violations, int tries) {
    return lines(command, shown(violations, tries), false);
  }

  /**
   * Returns the lines for a finding of a search.
   *
   * @param trial the name of the trial, as {@code --only} takes it
   * @param tries on new clusters, after that trial
   * @param repeats how many of them have shown it
   * @param others how many other trials have shown it
   */
  public static List<String> ofSearch(
      String command, String trial, int tries, int repeats, long others) {
    String own =
        tries == 0 && others > 0 ? "It has shown in the only try" : shown(repeats + 1, tries + 1);
    String more = ", and in " + others + (others == 1 ? " other trial" : " other trials");
    String shown = own + " (" + trial + ")" + (others == 0 ? "" : more);
    return lines(command, shown, repeats == tries && tries + 1 >= RELIABLE);
  }

  /** Returns the lines for a failure whose tries were not counted. */
  public static List<String> uncounted(String command) {
    return lines(command, "It has shown at least once", false);
  }

  /** Returns the last line of a repeat that has seen no violation. */
  public static String notShown(int tries, int undecided) {
    return "A violation did not show in "
        + count(tries)
        + (undecided == 0 ? "" : ", of which " + undecided + " proved nothing")
        + ". One that depends on timing may need more.";
  }

  /** Returns the command for a violation, as lines of a shell script. */
  public static String onPage(String command) {
    return command.contains(RUN)
        ? withTries(command)
            + "\n# A violation may depend on timing, so this makes up to "
            + count(TRIES)
            + "."
        : command;
  }

  /** The run of a JUnit test has no command that could take the option, and must not get here. */
  private static String withTries(String command) {
    int end = command.indexOf(RUN) + RUN.length();
    return command.substring(0, end) + " --tries " + TRIES + command.substring(end);
  }

  private static List<String> lines(String command, String shown, boolean isReliable) {
    if (command.isEmpty()) {
      return List.of();
    }
    if (isReliable || !command.contains(RUN)) {
      return List.of("repeat: " + command, "        " + shown + ".");
    }
    return List.of(
        "repeat: " + withTries(command), "        " + shown + ", and may depend on timing.");
  }

  private static String count(long tries) {
    return tries + (tries == 1 ? " try" : " tries");
  }

  private static String shown(int times, int tries) {
    return tries == 1
        ? "It has shown once, in one try"
        : "It has shown in " + times + " of " + count(tries);
  }
}
