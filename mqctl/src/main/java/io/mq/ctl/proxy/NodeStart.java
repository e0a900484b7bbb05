package io.mq.ctl.proxy;

import java.util.List;

/**
 * How the sidecar is to start a node. It is passed in a private file in the node's folder, so that
 * the admin token alone does not suffice to run a command.
 *
 * @param environment all variables of the process, as {@code NAME=value}
 * @param data the data folder
 * @param log the file to which its output is appended
 * @param isUnsupervised whether the sidecar starts it only because it has a sandbox
 */
public record NodeStart(
    List<String> command,
    List<String> environment,
    String data,
    String log,
    boolean isStrict,
    boolean isUnsupervised) {

  /** The name of the file. */
  public static final String FILE = "start.json";
}
