package io.mq.ctl.chaos.drive.launch;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.drive.schedule.Schedule;
import io.mq.ctl.chaos.drive.trial.Trial;
import io.mq.ctl.chaos.faults.PlannedFault;
import io.mq.ctl.support.finding.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** An example of a loop over trials: kills one node after the other, until a run is not OK. */
final class KillInTurn {

  private KillInTurn() {}

  static List<RunResult> run(Testbed testbed, Trial first, List<String> nodes) throws IOException {
    List<RunResult> results = new ArrayList<>();
    for (String node : nodes) {
      Schedule kill =
          new Schedule(OptionalLong.of(1), 30, List.of(PlannedFault.at(10, "kill", node, 5)));
      results.add(testbed.run(first.with(kill), _ -> {}));
      if (results.getLast().verdict().status() != Status.OK) {
        break;
      }
    }
    return results;
  }
}
