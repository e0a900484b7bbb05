package io.mq.ctl.checker.jepsen;

import java.util.List;
import java.util.Optional;

/**
 * One of several operations of ours that a single operation of Jepsen stands for. It has the
 * outcome of the whole, and may take effect at any time while the whole runs.
 *
 * @param result counts only if the operation succeeds
 * @param endsBeforeNext true if it succeeds at once instead, which fixes the order of the steps
 */
record Step(String f, Object argument, Object result, boolean endsBeforeNext) {

  Step(String f, Object argument, Object result) {
    this(f, argument, result, false);
  }

  /** Splits the operations of one workload. It gets them in the order of the file. */
  interface Splitter {

    /** Takes note of an entry, and returns true if it is no part of an operation of ours. */
    default boolean absorbs(Entry entry) {
      return false;
    }

    /**
     * Returns the steps of an operation, or empty if it stays as it is.
     *
     * @throws IllegalArgumentException if its values do not fit
     */
    Optional<List<Step>> split(Survey.Exchange operation);
  }
}
