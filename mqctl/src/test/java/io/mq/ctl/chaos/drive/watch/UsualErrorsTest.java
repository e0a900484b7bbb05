package io.mq.ctl.chaos.drive.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.chaos.events.LogEvents.NewError;
import io.mq.ctl.chaos.events.LogLine;
import io.mq.ctl.chaos.events.TimedLine;
import io.mq.ctl.chaos.store.EvidenceFile;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsualErrorsTest {

  @TempDir Path folder;
  private final UsualErrors usual = new UsualErrors();

  private static Stream<TimedLine> lines(long nanos, String text) {
    return text.lines().map(it -> new TimedLine(nanos, "n1", LogLine.printable(it)));
  }

  /** Returns the errors of a trial in which the service logs some text before and after a fault. */
  private List<NewError> errors(boolean isFirst, String before, String after) throws IOException {
    RunFolder run = new RunFolder(Files.createTempDirectory(folder, "run"));
    try (EvidenceLog evidence = new EvidenceLog(run)) {
      usual.record(
          List.of(Stream.concat(lines(1, before), lines(3, after)).toList()),
          List.of(new UsualErrors.Fault(2, List.of("n1"))),
          isFirst,
          "shop/Mailer.java"::equals,
          evidence);
    }
    return EvidenceFile.read(run).all(NewError.class);
  }

  private List<String> trial(boolean isFirst, String before, String after) throws IOException {
    return errors(isFirst, before, after).stream()
        .map(it -> (it.count() + " " + it.line() + " " + it.place()).strip())
        .toList();
  }

  @Test
  void neither_a_retry_nor_what_a_service_logs_at_each_start_is_new() throws IOException {
    String banner = "cannot set the limit of files\n";
    usual.addStart(new NodeId(1), new NodeLog(Files.writeString(folder.resolve("log"), banner)));

    assertEquals(List.of(), trial(true, "", banner + "ERROR cannot connect, retrying in 1 s"));
  }

  @Test
  void an_exception_that_has_ended_a_thread_is_marked() throws IOException {
    String after =
        """
        Exception in thread Thread-1 (listen):
        Traceback (most recent call last):
          File "/app/app.py", line 3, in listen
          File "/usr/lib/python3.11/socket.py", line 9, in create_connection
        ConnectionRefusedError: Connection refused
        """;

    NewError error = errors(true, "", after).getFirst();

    assertEquals(LogLine.Severity.UNCAUGHT, error.severity());
    assertEquals("ConnectionRefusedError: Connection refused", error.line());
    assertEquals("File \"/app/app.py\", line 3, in listen", error.place());
  }

  @Test
  void only_new_errors_count_and_their_repeats_are_folded() throws IOException {
    String after =
        """
        ValueError: order 2 is invalid
        ERROR GET /health 503
        "GET /errors HTTP/1.1" 200
        paying for order 3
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
