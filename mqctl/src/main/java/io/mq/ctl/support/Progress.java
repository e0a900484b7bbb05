package io.mq.ctl.support;

import io.mq.shared.id.NodeId;

/** Receives progress reports of a long operation, from one thread. */
@FunctionalInterface
public interface Progress {

  /** Ignores all reports. */
  Progress NONE = _ -> {};

  /** Reports a sentence. */
  void note(String what);

  /** Reports the progress of a node in a few words, such as {@code is ready}. */
  default void node(NodeId node, String what) {
    note(node + " " + what);
  }

  /** Reports files that were deleted or kept. Unlike other steps, this is part of the result. */
  default void deleted(String sentence) {
    note(sentence);
  }
}
