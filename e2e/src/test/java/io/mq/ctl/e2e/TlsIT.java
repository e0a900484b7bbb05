package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.Outcome;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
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
    mqctl = Tool.embedded();
  }

  @AfterEach
  void close() throws IOException {
    mqctl.close();
  }

  private ClusterFolder folder() {
    return new ClusterFolder(mqctl.folder("default"));
  }

  private ClusterState state() {
    return mqctl.saved("default");
  }

  private AdminState state(String node) throws IOException {
    try (AdminClient admin = new AdminClient(state())) {
      return admin.state(state().node(NodeId.parse(node).orElseThrow()));
    }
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
            timing: {electionMinMillis: 590000, electionMaxMillis: 600000}
            """);
    mqctl.run("cluster up --no-wait -f " + file).done();
    mqctl.elect("n1");
    mqctl.run("topic create t").done();
    mqctl.run("tls issue shop").done();
    // Python verifies like this from 3.13 on.
    shell("openssl verify -x509_strict -CAfile ca.pem n1.pem clients/shop.pem").done();
    assertTrue(mqctl.run("cluster export").done().contains("tls: mutual"));
    useAFollower();
    AdminState before = state("n1");

    try (MqClient client = mqctl.client("default")) {
      Producers producers = Producers.startPaced(client, "t", 4);
      producers.awaitMorePuts(50);
      mqctl.run("tls rotate --ca").done();
      producers.awaitMorePuts(50);
      producers.stop();
      assertEquals(List.of(), producers.refusals());
      assertEquals(List.of(), producers.unknowns());
      producers.assertAllCameThrough(client, "t");
    }

    AdminState after = state("n1");
    assertEquals(before.startedAt(), after.startedAt());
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
    String follower = mqctl.run("select followers").done().split("\\s+")[0];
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
    assertEquals("", mqctl.run("status").err());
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
    assertEquals("", mqctl.run("status").err());
  }

  private void assertWarns(String text) {
    Tool.Ended status = mqctl.run("status");
    assertTrue(status.err().contains(text), status::toString);
    Tool.Ended doctor = mqctl.run("doctor");
    assertTrue(doctor.out().contains(text), doctor::toString);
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
  void optional_tls_serves_both_kinds_of_clients_and_can_be_disabled_again() throws Exception {
    mqctl.upWithoutTimeouts(3);
    mqctl.run("topic create t").done();
    mqctl.run("put t before").done();

    mqctl.run("tls enable --optional").done();

    for (String node : mqctl.nodes("default")) {
      assertEquals("optional", state(node).tls().orElseThrow().mode(), node);
    }
    assertTrue(state().clientUrls().getFirst().startsWith("https://"));
    mqctl.run("put t secure").done();
    try (MqClient plain = mqctl.client("default")) {
      plain.setUrls(mqctl.clientUrls("default"));
      assertEquals(new Outcome.Done<>(true), plain.session().put("t", "plain"));
    }

    mqctl.run("tls disable").done();

    for (String node : mqctl.nodes("default")) {
      assertEquals(Optional.empty(), state(node).tls(), node);
    }
    assertEquals("before\nsecure\nplain", mqctl.run("get t -n 9").done());
  }
}
