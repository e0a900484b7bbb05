package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.events.tests.Traffic;
import io.mq.ctl.chaos.judge.tests.Baseline;
import io.mq.ctl.cluster.state.AssertionFolder;
import io.mq.ctl.os.sidecar.KeptRequests;
import java.io.IOException;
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
  void requireFolder(Path directory);

  /** Returns the variables in which commands find the current nodes. */
  Map<String, String> variables();

  /** Does the same for a client that runs one command at a time, just before it starts one. */
  Map<String, String> variables(String client);

  /**
   * Returns what the network has seen of a client since a time, in milliseconds since the epoch.
   */
  Traffic traffic(String client, long sinceMillis);

  /**
   * Returns true if a command is connected to a node just now, on a way that {@link #traffic}
   * misses.
   */
  boolean isConnected(long pid);

  /** Sends a GET request of the tests again, given its hash. */
  KeptRequests.Reply repeat(String node, int request);

  /**
   * Resets the connections of the tests after so many further requests, where mqctl carries them. A
   * negative number ends that.
   */
  void cutAfter(int requests) throws IOException;

  /** Returns true if {@link #traffic} cannot tell the clients apart. */
  boolean mixesClients();

  /**
   * Returns what each command has done here without faults. The caller adds to it. A host that
   * serves several runs keeps it, since a later one may not begin with a pass of its own.
   */
  Map<String, Baseline> baselines();

  /** Returns a private folder that commands see at the same path as mqctl. */
  Path folder();

  /** Returns the folder to which each node writes its assertions, by the node's name. */
  Map<String, AssertionFolder> assertionsOfNodes();
}
