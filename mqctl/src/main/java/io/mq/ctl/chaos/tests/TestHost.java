package io.mq.ctl.chaos.tests;

import io.mq.ctl.cluster.state.AssertionFolder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Where test commands run: on this machine, in a sandbox or in a container. Thread-safe. */
public interface TestHost {

  /**
   * Returns the command line that runs a command there, and passes the variables {@code MQ_*} and
   * {@code ANTITHESIS_*} on to it. Templates are listed through it, too.
   */
  List<String> commandLine(List<String> command);

  /** Rejects a folder of this machine in which commands cannot run, because the host lacks it. */
  default void requireFolder(Path directory) {}

  /** Returns the variables in which commands find the current nodes. */
  Map<String, String> variables();

  /** Returns a private folder that commands see at the same path as mqctl. */
  Path folder();

  /** Returns the folder to which each node writes its assertions, by the node's name. */
  Map<String, AssertionFolder> assertionsOfNodes();
}
