package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.RequiredProgram;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.Credentials;
import io.mq.shared.client.MqClient;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The files of examples/balancer, in front of a cluster with TLS and users. Clients have no other
 * way to it.
 */
@Timeout(900)
class BalancersIT {

  private static final Path EXAMPLE = Tool.root().resolve("examples/balancer");
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** Sends each line of its input, and then receives and prints all messages. */
  private static final String BOTO =
      """
      import boto3, botocore.config, os, sys
      sqs = boto3.client("sqs", endpoint_url=os.environ["MQ_URL"], region_name="eu-west-1",
          aws_access_key_id="app", aws_secret_access_key=os.environ["MQ_TOKEN"],
          verify=os.environ["SSL_CERT_FILE"], config=botocore.config.Config(retries={"max_attempts": 12}))
      assert sqs.meta.endpoint_url.startswith("https://127.0.0.1:")
      for line in sys.stdin:
          sqs.send_message(QueueUrl=sys.argv[1], MessageBody=line.strip())
      while messages := sqs.receive_message(QueueUrl=sys.argv[1], MaxNumberOfMessages=10,
              WaitTimeSeconds=1, VisibilityTimeout=900).get("Messages"):
          print(*[each["Body"] for each in messages], sep="\\n")
      """;

  private final List<Process> started = new ArrayList<>();
  private final List<String> sent = new ArrayList<>();
  private Tool mqctl;
  private String secret = "";

  /** The clients of one balancer. */
  private final class Clients {
    final int port;
    final MqClient client;
    final Producers java;
    final List<Process> producers;

    Clients(int port) throws IOException {
      this.port = port;
      client =
          new MqClient(
              List.of("https://127.0.0.1:" + port),
              ClientSettings.DEFAULT
                  .withDeadlineMillis(120_000)
                  .withCredentials(
                      Credentials.NONE.withCa(mqctl.state().resolve("ca.pem")).withToken(secret))
                  .withDialer((host, asked) -> {
                    assertEquals(port, asked);
                    return new InetSocketAddress(host, port);
                  }));
      for (String topic : List.of("java", "python", "sqs")) {
        client.session().createTopic(topic + port);
      }
      mqctl.run("topic set python" + port + " --lease 3s").done();
      java = Producers.startPaced(client, "java" + port, 3);
      String jobs = EXAMPLE.resolve("jobs.py").toString();
      producers =
          List.of(
              start("producer", port, "python3", jobs, "produce", "python" + port),
              start("sqs", port, "python3", "-c", BOTO, "sqs" + port));
      start("worker", port, "python3", jobs, "work", "python" + port);
    }

    List<String> output(String program) throws IOException {
      return Files.readAllLines(mqctl.state().resolve(program + port));
    }

    void verify() throws Exception {
      for (Process producer : producers) {
        producer.outputWriter().close();
        assertEquals(0, producer.waitFor(), output("producer") + " " + output("sqs"));
      }
      assertEquals(List.of(), java.refusals());
      assertEquals(List.of(), java.unknowns());
      java.assertAllCameThrough(client, "java" + port);
      assertEquals(sent, output("sqs"));
      waitFor("all jobs")
          .atMost(PATIENCE)
          .untilAsserted(() -> assertEquals(Set.copyOf(sent), Set.copyOf(output("worker"))));
      assertEquals(
          sent.size() + 1,
          Json.parse(mqctl.run("-o json topic show python" + port).done())
              .number("next_message_id"));
      client.close();
    }
  }

  private Process start(String name, int port, String... command) throws IOException {
    command[0] = RequiredProgram.find(command[0]).toString();
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(mqctl.state().toFile())
            .redirectErrorStream(true)
            .redirectOutput(mqctl.state().resolve(name + port).toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "MQ_URL",
                "https://127.0.0.1:" + port,
                "MQ_TOKEN",
                secret,
                "SSL_CERT_FILE",
                "ca.pem",
                "AWS_EC2_METADATA_DISABLED",
                "true",
                "no_proxy",
                "*"));
    started.add(builder.start());
    return started.getLast();
  }

  /** Returns the ports of HAProxy for TCP and for HTTP, and that of nginx. */
  private List<Integer> startBalancers(int timeoutSeconds) throws Exception {
    Path here = mqctl.state();
    Path tls = mqctl.folder("default").resolve("tls");
    Files.copy(tls.resolve("ca.pem"), here.resolve("ca.pem"));
    Files.writeString(
        here.resolve("balancer.pem"),
        Files.readString(tls.resolve("n1.pem")) + Files.readString(tls.resolve("n1.key")));
    List<Integer> ports = RealCluster.freePorts(3);
    for (String file : List.of("haproxy.cfg", "nginx.conf")) {
      String text =
          Files.readString(EXAMPLE.resolve(file)).replace(" 1s", " " + timeoutSeconds + "s");
      for (int i = 1; i <= 3; i++) {
        text =
            text.replace(
                    "10.77.0." + i + ":4001",
                    URI.create(mqctl.clientUrls("default").get(i - 1)).getAuthority())
                .replace("10.77.0.9:400" + i, "127.0.0.1:" + ports.get(i - 1));
      }
      Files.writeString(here.resolve(file), text);
    }
    // As under systemd, the working directory is not that of the file.
    start("haproxy", 0, "haproxy", "-C", "/", "-n", "200", "-f", here + "/haproxy.cfg");
    startNginx(here);
    return ports;
  }

  private void startNginx(Path here) throws IOException {
    String folders =
        Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
            .map(it -> it + "_temp_path " + it + ";")
            .collect(Collectors.joining());
    Files.writeString(
        here.resolve("main.conf"),
        "daemon off; master_process off; pid pid; events {} http { access_log off; "
            + folders
            + " include nginx.conf; }");
    start("nginx", 0, "nginx", "-p", here.toString(), "-e", "stderr", "-c", "main.conf");
  }

  /** Starts the cluster and the balancers, and returns the ports of those. */
  private List<Integer> up(int electionMillis, int balancerSeconds) throws Exception {
    Stream.of("haproxy", "nginx").forEach(RequiredProgram::find);
    mqctl = new Tool();
    Files.writeString(
        mqctl.state().resolve("c.yaml"),
        "{nodes: 3, tls: true, users: true, forward: true, fail_fast: true,"
            + " host_names: [queue.example], %s}".formatted(Timings.patient(electionMillis)));
    mqctl.run("cluster up -f " + mqctl.state().resolve("c.yaml")).done();
    secret = mqctl.run("user add app --produce * --consume * --manage *").done();
    return startBalancers(balancerSeconds);
  }

  @AfterEach
  void stop() throws IOException {
    started.forEach(process -> process.destroyForcibly().onExit().join());
    if (mqctl != null) {
      mqctl.close();
    }
  }

  @Test
  void requests_fetch_and_curl_put_wait_subscribe_and_are_refused_at_each_address()
      throws Exception {
    Stream.of("node", "curl").forEach(RequiredProgram::find);
    RequiredProgram.requirePythonModule("requests");
    // These clients do not retry, so no timeout may take a node of a busy machine for dead.
    List<Integer> ports = new ArrayList<>(up(8_000, 30));
    ports.add(URI.create(mqctl.clientUrls("default").getFirst()).getPort());
    String script = Path.of(getClass().getResource("http-clients.py").toURI()).toString();
    Map<Integer, Process> runs = new TreeMap<>();
    for (int port : ports) {
      awaitListener(port);
      runs.put(port, start("clients", port, "python3", script));
    }

    for (int port : ports) {
      runs.get(port).waitFor();
      assertEquals(
          "requests\nfetch\ncurl\n",
          Files.readString(mqctl.state().resolve("clients" + port)),
          "address " + ports.indexOf(port));
    }
  }

  @Test
  void java_python_and_sqs_lose_and_double_nothing_through_kills_and_partitions() throws Exception {
    RequiredProgram.requirePythonModule("boto3");
    List<Clients> all = new ArrayList<>();
    try {
      for (int port : up(2_000, 1)) {
        all.add(new Clients(port));
      }
      feed(all);
      all.forEach(it -> it.java.awaitMorePuts(30, PATIENCE));
      for (String step : List.of("kill %s", "start all --timeout 3m", "isolate %s", "heal")) {
        // Under this load, a busy machine may need longer to find the leader than a command waits.
        Tool.Ended found = mqctl.run("wait leader 3m");
        String leader = (found.done() + found.err()).strip().split(" ", 2)[0];
        feed(all);
        mqctl.run(step.formatted(leader)).done();
        all.forEach(it -> it.java.awaitMorePuts(30, PATIENCE));
      }
      for (Clients each : all) {
        each.java.stop();
      }
      for (Clients each : all) {
        each.verify();
      }
    } finally {
      for (Clients each : all) {
        each.java.stop();
      }
    }
  }

  private static void awaitListener(int port) {
    waitFor("a listener")
        .ignoreExceptions()
        .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
  }

  /** The first node is down, and the others die after they have read a request. */
  @ParameterizedTest
  @ValueSource(strings = {"GET", "PUT", "DELETE", "POST"})
  void nginx_skips_a_node_that_is_down_but_sends_no_request_twice(String method) throws Exception {
    mqctl = new Tool();
    List<Integer> ports = RealCluster.freePorts(2);
    List<String> bodies = new CopyOnWriteArrayList<>();
    HttpServer nodes =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    nodes.createContext(
        "/",
        request -> {
          bodies.add(
              request.getRequestMethod()
                  + new String(request.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          request.close();
        });
    Files.writeString(
        mqctl.state().resolve("nginx.conf"),
        Files.readString(EXAMPLE.resolve("nginx.conf"))
            .replace("10.77.0.9:4003 ssl", "127.0.0.1:" + ports.get(0))
            .replace("10.77.0.1:4001", "127.0.0.1:" + ports.get(1))
            .replaceAll("10.77.0..:4001", "127.0.0.1:" + nodes.getAddress().getPort())
            .replaceAll(".*ssl_.*", "")
            .replace("https:", "http:"));
    nodes.start();
    try {
      startNginx(mqctl.state());
      awaitListener(ports.get(0));
      for (String body : List.of("1", "2")) {
        mqctl
            .shell(
                mqctl.state(),
                "curl -s --noproxy '*' -X %s -d %s 127.0.0.1:%d/v1/topics/t"
                    .formatted(method, body, ports.get(0)))
            .done();
      }

      assertEquals(List.of(method + 1, method + 2), bodies);
    } finally {
      nodes.stop(0);
    }
  }

  /** Gives the programs enough lines to be at work when the next fault comes. */
  private void feed(List<Clients> all) throws IOException {
    for (int i = 0; i < 25; i++) {
      sent.add("job" + sent.size());
      for (Process producer : all.stream().flatMap(it -> it.producers.stream()).toList()) {
        producer.outputWriter().append(sent.getLast() + "\n").flush();
      }
    }
  }
}
