package io.mq.node.server.auth;

import io.mq.node.server.auth.DeniedException.Reason;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Verifies the signature of requests (AWS Signature Version 4).
 *
 * @param accessKey the public name of the key
 */
public record Signature(String accessKey, String secretKey) {

  private static final String ALGORITHM = "AWS4-HMAC-SHA256";

  private static final Pattern AUTHORIZATION =
      Pattern.compile(
          ALGORITHM
              + " *Credential=([^/]+)/([^, ]+), *SignedHeaders=([^, ]+),"
              + " *Signature=([0-9a-f]{64})");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  static final Duration MAX_SKEW = Duration.ofMinutes(15);

  /** Returns the key in {@code ACCESS_KEY:SECRET_KEY}. */
  public static Signature ofPair(String pair) {
    int colon = pair.indexOf(':');
    return new Signature(pair.substring(0, colon), pair.substring(colon + 1));
  }

  /** Returns the access key in a header {@code Authorization}, which may be null. */
  static Optional<String> accessKeyIn(String authorization) {
    Matcher parts = AUTHORIZATION.matcher(authorization == null ? "" : authorization);
    return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
  }

  static DeniedException unknownKey(String accessKey) {
    return new DeniedException(Reason.UNKNOWN_KEY, "the access key " + accessKey + " is unknown");
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return accessKey;
  }

  /** Verifies a request whose body has arrived. */
  public void verify(ReceivedRequest request, Instant now) throws DeniedException {
    String authorization = request.header("Authorization");
    Matcher parts = AUTHORIZATION.matcher(authorization == null ? "" : authorization);
    if (!parts.matches()) {
      throw new DeniedException(Reason.UNAUTHENTICATED, "the request is not signed");
    }
    if (!parts.group(1).equals(accessKey)) {
      throw unknownKey(parts.group(1));
    }
    String time = requireRecent(request.header("X-Amz-Date"), now);
    String scope = parts.group(2);
    byte[] key = ("AWS4" + secretKey).getBytes(StandardCharsets.UTF_8);
    for (String part : scope.split("/")) {
      key = Digests.hmac(key, part);
    }
    String rest = afterQuery(request, parts.group(3));
    byte[] signature = HexFormat.of().parseHex(parts.group(4));
    for (String path : spellings(request.path())) {
      for (String query : querySpellings(request.query())) {
        byte[] canonical =
            String.join("\n", request.method(), path, query, rest).getBytes(StandardCharsets.UTF_8);
        String text = String.join("\n", ALGORITHM, time, scope, Digests.sha256(canonical));
        if (MessageDigest.isEqual(Digests.hmac(key, text), signature)) {
          return;
        }
      }
    }
    throw new DeniedException(
        Reason.INVALID_SIGNATURE,
        "the request signature does not match; check the secret key of " + accessKey);
  }

  /** AWS SDKs encode a path once more before they sign it. Many versions of curl do not. */
  private static List<String> spellings(String path) {
    return Stream.of(path, encode(path).replace("%2F", "/")).distinct().toList();
  }

  /**
   * The specification signs each parameter in one encoding, however it is sent: botocore sends a
   * space as a plus, and signs it as %20. Given a whole URL, it signs the query as it is sent.
   */
  private static List<String> querySpellings(String query) {
    return query == null
        ? List.of("")
        : Stream.of(sorted(query, Signature::reencode), sorted(query, text -> text))
            .distinct()
            .toList();
  }

  /** Invalid UTF-8 stays as it is, so that different texts never have the same signature. */
  private static String reencode(String sent) {
    try {
      String decoded = URLDecoder.decode(sent, StandardCharsets.UTF_8);
      return decoded.indexOf(0xFFFD) < 0 ? encode(decoded) : sent;
    } catch (IllegalArgumentException e) {
      return sent;
    }
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8)
        .replace("+", "%20")
        .replace("%7E", "~")
        .replace("*", "%2A");
  }

  /** Returns the lines of the canonical request that follow its query. */
  private static String afterQuery(ReceivedRequest request, String signedHeaders) {
    StringBuilder lines = new StringBuilder();
    for (String name : signedHeaders.split(";")) {
      String value = request.header(name);
      lines.append(name.toLowerCase(Locale.ROOT)).append(':');
      lines.append(value == null ? "" : value.strip().replaceAll(" +", " ")).append('\n');
    }
    return String.join("\n", lines, signedHeaders, Digests.sha256(request.body()));
  }

  private static String requireRecent(String time, Instant now) throws DeniedException {
    try {
      Instant signed = TIME.parse(time == null ? "" : time, Instant::from);
      if (Duration.between(signed, now).abs().compareTo(MAX_SKEW) <= 0) {
        return time;
      }
    } catch (DateTimeParseException e) {
      // Reported below.
    }
    throw new DeniedException(
        Reason.INVALID_SIGNATURE,
        "signature expired: the request was signed at "
            + time
            + ", and it is now "
            + TIME.format(now));
  }

  private static String sorted(String query, UnaryOperator<String> spelling) {
    return Stream.of(query.split("&"))
        .filter(pair -> !pair.isEmpty())
        .map(pair -> (pair.contains("=") ? pair : pair + "=").split("=", 2))
        .map(pair -> Map.entry(spelling.apply(pair[0]), spelling.apply(pair[1])))
        // By name first: as whole texts, Tag.10=x would come before Tag.1=x.
        .sorted(Map.Entry.<String, String>comparingByKey().thenComparing(Map.Entry::getValue))
        .map(pair -> pair.getKey() + "=" + pair.getValue())
        .collect(Collectors.joining("&"));
  }
}
