package io.mq.ctl.crash.judge;

import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.judge.model.Findings.Answer;

/** How the judge asks what the rule makes of a state. The answer is unknown once time is up. */
public interface Readings {

  Answer of(Recorded run, Question question, boolean isDurable);
}
