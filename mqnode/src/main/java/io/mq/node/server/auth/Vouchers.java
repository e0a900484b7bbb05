package io.mq.node.server.auth;

import io.mq.node.server.auth.DeniedException.Reason;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tells the leader whose client certificate a follower has verified. Tokens and signatures are
 * forwarded as they are, but a certificate belongs to a connection. So the follower signs the name
 * together with the request and the time, with the cluster secret. Immutable.
 */
final class Vouchers {

  static final String HEADER = "Mq-Forwarded-User";

  /** Has the signatures with all secrets but the first, separated by spaces. */
  static final String OTHERS_HEADER = "Mq-Other-Proofs";

  private final List<byte[]> secrets;

  Vouchers(List<String> clusterSecrets) {
    this.secrets = clusterSecrets.stream().map(Vouchers::bytes).toList();
  }

  /** Returns the headers for a request of a user. */
  Map<String, String> write(String user, ReceivedRequest request, Instant now) {
    String claim = user + " " + now.getEpochSecond();
    List<String> signatures = sign(claim, request);
    String voucher = claim + " " + signatures.getFirst();
    return signatures.size() == 1
        ? Map.of(HEADER, voucher)
        : Map.of(
            HEADER,
            voucher,
            OTHERS_HEADER,
            String.join(" ", signatures.subList(1, signatures.size())));
  }

  private List<String> sign(String claim, ReceivedRequest request) {
    String signed =
        String.join(
            "\n",
            "mq-user",
            claim,
            request.method(),
            request.path(),
            request.query(),
            request.header("X-Amz-Target"),
            Digests.sha256(request.body()));
    return secrets.stream()
        .map(key -> HexFormat.of().formatHex(Digests.hmac(key, signed)))
        .toList();
  }

  /** Returns the user that a node vouches for in the header of a request. */
  String read(ReceivedRequest request, Instant now) throws DeniedException {
    String[] words = request.header(HEADER).split(" ", -1);
    if (words.length == 3 && words[1].matches("[0-9]{1,12}")) {
      Instant signed = Instant.ofEpochSecond(Long.parseLong(words[1]));
      if (Duration.between(signed, now).abs().compareTo(Signature.MAX_SKEW) <= 0
          && isSigned(words[0] + " " + words[1], words[2], request)) {
        return words[0];
      }
    }
    throw new DeniedException(
        Reason.UNAUTHENTICATED,
        "the header " + HEADER + " is not from a node of this cluster, or their clocks differ");
  }

  private boolean isSigned(String claim, String signature, ReceivedRequest request) {
    String others = request.header(OTHERS_HEADER);
    List<String> expected = sign(claim, request);
    return Stream.of((others == null ? signature : signature + " " + others).split(" "))
        .anyMatch(given ->
            expected.stream().anyMatch(own -> MessageDigest.isEqual(bytes(own), bytes(given))));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
