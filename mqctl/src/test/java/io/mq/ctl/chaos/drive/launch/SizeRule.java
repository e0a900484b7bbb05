package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.judge.Doubt;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.Rule;
import io.mq.shared.check.Verdict;
import java.util.stream.Stream;

/** An example of a rule for verdicts: a run on too few nodes proves nothing. */
record SizeRule(int least) implements Rule {

  @Override
  public Stream<Doubt> judge(Facts facts) {
    return facts
        .evidence()
        .last(SizeWitness.ClusterSize.class)
        .filter(size -> size.nodes() < least)
        .stream()
        .map(
            size ->
                new Doubt.InconclusiveHistory(
                    new Verdict.Undecided("only " + size.nodes() + " nodes took part")));
  }
}
