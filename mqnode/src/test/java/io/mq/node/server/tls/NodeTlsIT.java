package io.mq.node.server.tls;

import static io.mq.node.server.tls.TestCertificates.authority;
import static io.mq.node.server.tls.TestCertificates.certificate;
import static io.mq.node.server.tls.TestCertificates.issue;
import static io.mq.node.server.tls.TestCertificates.serial;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeTlsIT {

  private static final long DAY = Duration.ofDays(1).toMillis();

  @TempDir Path folder;

  private final HeldCertificate ca = authority("first");
  private final HeldCertificate own = issue(ca, "n1");
  private final List<String> log = new ArrayList<>();
  private TestCertificates files;
  private NodeTls tls;

  @BeforeEach
  void open() throws IOException {
    files = new TestCertificates(folder, own, ca);
    tls = open("http://127.0.0.1:1");
    log.clear();
  }

  private NodeTls open(String url) throws TlsFileException {
    return new NodeTls(files.settings(TlsSettings.Mode.REQUIRED), url, true, log::add);
  }

  @Test
  void a_swapped_link_brings_a_new_certificate_and_ca() throws IOException {
    HeldCertificate secondCa = authority("second");
    HeldCertificate next = issue(secondCa, "n1");
    List<String> calls = new ArrayList<>();
    tls.onChange(() -> calls.add("change"));
    tls.afterGrace(() -> calls.add("grace"));
    tls.poll();
    assertEquals(List.of(), calls);

    files.replace(next, secondCa);
    for (int i = 0; i < NodeTls.GRACE_POLLS; i++) {
      tls.poll();
      assertEquals(List.of("change"), calls);
    }
    tls.poll();

    assertEquals(List.of("change", "grace"), calls);
    assertEquals(serial(next), tls.status().serial());
    assertEquals(List.of("CN=second"), tls.status().authorities());
    assertTrue(tls.trusts(List.of(next.certificate())));
    assertFalse(tls.trusts(List.of(own.certificate())));
  }

  @Test
  void a_certificate_waits_for_its_key_without_a_complaint() throws IOException {
    HeldCertificate next = issue(ca, "n1");

    Files.writeString(files.certificate, next.certificatePem());
    tls.poll();
    assertEquals(serial(own), tls.status().serial());
    Files.writeString(files.key, next.privateKeyPkcs8Pem());
    tls.poll();

    assertEquals(serial(next), tls.status().serial());
    assertEquals(1, log.size(), log::toString);
  }

  @Test
  void broken_files_are_reported_once_and_the_old_ones_stay_in_use() throws IOException {
    String authorities = ca.certificatePem() + authority("second").certificatePem();
    Files.writeString(files.ca, authorities.substring(0, authorities.length() - 100));
    assertKeptBecause("ca.crt is cut off");

    files.replace(own, ca);
    Files.writeString(files.key, issue(ca, "n1").privateKeyPkcs8Pem());
    assertKeptBecause("tls.key is not the key of the first certificate");

    Files.writeString(files.certificate, "");
    assertKeptBecause("tls.crt has no certificate");

    Files.delete(files.certificate.toRealPath());
    assertKeptBecause("tls.crt does not exist");

    files.replace(own, ca);
    tls.poll();
    assertNull(tls.status().problem());
  }

  @Test
  void a_certificate_that_peers_would_refuse_is_not_used() throws IOException {
    long now = System.currentTimeMillis();
    files.replace(issue(authority("other"), "n1"), ca);
    assertKeptBecause("cannot be verified with the CA in");

    files.replace(certificate("127.0.0.1").signedBy(ca).build(), ca);
    assertKeptBecause("is not for 127.0.0.1");

    files.replace(
        certificate("n1").validityInterval(now - 2 * DAY, now - DAY).signedBy(ca).build(), ca);
    assertKeptBecause("expired at");

    files.replace(
        certificate("n1").validityInterval(now + DAY, now + 2 * DAY).signedBy(ca).build(), ca);
    assertKeptBecause("is not valid before");
  }

  @ParameterizedTest
  @CsvSource({
    "ed25519, DNS:queue.example, keyUsage=digitalSignature, is not for 127.0.0.1",
    "ed25519, DNS:127.0.0.1, keyUsage=digitalSignature, as an IP address",
    "ed25519, IP:127.0.0.1, extendedKeyUsage=serverAuth, clientAuth",
    "ed25519, IP:127.0.0.1, nsCertType=server, fails in a TLS handshake",
    "ed25519, IP:127.0.0.1, keyUsage=keyEncipherment, KeyUsage"
  })
  void whatever_would_fail_a_link_is_refused_at_a_reload_and_at_the_start(
      String keyType, String name, String extension, String reason) throws Exception {
    files.replaceByOpenssl(ca, keyType, "subjectAltName=" + name, extension);

    assertKeptBecause(reason);
    assertThrows(TlsFileException.class, () -> open("http://127.0.0.1:1"));
  }

  @Test
  void a_node_that_is_left_alone_needs_no_client_certificate() throws Exception {
    files.replaceByOpenssl(
        ca, "rsa:2048", "subjectAltName=IP:127.0.0.1", "extendedKeyUsage=serverAuth");
    assertKeptBecause("clientAuth");

    tls.setHasPeers(false);
    tls.poll();

    assertNull(tls.status().problem());
    assertNotEquals(serial(own), tls.status().serial());
  }

  @Test
  void a_host_name_may_have_an_underscore() throws IOException {
    files.replace(
        certificate("n1").addSubjectAlternativeName("mq_1.test").signedBy(ca).build(), ca);

    open("http://mq_1.test:1").close();
    assertThrows(TlsFileException.class, () -> open("http://mq_2.test:1"));
  }

  @Test
  void a_wildcard_covers_one_label() throws IOException {
    files.replace(
        certificate("pods").addSubjectAlternativeName("*.mq.test").signedBy(ca).build(), ca);

    open("http://mq-0.mq.test:1").close();
    assertThrows(TlsFileException.class, () -> open("http://a.mq-0.mq.test:1"));
  }

  @Test
  void the_expiry_is_that_of_the_own_chain_and_its_ca() throws IOException {
    long now = System.currentTimeMillis();
    HeldCertificate root =
        certificate("root").certificateAuthority(1).validityInterval(now, now + 9 * DAY).build();
    HeldCertificate middle =
        certificate("middle")
            .certificateAuthority(0)
            .validityInterval(now, now + DAY / 2)
            .signedBy(root)
            .build();
    HeldCertificate leaf = issue(middle, "n1");
    files.replace(leaf, ca, root);
    Files.writeString(files.certificate, leaf.certificatePem() + middle.certificatePem());

    tls.poll();

    assertEquals(
        middle.certificate().getNotAfter().toInstant().toString(), tls.status().expiresAt());
    assertEquals(
        root.certificate().getNotAfter().toInstant().toString(), tls.status().caExpiresAt());
  }

  private void assertKeptBecause(String reason) {
    log.clear();
    for (int i = 0; i < 3; i++) {
      tls.poll();
    }
    assertEquals(serial(own), tls.status().serial());
    assertEquals(List.of("CN=first"), tls.status().authorities());
    assertEquals(1, log.size(), log::toString);
    assertTrue(log.getFirst().contains(reason), log::toString);
    assertTrue(tls.status().problem().contains(reason));
  }
}
