package io.mq.ctl.cluster.admin;

import io.mq.ctl.cluster.host.Host.RunState;

/** A command that is of use only for nodes in some states. */
public interface ActsOn {
  boolean actsOn(RunState state);
}
