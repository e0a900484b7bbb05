package io.mq.ctl.chaos.judge;

import java.util.stream.Stream;

/** Looks for one kind of reason why a run is not OK. A rule never depends on other rules. */
public interface Rule {
  /** Returns its objections, the one that explains the others first. */
  Stream<? extends Objection> judge(Facts facts);
}
