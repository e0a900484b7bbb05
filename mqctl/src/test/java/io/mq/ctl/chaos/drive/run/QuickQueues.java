package io.mq.ctl.chaos.drive.run;

import io.mq.ctl.chaos.drive.driver.WorkloadDriver;
import io.mq.ctl.chaos.drive.load.WorkloadPlan;
import io.mq.ctl.chaos.drive.tests.TestPlan;
import io.mq.ctl.chaos.drive.trial.Driver;
import io.mq.ctl.checker.workload.QueueWorkload;
import java.util.Optional;

/** Clients of queues that wait only for milliseconds, as a {@link FakeSystem} allows. */
public record QuickQueues(WorkloadPlan workload) implements Driver.Plan {

  @Override
  public Optional<TestPlan> tests() {
    return Optional.empty();
  }

  @Override
  public boolean usesClientsOfSystem() {
    return true;
  }

  @Override
  public Driver open(Driver.Context run) {
    return new WorkloadDriver(
        run, run.site().system(), QueueWorkload.generator("t-", workload.topics(), 20));
  }
}
