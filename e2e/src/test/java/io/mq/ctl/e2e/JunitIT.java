package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static java.net.http.HttpResponse.BodyHandlers.discarding;
import static java.time.format.DateTimeFormatter.RFC_1123_DATE_TIME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.junit.Client;
import io.mq.junit.Fault;
import io.mq.junit.MqCluster;
import io.mq.junit.MqException;
import io.mq.junit.Node;
import io.mq.junit.Refused;
import io.mq.junit.Verdict;
import io.mq.junit.Workload;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** mq-junit with a real mqctl. */
@Timeout(600)
class JunitIT {

  @TempDir Path folder;

  private static void assertFails(String expected, Executable action) {
    String message = assertThrows(MqException.class, action).getMessage();
    assertTrue(message.contains(expected), message);
  }

  /** Returns a cluster file whose one node starts quickly, and would keep its data in "kept". */
  private Path webServer(String moreFields) throws IOException {
    RequiredProgram.find("python3");
    return Files.writeString(
        folder.resolve("web.yaml"),
        """
        name: default
        nodes: 1
        data: kept
        command: python3 -m http.server --bind {ip} {port}
        ready: "{port}"
        """
            + moreFields);
  }

  @Test
  void faults_overlap_end_with_their_blocks_and_never_miss_silently() {
    try (MqCluster cluster = TestClusters.mqnodes(3).start();
        MqClient client = TestClusters.patientClient(cluster)) {
      MqSession session = client.session();
      session.createTopic("t");

      try (Fault cut = cluster.partition("leader | rest")) {
        Node old = cut.nodes().getFirst();
        try (Fault _ = cluster.clockJump(Duration.ofSeconds(2), "all")) {
          // mqctl waits only briefly for an election, and then says that there is no leader.
          waitFor("another leader")
              .ignoreException(MqException.class)
              .until(() -> !cluster.node("leader").equals(old));
        }
        String faults = cluster.mqctl("fault", "list", "-o", "tsv");
        assertTrue(faults.contains("block") && !faults.contains("clock"), faults);
        assertFails("close those of the test", cluster.workload("queue")::run);
      }
      try (Fault pause = cluster.pause("leader")) {
        assertInstanceOf(Outcome.Done.class, session.put("t", "kept"));
        assertNotEquals(pause.nodes().getFirst(), cluster.node("leader"));
      }
      try (Fault _ = cluster.kill("n1");
          Fault outage = cluster.powerLoss("all")) {
        assertEquals("[n2, n3]", outage.nodes().toString());
        assertFails("kill of n1 had no effect", () -> cluster.kill("n1"));
      }

      assertEquals(new Outcome.Done<>("kept"), session.get("t"));
      assertEquals("[]", cluster.mqctl("fault", "list", "-o", "json").strip());
      assertFails("there is no node n4", () -> cluster.pause("n4"));
      assertFails("delayMillis must be", () -> cluster.inject("delay", "n1", Map.of()));
    }
  }

  @Test
  void in_the_sandbox_faults_hit_the_connections_of_the_test_and_the_clock_that_it_sees()
      throws Exception {
    Path file = webServer("sandbox: true\nport: 80\npublish: [79]");
    try (MqCluster cluster = TestClusters.fromFile(file).withClockFaults().start();
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      Node node = cluster.node("n1");
      assertEquals(node.port(80), node.port());
      assertNotEquals(node.port(80), node.port(79));
      assertFails("port 81 of n1 is not published", () -> node.port(81));
      HttpRequest.Builder get = HttpRequest.newBuilder(URI.create(node.url()));

      cluster.kill("n1").close(); // A chaos run would spare the only node that has the data.
      try (Fault _ = cluster.clockJump(Duration.ofMinutes(1), "n1")) {
        Instant before = Instant.now();
        String date = http.send(get.build(), discarding()).headers().firstValue("Date").get();
        assertTrue(RFC_1123_DATE_TIME.parse(date, Instant::from).isAfter(before.plusSeconds(58)));
      }
      try (Fault _ = cluster.block("n1", "client")) {
        HttpRequest impatient = get.copy().timeout(Duration.ofMillis(500)).build();
        assertThrows(HttpTimeoutException.class, () -> http.send(impatient, discarding()));
      }
      try (Fault _ = cluster.inject("overloaded", "n1", Map.of())) {
        assertEquals(429, http.send(get.build(), discarding()).statusCode());
      }
      try (Fault _ = cluster.inject("reboot", "n1", Map.of())) {
        HttpRequest impatient = get.copy().timeout(Duration.ofMillis(500)).build();
        assertThrows(HttpTimeoutException.class, () -> http.send(impatient, discarding()));
      }

      assertEquals(200, http.send(get.build(), discarding()).statusCode());
      assertFails("disk_faults: true", () -> cluster.powerLoss("n1"));
    }
  }

  @Test
  void an_exception_of_a_client_is_an_unknown_outcome_and_a_refusal_is_a_promise()
      throws IOException {
    try (MqCluster cluster = TestClusters.fromFile(webServer("")).start()) {
      workload(cluster, setThatAddsAndThrows(() -> new IOException("reset")))
          .options("--schedule=" + Schedules.until("acknowledged >= 50 and unknown >= 10", folder))
          .duration(Duration.ofMinutes(3))
          .run()
          .assertOk();
      Verdict verdict =
          workload(cluster, setThatAddsAndThrows(() -> new Refused("not added")))
              .options("--schedule=" + Schedules.thenAcknowledging(50, folder))
              .run();

      verdict.assertViolation();
      String failure = assertThrows(AssertionError.class, verdict::assertOk).getMessage();
      assertTrue(failure.startsWith("expected OK, but got VIOLATION: No fault needed"), failure);
      assertTrue(failure.contains("\n  seed: 7\n  report: " + verdict.report()), failure);
      assertTrue(Files.exists(verdict.report()));
      try (Tool mqctl = new Tool()) {
        Tool.Ended shrink = mqctl.run("chaos shrink " + verdict.report().getParent());
        assertTrue(shrink.err().contains("only that test can repeat it"), shrink.toString());
      }
      assertFails("client() or clients()", cluster.workload("g-set").faults()::run);
      assertFails("no option --colour", cluster.workload("g-set").options("--colour")::run);
    }
  }

  private Workload workload(MqCluster cluster, Client client) {
    return cluster
        .workload("g-set")
        .client(client)
        .seed(7)
        .options("--minimum=1", "--converge=1s", "--topics=1", "--runs=" + folder.resolve("runs"));
  }

  private static Client setThatAddsAndThrows(Supplier<Exception> afterOddElements) {
    Map<String, Set<Object>> sets = new ConcurrentHashMap<>();
    return request -> {
      Set<Object> set = sets.computeIfAbsent(request.key(), _ -> ConcurrentHashMap.newKeySet());
      if (request.type().equals("read")) {
        return set;
      }
      set.add(request.get("element"));
      if ((Long) request.get("element") % 2 == 1) {
        throw afterOddElements.get();
      }
      return null;
    };
  }

  /** The main class of a test that hangs while a node is paused. */
  static final class HangingTest {
    private HangingTest() {}

    public static void main(String[] file) throws InterruptedException {
      MqCluster cluster = MqCluster.fromFile(file[0]).start();
      cluster.pause("n1");
      System.out.println(cluster.mqctl("cluster", "list", "-o", "tsv"));
      System.out.println("paused");
      Thread.sleep(Duration.ofMinutes(10));
    }
  }

  @Test
  void after_kill_9_of_the_jvm_its_cluster_is_removed_and_no_other() throws Exception {
    try (Tool mqctl = new Tool()) {
      Path file = webServer("");
      mqctl.run("cluster up -f " + file).done();
      Path precious = Files.writeString(folder.resolve("kept/n1/precious"), "data");
      ProcessBuilder builder =
          new ProcessBuilder(
              Path.of(System.getProperty("java.home"), "bin/java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-Dmqctl=" + mqctl.launcher(),
              "-cp",
              System.getProperty("java.class.path"),
              HangingTest.class.getName(),
              file.toString());
      builder.environment().put("XDG_STATE_HOME", mqctl.state().toString());
      Process jvm = builder.redirectErrorStream(true).start();
      try {
        List<String> printed =
            jvm.inputReader().lines().takeWhile(s -> !s.equals("paused")).toList();
        String name = otherCluster(mqctl).orElseThrow(() -> new AssertionError(printed));
        List<Long> pids = List.of(mqctl.pids(name).getFirst(), mqctl.sidecarPid(name));

        jvm.destroyForcibly();

        waitFor("the cluster is removed").until(() -> otherCluster(mqctl).isEmpty());
        waitFor("its processes end").until(() -> pids.stream().noneMatch(JunitIT::isRunning));
      } finally {
        jvm.destroyForcibly();
      }
      assertTrue(isRunning(mqctl.pids("default").getFirst()));
      assertEquals("data", Files.readString(precious));
    }
  }

  private static boolean isRunning(long pid) {
    return ProcessHandle.of(pid).flatMap(process -> process.info().command()).isPresent();
  }

  private static Optional<String> otherCluster(Tool mqctl) throws IOException {
    try (Stream<Path> all = Files.list(mqctl.folder("default").getParent())) {
      return all.map(each -> each.getFileName().toString())
          .filter(name -> name.startsWith("test-"))
          .findFirst();
    }
  }

  @Test
  void the_test_of_the_shop_finds_the_second_charge() throws Exception {
    RequiredProgram.find("python3");

    String printed = testExample(folder, "orders", "OrdersTest").toString();

    assertTrue(printed.contains("expected: <[25]> but was: <[25, 25"), printed);
    assertTrue(printed.contains("The logs of the nodes are in " + folder.toRealPath()), printed);
  }

  /**
   * Runs Maven in a copy of an example, without changing the local repository. The copy uses the
   * jar of this build, and has the versions of plugins and of JUnit that this build has fetched.
   */
  static Tool.Ended testExample(Path folder, String name, String tests) throws Exception {
    Path example = Tool.root().resolve("examples").resolve(name);
    try (Stream<Path> files = Files.walk(example)) {
      for (Path file : files.filter(each -> !each.startsWith(example.resolve("target"))).toList()) {
        Files.copy(file, folder.resolve(name).resolve(example.relativize(file)));
      }
    }
    Path pom = folder.resolve(name).resolve("pom.xml");
    Path jar = Tool.root().resolve("junit/target/mq-junit.jar");
    Files.writeString(
        pom,
        Files.readString(pom)
            .replaceFirst(
                "<scope>test</scope>",
                Matcher.quoteReplacement(
                    "<scope>system</scope><systemPath>" + jar + "</systemPath>")));
    String quickStart = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1";
    try (Tool tool = new Tool(Map.of("MAVEN_OPTS", quickStart))) {
      return tool.runProgram(
          RequiredProgram.find("mvn"),
          "--batch-mode",
          "--offline",
          "--file=" + pom,
          "-Dmqctl=" + tool.launcher(),
          "-DargLine=" + quickStart,
          "-Dtest=" + tests,
          "compiler:testCompile",
          "surefire:test");
    }
  }
}
