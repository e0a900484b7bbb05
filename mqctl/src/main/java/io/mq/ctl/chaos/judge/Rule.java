package io.mq.ctl.chaos.judge;

import java.io.IOException;
import java.util.Optional;

/** One reason why a run may not be OK. A rule never depends on the answers of others. */
public interface Rule {

  /**
   * Returns its objection, if it has one.
   *
   * @throws IOException if a file of the run cannot be read
   */
  Optional<Answer> judge(Facts facts) throws IOException;
}
