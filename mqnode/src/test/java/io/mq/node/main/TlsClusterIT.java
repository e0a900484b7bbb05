package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static io.mq.node.server.tls.TestCertificates.authority;
import static io.mq.node.server.tls.TestCertificates.certificate;
import static io.mq.node.server.tls.TestCertificates.issue;
import static io.mq.node.server.tls.TestCertificates.serial;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.tls.TestCertificates;
import io.mq.node.server.tls.TlsSettings.Mode;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.Credentials;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.NoResponseException;
import io.mq.shared.client.Outcome;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole nodes with TLS, over real sockets. */
class TlsClusterIT {

  private static final int TIMEOUT_MILLIS = 120_000;

  @TempDir Path folder;

  private final HeldCertificate ca = authority("first");
  private final Map<Integer, TestCertificates> files = new HashMap<>();
  private TestCertificates clientFiles;
  private TestCluster cluster;

  @AfterEach
  void stop() throws IOException {
    cluster.close();
  }

  private void create(int size) throws IOException {
    cluster = new TestCluster(folder, size);
    cluster.parts =
        new NodeParts() {
          @Override
          Duration tlsPoll() {
            return Duration.ofMillis(30);
          }
        };
    clientFiles = new TestCertificates(folder.resolve("client"), issue(ca, "shop"), ca);
    cluster.ssl = () -> clientFiles.context().ssl();
    for (int number = 1; number <= size; number++) {
      files.put(
          number, new TestCertificates(folder.resolve("tls" + number), issue(ca, "node"), ca));
    }
  }

  private int start(int size, Mode mode) throws Exception {
    create(size);
    files.forEach((number, own) -> cluster.tls.put(number, own.settings(mode)));
    cluster.startAll();
    return cluster.awaitLeader();
  }

  private String url(int number) {
    return "https://127.0.0.1:" + cluster.address(number).port();
  }

  private Credentials credentials() {
    return Credentials.NONE.withCa(clientFiles.ca);
  }

  private MqClient client(String url, Credentials credentials) {
    return new MqClient(
        List.of(url),
        ClientSettings.DEFAULT.withDeadlineMillis(TIMEOUT_MILLIS).withCredentials(credentials));
  }

  private static <T> T done(Outcome<T> outcome) {
    return switch (outcome) {
      case Outcome.Done<T>(T value) -> value;
      default -> throw new AssertionError(outcome.detail());
    };
  }

  @Test
  void a_follower_redirects_with_tls_and_plain_text_is_told_why_it_fails() throws Exception {
    int leader = start(2, Mode.REQUIRED);
    int follower = 3 - leader;

    try (MqClient client = client(url(follower), credentials());
        HttpCaller plain = new HttpCaller(cluster.address(leader).port())) {
      MqSession session = client.session();
      done(session.createTopic("orders"));
      assertEquals(url(leader), session.lastNode());

      String answer = plain.answer("GET", "/topic", null);
      assertTrue(answer.startsWith("400 ") && answer.contains("requires TLS"), answer);
    }
  }

  @Test
  void a_node_whose_file_lists_only_itself_keeps_a_certificate_that_its_peers_accept()
      throws Exception {
    start(2, Mode.REQUIRED);
    cluster.stopAll();
    cluster.forget(2);
    cluster.start(1);

    files
        .get(1)
        .replaceByOpenssl(
            ca, "ed25519", "subjectAltName=IP:127.0.0.1", "extendedKeyUsage=serverAuth");

    cluster.awaitLog("lacks the extended key usage clientAuth");
  }

  @Test
  void the_metrics_port_stays_plain_and_says_when_the_certificates_expire() throws Exception {
    create(1);
    int port = TestCluster.freePort();
    cluster.monitor =
        new MonitorOptions(true, 1, Optional.of(MonitorOptions.parseAddress("" + port)), false);
    cluster.tls.put(1, files.get(1).settings(Mode.MUTUAL));
    cluster.start(1);

    try (HttpCaller plain = new HttpCaller(port)) {
      String metrics = plain.call("GET", "/metrics", null).body();

      String series = "mq_certificate_expiry_timestamp_seconds{certificate=";
      double own =
          (double) Instant.parse(cluster.state(1).tls().orElseThrow().expiresAt()).getEpochSecond();
      double authority = (double) ca.certificate().getNotAfter().toInstant().getEpochSecond();
      assertTrue(metrics.contains(series + "\"node\"} " + own), metrics);
      assertTrue(metrics.contains(series + "\"ca\"} " + authority), metrics);
    }
  }

  @Test
  void mutual_tls_admits_only_clients_with_a_certificate_of_the_ca() throws Exception {
    start(1, Mode.MUTUAL);
    TestCertificates foreign =
        new TestCertificates(folder.resolve("foreign"), issue(authority("first"), "shop"), ca);

    assertThrows(NoResponseException.class, () -> status(url(1), credentials()));
    assertThrows(
        NoResponseException.class,
        () -> status(url(1), credentials().withCertificate(foreign.certificate, foreign.key)));
    assertEquals(
        200,
        status(url(1), credentials().withCertificate(clientFiles.certificate, clientFiles.key)));
  }

  @Test
  void a_client_says_what_is_wrong_with_the_server_and_that_nothing_was_sent() throws Exception {
    start(1, Mode.REQUIRED);
    clientFiles.replace(issue(ca, "shop"), authority("other"));
    assertRefused("not from a trusted CA", url(1));

    clientFiles.replace(issue(ca, "shop"), ca);
    assertRefused("for another name", url(1).replace("127.0.0.1", "localhost"));

    cluster.stop(1);
    cluster.tls.clear();
    cluster.start(1);
    assertRefused("does not speak TLS", url(1));

    try (MqClient client = client(url(1), Credentials.NONE.withCa(folder.resolve("none.pem")))) {
      Outcome<Boolean> outcome = client.session().createTopic("orders");
      assertInstanceOf(Outcome.Refused.class, outcome);
      assertTrue(outcome.detail().endsWith("none.pem does not exist"), outcome::detail);
    }
  }

  private void assertRefused(String reason, String url) {
    NoResponseException e =
        assertThrows(NoResponseException.class, () -> status(url, credentials()));
    assertTrue(e.getMessage().contains(reason), e::getMessage);
    assertFalse(e.wasSent());
  }

  private static int status(String url, Credentials credentials) throws NoResponseException {
    try (Http http = new Http(TIMEOUT_MILLIS, 1, credentials)) {
      return http.send(url, HttpRequest.of("GET", "/status"), TIMEOUT_MILLIS).status();
    }
  }

  @Test
  void a_node_of_another_ca_gets_no_link_in_either_direction() throws Exception {
    create(2);
    HeldCertificate other = authority("other");
    files.get(2).replace(issue(other, "node"), other, ca);
    files.forEach((number, own) -> cluster.tls.put(number, own.settings(Mode.REQUIRED)));

    cluster.startAll();

    cluster.awaitLog("refused: the server's certificate is not from a trusted CA");
    cluster.awaitLog("refused: n2 needs a certificate from a CA that this node trusts");
    assertNoLink();
  }

  @Test
  void a_node_with_a_certificate_for_another_name_gets_no_link_in_either_direction()
      throws Exception {
    create(2);
    files
        .get(2)
        .replace(
            certificate("node").addSubjectAlternativeName("localhost").signedBy(ca).build(), ca);
    files.forEach((number, own) -> cluster.tls.put(number, own.settings(Mode.REQUIRED)));
    IOException e = assertThrows(IOException.class, () -> cluster.start(2));
    assertTrue(e.getMessage().contains("is not for 127.0.0.1"), e::getMessage);

    cluster.start(1);
    cluster.rename(2, "localhost"); // Only n2 believes that.
    cluster.start(2);

    cluster.awaitLog("refused: the server's certificate is for another name");
    cluster.awaitLog("for the host of http://127.0.0.1:" + cluster.address(2).internalPort());
    assertNoLink();
  }

  private void assertNoLink() {
    assertEquals(List.of(), cluster.log.stream().filter(line -> line.endsWith(" up")).toList());
  }

  @Test
  void the_ca_and_all_certificates_change_while_no_link_goes_down() throws Exception {
    int leader = start(3, Mode.MUTUAL);
    awaitLinks();
    long term = cluster.state(leader).term();
    cluster.log.clear();
    HeldCertificate next = authority("second");
    List<String> put = new ArrayList<>();

    try (MqClient client =
            client(
                url(leader),
                credentials().withCertificate(clientFiles.certificate, clientFiles.key));
        Socket old = connect(leader)) {
      MqSession session = client.session();
      done(session.createTopic("orders"));
      for (List<HeldCertificate> step :
          List.of(List.of(ca, ca, next), List.of(next, ca, next), List.of(next, next))) {
        HeldCertificate[] trusted = step.stream().skip(1).toArray(HeldCertificate[]::new);
        clientFiles.replace(issue(step.getFirst(), "shop"), trusted);
        for (int number : cluster.running()) {
          HeldCertificate own = issue(step.getFirst(), "node");
          files.get(number).replace(own, trusted);
          cluster.awaitLog("n" + number + " TLS mutual: certificate " + serial(own) + " ");
          put.add("m" + put.size());
          done(session.put("orders", put.getLast()));
        }
      }
      assertEquals(put, done(session.getAll("orders", 100)));
      old.setSoTimeout(TIMEOUT_MILLIS / 4);
      assertEquals(-1, old.getInputStream().read(), "a client of the old CA is disconnected");
    }

    assertEquals(List.of(), cluster.log.stream().filter(line -> line.endsWith(" down")).toList());
    cluster.reconnect(leader);
    assertEquals(term, cluster.state(leader).term());
  }

  @Test
  void a_peer_whose_ca_is_removed_loses_its_links() throws Exception {
    start(2, Mode.REQUIRED);
    awaitLinks();
    HeldCertificate next = authority("second");

    files.get(1).replace(issue(next, "node"), next);

    cluster.awaitLog("n1 link from n2 down");
    cluster.awaitLog("n1 link to n2 down");
  }

  private void awaitLinks() {
    for (int number : cluster.running()) {
      waitFor("all links")
          .until(() ->
              cluster.state(number).links().stream()
                  .allMatch(link -> link.incoming() && link.outgoing()));
    }
  }

  private Socket connect(int number) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            cluster
                .ssl
                .get()
                .getSocketFactory()
                .createSocket("127.0.0.1", cluster.address(number).port());
    socket.startHandshake();
    return socket;
  }

  @Test
  void a_cluster_moves_to_tls_node_by_node_and_commits_at_every_step() throws Exception {
    create(2); // Both nodes are needed for a commit.
    cluster.startAll();
    int step = 0;
    for (Mode mode : List.of(Mode.OPTIONAL, Mode.REQUIRED)) {
      for (int number = 1; number <= 2; number++) {
        cluster.stop(number);
        cluster.tls.put(number, files.get(number).settings(mode));
        cluster.start(number);
        awaitLinks();
        int leader = cluster.awaitLeader();
        String url = mode == Mode.OPTIONAL ? cluster.address(leader).clientUrl() : url(leader);
        try (MqClient client = client(url, credentials())) {
          done(client.session().createTopic("step" + ++step));
          assertEquals(step, done(client.session().topicNames()).size());
        }
      }
    }
  }
}
