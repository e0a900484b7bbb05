package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.node.server.api.HttpCaller;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.spi.ToolProvider;
import org.eclipse.jetty.http.HttpTester;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node's process meets the real limits of Linux. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class HostLimitsIT {

  private static final String MESSAGES = "/v1/topics/t/messages";

  /** The limit on threads does not apply to root. */
  private static final String WITHOUT_ROOT =
      System.getProperty("user.name").equals("root")
          ? "setpriv --reuid=65534 --inh-caps=+dac_override --ambient-caps=+dac_override "
          : "";

  private static String classPath;

  @TempDir private Path folder;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private Process node;
  private int port;
  private int peerPort;
  private HttpCaller client;

  /**
   * A real node has its classes in jars, which stay open. In folders, each would need a descriptor.
   */
  @BeforeAll
  static void packClasses(@TempDir Path jars) {
    List<String> parts = new ArrayList<>();
    for (String part : System.getProperty("java.class.path").split(":", -1)) {
      if (part.endsWith("/classes")) {
        parts.add(jars + "/" + parts.size() + ".jar");
        assertEquals(
            0,
            ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "c0f", parts.getLast(), "-C", part, "."));
      } else if (part.endsWith(".jar")) {
        parts.add(part);
      }
    }
    classPath = String.join(":", parts);
  }

  /** Starts a node with small segments, through a line of sh in which "$@" is its command. */
  private void start(String line) throws Exception {
    port = TestCluster.freePort();
    peerPort = TestCluster.freePort();
    Files.writeString(
        folder.resolve("c.json"),
        """
        {"addresses": [{"ip": "127.0.0.1", "port": %d, "internal_port": %d}],
         "snapshots": {"segmentBytes": 65536, "everyBytes": 262144},
         "limits": {"requestTimeoutMillis": 120000},
         "timing": {"electionMinMillis": 60000, "electionMaxMillis": 120000}}
        """
            .formatted(port, peerPort));
    Files.createDirectory(folder.resolve("disk"));
    List<String> command =
        new ArrayList<>(
            List.of(
                "sh",
                "-c",
                line,
                "sh",
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                classPath));
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-XX:ActiveProcessorCount=2",
            "-Djdk.net.hosts.file=hosts"));
    command.addAll(List.of(MqNode.class.getName(), "c.json", "0", "--data", "disk/data"));
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().put(MqNode.TOKEN_VARIABLE, "token");
    node = builder.redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile()).start();
    client = new HttpCaller(port);
    opened.add(client);
    waitFor("the node")
        .failFast(() -> assertTrue(node.isAlive(), log()))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> admin("election", "{}") > 0);
    waitFor("a topic").until(() -> client.call("PUT", "/v1/topics/t", "{}").statusCode() == 201);
  }

  /** Does the same with a C library that translates the texts of its errors. */
  private void startInGerman(String line) throws Exception {
    assumeTrue(
        Files.exists(Path.of("/usr/share/i18n/locales/de_DE"))
            && Files.exists(Path.of("/usr/share/locale/de/LC_MESSAGES/libc.mo")),
        "needs the packages locales and libc-l10n");
    sh("localedef -i de_DE -f UTF-8 ./de_DE.UTF-8");
    start("export LOCPATH=\"$PWD\" LC_ALL=de_DE.UTF-8 LANGUAGE=de && " + line);
  }

  @AfterEach
  void stop() throws Exception {
    if (node != null) {
      node.destroyForcibly().waitFor();
    }
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  /** Each kind of unfinished request would fill the heap, if its connections were only counted. */
  @Test
  void given_a_small_heap_then_slow_senders_do_not_end_the_node() throws Exception {
    start("java=$1 && shift && exec \"$java\" -Xmx48m -XX:+ExitOnOutOfMemoryError \"$@\"");
    String head = " HTTP/1.1\r\nHost: localhost\r\n";
    String put = "POST " + MESSAGES + head;
    String fields = "a:b\r\n".repeat(1_500);
    String body = "Content-Length: 9\r\n\r\n";

    sendSlowly(peerPort, 400, put + fields);
    sendSlowly(port, 400, put + fields);
    sendSlowly(port, 400, put + fields + body);
    sendSlowly(port, 400, put + "Transfer-Encoding: chunked\r\n\r\n0\r\n" + fields);
    sendSlowly(
        port, 400, "PUT /v1/topics/u" + head + "Cookie: " + "a=b;".repeat(1_900) + "\r\n" + body);
    sendSlowly(port, 1_500, "GET /€" + "x".repeat(8_000) + head);
  }

  private void sendSlowly(int to, int connections, String request) throws Exception {
    List<Socket> slow = new ArrayList<>();
    for (int i = 0; i < connections; i++) {
      slow.add(new Socket(InetAddress.getLoopbackAddress(), to));
      opened.add(slow.getLast());
      slow.getLast().getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
    }
    waitFor("a put beside the slow senders")
        .failFast(() -> assertTrue(node.isAlive(), log()))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> put(1) == 201);
    for (Socket socket : slow) {
      socket.close();
    }
  }

  private String log() throws IOException {
    return Files.readString(folder.resolve("log"));
  }

  private int admin(String route, String body) throws Exception {
    try (HttpCaller admin = new HttpCaller(peerPort)) {
      return admin
          .call("POST", "/admin/" + route, body, "Authorization", "Bearer token")
          .statusCode();
    }
  }

  private void addLearner(String host) throws Exception {
    String learner =
        "{'add': [{'node': 'n2', 'clientUrl': 'http://%1$s:%2$d', 'peerUrl': 'http://%1$s:%3$d'}]}"
            .formatted(host, TestCluster.freePort(), TestCluster.freePort());
    assertEquals(200, admin("members", learner.replace('\'', '"')));
  }

  private void sh(String line) throws Exception {
    assertEquals(
        0, new ProcessBuilder("sh", "-c", line).directory(folder.toFile()).start().waitFor(), line);
  }

  private int put(int bytes) throws Exception {
    return client
        .call(
            "POST",
            MESSAGES,
            "{\"messages\": [\"" + "x".repeat(bytes) + "\"]}",
            "Content-Type",
            "application/json")
        .statusCode();
  }

  private void fillSomeSegments() throws Exception {
    for (int i = 0; i < 100; i++) {
      assertEquals(201, put(4_000), log());
    }
  }

  private Socket send(String request) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    opened.add(socket);
    socket
        .getOutputStream()
        .write(
            (request + " HTTP/1.1\r\nHost: localhost\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  @Test
  void consumers_cannot_take_the_files_of_the_log() throws Exception {
    start("ulimit -n 300 && exec \"$@\"");
    client.call("PUT", "/v1/topics/idle", "{}");
    List<Socket> consumers = new ArrayList<>();
    for (int i = 0; i < 330; i++) {
      consumers.add(send("GET /?Action=ReceiveMessage&QueueUrl=idle&WaitTimeSeconds=20"));
    }

    fillSomeSegments();

    assertFalse(log().contains("Too many open files"), log());
    String refusal = response(consumers.getLast()).getContent();
    assertTrue(refusal.contains("<Code>RequestThrottled</Code>"), refusal);
  }

  @Test
  void under_the_usual_limit_only_a_request_that_must_wait_and_finds_no_room_is_refused()
      throws Exception {
    start("ulimit -n 1024 && exec \"$@\"");
    client.call("PUT", "/v1/topics/idle", "{}");
    for (int i = 0; i < 900; i++) {
      opened.add(new Socket(InetAddress.getLoopbackAddress(), i % 2 == 0 ? port : peerPort));
    }
    String take = "POST /v1/topics/%s/messages/take?waitMillis=30000";
    List<Socket> consumers = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      consumers.add(send("GET /v1/topics/idle/subscribe"));
    }
    List<Integer> statuses = new ArrayList<>();
    for (Socket consumer : consumers) {
      byte[] line = consumer.getInputStream().readNBytes("HTTP/1.1 200".length());
      statuses.add(Integer.valueOf(new String(line, 9, 3, StandardCharsets.US_ASCII)));
    }
    assertTrue(Collections.frequency(statuses, 200) >= 900, statuses.toString());

    fillSomeSegments();

    assertEquals(200, response(send("GET /livez")).getStatus());
    assertEquals(200, response(send(take.formatted("t"))).getStatus());
    assertEquals("BUSY", response(send(take.formatted("idle"))).get("Mq-Error"));
    assertFalse(log().contains("Too many open files"), log());
  }

  private static HttpTester.Response response(Socket socket) throws IOException {
    return HttpTester.parseResponse(HttpTester.from(socket.getInputStream()));
  }

  @Test
  void without_any_descriptor_the_log_waits_instead_of_failing() throws Exception {
    startInGerman("ulimit -n 1000 && exec \"$@\"");
    fillSomeSegments();
    sh("prlimit --nofile=3: --pid " + node.pid());
    FutureTask<Integer> put = new FutureTask<>(() -> put(70_000));
    Thread.startVirtualThread(put);
    waitFor("the log to wait")
        .failFast(() -> assertTrue(node.isAlive(), log()))
        .until(() -> log().contains("waiting for a file descriptor"));
    assertTrue(log().contains("Zu viele offene Dateien"), log());

    sh("prlimit --nofile=1000: --pid " + node.pid());

    assertEquals(201, put.get(), log());
  }

  @Test
  void without_inodes_the_disk_is_full_until_some_are_free() throws Exception {
    startInGerman(
        "exec unshare -rm sh -c 'mount -t tmpfs -o size=256m,nr_inodes=60 tmpfs disk && exec"
            + " \"$@\"' sh \"$@\"");
    String disk = "/proc/" + node.pid() + "/cwd/disk";
    assertEquals(201, put(60_000));
    sh("cd " + disk + " && ! touch $(seq -f other-%g 60)");
    assertEquals(201, put(10_000));

    waitFor("DISK_FULL")
        .failFast(() -> assertTrue(node.isAlive(), log()))
        .until(() -> put(1) == 507);
    assertNotEquals(200, admin("snapshot", "{}"));
    assertTrue(client.call("POST", MESSAGES + "/take", "").body().contains("x".repeat(60_000)));

    sh("rm " + disk + "/other-*");
    waitFor("room").until(() -> put(1) == 201);
    fillSomeSegments();
    assertTrue(client.call("POST", MESSAGES + "/take", "").body().contains("x".repeat(10_000)));
  }

  @Test
  void a_node_whose_log_is_not_read_serves_and_stops() throws Exception {
    start(
        "mkfifo pipe && exec 3<> pipe && ! dd if=/dev/zero of=pipe oflag=nonblock bs=4096 && exec"
            + " \"$@\" 2>&3");
    fillSomeSegments();
    node.destroy();
    assertEquals(0, node.waitFor());
  }

  @Test
  void a_name_lookup_that_hangs_holds_up_only_the_link_to_that_peer() throws Exception {
    start("exec \"$@\"");
    sh("mkfifo hosts");
    addLearner("peer.invalid");
    // Opening the pipe returns when the lookup has begun, which then waits for its end.
    opened.add(Files.newOutputStream(folder.resolve("hosts")));
    fillSomeSegments();
    assertEquals("ok\n", client.call("GET", "/readyz", null).body());
  }

  @Test
  void a_flood_takes_few_threads_and_a_node_that_gets_none_stops_and_says_why() throws Exception {
    start("exec " + WITHOUT_ROOT + "\"$@\"");

    List<Socket> senders = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      senders.add(send("GET /?Action=SendMessage&QueueUrl=t&MessageBody=x"));
    }
    for (Socket sender : senders) {
      assertEquals(
          200,
          HttpTester.parseResponse(HttpTester.from(sender.getInputStream())).getStatus(),
          log());
    }
    sh("test $(ls /proc/" + node.pid() + "/task | wc -l) -le 100");

    sh(WITHOUT_ROOT + "prlimit --nproc=1: --pid " + node.pid());

    // The first link to a peer needs new threads.
    assertThrows(
        IOException.class,
        () -> {
          addLearner("127.0.0.1");
          node.waitFor();
          put(1);
        });

    assertEquals(1, node.waitFor());
    assertTrue(log().contains("the host refuses a thread"), log());
  }
}
