package io.mq.ctl.crash.judge.model;

import java.util.Locale;

/** How bad a finding is, the worst first. */
public enum Harm {
  /** The state is rejected even if the command had promised nothing. */
  DAMAGE,
  /** It is rejected only because of what the command had printed, or because it had ended. */
  BROKEN_PROMISE,
  /** It passes once a temporary file, such as a lock, is removed. */
  LEFTOVER,
  /** A file has all its old contents, but not all that was appended. */
  CUT_APPEND,
  /** A file is damaged, but its old contents are there under another name. */
  COPY_REMAINS,
  /** A file is damaged while it gets the data of another, as an old backup does. */
  OLD_BACKUP,
  /** A file is damaged beside a journal, or is gone although the program may not need it. */
  MAY_RECOVER;

  /** Returns the name for accepted entries and JSON, such as "cut-append". */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns true if only the program can tell whether data is lost. */
  public boolean isDoubt() {
    return compareTo(COPY_REMAINS) >= 0;
  }
}
