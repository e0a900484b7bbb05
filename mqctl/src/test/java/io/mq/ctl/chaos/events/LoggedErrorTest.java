package io.mq.ctl.chaos.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LoggedErrorTest {
  private static List<List<String>> errors(String log) {
    return LoggedError.all(
            log.lines().map(it -> new TimedLine(0, "n1", LogLine.printable(it))).toList())
        .stream()
        .map(it -> it.shrunk("org/shop/Cart.java"::equals))
        .toList();
  }

  @Test
  void a_trace_of_the_jvm_shrinks_to_its_message_its_root_cause_and_a_frame_of_the_user() {
    assertEquals(
        List.of(
            List.of(
                "[main] ERROR Updater - stopping",
                "org.lib.LogException: cannot apply",
                "Caused by: java.lang.IllegalStateException: 7 < 9",
                "at org.shop.Cart.lambda$add$0(Cart.java:61)")),
        errors(
            """
            [main] WARN Appender - failed to reach n2
            java.net.ConnectException: refused
            \tat org.lib.Link.open(Link.java:1)
            Caused by: java.io.IOException: no route
            [main] INFO Election - error count is 0
            [main] ERROR Updater - stopping
            org.lib.LogException: cannot apply
            \tat org.lib.Cart.run(Cart.java:2)
            Caused by: java.lang.RuntimeException: wrapped
            \tat java.base/java.lang.Thread.run(Thread.java:3)
            Caused by: java.lang.IllegalStateException: 7 < 9
            \tat org.shop.Cart.lambda$add$0(Cart.java:61)
            \t... 15 more
            """));
  }

  @Test
  void python_prints_its_root_cause_first_and_its_innermost_frame_last() {
    assertEquals(
        List.of(
            List.of(
                "raft.Corrupt: no entry",
                "Caused by: KeyError: 7",
                "File \"/app/raft.py\", line 9, in apply")),
        errors(
            """
            Traceback (most recent call last):
              File "/app/raft.py", line 7, in apply
                log[7]
            KeyError: 7

            During handling of the above exception, another exception occurred:

            Traceback (most recent call last):
              File "/app/main.py", line 1, in <module>
              File "/app/raft.py", line 9, in apply
              File "/usr/lib/python3.11/json/decoder.py", line 2, in decode
            raft.Corrupt: no entry
            listening again
            """));
  }

  @Test
  void the_traces_of_go_and_node_lose_the_frames_of_their_libraries() {
    assertEquals(
        List.of(
            List.of("panic: no snapshot", "/src/main.go:28 +0x1d"),
            List.of("TypeError: db is null", "at save (/app/shop.js:4:2)")),
        errors(
            """
            {"level":"warn","msg":"dial failed"}
            panic: no snapshot

            goroutine 1 [running]:
            log.Panic(0x1)
            \t/usr/local/go/src/log/log.go:4 +0x2
            main.(*Node).load(0xc0)
            \t/src/main.go:28 +0x1d
            TypeError: db is null
                at query (/app/node_modules/pg/index.js:1:1)
                at save (/app/shop.js:4:2)

            Node.js v20.0.0
            """));
  }

  @Test
  void an_anonymous_function_of_node_is_the_code_of_the_user() {
    assertEquals(
        List.of(
            List.of(
                "TypeError: fetch failed", "at async Server.<anonymous> (/shop/app.js:2:61) {")),
        errors(
            """
            TypeError: fetch failed
                at node:internal/deps/undici/undici:14976:13
                at new Promise (<anonymous>)
                at async Server.<anonymous> (/shop/app.js:2:61) {
            """));
  }

  @Test
  void requests_that_succeed_meanwhile_change_no_error_wherever_their_lines_fall() {
    String log =
        """
        Traceback (most recent call last):
          File "/app/shop.py", line 7, in charge
            total = prices[item]
        KeyError: 'tea'
        ERROR GET /cart 200 had no body
        java.lang.IllegalStateException: GET /stock HTTP/1.1 200 came twice
        \tat org.shop.Cart.add(Cart.java:61)
        10.0.0.3 - - "GET /pay HTTP/1.1" 500 Internal Server Error
        """;
    List<String> successes =
        List.of(
            "10.77.0.254 - - [09/Jan/2027 10:00:00] \"GET /orders/7 HTTP/1.1\" 200 -",
            "INFO:     10.77.0.254:4711 - \"POST /orders HTTP/1.1\" 201 Created",
            "GET /orders 304 1.2 ms - -",
            "10.0.0.3 - - \"GET / HTTP/1.1\" 200 12 \"http://shop/?last=TypeError\" \"curl\"");
    Random random = new Random(Long.getLong("seed", 1));

    assertEquals(3, errors(log).size());
    for (int round = 0; round < 200; round++) {
      List<String> lines = new ArrayList<>(log.lines().toList());
      for (int left = 1 + random.nextInt(3); left > 0; left--) {
        lines.add(
            random.nextInt(lines.size() + 1), successes.get(random.nextInt(successes.size())));
      }
      String mixed = String.join("\n", lines);
      assertEquals(errors(log), errors(mixed), mixed);
    }
  }
}
