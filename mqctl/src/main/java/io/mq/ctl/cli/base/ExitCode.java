package io.mq.ctl.cli.base;

/** The exit codes of the tool. */
public enum ExitCode {
  OK(0, "done"),
  FAILED(1, "failed, or rejected by the cluster"),
  USAGE(2, "invalid command line or file"),
  UNREACHABLE(3, "no node or leader reachable; the operation had no effect"),
  VIOLATION(4, "the cluster violated a guarantee"),
  /** An unknown outcome, or too little evidence for a verdict. */
  UNDECIDED(5, "undecided: the outcome is unknown"),
  /** What shells report for Ctrl-C. */
  INTERRUPTED(130, "interrupted");

  private final int status;
  private final String meaning;

  ExitCode(int status, String meaning) {
    this.status = status;
    this.meaning = meaning;
  }

  public int status() {
    return status;
  }

  /** Returns the exit code with the given status, or {@link #FAILED} for any other status. */
  public static ExitCode of(int status) {
    for (ExitCode code : values()) {
      if (code.status == status) {
        return code;
      }
    }
    return FAILED;
  }

  /** Returns the explanation for help and documentation. */
  public String meaning() {
    return meaning;
  }
}
