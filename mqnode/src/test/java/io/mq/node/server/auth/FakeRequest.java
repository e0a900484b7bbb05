package io.mq.node.server.auth;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/** A request that no server has received. */
record FakeRequest(
    String method,
    String path,
    String query,
    Map<String, String> headers,
    String text,
    Optional<String> clientCertificateName)
    implements ReceivedRequest {

  FakeRequest(String method, String path, String query, Map<String, String> headers, String text) {
    this(method, path, query, headers, text, Optional.empty());
  }

  @Override
  public String header(String name) {
    return headers.get(name);
  }

  @Override
  public byte[] body() {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
