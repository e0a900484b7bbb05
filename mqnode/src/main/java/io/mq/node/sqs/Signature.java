package io.mq.node.sqs;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Verifies the signature of requests (AWS Signature Version 4).
 *
 * @param accessKey the public name of the key
 */
record Signature(String accessKey, String secretKey) {

  private static final String ALGORITHM = "AWS4-HMAC-SHA256";

  private static final Pattern AUTHORIZATION =
      Pattern.compile(
          ALGORITHM
              + " *Credential=([^/]+)/([^, ]+), *SignedHeaders=([^, ]+),"
              + " *Signature=([0-9a-f]{64})");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private static final Duration MAX_SKEW = Duration.ofMinutes(15);

  /** Omits the secret. */
  @Override
  public String toString() {
    return accessKey;
  }

  /**
   * Verifies a request.
   *
   * @param headers returns the value of a header, or null
   * @param query the query string as it was sent, or null
   */
  void verify(
      String method,
      String path,
      String query,
      UnaryOperator<String> headers,
      byte[] body,
      Instant now)
      throws SqsException {
    String authorization = headers.apply("Authorization");
    Matcher parts = AUTHORIZATION.matcher(authorization == null ? "" : authorization);
    if (!parts.matches()) {
      throw new SqsException(SqsError.ACCESS_DENIED, "The request is not signed.");
    }
    if (!parts.group(1).equals(accessKey)) {
      throw new SqsException(
          SqsError.UNKNOWN_KEY, "The access key " + parts.group(1) + " is unknown.");
    }
    String time = requireRecent(headers.apply("X-Amz-Date"), now);
    StringBuilder canonical = new StringBuilder();
    canonical.append(method).append('\n').append(path).append('\n');
    canonical.append(sorted(query)).append('\n');
    for (String name : parts.group(3).split(";")) {
      String value = headers.apply(name);
      canonical.append(name.toLowerCase(Locale.ROOT)).append(':');
      canonical.append(value == null ? "" : value.strip().replaceAll(" +", " ")).append('\n');
    }
    canonical.append('\n').append(parts.group(3)).append('\n').append(sha256(body));
    String scope = parts.group(2);
    String text =
        String.join(
            "\n",
            ALGORITHM,
            time,
            scope,
            sha256(canonical.toString().getBytes(StandardCharsets.UTF_8)));
    byte[] key = ("AWS4" + secretKey).getBytes(StandardCharsets.UTF_8);
    for (String part : scope.split("/")) {
      key = hmac(key, part);
    }
    if (!MessageDigest.isEqual(hmac(key, text), HexFormat.of().parseHex(parts.group(4)))) {
      throw new SqsException(
          SqsError.INVALID_SIGNATURE,
          "The request signature does not match. Check the secret key of " + accessKey + ".");
    }
  }

  private static String requireRecent(String time, Instant now) throws SqsException {
    try {
      Instant signed = TIME.parse(time == null ? "" : time, Instant::from);
      if (Duration.between(signed, now).abs().compareTo(MAX_SKEW) <= 0) {
        return time;
      }
    } catch (DateTimeParseException e) {
      // Reported below.
    }
    throw new SqsException(
        SqsError.INVALID_SIGNATURE,
        "Signature expired: the request was signed at "
            + time
            + ", and it is now "
            + TIME.format(now)
            + ".");
  }

  private static String sorted(String query) {
    if (query == null) {
      return "";
    }
    List<String> pairs = new ArrayList<>(Arrays.asList(query.split("&")));
    pairs.removeIf(String::isEmpty);
    pairs.replaceAll(pair -> pair.contains("=") ? pair : pair + "=");
    // By name first: as whole texts, Tag.10=x would come before Tag.1=x.
    pairs.sort(
        Comparator.comparing((String pair) -> pair.substring(0, pair.indexOf('=')))
            .thenComparing(Comparator.naturalOrder()));
    return String.join("&", pairs);
  }

  private static byte[] hmac(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has HmacSHA256", e);
    }
  }

  static String sha256(byte[] bytes) {
    return HexFormat.of().formatHex(digest("SHA-256").digest(bytes));
  }

  static MessageDigest digest(String algorithm) {
    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has " + algorithm, e);
    }
  }
}
