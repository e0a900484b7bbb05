package io.mq.ctl.crash.judge;

import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.judge.model.CrashState;
import io.mq.ctl.crash.judge.model.Damage;
import java.util.Map;

/** A run, and those of its states that the rule has rejected, with the reasons. */
public record Rejected(Recorded run, Map<CrashState, Damage> states) {}
