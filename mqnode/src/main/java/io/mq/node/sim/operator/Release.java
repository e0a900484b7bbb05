package io.mq.node.sim.operator;

import io.mq.node.replica.Build;
import io.mq.shared.wire.Formats;

/**
 * The version of mq on a simulated server. An earlier release is today's code with that release's
 * newest format and files, which is what an upgrade finds; its other rules are not simulated.
 */
enum Release {
  /** Like 0.4, which erases the founding from a directory when it starts there. */
  WITHOUT_FOUNDING,
  /** Like 0.5, whose queues have no identity. */
  WITHOUT_IDENTITY,
  CURRENT;

  Build build() {
    return this == CURRENT
        ? Build.CURRENT
        : new Build() {
          @Override
          public int newestFormat() {
            return Formats.IDENTITY - 1;
          }
        };
  }
}
