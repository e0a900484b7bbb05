package io.mq.node.server.auth;

import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Collectors;

/** Signs requests as an AWS SDK does. */
public record Signer(String accessKey, String secretKey) {

  /** Returns the headers that sign a request. */
  public Map<String, String> sign(String method, String target, String body) {
    String time =
        DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'")
            .format(ZonedDateTime.now(ZoneOffset.UTC));
    String scope = time.substring(0, 8) + "/us-east-1/sqs/aws4_request";
    String[] parts = (target + "?").split("\\?", -1);
    String query = Arrays.stream(parts[1].split("&")).sorted().collect(Collectors.joining("&"));
    String path = parts[0].replace("%", "%25");
    String canonical =
        String.join("\n", method, path, query, "x-amz-date:" + time, "", "x-amz-date", hash(body));
    byte[] key = ("AWS4" + secretKey).getBytes(StandardCharsets.UTF_8);
    for (String part : scope.split("/")) {
      key = Digests.hmac(key, part);
    }
    byte[] signature =
        Digests.hmac(key, String.join("\n", "AWS4-HMAC-SHA256", time, scope, hash(canonical)));
    return Map.of(
        "X-Amz-Date",
        time,
        "Authorization",
        "AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=x-amz-date, Signature=%s"
            .formatted(accessKey, scope, HexFormat.of().formatHex(signature)));
  }

  private static String hash(String text) {
    return Digests.sha256(text.getBytes(StandardCharsets.UTF_8));
  }
}
