package io.mq.ctl.cluster.script;

/**
 * The result of a command whose output a script compares or stores.
 *
 * @param isFromKeyword whether {@code err} is the complaint of a keyword, which may quote output
 */
record Result(int exitCode, String out, String err, boolean isFromKeyword) {

  /** The exit code of a command that was refused as invalid. */
  static final int INVALID = 2;

  String describe() {
    if (exitCode == 0) {
      return "\"" + out + "\"";
    }
    return "exit code " + exitCode + (err.isEmpty() ? "" : ": " + err);
  }
}
