package io.mq.node.server.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.replica.link.MemberAddress;
import io.mq.node.server.auth.Digests;
import io.mq.node.server.peer.Handshake.Hello;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HandshakeTest {

  private static final NodeId N1 = new NodeId(1);
  private static final NodeId N2 = new NodeId(2);
  private static final boolean LOOPBACK = true;

  private final Handshake n1 = of(N1, "blue", "secret");
  private final Handshake n2 = of(N2, "blue", "secret");
  private final Hello hello = hello(n1, N2, Channel.LINK);

  @Test
  void given_the_same_secret_then_both_sides_authenticate() {
    assertEquals(Optional.empty(), n2.refuse(hello, !LOOPBACK));
    assertEquals(
        Optional.of(n2.confirmation(hello, "c")), n1.confirm(hello, "c", n2.answer(hello, "c")));
  }

  @Test
  void given_another_challenge_then_answer_and_confirmation_differ() {
    assertFalse(n1.confirm(hello, "d", n2.answer(hello, "c")).isPresent());
    assertNotEquals(n1.confirmation(hello, "d"), n1.confirmation(hello, "c"));
    assertNotEquals(Handshake.nonce(), Handshake.nonce());
  }

  @Test
  void given_another_secret_then_neither_side_authenticates() {
    Handshake stranger = of(N2, "blue", "other");

    assertTrue(stranger.refuse(hello, LOOPBACK).orElseThrow().unauthenticated());
    assertFalse(n1.confirm(hello, "c", stranger.answer(hello, "c")).isPresent());
    assertFalse(n1.confirm(hello, "c", null).isPresent());
  }

  @Test
  void given_the_proof_of_the_dialer_sent_back_then_it_is_rejected() {
    assertFalse(n1.confirm(hello, "", hello.get(Handshake.PROOF)).isPresent());
  }

  @Test
  void given_any_field_changed_then_the_proof_is_wrong() {
    Map<String, String> forged =
        Map.of(
            Handshake.NODE, "n3",
            Handshake.URL, "http://x",
            Handshake.INCARNATION, "beef",
            Handshake.PEER, "n3",
            Handshake.CLUSTER, "red",
            Handshake.VERSION, "9" + hello.get(Handshake.VERSION),
            Handshake.CHANNEL, "snapshot",
            Handshake.NONCE, "00",
            Handshake.PROOF, "00");
    Hello withOthers = with(hello, Handshake.OTHER_PROOFS, "00 11");

    assertEquals(Optional.empty(), n2.refuse(withOthers, LOOPBACK));
    forged.forEach((header, value) ->
        assertTrue(
            n2.refuse(with(withOthers, header, value), LOOPBACK).orElseThrow().unauthenticated(),
            header));
    assertTrue(
        n2.refuse(with(hello, Handshake.PROOF, null), LOOPBACK).orElseThrow().unauthenticated());
  }

  @Test
  void the_proof_covers_the_claims_in_the_order_that_other_releases_expect() {
    String signed =
        String.join(
            "\n",
            "mq-link",
            "dial",
            "n1",
            hello.get("Mq-Url"),
            hello.get("Mq-Incarnation"),
            "n2",
            "blue",
            hello.get("Mq-Protocol"),
            "link",
            hello.get("Mq-Nonce"),
            "");

    assertEquals(
        HexFormat.of().formatHex(Digests.hmac("secret".getBytes(StandardCharsets.UTF_8), signed)),
        hello.get("Mq-Proof"));
  }

  @Test
  void given_two_hellos_then_their_nonces_differ() {
    assertNotEquals(hello.get(Handshake.NONCE), hello(n1, N2, Channel.LINK).get(Handshake.NONCE));
  }

  @Test
  void given_a_member_of_another_cluster_then_the_reason_names_both_clusters() {
    Handshake red = of(N1, "red", "secret");

    assertEquals(
        Optional.of(new Handshake.Refusal(false, "this is cluster blue, not red")),
        n2.refuse(hello(red, N2, Channel.LINK), LOOPBACK));
  }

  @Test
  void given_another_version_then_the_reason_names_both_versions() {
    String newer = "9.9.9 (formats 98 to 99)";
    assertEquals(
        Optional.of(
            new Handshake.Refusal(
                false,
                "n2 runs mq "
                    + TwoNodes.FORMATS.version()
                    + " and n1 runs 9.9.9 (formats 98 to 99), which do not work together; run the"
                    + " newer version on both")),
        n2.refuse(with(hello, Handshake.VERSION, newer), LOOPBACK));
  }

  @Test
  void given_a_dialer_from_before_the_last_release_then_the_reason_says_how_to_upgrade() {
    String old = "0.10.0 (format 12)";

    String reason = n2.refuse(with(hello, Handshake.VERSION, old), LOOPBACK).orElseThrow().reason();

    assertTrue(reason.contains("n1 runs " + old), reason);
    assertTrue(reason.endsWith("stop all nodes, then start them with the newer version"), reason);
  }

  @Test
  void given_a_cluster_at_an_old_format_then_only_a_server_of_the_last_release_accepts_the_hello() {
    Formats announced = Formats.parse(hello.get(Handshake.VERSION)).orElseThrow();

    assertTrue(new Formats(Formats.FIRST, Formats.OF_LAST_RELEASE).overlap(announced));
    assertFalse(new Formats(Formats.FIRST, Formats.OF_LAST_RELEASE - 1).overlap(announced));
  }

  @Test
  void given_a_dialer_looking_for_another_node_then_the_reason_names_both_nodes() {
    assertEquals(
        Optional.of(new Handshake.Refusal(false, "this is n2, not n3")),
        n2.refuse(hello(n1, new NodeId(3), Channel.LINK), LOOPBACK));
  }

  @Test
  void given_a_dialer_with_the_id_of_the_server_then_it_is_refused() {
    assertEquals(
        Optional.of(new Handshake.Refusal(false, "no peer of n2 is called n2")),
        n2.refuse(hello(of(N2, "blue", "secret"), N2, Channel.LINK), LOOPBACK));
  }

  @Test
  void given_an_unknown_connection_type_then_it_is_refused() {
    Handshake open1 = of(N1, "blue", null);
    Hello h = hello(open1, N2, Channel.SNAPSHOT);
    Handshake open2 = of(N2, "blue", null);

    assertEquals(
        Optional.of(new Handshake.Refusal(false, "no connection is for gossip")),
        open2.refuse(with(h, Handshake.CHANNEL, "gossip"), LOOPBACK));
    assertEquals(Optional.empty(), open2.refuse(h, LOOPBACK));
  }

  @Test
  void given_no_secret_then_only_loopback_peers_are_accepted() {
    Handshake open1 = of(N1, "blue", null);
    Handshake open2 = of(N2, "blue", null);
    Hello plain = hello(open1, N2, Channel.LINK);

    assertTrue(open2.refuse(plain, !LOOPBACK).orElseThrow().unauthenticated());
    assertEquals(Optional.empty(), open2.refuse(plain, LOOPBACK));
    assertTrue(open1.confirm(plain, "c", null).isPresent());
  }

  @Test
  void given_an_invalid_url_or_incarnation_then_the_reason_names_it() {
    assertEquals(
        Optional.of(new Handshake.Refusal(false, "expected the address of the peer; got nowhere")),
        n2.refuse(hello(saying(N1, "nowhere", "c0ffee"), N2, Channel.LINK), LOOPBACK));
    assertEquals(
        Optional.of(
            new Handshake.Refusal(false, "a peer says which data directory it has; got mine")),
        n2.refuse(hello(saying(N1, "http://127.0.0.1:7", "mine"), N2, Channel.LINK), LOOPBACK));
  }

  @Test
  void a_new_address_counts_only_with_the_proof_of_the_same_handshake() {
    MemberAddress moved = new MemberAddress("http://b:1", "http://b:2");
    Handshake n1 = moving(N1, "secret");
    Handshake n2 = of(N2, "blue", "secret");
    Hello hello = hello(n1, N2, Channel.LINK);
    String announcement = hello.get(Handshake.MOVED);
    String forged = announcement.replace("//b:1", "//c:1");
    Hello later = hello(n1, N2, Channel.LINK);

    assertEquals(Optional.of(moved), n2.announced(hello));
    assertEquals(Optional.empty(), n2.announced(with(hello, Handshake.MOVED, forged)));
    assertEquals(Optional.empty(), n2.announced(with(later, Handshake.MOVED, announcement)));
    assertEquals(Optional.empty(), n2.announced(with(hello, Handshake.MOVED, null)));
  }

  @ParameterizedTest
  @CsvSource({"old, old new", "old new, old", "old new, new", "new, old new", "old new, new old"})
  void nodes_that_share_one_of_their_secrets_link_and_learn_of_a_move(String dials, String serves) {
    Handshake dialer = moving(N1, dials);
    Handshake server = moving(N2, serves);
    Hello hello = hello(dialer, N2, Channel.LINK);

    assertEquals(Optional.empty(), server.refuse(hello, !LOOPBACK));
    assertEquals(
        Optional.of(server.confirmation(hello, "c")),
        dialer.confirm(hello, "c", server.answer(hello, "c")));
    assertTrue(server.announced(hello).isPresent());
    assertTrue(moving(N2, "third fourth").refuse(hello, LOOPBACK).orElseThrow().unauthenticated());
  }

  private static Handshake moving(NodeId node, String secrets) {
    return new Handshake(
        new PeerIdentity(
            node,
            "blue",
            "http://b:2",
            "1",
            () -> TwoNodes.FORMATS,
            List.of(secrets.split(" ")),
            () -> Optional.of(new MemberAddress("http://b:1", "http://b:2"))));
  }

  private static Handshake saying(NodeId node, String url, String incarnation) {
    return new Handshake(
        new PeerIdentity(
            node,
            "blue",
            url,
            incarnation,
            () -> TwoNodes.FORMATS,
            List.of("secret"),
            Optional::empty));
  }

  private static Hello hello(Handshake dialer, NodeId peer, Channel channel) {
    return dialer.hello(peer, channel, Optional.empty())::get;
  }

  private static Hello with(Hello hello, String changed, String value) {
    return header -> header.equals(changed) ? value : hello.get(header);
  }

  private static Handshake of(NodeId node, String cluster, String secret) {
    return new Handshake(TwoNodes.identity(node, cluster, secret));
  }
}
