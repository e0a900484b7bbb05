package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.judge.Doubt;
import io.mq.ctl.chaos.judge.Facts;
import io.mq.ctl.chaos.judge.Rule;
import io.mq.shared.check.Verdict;
import java.util.stream.Stream;

/** An example of a rule for verdicts: a run on too few nodes proves nothing. */
public record SizeRule(int least) implements Rule {

  /** An example of a kind of evidence: how many nodes a system has at the end of a run. */
  public record ClusterSize(long time, int nodes) implements Observation {}

  @Override
  public Stream<Doubt> judge(Facts facts) {
    return facts.evidence().last(ClusterSize.class).filter(size -> size.nodes() < least).stream()
        .map(size ->
            new Doubt.InconclusiveHistory(
                new Verdict.Undecided("only " + size.nodes() + " nodes took part")));
  }
}
