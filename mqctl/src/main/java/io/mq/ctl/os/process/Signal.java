package io.mq.ctl.os.process;

/** The signals that mqctl sends to processes. */
public enum Signal {
  TERM,
  KILL,
  STOP,
  CONT
}
