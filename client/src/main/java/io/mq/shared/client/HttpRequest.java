package io.mq.shared.client;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An HTTP request without its destination.
 *
 * @param path with the query string, percent-encoded, with a leading slash
 * @param body JSON, or empty
 * @param waits true if the node may wait for messages before it responds
 */
public record HttpRequest(
    String method, String path, Map<String, String> headers, String body, boolean waits) {

  /** Returns a request without a body. */
  public static HttpRequest of(String method, String path) {
    return new HttpRequest(method, path, Map.of(), "", false);
  }

  /** Returns a request with a JSON body. */
  public static HttpRequest json(String method, String path, String body) {
    return new HttpRequest(method, path, Map.of(), body, false);
  }

  /** Returns a copy with an additional header. */
  public HttpRequest with(String header, String value) {
    return withHeaders(Map.of(header, value));
  }

  /** Returns a copy with additional headers. */
  HttpRequest withHeaders(Map<String, String> others) {
    if (headers.isEmpty()) {
      return new HttpRequest(method, path, others, body, waits);
    }
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.putAll(others);
    return new HttpRequest(method, path, more, body, waits);
  }

  /** Returns a copy that makes the node wait up to {@code millis}. */
  HttpRequest waiting(long millis) {
    return new HttpRequest(method, path + "&waitMillis=" + millis, headers, body, true);
  }
}
