package io.mq.node.admin;

import io.mq.node.http.ApiException;
import io.mq.node.http.ErrorResponses;
import io.mq.node.http.HttpRequest;
import io.mq.node.http.HttpResponse;
import io.mq.node.http.Route;
import io.mq.shared.wire.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Optional;

/** The API of routes that need the admin token. */
public final class AdminToken implements Route.Api {

  private final Optional<byte[]> token;

  /** Creates the API. Without a token, it rejects all requests. */
  public AdminToken(Optional<String> token) {
    this.token = token.map(text -> text.getBytes(StandardCharsets.UTF_8));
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
    boolean valid =
        token.isPresent()
            && authorization != null
            && authorization.startsWith("Bearer ")
            && MessageDigest.isEqual(
                token.get(),
                authorization.substring("Bearer ".length()).getBytes(StandardCharsets.UTF_8));
    if (!valid) {
      throw new ApiException(
          ErrorCode.UNAUTHORIZED,
          token.isPresent()
              ? "the admin token is missing or wrong"
              : "this node was started without an admin token and rejects admin requests");
    }
  }
}
