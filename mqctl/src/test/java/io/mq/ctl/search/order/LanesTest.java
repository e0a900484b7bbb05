package io.mq.ctl.search.order;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.search.model.Attempt.Share;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Task;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LanesTest {

  private final Lanes lanes = new Lanes(new Lanes.Capacity(4, false));

  private Job begin(Task task) {
    return lanes.begin(
        new Lanes.Work(task, Share.WORK, 0, Lanes.Age.ANY, Optional.empty(), false), false);
  }

  private Job beginTrial() {
    Task.Script script = new Task.Script(List.of(), 0, 0, Optional.empty(), 0, false, false);
    return begin(new Task.Try(List.of(), script));
  }

  private void spendMinuteWith(double busy) {
    IntStream.range(0, 30).forEach(_ -> lanes.sense(new Lanes.Machine(busy, false, true)));
  }

  @Test
  void idle_clusters_are_given_up_once_they_may_be_what_fills_the_machine() {
    List<Job> jobs = List.of(beginTrial(), beginTrial(), beginTrial());
    jobs.subList(1, 3).forEach(job -> lanes.end(job, List.of(), 0, true));

    spendMinuteWith(0.3);
    assertEquals(3, lanes.up());

    spendMinuteWith(1);
    assertEquals(1, lanes.up());
  }

  @Test
  void a_cluster_stays_while_its_partner_is_slow_to_start() {
    Job first = beginTrial();
    var _ = begin(new Task.Start());
    lanes.end(first, List.of(), 0, true);

    spendMinuteWith(1);

    assertEquals(2, lanes.up());
  }

  @Test
  void idle_clusters_are_given_up_once_only_a_confirmation_runs() {
    Job first = beginTrial();
    Job second = beginTrial();
    Task control = new Task.Control(List.of(1), Task.Script.withoutFaults(0, 0, false));
    var _ =
        lanes.begin(
            new Lanes.Work(control, Share.FINDINGS, 0, Lanes.Age.NEW, Optional.empty(), false),
            false);

    lanes.end(first, List.of(), 0, true);
    lanes.dropIdleBesideConfirmations();
    assertEquals(3, lanes.up());

    lanes.end(second, List.of(), 0, true);
    lanes.dropIdleBesideConfirmations();
    assertEquals(1, lanes.up());
  }
}
