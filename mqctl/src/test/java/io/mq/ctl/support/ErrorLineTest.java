package io.mq.ctl.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The last words of programs in the common runtimes. */
class ErrorLineTest {

  private static String cause(String output) {
    return ErrorLine.of(output.lines().toList()).orElseThrow();
  }

  private static final String NODE =
      """
      listening on 8080
      node:events:502
            throw er; // Unhandled 'error' event
            ^
      error: terminating connection due to administrator command
          at Parser.parseErrorMessage (/app/parser.js:283:98)
      Emitted 'error' event on BoundPool instance at:
          at Client.idleListener (/app/index.js:57:10) {
      """
          + "  severity: 'FATAL',\n".repeat(200)
          + "}\nNode.js v20.20.2\nnpm error Lifecycle script `start` failed with error:\n";

  @Test
  void node_prints_its_error_before_hundreds_of_fields_and_its_version() {
    assertEquals("error: terminating connection due to administrator command", cause(NODE));
  }

  @Test
  void python_ends_its_last_traceback_with_the_error_and_may_add_a_link() {
    assertEquals(
        "db.OperationalError: server closed the connection",
        cause(
            """
            Traceback (most recent call last):
              File "db.py", line 3, in run
            OSError: first
            During handling of the above exception, another exception occurred:
            Traceback (most recent call last):
              File "app.py", line 9, in main
                raise OperationalError(e)
            db.OperationalError: server closed the connection
            (Background on this error at: https://example.org/e/20)
            """));
  }

  @Test
  void the_jvm_prints_the_root_cause_last() {
    assertEquals(
        "Caused by: java.net.ConnectException: Connection refused",
        cause(
            """
            Exception in thread "main" java.lang.IllegalStateException: cannot start
            \tat shop.Main.main(Main.java:9)
            Caused by: java.net.ConnectException: Connection refused
            \tat java.base/sun.nio.ch.Net.connect0(Native Method)
            \t... 12 more
            12:00:01 ERROR Exiting JVM with code 1
            """));
  }

  @Test
  void go_ruby_and_rust_print_their_errors_first() {
    assertEquals(
        "panic: dial tcp: connection refused",
        cause(
            "panic: dial tcp: connection refused\ngoroutine 1 [running]:\n"
                + "errors.Wrap(0x1)\n\t/app/errors.go:9 +0x1d\n".repeat(50)
                + "exit status 2"));
    assertEquals(
        "app.rb:3:in 'Db#get': no route (Db::Lost)",
        cause("app.rb:3:in 'Db#get': no route (Db::Lost)\n\tfrom error.rb:9:in '<main>'"));
    assertEquals(
        "called `Result::unwrap()` on an `Err` value: Closed",
        cause(
            """
            thread 'main' panicked at src/main.rs:4:37:
            called `Result::unwrap()` on an `Err` value: Closed
            note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace
            """));
  }

  @Test
  void an_error_that_was_handled_yields_to_what_came_after_it() {
    String handled = "Error: retrying\n    at connect (/app/db.js:3:1)\n";

    assertEquals("FATAL giving up", cause(handled + "FATAL giving up\nbye"));
    assertEquals("bye", cause(handled + "served a request\n".repeat(40) + "bye"));
  }

  @Test
  void an_excerpt_has_the_cause_and_the_end() {
    List<String> lines = ErrorLine.around(NODE.lines().toList(), 15);

    assertEquals(15, lines.size());
    assertTrue(lines.contains(cause(NODE)) && lines.contains("Node.js v20.20.2"), lines.toString());
  }
}
