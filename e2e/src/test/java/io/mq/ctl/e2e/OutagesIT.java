package io.mq.ctl.e2e;

import static io.mq.ctl.e2e.CrashIT.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.judge.Symptom;
import io.mq.ctl.chaos.words.VerdictText;
import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The outages that test how a service treats its connections, on a shop with one bug at a time. */
@EnabledOnOs(OS.LINUX)
@Timeout(600)
@Execution(ExecutionMode.CONCURRENT) // They mostly wait for their limits.
class OutagesIT {

  /** Counts the charges of each order, and says hello to those who only listen. */
  private static final String BANK =
      """
      import collections, http.server, socket, threading
      charges, listeners, news = collections.Counter(), [], socket.create_server(("", 7001))
      def greet():
          while True:
              listeners.append(news.accept()[0])
      class Bank(http.server.BaseHTTPRequestHandler):
          def do_GET(self):
              charges[self.path] += self.command == "POST"
              self.send_response(200 if listeners else 503)
              self.send_header("Charges", charges[self.path])
              self.end_headers()
          do_POST = do_GET
      threading.Thread(target=greet, daemon=True).start()
      http.server.ThreadingHTTPServer((socket.gethostname(), 7000), Bank).serve_forever()
      """;

  private static final String SHOP =
      """
      import http.server, os, socket, sys, threading, time, urllib.request
      bug = sys.argv[1]
      bank = socket.gethostbyname("bank") if bug == "keeps-address" else "bank"
      def listen():
          first = True
          while True:
              try:
                  began, link = time.time(), None
                  with socket.create_connection((bank, 7001), 1) as link:
                      first = False
                      link.settimeout(None)
                      if bug != "never-pings":
                          while True:
                              link.send(b".")
                              time.sleep(0.2)
                      link.recv(1)
              except OSError:
                  if not link and time.time() - began > 0.9 and bug == "hates-silence":
                      return
                  if first and bug == "tries-once":
                      print("Error: no bank at the start", flush=True)
                      os._exit(1)
                  time.sleep(0.1)
      pool = threading.Lock()
      # With a timeout, a busy machine could cause the second charge without any fault.
      timeout = None if bug in ("waits", "charges-twice") else 1
      class Shop(http.server.BaseHTTPRequestHandler):
          def do_GET(self):
              print("ValueError: on purpose", flush=True)
              self.send_error(500)
          def do_POST(self):
              status = 502
              for _ in range(2 if bug == "charges-twice" else 1):
                  if not pool.acquire(timeout=1):
                      break
                  try:
                      urllib.request.urlopen(f"http://{bank}:7000{self.path}", b"", timeout)
                      pool.release()
                      status = 200
                      break
                  except OSError as error:
                      print("cannot charge", self.path, repr(error), flush=True)
                      if bug != "leaks" or getattr(error, "code", 0) != 429:
                          pool.release()
              self.send_response(status)
              self.end_headers()
      threading.Thread(target=listen, daemon=True).start()
      http.server.ThreadingHTTPServer(("", 7000), Shop).serve_forever()
      """;

  /**
   * It also asks for an error. It sleeps because mqctl repeats it at once, which would keep a core
   * busy.
   */
  private static final String TEST =
      """
      set -e
      sleep 0.2
      curl -sS -m 5 -o /dev/null http://shop:7000/error-page
      order=$(date +%s%N)
      curl -fsS -m 5 -X POST http://shop:7000/orders/$order
      charges=$(curl -fsS -m 5 -D - http://bank:7000/orders/$order)
      case $charges in *"Charges: 1"*) ;; *) echo "expected 1 charge"; exit 1 ;; esac
      """;

  private static final String BRIEFLY = ", for: 300ms";

  @TempDir Path folder;
  private Tool mqctl;

  @BeforeEach
  void open() throws Exception {
    Stream.of("python3", "curl").forEach(RequiredProgram::find);
    Files.writeString(folder.resolve("bank.py"), BANK);
    Files.writeString(folder.resolve("shop.py"), SHOP);
    Files.writeString(folder.resolve("test.sh"), TEST);
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    if (mqctl != null) {
      mqctl.close();
    }
  }

  private Ended chaos(String bug, String... words) throws Exception {
    Files.writeString(
        folder.resolve("cluster.yaml"),
        """
        nodes: 2
        sandbox: true
        keeps_data: true
        one_by_one: true
        port: 7000
        ready: "{port}"
        command: python3 -I {folder}/shop.py %s
        per_node: {n1: {names: [bank], command: "python3 -I {folder}/bank.py"}, n2: {names: [shop]}}
        """
            .formatted(bug));
    String rest =
        "-f %s --runs %s -- sh %s"
            .formatted(folder.resolve("cluster.yaml"), runs(), folder.resolve("test.sh"));
    return mqctl.run(
        "",
        Stream.of(new String[] {"chaos"}, words, rest.split(" "))
            .flatMap(Stream::of)
            .toArray(String[]::new));
  }

  private Ended survive(String bug, String fault) throws Exception {
    Path schedule = Schedules.of(folder, "nodes: n1, " + fault);
    // The run ends when the shop is back, so its limit can be long enough for a busy machine.
    return chaos(bug, "run", "--schedule=" + schedule, "--back-within=60s");
  }

  private void assertComesBack(String bug, String fault) throws Exception {
    LiveRun.ok(survive(bug, fault), runs());
  }

  /**
   * Expects that the limit expires. It begins only when the bank is up again, so nothing has to
   * start within it. The two failed tests outlast a status that was read before the fault.
   */
  private LiveRun assertNotBack(String bug, String fault) throws Exception {
    Path schedule = Schedules.until("up(n1) and failed >= 2", folder, "nodes: n1, " + fault);
    Ended run = chaos(bug, "run", "--schedule=" + schedule, "--back-within=4s");
    return LiveRun.violation(run, runs(), Symptom.Kind.NOT_BACK, Symptom.Kind.KEEPS_FAILING);
  }

  private LiveRun assertStaysBroken(String bug, String fault) throws Exception {
    return assertStaysBroken(bug, fault, BRIEFLY);
  }

  private LiveRun assertStaysBroken(String bug, String fault, String end) throws Exception {
    return assertNotBack(bug, "kind: " + fault + end).hasEffective(1, fault);
  }

  private Path runs() {
    return folder.resolve("runs");
  }

  @Test
  void a_sound_service_comes_back_from_them_all() throws Exception {
    Ended run =
        chaos(
            "none",
            "search",
            "--only=vanish,new-address,late-start,long-stop,long-cut,long-reset,reboot,hang,late-boot,reschedule,overloaded,maintenance,warming-up",
            "--skip=shop,points",
            "--for=1s",
            "--long=2s",
            "--back-within=60s",
            "--jobs=1",
            "-v");

    assertSays(0, "a long one 2s.*OK The system came back from all 13 faults", run);
  }

  @Test
  void a_service_that_only_listens_misses_a_vanishing_and_a_power_loss() throws Exception {
    assertStaysBroken("never-pings", "vanish").isRecordedAs("missed-vanishing");
    assertStaysBroken("never-pings", "power-loss").isRecordedAs("missed-power-loss");
    assertComesBack("never-pings", "kind: power-loss, tells: all" + BRIEFLY);
  }

  @Test
  void a_test_that_hangs_convicts_the_system_only_if_it_is_still_asking() throws Exception {
    String ask = "curl -sS -m 5 http://bank:7000/";
    Path schedule = Schedules.of(folder, "kind: kill, nodes: n1, before: reply GET" + BRIEFLY);
    String[] run = {"run", "--schedule=" + schedule, "--back-within=30s", "--test-timeout=12s"};

    Files.writeString(folder.resolve("test.sh"), ask + " || sleep 600");
    assertSays(5, "UNDECIDED .*had long had no connection to any node", chaos("none", run));

    Files.writeString(
        folder.resolve("test.sh"), ask + " || while :; do " + ask + "; sleep 0.2; done");
    LiveRun.violation(chaos("none", run), runs(), Symptom.Kind.HANG)
        .isRecordedAs("test-hangs-asking");
  }

  @Test
  void a_service_that_looks_a_name_up_once_loses_its_dependency() throws Exception {
    assertStaysBroken("keeps-address", "new-address").isRecordedAs("stale-address");
  }

  @Test
  void a_service_is_only_late_if_a_reset_of_its_dead_connection_brings_it_back() throws Exception {
    String failover = "kind: failover, tells: clients" + BRIEFLY;

    LiveRun late =
        assertNotBack("none", failover)
            .hasSeen(Course.BackAfterReset.class, it -> it.nodes().equals(List.of("n2")));
    assertTrue(
        new VerdictText(late.verdict()).reason().contains(" only waits for Linux "),
        late.toString());

    // The first has an idle connection. The second resends, but does not get over the reset.
    for (String bug : List.of("never-pings", "keeps-address")) {
      LiveRun broken = assertNotBack(bug, failover);
      assertEquals(List.of(), broken.verdict().facts().evidence().all(Course.BackAfterReset.class));
    }
  }

  @Test
  void a_reboot_a_hang_and_an_error_status_each_show_a_bug_that_a_kill_misses() throws Exception {
    // The shop's listener takes a second to give up, and so does each test that fails.
    assertStaysBroken("hates-silence", "reboot", ", until: failed >= 4, for: 2m");
    assertStaysBroken("waits", "hang", ", until: failed >= 1, for: 2m");
    assertStaysBroken("leaks", "overloaded", ", until: failed >= 2, for: 2m");
  }

  @Test
  void an_error_status_does_not_apply_to_another_protocol() throws Exception {

    Files.writeString(folder.resolve("test.sh"), "sleep 0.2; curl -sS -m 5 http://shop:7000/");

    assertSays(
        5,
        "UNDECIDED [^\n]*does not apply",
        survive("none", "kind: overloaded, until: acknowledged >= 5, for: 2m"));
  }

  @Test
  void a_kill_before_a_reply_closes_the_connection_as_a_real_one_does() throws Exception {
    assertComesBack("waits", "kind: kill, before: reply POST" + BRIEFLY);

    String log = Files.readString(runs().resolve("latest/logs/n2.log"));
    assertTrue(log.contains("closed connection without response"), log);
  }

  @Test
  void tests_that_never_pass_are_quoted_and_not_the_fault_that_waits_for_them() throws Exception {
    Files.writeString(folder.resolve("test.sh"), "sleep 0.5; echo 'Error: no plugin'; exit 1");

    Path schedule = Schedules.of(folder, "nodes: n1, kind: kill, before: reply POST" + BRIEFLY);

    Ended run = chaos("none", "run", "--schedule=" + schedule, "--back-within=5s");

    assertSays(5, "UNDECIDED (?![^\n]*never began).*no plugin", run);
  }

  @Test
  void a_service_that_connects_only_once_exits_when_it_starts_first() throws Exception {
    assertSays(
        4,
        "stopped at its first violation.*or without --fail-fast.*VIOLATION After bank was down"
            + " while [^\\v]* shop exited with 1 [^\\v]*no bank at the start.*Verdict: VIOLATION",
        chaos("tries-once", "search", "--only=bank:late-start", "--fail-fast"));
    String page = Files.readString(folder.resolve("runs/latest/report.html"));
    assertTrue(
        page.matches("(?s).*VIOLATION</b>.*<table>.*href=\"[^\"]*repeat[^\"]*/report.html.*"),
        page);
  }

  @Test
  void a_wrong_answer_is_found_although_the_test_also_fails_in_each_outage() throws Exception {
    Ended run =
        chaos(
            "charges-twice",
            "search",
            "--only=reset before reply POST /orders on 7000 to n*",
            "--confirm=1",
            "--time=5m");

    assertSays(4, "VIOLATION (?=[^\n]*bank had one connection reset)[^\n]*expected 1 charge", run);
  }
}
