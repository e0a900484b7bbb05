package io.mq.node.auth;

import io.mq.node.auth.DeniedException.Reason;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;

/**
 * Tells the leader whose client certificate a follower has verified. Tokens and signatures are
 * forwarded as they are, but a certificate belongs to a connection. So the follower signs the name
 * together with the request and the time, with the cluster secret. Immutable.
 */
final class Vouchers {

  static final String HEADER = "Mq-Forwarded-User";

  private final byte[] clusterSecret;

  Vouchers(byte[] clusterSecret) {
    this.clusterSecret = clusterSecret;
  }

  /** Returns the value of the header for a request of a user. */
  String write(String user, ReceivedRequest request, Instant now) {
    String claim = user + " " + now.getEpochSecond();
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
    return claim + " " + HexFormat.of().formatHex(Digests.hmac(clusterSecret, signed));
  }

  /** Returns the user that a node vouches for in the header of a request. */
  String read(ReceivedRequest request, Instant now) throws DeniedException {
    String voucher = request.header(HEADER);
    String[] words = voucher.split(" ", -1);
    if (words.length == 3 && words[1].matches("[0-9]{1,12}")) {
      Instant signed = Instant.ofEpochSecond(Long.parseLong(words[1]));
      if (Duration.between(signed, now).abs().compareTo(Signature.MAX_SKEW) <= 0
          && MessageDigest.isEqual(
              write(words[0], request, signed).getBytes(StandardCharsets.UTF_8),
              voucher.getBytes(StandardCharsets.UTF_8))) {
        return words[0];
      }
    }
    throw new DeniedException(
        Reason.UNAUTHENTICATED,
        "the header " + HEADER + " is not from a node of this cluster, or their clocks differ");
  }
}
