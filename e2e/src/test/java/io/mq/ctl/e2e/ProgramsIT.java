package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.mq.shared.check.QueueChecker;
import io.mq.shared.check.Verdict;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;

/**
 * Three nodes of a Python program: the same commands as for mqnode start, partition, heal and stop
 * them, and expose their bugs.
 */
@Timeout(600)
class ProgramsIT {

  private final HistoryBuilder history = new HistoryBuilder(History.Header.of("queue", 1));
  private final HistoryRecorder recorder = new HistoryRecorder(history);
  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    mqctl = new Tool();
  }

  private void startNodes() throws Exception {
    mqctl.run("cluster up -f " + Tool.naiveProgram()).done();
    // A node leads as long as the nodes before it, or the proxies to them, are still starting.
    awaitOnlyLeader("n1");
    mqctl.run("topic create t").done();
  }

  @AfterEach
  void stop() throws IOException {
    mqctl.close();
  }

  private void put(String message) throws Exception {
    long op = recorder.invoke(System.nanoTime(), "c", "enqueue", "t", message);
    mqctl.run("put t " + message).done();
    recorder.ok(System.nanoTime(), op, null, null, 201);
  }

  private String get(String node) throws Exception {
    long op = recorder.invoke(System.nanoTime(), "c", "dequeue", "t", null);
    String message = mqctl.run("get t --node " + node).done();
    recorder.ok(System.nanoTime(), op, message, node, 200);
    return message;
  }

  private void awaitRole(String node, String role) throws Exception {
    waitFor(node + " is a " + role).until(() -> status(node).contains(" " + role + " "));
  }

  private void awaitOnlyLeader(String node) throws Exception {
    waitFor(node + " is the only leader").until(() -> leaders().equals(List.of(node)));
  }

  /** The program does not wait for a slow peer, so a message may arrive after its put has ended. */
  private String awaitMessage(String node) {
    return waitFor("a message on " + node)
        .until(() -> mqctl.run("get t --node " + node), get -> get.status() == 0)
        .done();
  }

  private List<String> leaders() {
    Stream<String> rows = mqctl.run("status").out().lines();
    return rows.filter(row -> row.contains(" leader ")).map(row -> row.split(" ")[0]).toList();
  }

  private String status(String node) {
    return mqctl.run("status").out().lines().filter(l -> l.startsWith(node)).findAny().orElse("");
  }

  private static boolean isAlive(long pid) {
    return ProcessHandle.of(pid).filter(ProcessHandle::isAlive).isPresent();
  }

  private List<String> faults() {
    return mqctl.run("fault list -o tsv").done().lines().skip(1).toList();
  }

  @Test
  void a_naive_program_is_cut_in_two_healed_and_convicted() throws Exception {
    startNodes();
    final long proxies = mqctl.sidecarPid("naive");
    put("a");
    put("b");

    // The others consider n1 dead, while n1 continues to serve.
    mqctl.run("", "partition", "n1 | n2 n3").done();
    awaitRole("n2", "leader");
    assertEquals("a", get("n1"));
    assertEquals("a", get("n2"));
    assertEquals(3, faults().size());

    mqctl.run("heal").done();
    awaitRole("n2", "follower");
    mqctl.run("wait leader 1m").done();
    assertEquals(List.of(), faults());

    Verdict verdict = new QueueChecker().check(history.build().operations()).verdict();
    assertInstanceOf(Verdict.Violated.class, verdict);
    assertTrue(verdict.line().contains("DUPLICATE"), verdict.line());

    assertEquals(proxies, mqctl.sidecarPid("naive"), "it outlives each call of the tool");
    assertTrue(isAlive(proxies));
    mqctl.run("cluster down").done();
    // Whoever inherits the process may take a moment to bury it.
    waitFor("down has ended the proxies as well").until(() -> !isAlive(proxies));
  }

  @Test
  void what_one_node_says_to_another_is_cut_and_the_other_way_goes_on() throws Exception {
    startNodes();
    mqctl.run("fault add block --from n1 --to n2").done();
    // Laid at both ends, of which each would do.
    List<String> laid = faults();
    assertFalse(laid.isEmpty());
    assertTrue(
        laid.stream().allMatch(l -> l.matches(".*block (out n2|in n1)\t.*")), laid.toString());

    // n2 hears nothing of n1, answers included, and takes it for dead; n1 hears n2.
    awaitRole("n2", "leader");
    awaitRole("n1", "leader");
    mqctl.run("put t from-n1 --node n1").done();
    mqctl.run("put t from-n2 --node n2").done();
    assertEquals("from-n1", mqctl.run("get t --node n1").done());
    assertEquals("from-n2", awaitMessage("n1"));
    assertEquals("from-n2", mqctl.run("get t --node n2").done());
    assertEquals(1, mqctl.run("get t --node n2").status(), "n2 was never told of from-n1");

    mqctl.run("heal").done();
    awaitRole("n2", "follower");
    assertEquals(List.of(), faults());
    mqctl.run("put t healed --node n1").done();
    mqctl.run("kill n1").done();
    awaitRole("n2", "leader");
    assertEquals("healed", awaitMessage("n2"));
  }

  @Test
  void links_are_slow_or_lossy_until_they_are_healed_and_streams_are_not_reordered()
      throws Exception {
    startNodes();
    // Each is enough for n2 to hear from n1 too late, or not at all.
    for (String fault : List.of("delay --delay 2s", "drop --rate 100%", "link-reset --rate 100%")) {
      mqctl.run("fault add " + fault + " --from n1 --to n2").done();
      awaitRole("n2", "leader");
      mqctl.run("heal").done();
      awaitRole("n2", "follower");
    }
    for (String fault : List.of("duplicate", "reorder")) {
      Tool.Ended refused = mqctl.run("fault add " + fault + " --from n1 --to n2");
      assertEquals(1, refused.status(), refused.toString());
      assertTrue(
          refused.err().contains("block, delay, drop, link-reset and bandwidth"), refused.err());
    }
    assertEquals(List.of(), faults());
  }

  @Test
  void a_leader_is_killed_and_a_cut_ends_with_its_lease() throws Exception {
    startNodes();
    mqctl.run("kill-leader").done();
    mqctl.run("wait leader 1m").done();
    awaitOnlyLeader("n2");
    waitFor("n2 is selected").until(() -> mqctl.run("select leader").out().strip(), "n2"::equals);
    put("a");
    mqctl.run("start all").done();
    awaitRole("n2", "follower");

    awaitOnlyLeader("n1");
    // A lasting cut gives n2 all the time that it needs to take over. A short one then replaces it.
    mqctl.run("", "partition", "n1 | n2 n3").done();
    awaitRole("n2", "leader");
    List<String> lasting = faults();
    mqctl.run("", "partition", "n1 | n2 n3", "--for", "5s").done();
    for (String row : lasting) {
      String[] fields = row.split("\t");
      mqctl.run("fault clear " + fields[0] + " --id " + fields[1]).done();
    }
    awaitRole("n2", "follower");

    // Each node's fault has a lease of its own, and that of n3 began last.
    waitFor("all faults expire").until(() -> faults().isEmpty());
  }

  @Test
  @Execution(CONCURRENT)
  void the_doctor_shows_why_a_program_dies_and_does_not_blame_the_proxies() throws Exception {
    Path file = mqctl.state().resolve("dies.yaml");
    Files.writeString(
        file,
        "nodes: 3\ncommand: [python3, -c, 'import time; time.sleep(0.5); import no_such_module']");

    Tool.Ended advice = mqctl.run("doctor -f " + file);

    assertEquals(1, advice.status(), advice.toString());
    assertTrue(advice.out().contains("No module named 'no_such_module'"), advice.toString());
    assertFalse(advice.out().contains("peers_dial"), advice.toString());
  }

  @Test
  @Execution(CONCURRENT)
  void network_faults_are_refused_if_the_nodes_connect_around_the_proxies() throws Exception {
    Path file = mqctl.state().resolve("around.yaml");
    String right = Files.readString(Tool.naiveProgram());
    Path program = Tool.naiveProgram().resolveSibling("naive.py");
    Files.writeString(
        file,
        right
            .replace("peers_dial: internal_port", "peers_dial: port")
            .replace("naive.py", program.toString()));
    mqctl.run("cluster up --name around -f " + file).done();

    Tool.Ended cut = mqctl.run("isolate n1 --cluster around");
    Tool.Ended advice = mqctl.run("doctor -f " + file);

    assertEquals(1, cut.status(), cut.toString());
    assertTrue(cut.err().contains("no traffic between the nodes passes the proxies"), cut.err());
    assertEquals(1, advice.status(), advice.toString());
    assertTrue(advice.out().contains("-> write peers_dial: internal_port"), advice.toString());
  }

  @Test
  @Execution(CONCURRENT)
  void a_program_whose_nodes_use_their_client_ports_needs_no_hint() throws Exception {
    Files.writeString(
        mqctl.state().resolve("ports.py"),
        Files.readString(Tool.naiveProgram().resolveSibling("naive.py"))
            .replace("address['internal_port']", "address['port']")
            .replace("class Clients(Handler)", "class Api(Handler)")
            .replace("def main(", "class Clients(Api, Peers): pass\ndef main("));
    Path file =
        Files.writeString(
            mqctl.state().resolve("ports.yaml"),
            "nodes: 2\ncommand: [python3, ports.py, '{config}', '{index}']");

    mqctl.run("cluster up --name ports -f " + file).done();

    // The fault is refused until the first ping has passed a proxy.
    waitFor("the fault is accepted")
        .untilAsserted(() -> mqctl.run("isolate n1 --cluster ports").done());
  }
}
