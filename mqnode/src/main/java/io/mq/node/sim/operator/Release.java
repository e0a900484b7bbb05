package io.mq.node.sim.operator;

import io.mq.node.replica.Build;
import io.mq.shared.wire.Formats;

/**
 * The version of mq on a simulated server. An earlier release is today's code with that release's
 * newest format and files; its other rules are not simulated. Only {@link #LAST} ever runs beside
 * {@link #CURRENT}. The others just write the data on which today's nodes start.
 */
enum Release {
  /** Like 0.4, whose directories know no founding. */
  WITHOUT_FOUNDING,
  /** Like 0.5, whose queues have no identity. */
  WITHOUT_IDENTITY,
  LAST,
  CURRENT;

  boolean runsBesideCurrent() {
    return this == LAST || this == CURRENT;
  }

  Build build() {
    return this == CURRENT
        ? Build.CURRENT
        : new Build() {
          @Override
          public int newestFormat() {
            return runsBesideCurrent() ? Formats.OF_LAST_RELEASE : Formats.IDENTITY - 1;
          }
        };
  }
}
