package io.mq.node.server.sqs;

import io.mq.node.server.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** Makes responses. */
final class Responses {

  private Responses() {}

  /** Returns a text with a known length, so that the connection can be used again. */
  static HttpResponse of(int status, String contentType, String text, String requestId) {
    return HttpResponse.of(status, contentType, text.getBytes(StandardCharsets.UTF_8))
        .header("x-amzn-RequestId", requestId);
  }

  /** Returns an id for a request, which its response contains. */
  static String newRequestId() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return new UUID(random.nextLong(), random.nextLong()).toString();
  }
}
