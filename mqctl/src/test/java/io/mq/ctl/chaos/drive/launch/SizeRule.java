package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.judge.Answer;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.Rule;
import java.util.Optional;

/** An example of a rule for verdicts: a run on too few nodes proves nothing. */
record SizeRule(int least) implements Rule {

  @Override
  public Optional<Answer> judge(Facts facts) {
    return facts
        .evidence()
        .last(SizeWitness.ClusterSize.class)
        .filter(size -> size.nodes() < least)
        .map(size -> Answer.doubt("only " + size.nodes() + " nodes took part"));
  }
}
