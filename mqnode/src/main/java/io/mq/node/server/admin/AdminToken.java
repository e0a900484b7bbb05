package io.mq.node.server.admin;

import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.ErrorResponses;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.shared.wire.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;

/** The API of routes that need the admin token. */
public final class AdminToken implements Route.Api {

  private final List<byte[]> tokens;

  /** Creates the API, which accepts each of the tokens. Without one, it rejects all requests. */
  public AdminToken(List<String> tokens) {
    this.tokens = tokens.stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
  }

  @Override
  public HttpResponse error(HttpRequest request, ApiException error) {
    return ErrorResponses.problem(request, error);
  }

  @Override
  public boolean needsCredentials() {
    return true;
  }

  @Override
  public void authenticate(HttpRequest request) throws ApiException {
    String authorization = request.header("Authorization");
    if (authorization == null
        || !authorization.startsWith("Bearer ")
        || !isToken(authorization.substring("Bearer ".length()).strip())) {
      throw new ApiException(
          ErrorCode.UNAUTHORIZED,
          tokens.isEmpty()
              ? "this node was started without an admin token and rejects admin requests"
              : "the admin token is missing or wrong");
    }
  }

  private boolean isToken(String text) {
    byte[] given = text.getBytes(StandardCharsets.UTF_8);
    return tokens.stream().anyMatch(token -> MessageDigest.isEqual(token, given));
  }
}
