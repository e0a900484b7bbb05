package io.mq.ctl.chaos.drive.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.events.LogEvents;
import io.mq.ctl.chaos.store.EvidenceFile;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogWatchTest {

  @TempDir Path folder;
  private final UsualErrors usual = new UsualErrors();

  private void log(String text) throws IOException {
    Files.writeString(
        folder.resolve("log"), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /** Returns the errors of a trial in which the service logs some text before and after a fault. */
  private List<String> trial(boolean isFirst, String before, String after) throws IOException {
    RunFolder run = new RunFolder(Files.createTempDirectory(folder, "run"));
    AtomicInteger faults = new AtomicInteger();
    try (EvidenceLog evidence = new EvidenceLog(run);
        LogWatch watch =
            new LogWatch(
                Map.of(new NodeId(1), new NodeLog(folder.resolve("log"))),
                usual,
                isFirst,
                () -> new LogWatch.Faults(faults.get(), Set.of()),
                "shop/Mailer.java"::equals,
                RunClock.startNow(),
                evidence)) {
      log(before);
      watch.poll();
      faults.set(1);
      log(after);
    }
    return EvidenceFile.read(run).all(LogEvents.NewError.class).stream()
        .map(it -> (it.count() + " " + it.line() + " " + it.place()).strip())
        .toList();
  }

  @Test
  void only_new_errors_count_and_their_repeats_are_folded() throws IOException {
    String after =
        """
        ValueError: order 2 is invalid
        "GET /errors HTTP/1.1" 200
        ERROR GET /health 503
        Traceback (most recent call last):
          File "/app/shop.py", line 7, in pay
            raise TimeoutError()
          File "/usr/lib/python3/socket.py", line 9, in read
        TimeoutError: order 3
        TimeoutError: order 4
        """;

    assertEquals(
        List.of("2 TimeoutError: order 3 File \"/app/shop.py\", line 7, in pay"),
        trial(true, "ValueError: order 1 is invalid\n", after));
  }

  @Test
  void the_error_of_an_earlier_trial_is_neither_quoted_nor_taken_for_usual() throws IOException {
    String error = "cannot connect\n";

    assertEquals(List.of("1 cannot connect"), trial(true, "", error));
    assertEquals(List.of(), trial(false, error, ""));
    assertEquals(List.of("1 cannot connect"), trial(false, "", error));
  }

  @Test
  void the_place_of_an_exception_is_in_the_users_code_even_if_only_its_cause_has_that()
      throws IOException {
    String after =
        """
        org.jobs.SchedulerException: listener failed
        \tat org.jobs.Scheduler.notify(Scheduler.java:20)
        Caused by: java.lang.IllegalStateException: closed
        \tat org.pool.Pool.get(Pool.java:7)
        \tat shop.Mailer.record(Mailer.java:48)
        """;

    assertEquals(
        "1 org.jobs.SchedulerException: listener failed at shop.Mailer.record(Mailer.java:48)",
        trial(true, "", after).getFirst());
  }
}
