package io.mq.ctl.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.run.RunResult;
import io.mq.ctl.chaos.events.Cued.FaultBegun;
import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.search.drive.Reading;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Move;
import io.mq.ctl.search.model.NodeError;
import io.mq.ctl.search.model.Outcome;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.search.shops.Shop;
import io.mq.ctl.search.shops.ShopTrial;
import io.mq.ctl.search.shops.ShopTrial.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadingTest {
  @TempDir Path folder;

  @Test
  void a_wait_for_lost_work_is_no_part_of_the_time_to_come_back() throws IOException {
    Outcome outcome = readKill().result(false, List.of(), List.of()).outcome();

    assertEquals("After n2 was killed, the system was back in 1 s.", outcome.quote().headline());
  }

  @Test
  void an_error_of_a_trial_is_not_without_fault_although_it_precedes_the_record_of_the_fault()
      throws IOException {
    Reading reading = readKill();
    RunFolder run = new RunFolder(folder);
    Files.writeString(Files.createDirectories(run.logs()).resolve("n1.log"), "ERROR no peer\n");
    Files.writeString(run.logTimes(), "n1\t14\t0\n");

    List<NodeError> errors = reading.result(false, List.of(), List.of()).observed().errors();

    assertEquals(List.of(false), errors.stream().map(NodeError::cameWithoutFault).toList());
  }

  private Reading readKill() throws IOException {
    Shop.Suite suite =
        new Shop.Suite(Shop.Check.POLLS, 2_000, false, false, false, false, false, false, 200);
    Shop shop = new Shop(Shop.Bug.NONE, false, Shop.Trouble.ANSWERS_502, 0, true, suite);
    Move kill = Move.after(0, Outage.KILL, Shop.FRONT, 3_000);
    FaultBegun begun = new FaultBegun(0, 0, 0, "kill", List.of(Shop.FRONT), "", Optional.empty());
    RunResult run =
        new ShopTrial(
                shop,
                Shop.Looks.draw(new SplittableRandom(1)),
                Map.of(TestsWorkload.BACK_WITHIN, "60s"),
                new HashMap<>())
            .suffer(new Fault(Shop.FRONT, kill.outage(), 0, kill.forMillis()))
            .runAgainAfter(60_000)
            .judge(folder, List.of(begun), List.of());
    Layout layout =
        new Model("shop", 200).service("payments", 1, false).service("shop", 1, false).layout();
    Task.Script script = new Task.Script(List.of(kill), 0, 0, Optional.empty(), 0, false, false);

    return new Reading(run, layout, script, Optional.empty(), 0, Stories.quoter(layout));
  }
}
