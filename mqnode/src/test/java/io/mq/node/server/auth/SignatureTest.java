package io.mq.node.server.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.mq.node.server.auth.DeniedException.Reason;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Signatures that AWS publishes as an example, and that boto3 made. */
final class SignatureTest {

  private static final Instant SIGNED = Instant.parse("2015-08-30T12:36:00Z");
  private static final String SECRET = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";

  private final Signature pair = new Signature("AKIDEXAMPLE", SECRET);
  private final Map<String, String> headers = new HashMap<>();

  private void sign(String service, String signedHeaders, String signature) {
    headers.put("X-Amz-Date", "20150830T123600Z");
    headers.put("x-amz-date", "20150830T123600Z");
    headers.put(
        "Authorization",
        "AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/%s/aws4_request,"
                .formatted(service)
            + " SignedHeaders=%s, Signature=%s".formatted(signedHeaders, signature));
  }

  private void signGet() {
    headers.put("host", "example.amazonaws.com");
    sign(
        "service",
        "host;x-amz-date",
        "5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31");
  }

  private Reason refused(Signature key, Instant now) {
    return assertThrows(
            DeniedException.class,
            () -> key.verify(new FakeRequest("GET", "/", null, headers, ""), now))
        .reason();
  }

  @Test
  void the_example_of_aws_is_valid() throws Exception {
    signGet();

    pair.verify(new FakeRequest("GET", "/", null, headers, ""), SIGNED.plusSeconds(800));
  }

  @Test
  void a_request_with_a_query_and_a_body_is_valid() throws Exception {
    headers.put("host", "127.0.0.1:9324");
    headers.put("content-type", "application/x-www-form-urlencoded; charset=utf-8");
    sign(
        "sqs",
        "content-type;host;x-amz-date",
        "41624ee0ffe83e61a17114f1b9ba6dd1d3762ba55becd851e2cad0a1a1b59e9d");

    pair.verify(
        new FakeRequest("POST", "/000000000000/orders", "b=1&a=", headers, "Action=ListQueues"),
        SIGNED);
  }

  @Test
  void botocore_signs_parameters_in_another_encoding_than_it_sends_them() throws Exception {
    String query = "Action=SendMessage&MessageBody=a+b%2B%C3%BC%2A~&a+b=&a-=1";
    headers.put("host", "127.0.0.1:9324");
    sign(
        "sqs",
        "host;x-amz-date",
        "b854b7284f7d86e70948474a77ef4ce189b3b582eed39f42145f4b3a93bd370e");

    pair.verify(new FakeRequest("GET", "/", query, headers, ""), SIGNED);
    FakeRequest changed = new FakeRequest("GET", "/", query.replace("%2B", "+"), headers, "");
    assertThrows(DeniedException.class, () -> pair.verify(changed, SIGNED));
  }

  @Test
  void botocore_signs_the_query_of_a_whole_url_as_it_is() throws Exception {
    headers.put("host", "127.0.0.1:9324");
    sign(
        "sqs",
        "host;x-amz-date",
        "7155660b9d1d3610f7a95bb80b62152b973352421cbbf5eaf49149adefb50e08");

    pair.verify(new FakeRequest("GET", "/", "b=a+b&a=x:y", headers, ""), SIGNED);
  }

  @Test
  void other_requests_are_refused() {
    assertEquals(Reason.UNAUTHENTICATED, refused(pair, SIGNED));
    signGet();
    assertEquals(Reason.INVALID_SIGNATURE, refused(pair, SIGNED.plusSeconds(1_000)));
    assertEquals(Reason.INVALID_SIGNATURE, refused(new Signature("AKIDEXAMPLE", "other"), SIGNED));
    assertEquals(Reason.UNKNOWN_KEY, refused(new Signature("OTHER", SECRET), SIGNED));
    headers.put("host", "elsewhere");
    assertEquals(Reason.INVALID_SIGNATURE, refused(pair, SIGNED));
  }

  @Test
  void parameters_are_sorted_by_name_even_if_one_name_begins_with_another() throws Exception {
    headers.put("host", "127.0.0.1:9324");
    sign(
        "sqs",
        "host;x-amz-date",
        "2e350ab394110031a90ce39a8d68c5fde133dfa7928f1981492fda13853890b4");

    pair.verify(new FakeRequest("GET", "/", "Tag.10=x&Tag.1=y", headers, ""), SIGNED);
  }
}
