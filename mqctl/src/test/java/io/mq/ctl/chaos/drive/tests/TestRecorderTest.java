package io.mq.ctl.chaos.drive.tests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.judge.tests.Detail;
import io.mq.ctl.chaos.judge.tests.TestResult;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import java.util.List;
import org.junit.jupiter.api.Test;

class TestRecorderTest {

  @Test
  void a_test_that_fails_silently_leaves_its_exit_code_in_the_evidence() {
    TestRecorder recorder = TestRecorder.discarding();
    TestRecorder.Begun passing = recorder.begin("c1", "test", Phase.BEFORE);
    recorder.end(passing, new TestResult(TestEnd.PASSED, new Detail.Exited(0), List.of()));
    TestRecorder.Begun failing = recorder.begin("c1", "test", Phase.AFTER);
    recorder.end(failing, new TestResult(TestEnd.FAILED, new Detail.Exited(3), List.of()));

    assertEquals(1, recorder.quotes().size());
    Course.TestExit exit = (Course.TestExit) recorder.quotes().getFirst();
    assertEquals(failing.op(), exit.op());
    assertEquals(3, exit.code());
  }
}
