package io.mq.ctl.chaos.search;

import io.mq.ctl.chaos.search.loop.Progress;
import io.mq.ctl.chaos.search.model.Pace;
import java.util.Optional;

/**
 * What a trial must know about the load.
 *
 * @param pace empty until the load has passed without faults
 * @param passesOnce whether the tests can run only once on a cluster
 */
record Habits(Optional<Pace> pace, boolean passesOnce) {

  static Habits of(Progress progress) {
    return new Habits(progress.pace(), progress.passesOnce());
  }
}
