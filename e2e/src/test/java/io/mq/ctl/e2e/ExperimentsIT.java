package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The experiments that tell lost work from late work, and a broken system from tests that block
 * themselves. They mostly wait, and so run side by side. No other class may run beside them,
 * because the searches of one JVM share their store of images.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class ExperimentsIT {

  /** Its first order after a restart is shipped once it has been asked for so often. */
  static final String SHOP =
      """
      import http.server, os, sys
      delays, orders = [int(sys.argv[2])] * os.path.exists("started"), {}
      open("started", "w").close()
      class Shop(http.server.BaseHTTPRequestHandler):
          def say(self, status, body=b"ok"):
              self.wfile.write(b"HTTP/1.0 %d \\r\\n\\r\\n%s" % (status, body))
          def do_POST(self):
              orders[self.path] = delays.pop() if delays else 0
              self.say(200)
          def do_GET(self):
              orders[self.path] = left = orders.get(self.path, 0) - 1
              self.say(200 if self.headers["Authorization"] else 401, b"shipped" if left < 0 else b"waiting")
          def do_PUT(self):
              self.say(409 if os.path.exists("alice") else open("alice", "w").close() or 200)
          def do_DELETE(self):
              self.say(503 if delays and delays.pop() else os.remove("alice") or 200)
      http.server.ThreadingHTTPServer(("" if sys.argv[3] == "true" else "127.0.0.1", int(sys.argv[1])), Shop).serve_forever()
      """;

  static final String POLLS =
      """
      set -e
      url=$MQ_N1_URL/orders/$(date +%s%N)
      curl -fsS -X POST $url
      for attempt in 1 2 3; do
        answer=$(curl -fsS -H "Authorization: sesame" $url)
        [ $answer != shipped ] || exit 0
      done
      echo "not shipped"; exit 1
      """;

  @TempDir Path folder;

  private String search(int delay, boolean hasSandbox, String test) throws Exception {
    return search(folder, SHOP, List.of("--only=n1:kill"), delay, hasSandbox, test);
  }

  static String search(
      Path folder, String shop, List<String> selection, int delay, boolean hasSandbox, String test)
      throws Exception {
    RequiredProgram.find("python3");
    RequiredProgram.find("curl");
    Files.writeString(folder.resolve("shop.py"), shop);
    Files.writeString(folder.resolve("test.sh"), test);
    Files.writeString(
        folder.resolve("cluster.yaml"),
        "{nodes: 1, sandbox: %s, keeps_data: true, ready: '{port}', command: 'python3 -I {folder}/shop.py {port} %d %1$s'}"
            .formatted(hasSandbox, delay));
    try (Tool mqctl = new Tool()) {
      String command =
          "chaos search -f %1$s/cluster.yaml --runs %1$s/runs --for 1s --back-within 15s --confirm 1 --jobs 1"
              .formatted(folder);
      List<String> words = new ArrayList<>(List.of(command.split(" ")));
      words.addAll(selection);
      words.addAll(List.of("--", "sh", folder.resolve("test.sh").toString()));
      String result = mqctl.run("", words.toArray(String[]::new)).out();
      assertEquals("", mqctl.shell(folder, "grep -rl sesame runs; test $? != 2").done());
      return result;
    }
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void work_that_is_never_done_is_lost_and_the_token_that_showed_it_is_in_no_file()
      throws Exception {
    String result = search(1_000, true, POLLS);

    assertTrue(result.contains("kill    LOSES WORK\n"), result);
    assertTrue(result.endsWith("Verdict: VIOLATION (1 confirmed)\n"), result);
  }

  @Test
  @Execution(ExecutionMode.CONCURRENT)
  void work_that_is_only_late_is_ok() throws Exception {
    String result = search(4, true, POLLS);

    assertTrue(result.contains("Checked: recovery and lost work."), result);
    assertTrue(
        result.contains("Not checked: wrong answers, because no fault was tried at a"), result);
  }

  @ParameterizedTest
  @Execution(ExecutionMode.CONCURRENT)
  @ValueSource(booleans = {true, false})
  void tests_that_miss_their_clean_up_do_not_convict_the_system(boolean hasSandbox)
      throws Exception {
    String result =
        search(
            1,
            hasSandbox,
            "curl -fsS -X PUT $MQ_N1_URL/alice && curl -fsS -X DELETE $MQ_N1_URL/alice");

    assertTrue(result.contains("UNDECIDED The tests block themselves"), result);
  }
}
