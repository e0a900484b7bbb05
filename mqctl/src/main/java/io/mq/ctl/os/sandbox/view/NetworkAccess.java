package io.mq.ctl.os.sandbox.view;

/** Which servers the processes of a view can reach. */
public enum NetworkAccess {
  /**
   * Only those that run in the same view, which has a loopback of its own, and the Unix sockets in
   * writable places.
   */
  OWN_LOOPBACK,
  /** All that mqctl can reach. */
  MACHINE
}
