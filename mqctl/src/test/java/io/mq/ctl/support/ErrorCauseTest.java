package io.mq.ctl.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The last words of programs in the common runtimes. */
class ErrorCauseTest {

  private static String cause(String output) {
    return ErrorCause.ofExit(output.lines().toList()).orElseThrow().message();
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
  void a_check_in_the_tap_of_node_is_known_by_both_values() {
    assertEquals(
        "Expected values to be strictly equal: 0 !== 7 [in t.js]",
        ofCheck(
            """
            not ok 1 - rows
              ---
              failureType: 'testCodeFailure'
              error: |-
                Expected values to be strictly equal:

                0 !== 7

              code: 'ERR_ASSERTION'
              expected: 7
              actual: 0
              stack: |-
                TestContext.<anonymous> (/shop/t.js:1:66)
              ...
            # fail 1
            """));
  }

  @Test
  void a_test_file_of_node_that_dies_is_known_by_its_exception() {
    assertEquals(
        "SyntaxError: Unexpected end of JSON input [in t.js:load]",
        ofCheck(
            """
            # SyntaxError: Unexpected end of JSON input
            #     at load (/shop/t.js:1:43)
            # Node.js v20.20.2
            # Subtest: /shop/t.js
            not ok 1 - /shop/t.js
              ---
              exitCode: 1
              error: 'test failed'
              ...
            # fail 1
            """));
  }

  @Test
  void an_exception_in_a_group_of_python_has_its_own_frame() {
    assertEquals(
        "| KeyError: 'k' [in app.py:work]",
        ofCheck(
            """
              + Exception Group Traceback (most recent call last):
              |   File "/shop/app.py", line 4, in main
              | ExceptionGroup: unhandled errors in a TaskGroup (1 sub-exception)
              +-+---------------- 1 ----------------
                | Traceback (most recent call last):
                |   File "/shop/app.py", line 2, in work
                | KeyError: 'k'
                +------------------------------------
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

  private static String ofCheck(String output) {
    return ErrorCause.ofCheck(output.lines().toList()).orElseThrow().identity();
  }

  @Test
  void what_a_runtime_prints_after_an_exception_is_not_the_reason_of_a_check() {
    assertEquals(
        "SyntaxError: Unexpected end of JSON input [in check.js:load]",
        ofCheck(
            """
            SyntaxError: Unexpected end of JSON input
                at JSON.parse (<anonymous>)
                at load (/shop/check.js:1:30)
                at node:internal/main/run_main_module:28:49

            Node.js v20.20.2
            """));
    assertEquals(
        "assertion `left == right` failed: entries lost left: 1 right: 2 [in main.rs]",
        ofCheck(
            """
            thread 'main' (32326) panicked at src/main.rs:1:21:
            assertion `left == right` failed: entries lost
              left: 1
             right: 2
            note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace
            """));
    assertEquals(
        "panic: runtime error: invalid memory address [in g.go:get]",
        ofCheck(
            """
            panic: runtime error: invalid memory address
            [signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x47a790]

            goroutine 1 [running]:
            main.(*T).get(...)
            \t/shop/g.go:3
            main.main()
            \t/shop/g.go:4 +0x10
            exit status 2
            """));
    assertEquals(
        "Exception in thread \"main\" java.io.EOFException [in Check.java:load]",
        ofCheck(
            """
            Exception in thread "main" java.io.EOFException
            \tat java.base/java.io.DataInputStream.readInt(DataInputStream.java:385)
            \tat shop.Check.load(Check.java:9)
            """));
    assertEquals(
        "check: c.c:2: main: Assertion `n==1' failed.",
        ofCheck("check: c.c:2: main: Assertion `n==1' failed.\nAborted (core dumped)"));
  }

  @Test
  void a_second_failed_test_makes_another_cause() {
    String output =
        """
        test_p.py:2: in load
        E           ValueError: no entries
        /usr/lib/python3.11/json/decoder.py:355: ValueError
        FAILED test_p.py::test_b - ValueError: no entries
        %d failed in 0.72s
        """;

    assertEquals(
        "FAILED test_p.py::test_b - ValueError: no entries [in test_p.py:load]",
        ofCheck(output.formatted(1)));
    assertTrue(ofCheck(output.formatted(2)).endsWith(", one of 2 failures]"));
  }

  @Test
  void two_deep_comparisons_differ_by_the_lines_of_their_diffs() {
    assertEquals(
        "AssertionError [ERR_ASSERTION]: Expected values to be equal: +   a: 1 -   a: 2 [in b.js]",
        ofCheck(
            """
            AssertionError [ERR_ASSERTION]: Expected values to be equal:
            + actual - expected

              {
            +   a: 1
            -   a: 2
              }
                at Object.<anonymous> (/shop/b.js:1:19) {
              operator: 'deepStrictEqual'
            }

            Node.js v20.20.2
            """));
  }

  @Test
  void a_bare_assert_is_known_by_its_source_wherever_an_edit_moves_it() {
    String output =
        """
        Traceback (most recent call last):
          File "/shop/check.py", line %d, in <module>
            assert orders
        AssertionError
        """;

    assertEquals("AssertionError [in check.py, assert orders]", ofCheck(output.formatted(3)));
    assertEquals(ofCheck(output.formatted(3)), ofCheck(output.formatted(40)));
  }

  @Test
  void a_check_that_prints_its_reason_last_keeps_it() {
    assertEquals("at least 2 orders are lost", ofCheck("0 errors\nat least 2 orders are lost\n"));
    assertEquals(
        "check failed [after Error: closed in db.js:open]",
        ofCheck("Error: closed\n    at open (/app/db.js:3:1)\ncheck failed"));
  }

  @Test
  void an_error_that_a_test_may_have_handled_does_not_hide_its_last_words() {
    assertEquals(
        "0 errors so far [before the balance is wrong]",
        ErrorCause.ofTest(List.of("0 errors so far", "the balance is wrong"))
            .orElseThrow()
            .identity());
  }

  @Test
  void a_server_that_dies_in_silence_is_not_explained_by_its_greeting() {
    assertTrue(ErrorCause.ofExit(List.of("shop 1.2", "Listening on port 8080")).isEmpty());
  }

  @Test
  void an_excerpt_has_the_cause_and_the_end() {
    List<String> lines = ErrorCause.around(NODE.lines().toList(), 15);

    assertEquals(15, lines.size());
    assertTrue(lines.contains(cause(NODE)) && lines.contains("Node.js v20.20.2"), lines.toString());
  }
}
