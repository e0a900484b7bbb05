package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.OtherProgram;
import java.util.Optional;

/** What the nodes of a cluster run. */
public sealed interface NodeKind {

  /** mqnode, which serves the admin API and injects faults itself. */
  record Mqnode() implements NodeKind {}

  /** Another program. A sidecar injects its faults, and serves the admin API for it. */
  sealed interface Other extends NodeKind {
    /** Returns how its nodes are started. */
    OtherProgram program();
  }

  /** A program that speaks the RRMQ API, as mqnode in a sandbox does. */
  record Rrmq(OtherProgram program) implements Other {}

  /** A system with a protocol of its own, used through a client program or the user's tests. */
  record WithClient(OtherProgram program) implements Other {}

  /** Returns the kind that a cluster file describes; mqnode if it names no program. */
  static NodeKind of(Optional<OtherProgram> program) {
    if (program.isEmpty()) {
      return new Mqnode();
    }
    return program.get().isSystem() ? new WithClient(program.get()) : new Rrmq(program.get());
  }

  /** Returns true for {@link Mqnode}. */
  default boolean isMqnode() {
    return this instanceof Mqnode;
  }
}
