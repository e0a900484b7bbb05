package io.mq.node.server.peer;

import io.mq.node.replica.link.MemberAddress;
import io.mq.node.server.auth.Digests;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.Formats;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Mutual authentication of two nodes when a connection opens. It adds no round trip to the
 * WebSocket upgrade.
 *
 * <ol>
 *   <li>The dialer sends its node id, its address, the incarnation of its data directory, the node
 *       id that it wants to reach, the cluster id, the version with its formats, the purpose of the
 *       connection, a fresh nonce, and an HMAC-SHA256 of all these keyed with the cluster secret.
 *   <li>The server answers with a nonce of its own (the challenge) and an HMAC over all of the
 *       above.
 *   <li>The first message of the dialer is another HMAC over the same data. Until it arrives, the
 *       server neither delivers nor sends anything. A replayed handshake therefore fails: it
 *       answers an old challenge.
 * </ol>
 *
 * <p>A dialer that has moved also sends its new URLs. They have an HMAC of their own.
 *
 * <p>A dialer with several secrets, as during a rotation, sends the HMACs for all but the first in
 * one more header. The server picks a secret that both have, and the dialer sees from the answer
 * which one that is.
 *
 * <p>Each side also sends the greeting of its data directory, the server even with a refusal. It
 * has HMACs of its own, one for each secret of its sender.
 *
 * <p>Without TLS, an attacker who can modify the traffic between two nodes can take over an
 * established link. Thread-safe.
 */
final class Handshake {

  static final String NODE = "Mq-Node";
  static final String URL = "Mq-Url";
  static final String INCARNATION = "Mq-Incarnation";
  static final String PEER = "Mq-Peer";
  static final String CLUSTER = "Mq-Cluster";
  static final String VERSION = "Mq-Protocol";
  static final String CHANNEL = "Mq-Channel";
  static final String NONCE = "Mq-Nonce";
  static final String PROOF = "Mq-Proof";
  static final String OTHER_PROOFS = "Mq-Other-Proofs";
  static final String CHALLENGE = "Mq-Challenge";
  static final String MOVED = "Mq-Moved";
  static final String STORAGE = "Mq-Storage";

  private static final int NONCE_BYTES = 16;
  private static final String NO_SECRET = "none";
  private static final SecureRandom RANDOM = new SecureRandom();

  /** The headers that every proof covers, in the order in which they are signed. */
  private static final List<String> CLAIMS =
      List.of(NODE, URL, INCARNATION, PEER, CLUSTER, VERSION, CHANNEL, NONCE);

  /** The headers that a dialer sends. */
  interface Hello {
    /** Returns null if the header is missing. */
    String get(String header);
  }

  /**
   * Why a dialer is refused.
   *
   * @param unauthenticated true if it failed to prove that it knows the cluster secret; false if it
   *     is authentic but misconfigured
   */
  record Refusal(boolean unauthenticated, String reason) {}

  private final PeerIdentity self;
  private final List<String> secrets;

  Handshake(PeerIdentity self) {
    this.self = self;
    this.secrets = self.secrets().isEmpty() ? List.of(NO_SECRET) : self.secrets();
  }

  /** Returns the headers that open a connection to {@code peer}, with their proofs. */
  Map<String, String> hello(NodeId peer, Channel channel, Optional<String> greeting) {
    Map<String, String> hello = new LinkedHashMap<>();
    hello.put(NODE, self.node().toString());
    hello.put(URL, self.url());
    hello.put(INCARNATION, self.incarnation());
    hello.put(PEER, peer.toString());
    hello.put(CLUSTER, self.clusterId());
    hello.put(VERSION, self.formats().get().requiredOfPeers().version());
    hello.put(CHANNEL, channel.word());
    hello.put(NONCE, nonce());
    hello.put(PROOF, proof(secrets.getFirst(), "dial", hello::get, ""));
    Optional<String> moved = self.moved().get().map(MemberAddress::text);
    List<String> others = new ArrayList<>();
    for (String secret : secrets.subList(1, secrets.size())) {
      others.add(proof(secret, "dial", hello::get, ""));
      moved.ifPresent(to -> others.add(proof(secret, "moved", hello::get, to)));
    }
    if (!others.isEmpty()) {
      hello.put(OTHER_PROOFS, String.join(" ", others));
    }
    moved.ifPresent(
        to -> hello.put(MOVED, proof(secrets.getFirst(), "moved", hello::get, to) + " " + to));
    greeting.ifPresent(text -> hello.put(STORAGE, signGreeting(hello::get, true, text)));
    return hello;
  }

  /**
   * Verifies the claims of a dialer. Returns empty if they are accepted.
   *
   * @param fromLoopback whether the connection comes from a loopback address
   */
  Optional<Refusal> refuse(Hello hello, boolean fromLoopback) {
    // Checked first, because other versions may compute the proof differently.
    Formats formats = self.formats().get();
    Optional<Formats> ofPeer = Formats.parse(hello.get(VERSION));
    if (ofPeer.filter(formats.requiredOfPeers()::overlap).isEmpty()) {
      String advice =
          ofPeer.filter(Formats::isBeforeLastRelease).isPresent()
              ? "stop all nodes, then start them with the newer version"
              : "run the newer version on both";
      return misconfigured(
          "%s runs mq %s and %s runs %s, which do not work together; %s"
              .formatted(
                  self.node(), formats.version(), hello.get(NODE), hello.get(VERSION), advice));
    }
    if (self.secrets().isEmpty()) {
      if (!fromLoopback) {
        return unauthenticated(
            "this node has no cluster secret and accepts peers from loopback addresses only");
      }
    } else if (sharedSecret(hello).isEmpty()) {
      return unauthenticated("the proof of the cluster secret is missing or wrong");
    }
    if (!self.clusterId().equals(hello.get(CLUSTER))) {
      return misconfigured("this is cluster " + self.clusterId() + ", not " + hello.get(CLUSTER));
    }
    if (Channel.of(hello.get(CHANNEL)).isEmpty()) {
      return misconfigured("no connection is for " + hello.get(CHANNEL));
    }
    if (!self.node().toString().equals(hello.get(PEER))) {
      return misconfigured("this is " + self.node() + ", not " + hello.get(PEER));
    }
    Optional<NodeId> node = Optional.ofNullable(hello.get(NODE)).flatMap(NodeId::parse);
    if (node.isEmpty() || node.get().equals(self.node())) {
      return misconfigured("no peer of " + self.node() + " is called " + hello.get(NODE));
    }
    if (hello.get(URL) == null || !hello.get(URL).matches("https?://[^\\s/]+")) {
      return misconfigured("expected the address of the peer; got " + hello.get(URL));
    }
    String incarnation = hello.get(INCARNATION);
    if (incarnation == null || !incarnation.matches("[0-9a-f]{1,16}")) {
      return misconfigured("a peer says which data directory it has; got " + incarnation);
    }
    return Optional.empty();
  }

  /** Returns the new address that a dialer announces; empty if there is no authentic one. */
  Optional<MemberAddress> announced(Hello hello) {
    String announcement = hello.get(MOVED);
    String[] parts = announcement == null ? new String[0] : announcement.split(" ", 2);
    return parts.length == 2 && proves(hello, serverProof("moved", hello, parts[1]), parts[0])
        ? MemberAddress.parse(parts[1])
        : Optional.empty();
  }

  /** Signs a greeting for the connection that {@code hello} opens. */
  String signGreeting(Hello hello, boolean ofDialer, String greeting) {
    return String.join(",", greetingProofs(hello, ofDialer, greeting)) + " " + greeting;
  }

  /** Returns the greeting in a header; empty if that is null or not authentic. */
  Optional<String> greeting(Hello hello, boolean ofDialer, String header) {
    String[] parts = header == null ? new String[0] : header.split(" ", 2);
    if (parts.length < 2) {
      return Optional.empty();
    }
    boolean isAuthentic =
        self.secrets().isEmpty()
            || greetingProofs(hello, ofDialer, parts[1]).stream()
                .anyMatch(
                    own -> Stream.of(parts[0].split(",")).anyMatch(given -> isSame(own, given)));
    return isAuthentic ? Optional.of(parts[1]) : Optional.empty();
  }

  private List<String> greetingProofs(Hello hello, boolean ofDialer, String greeting) {
    String side = ofDialer ? "greet" : "greet back";
    return secrets.stream().map(secret -> proof(secret, side, hello, greeting)).toList();
  }

  /** Returns a fresh random nonce. */
  static String nonce() {
    byte[] random = new byte[NONCE_BYTES];
    RANDOM.nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  /** Returns the proof that the server knows the cluster secret. */
  String answer(Hello hello, String challenge) {
    return serverProof("serve", hello, challenge);
  }

  /**
   * Returns the first message of the dialer, which proves that the handshake is not a replay; empty
   * unless {@code answer} proves that the server knows a cluster secret.
   */
  Optional<String> confirm(Hello hello, String challenge, String answer) {
    return secrets.stream()
        .filter(secret ->
            self.secrets().isEmpty() || isSame(proof(secret, "serve", hello, challenge), answer))
        .findFirst()
        .map(secret -> proof(secret, "confirm", hello, challenge));
  }

  /** Returns the first message that the server expects. */
  String confirmation(Hello hello, String challenge) {
    return serverProof("confirm", hello, challenge);
  }

  /** Compares two proofs in constant time. */
  static boolean isSame(String expected, String proof) {
    return proof != null
        && MessageDigest.isEqual(
            expected.getBytes(StandardCharsets.UTF_8), proof.getBytes(StandardCharsets.UTF_8));
  }

  private static Optional<Refusal> unauthenticated(String reason) {
    return Optional.of(new Refusal(true, reason));
  }

  private static Optional<Refusal> misconfigured(String reason) {
    return Optional.of(new Refusal(false, reason));
  }

  private Optional<String> sharedSecret(Hello hello) {
    return secrets.stream()
        .filter(secret -> proves(hello, proof(secret, "dial", hello, ""), hello.get(PROOF)))
        .findFirst();
  }

  /** Returns true if the expected proof is {@code first} or one of the dialer's others. */
  private static boolean proves(Hello hello, String expected, String first) {
    String others = hello.get(OTHER_PROOFS);
    return isSame(expected, first)
        || (others != null
            && Stream.of(others.split(" ")).anyMatch(other -> isSame(expected, other)));
  }

  /** A server without a secret accepts dialers with which it shares none. */
  private String serverProof(String side, Hello hello, String challenge) {
    return proof(sharedSecret(hello).orElse(secrets.getFirst()), side, hello, challenge);
  }

  private static String proof(String secret, String side, Hello hello, String challenge) {
    StringJoiner claims = new StringJoiner("\n");
    CLAIMS.forEach(header -> claims.add(hello.get(header)));
    String signed = String.join("\n", "mq-link", side, claims.toString(), challenge);
    return HexFormat.of().formatHex(Digests.hmac(secret.getBytes(StandardCharsets.UTF_8), signed));
  }
}
