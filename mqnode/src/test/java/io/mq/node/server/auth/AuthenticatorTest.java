package io.mq.node.server.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.config.Right;
import io.mq.shared.config.User;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** Which user the credentials of a request stand for. */
final class AuthenticatorTest {

  private static final User ANN = user("ann", "new-secret", "old-secret");
  private static final User BOB = user("bob", null, null);

  private final Authenticator node = node("cluster secret", ANN, BOB);

  private static User user(String name, String secret, String previous) {
    return new User(
        name,
        Optional.ofNullable(secret),
        Optional.ofNullable(previous),
        Map.of(Right.PRODUCE, List.of(name)));
  }

  private static Authenticator node(String clusterSecret, User... users) {
    return node(
        new NodeSecrets(List.of(clusterSecret), List.of("admin"), Optional.of(clusterSecret)),
        users);
  }

  private static Authenticator started(Map<String, String> environment) {
    return node(NodeSecrets.read(environment::get), BOB);
  }

  private static Authenticator node(NodeSecrets secrets, User... users) {
    Authenticator node = new Authenticator(secrets, Optional.of(Signature.ofPair("key:pair")));
    node.setUsers(List.of(users));
    return node;
  }

  private static FakeRequest request(Map<String, String> headers, String certificate, String body) {
    Map<String, String> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    anyCase.putAll(headers);
    return new FakeRequest("POST", "/a%2Fb", null, anyCase, body, Optional.ofNullable(certificate));
  }

  private static Map<String, String> bearer(String token) {
    return Map.of("Authorization", "Bearer " + token);
  }

  private static Map<String, String> signed(String key, String secret) {
    return new Signer(key, secret).sign("POST", "/a%2Fb", "body");
  }

  private static Caller caller(Authenticator node, FakeRequest request) {
    return node.byHeaders(request).orElseGet(() -> node.withBody(request));
  }

  private static String who(Authenticator node, FakeRequest request) {
    try {
      return caller(node, request).name().orElseThrow();
    } catch (DeniedException e) {
      return e.reason().name();
    }
  }

  private String who(Map<String, String> headers, String certificate) {
    return who(node, request(headers, certificate, "body"));
  }

  @Test
  void both_secrets_of_a_rotation_work_as_token_and_as_key() {
    for (String secret : ANN.secrets()) {
      assertEquals("ann", who(bearer(secret), null));
      assertEquals("ann", who(signed("ann", secret), null));
    }
    assertEquals("ann", who(Map.of("Authorization", "bearer  new-secret"), null));
  }

  @Test
  void the_end_of_a_rotation_ends_only_requests_with_the_previous_secret() {
    Caller old = caller(node, request(signed("ann", "old-secret"), null, "body"));
    Caller current = caller(node, request(bearer("new-secret"), null, ""));

    node.setUsers(List.of(user("ann", "new-secret", null)));

    assertThrows(DeniedException.class, () -> node.renew(old));
    assertEquals(Optional.of("ann"), node.renew(current).name());
  }

  @Test
  void a_certificate_counts_unless_the_request_has_credentials_of_a_user() {
    assertEquals("bob", who(Map.of(), "bob"));
    assertEquals("bob", who(signed("dummy", "dummy"), "bob"));
    assertEquals("bob", who(signed("bob", "dummy"), "bob"));
    assertEquals("ann", who(bearer("new-secret"), "bob"));
    assertEquals("UNAUTHENTICATED", who(bearer("wrong"), "bob"));
    assertEquals("INVALID_SIGNATURE", who(signed("ann", "wrong"), "bob"));
    assertEquals("UNAUTHENTICATED", who(Map.of(), "stranger"));
  }

  @Test
  void a_user_without_a_secret_does_not_have_an_empty_one() {
    assertEquals("UNAUTHENTICATED", who(bearer(""), null));
    assertEquals("UNKNOWN_KEY", who(signed("bob", ""), null));
  }

  @Test
  void the_secrets_of_the_environment_work_only_in_their_own_way() {
    assertEquals("(admin)", who(bearer("admin"), null));
    assertEquals("key", who(signed("key", "pair"), null));
    assertEquals("UNKNOWN_KEY", who(signed("(admin)", "admin"), null));
    assertEquals("UNAUTHENTICATED", who(bearer("pair"), null));
    assertEquals("UNAUTHENTICATED", who(Map.of(), "(admin)"));
    assertEquals("UNAUTHENTICATED", who(Map.of(), "key"));
  }

  @Test
  void a_user_in_the_file_replaces_the_sqs_key_of_the_same_name() {
    node.setUsers(List.of(user("key", "pair", null)));

    assertFalse(caller(node, request(signed("key", "pair"), null, "body")).sees("orders"));
  }

  @Test
  void a_follower_vouches_for_one_request_of_a_user_with_a_certificate() {
    FakeRequest original = request(Map.of(), "bob", "body");
    Map<String, String> voucher = node.forwardingHeaders(caller(node, original), original);
    String value = voucher.get(Vouchers.HEADER);
    String stale =
        new Vouchers(List.of("cluster secret"))
            .write("bob", original, Instant.now().minusSeconds(3_600))
            .get(Vouchers.HEADER);

    assertEquals("bob", who(voucher, "n2"));
    for (String wrong : List.of(value.replace("bob", "ann"), stale, "bob", "bob 1 2", "")) {
      assertEquals("UNAUTHENTICATED", who(Map.of(Vouchers.HEADER, wrong), "bob"), wrong);
    }
    assertEquals("UNAUTHENTICATED", who(node, request(voucher, "n2", "another body")));
    assertEquals("UNAUTHENTICATED", who(node("other", BOB), request(voucher, "n2", "body")));
    assertEquals("UNAUTHENTICATED", who(node("cluster secret"), request(voucher, "n2", "body")));
  }

  @Test
  void during_a_rotation_nodes_accept_the_vouchers_tokens_and_sessions_of_their_neighbors() {
    Authenticator before = started(Map.of("MQ_CLUSTER_SECRET", "old\n", "MQ_ADMIN_TOKEN", "a\r\n"));
    Authenticator during =
        started(
            Map.of(
                "MQ_CLUSTER_SECRET", "old",
                "MQ_NEXT_CLUSTER_SECRET", "new\n",
                "MQ_ADMIN_TOKEN", "a",
                "MQ_NEXT_ADMIN_TOKEN", "b\n"));
    Authenticator after =
        started(
            Map.of("MQ_CLUSTER_SECRET", "new", "MQ_ADMIN_TOKEN", "b", "MQ_SESSION_KEY", "old\n"));
    FakeRequest bob = request(Map.of(), "bob", "body");
    BiFunction<Authenticator, Authenticator, String> forward =
        (from, to) ->
            who(to, request(from.forwardingHeaders(caller(from, bob), bob), "n2", "body"));

    for (Authenticator other : List.of(before, after)) {
      assertEquals("bob", forward.apply(during, other));
      assertEquals("bob", forward.apply(other, during));
      assertEquals(7, caller(other, bob).sessionId(caller(during, bob).sessionNumber(7)));
    }
    assertEquals("UNAUTHENTICATED", forward.apply(before, after));
    assertEquals("(admin)", who(before, request(bearer("a"), null, "")));
    assertEquals("(admin)", who(during, request(bearer("a"), null, "")));
    assertEquals("(admin)", who(during, request(bearer("b"), null, "")));
    assertEquals("UNAUTHENTICATED", who(after, request(bearer("a"), null, "")));
  }

  @Test
  void the_certificate_of_a_forwarding_node_is_not_that_of_its_client() {
    assertEquals("UNAUTHENTICATED", who(Map.of(Authenticator.FORWARDED, "true"), "bob"));
  }

  @Test
  void the_number_of_a_session_means_nothing_to_another_user() {
    Caller ann = node.owner("ann");
    Caller annElsewhere = node("cluster secret", ANN).owner("ann");
    for (long id = 1; id < 1L << 50; id = id * 3 / 2 + 1) {
      long number = ann.sessionNumber(id);

      assertTrue(number >= 1 && number <= 1L << 53);
      assertEquals(id, annElsewhere.sessionId(number));
      assertTrue(Math.abs(node.owner("bob").sessionId(number) - id) > 1_000_000);
      assertTrue(Math.abs(ann.sessionId(id) - id) > 1_000_000);
    }
  }
}
