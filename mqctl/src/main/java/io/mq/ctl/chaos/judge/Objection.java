package io.mq.ctl.chaos.judge;

/** What a {@link Rule} has found: one reason why a run is not OK. */
public sealed interface Objection permits Doubt, Failure {}
