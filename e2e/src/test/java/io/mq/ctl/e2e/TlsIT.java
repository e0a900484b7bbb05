package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.client.MqClient;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clusters with TLS, used with curl, boto3 and openssl. */
@Timeout(900)
class TlsIT {

  private static final String BOTO3 =
      """
      import boto3, sys
      from botocore.config import Config
      url, cert, key = sys.argv[1:]
      sqs = boto3.client("sqs", endpoint_url=url, region_name="us-east-1", aws_access_key_id="any",
                         aws_secret_access_key="any", config=Config(proxies={}, client_cert=(cert, key)))
      queue = sqs.create_queue(QueueName="jobs")["QueueUrl"]
      sqs.send_message(QueueUrl=queue, MessageBody="forwarded")
      print(queue, sqs.receive_message(QueueUrl=queue, WaitTimeSeconds=20)["Messages"][0]["Body"])
      """;

  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    mqctl.close();
  }

  private ClusterFolder folder() {
    return new ClusterFolder(mqctl.folder("default"));
  }

  private ClusterState state() {
    return folder().read().orElseThrow();
  }

  /** On a busy machine, the handshake alone may outlast the timeout of one request. */
  private AdminState state(String node) {
    try (AdminClient admin = new AdminClient(state())) {
      NodeRecord asked = state().node(NodeId.parse(node).orElseThrow());
      return waitFor("an answer of " + node)
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> admin.state(asked), Objects::nonNull);
    }
  }

  /** Repeats a command that fails if the nodes do not answer in time. */
  private Tool.Ended awaitSuccess(String command) {
    return waitFor(command).until(() -> mqctl.run(command), ended -> ended.status() == 0);
  }

  private MqClient client() {
    return new MqClient(state().clientUrls(), state().clientSettings().withDeadlineMillis(120_000));
  }

  /** Runs a script in the cluster's folder {@code tls}. */
  private Tool.Ended shell(String script, String... arguments) throws Exception {
    List<String> words = new ArrayList<>(List.of("-ec", "cd \"$0\"; " + script));
    words.add(folder().tls().path().toString());
    words.addAll(List.of(arguments));
    return mqctl.runProgram(Path.of("/bin/sh"), words.toArray(String[]::new));
  }

  @Test
  void a_cluster_with_mutual_tls_serves_all_clients_and_gets_a_new_ca_under_load()
      throws Exception {
    RequiredProgram.find("curl");
    RequiredProgram.requirePythonModule("boto3");
    Path file =
        Files.writeString(
            mqctl.state().resolve("cluster.yaml"),
            """
            nodes: 3
            tls: mutual
            topics: [t]
            timing: {electionMinMillis: 5000, electionMaxMillis: 6000}
            """);
    mqctl.run("cluster up -f " + file).done();
    mqctl.run("tls issue shop").done();
    // Python verifies like this from 3.13 on.
    shell("openssl verify -x509_strict -CAfile ca.pem n1.pem clients/shop.pem").done();
    assertTrue(mqctl.run("cluster export").done().contains("tls: mutual"));
    useAFollower();
    List<Long> pids = mqctl.pids("default");
    AdminState before = state("n1");

    try (MqClient client = client()) {
      Producers producers = Producers.start(client, "t", 4);
      producers.awaitMorePuts(50);
      mqctl.run("tls rotate --ca").done();
      producers.awaitMorePuts(50);
      producers.stop();
      assertEquals(List.of(), producers.refusals());
      assertEquals(List.of(), producers.unknowns());
      producers.assertAllCameThrough(client, "t");
    }

    AdminState after = state("n1");
    assertEquals(pids, mqctl.pids("default"));
    assertEquals(before.term(), after.term());
    assertNotEquals(before.tls().orElseThrow().issuer(), after.tls().orElseThrow().issuer());
    assertEquals(
        List.of(after.tls().orElseThrow().issuer()), after.tls().orElseThrow().authorities());
    useAFollower();
    mqctl.run("cluster backup " + mqctl.state().resolve("backup")).done();
    assertTrue(mqctl.run("events").done().contains("leader"));
    mqctl.run("cluster add").done();
    assertEquals(after.tls().orElseThrow().issuer(), state("n4").tls().orElseThrow().issuer());
  }

  /** A follower redirects curl and forwards the requests of boto3. */
  private void useAFollower() throws Exception {
    String follower = awaitSuccess("select followers").done().split("\\s+")[0];
    String url = state().node(NodeId.parse(follower).orElseThrow()).clientUrl();
    String curl = "curl -fsSL --noproxy '*' --cacert ca.pem \"$1/v1/topics\"";
    assertNotEquals(0, shell(curl, url).status());
    assertTrue(
        shell(curl + " --cert clients/shop.pem --key clients/shop.key", url)
            .done()
            .contains("\"t\""));
    assertEquals(
        url + "/000000000000/jobs forwarded",
        shell(
                "AWS_EC2_METADATA_DISABLED=true AWS_CA_BUNDLE=ca.pem python3 -c \"$1\" \"$2\""
                    + " clients/shop.pem clients/shop.key",
                BOTO3,
                url)
            .done());
  }

  @Test
  void a_node_reloads_the_keys_that_openssl_writes_and_status_warns_of_their_end()
      throws Exception {
    RequiredProgram.find("openssl");
    mqctl.run("cluster up -n 1 --tls").done();
    assertEquals("", awaitSuccess("status").err());
    int serial = 0;
    for (String makeKey :
        List.of(
            "genpkey -algorithm RSA",
            "genrsa -traditional",
            "ecparam -genkey -name prime256v1",
            "ecparam -genkey -name secp521r1 -noout",
            "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384",
            "genpkey -algorithm ed25519")) {
      String expected = Integer.toString(++serial);
      shell(
              """
              openssl $1 > n1.key
              openssl req -new -key n1.key -subj /CN=n1 -addext subjectAltName=IP:127.0.0.1 |
                openssl x509 -req -copy_extensions copy -CA ca.key -set_serial $2 -days 5 -out n1.pem
              """,
              makeKey,
              expected)
          .done();
      waitFor(makeKey).until(() -> state("n1").tls().orElseThrow().serial().equals(expected));
      mqctl.run("topic list").done();
    }
    assertWarns("the certificate of n1 expires in 4 days");

    shell("openssl pkey -in n1.key -aes256 -passout pass:secret -out new; mv new n1.key").done();
    waitFor("the report").until(() -> state("n1").tls().orElseThrow().problem() != null);
    assertWarns("n1.key is encrypted");

    mqctl.run("tls rotate").done();
    assertEquals("", awaitSuccess("status").err());
  }

  private void assertWarns(String text) {
    Tool.Ended status = awaitSuccess("status");
    assertTrue(status.err().contains(text), status::toString);
    waitFor("the doctor's warning")
        .until(() -> mqctl.run("doctor").out(), said -> said.contains(text));
  }

  @Test
  @Tag("soak")
  @Tag("share-7")
  void a_cluster_moves_to_tls_and_back_under_load() throws Exception {
    mqctl.run("cluster up").done();
    mqctl.run("topic create t").done();
    for (String change : List.of("enable --optional", "enable", "enable --optional", "disable")) {
      try (MqClient client = client()) {
        if (change.equals("disable")) {
          client.setUrls(mqctl.clientUrls("default")); // Plain text.
        }
        Producers producers = Producers.start(client, "t", 2);
        mqctl.run("tls " + change).done();
        producers.awaitMorePuts(10);
        producers.stop();
        assertEquals(List.of(), producers.refusals());
        assertEquals(List.of(), producers.unknowns());
        producers.assertAllCameThrough(client, "t");
      }
    }
  }

  @Test
  void a_plain_cluster_is_not_passed_off_as_one_with_tls() throws Exception {
    mqctl.run("cluster up -n 1").done();
    Tool.Ended refused = mqctl.run("cluster up --tls");
    assertTrue(refused.status() == 2 && refused.err().contains("tls enable"), refused::toString);

    mqctl.run("tls enable").done();

    assertEquals("required", state("n1").tls().orElseThrow().mode());
    mqctl.run("cluster up --tls").done();
  }

  @Test
  @Tag("soak")
  @Tag("share-7")
  void the_commands_of_the_manual_work() throws Exception {
    try (ManualReader reader = new ManualReader()) {
      String commands =
          ManualReader.blocks("docs/operating/security.md", "sh").stream()
              .filter(block -> block.contains("tls-guide"))
              .findFirst()
              .orElseThrow();

      String out = reader.paste(commands);

      assertTrue(out.contains("\"orders\""), out);
      reader.assertNothingChanged();
    }
  }

  /** Needs the right to capture packets. */
  @Test
  @Tag("soak")
  @Tag("extras")
  void a_capture_shows_messages_and_the_token_in_plain_text_and_nothing_with_tls()
      throws Exception {
    mqctl.run("cluster up").done();
    mqctl.run("topic create t").done();
    String plain = capturePuts();
    assertTrue(plain.contains("confidential") && plain.contains(state().adminToken()));

    mqctl.run("tls enable").done();
    String secure = capturePuts();

    assertTrue(secure.length() > 100 * "confidential".length(), "the puts were captured");
    for (String text :
        List.of("confidential", "HTTP/1.1", state().adminToken(), state().secret())) {
      assertFalse(secure.contains(text));
    }
  }

  /** Returns the packets of the nodes' own ports while a node reconnects and clients put. */
  private String capturePuts() throws Exception {
    List<String> ports = new ArrayList<>();
    for (NodeRecord node : state().nodes()) {
      ports.addAll(List.of("port " + node.port(), "port " + node.internalPort()));
    }
    Path packets = mqctl.state().resolve("packets");
    Process tcpdump =
        new ProcessBuilder(
                RequiredProgram.find("tcpdump").toString(),
                "-i",
                "lo",
                "--immediate-mode",
                "-U",
                "-w",
                "-",
                String.join(" or ", ports))
            .redirectOutput(packets.toFile())
            .start();
    try {
      String started = tcpdump.errorReader().readLine();
      assertTrue(started.contains("listening on lo"), started);
      mqctl.run("restart n1").done();
      mqctl.run("confidential\n".repeat(100), "put", "t", "-").done();
      mqctl.run("get t").done();
    } finally {
      tcpdump.destroy();
      tcpdump.waitFor();
    }
    return Files.readString(packets, ISO_8859_1);
  }
}
