package io.mq.node.server.api;

import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.shared.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The parts of a request that a route takes. Every {@code /v1} route that changes anything declares
 * them, and a request with any other part is refused before its handler runs: served in part, a
 * request to delete one message would purge the topic. The fields of a body are checked where it is
 * parsed, by {@link KnownNames}.
 *
 * @param parameters the names in the query string
 * @param headers those of mq that the route honours
 */
record Takes(List<String> parameters, boolean body, OwnHeaders headers) {

  static final Takes NOTHING = new Takes(List.of(), false, OwnHeaders.NONE);
  static final Takes SESSION = new Takes(List.of(), false, OwnHeaders.SESSION);

  /** Enough of a body to recognize it in an error. */
  private static final int SHOWN_BYTES = 100;

  Takes andQuery(String... names) {
    return new Takes(List.of(names), body, headers);
  }

  Takes andBody() {
    return new Takes(parameters, true, headers);
  }

  Takes andOnlyText() {
    return new Takes(parameters, body, headers.andOnlyText());
  }

  /** Rejects a request with a part that would have no effect. */
  void check(HttpRequest request) throws ApiException {
    if (request.path().endsWith("/")) {
      throw ApiException.badRequest(
          "the path " + request.path() + " ends with a slash; remove it, or add the missing name");
    }
    if (request.query() != null) {
      checkQuery(request.queryNames());
    }
    if (!body && Requests.hasBody(request)) {
      throw ApiException.badRequest(
          "this route takes no body"
              + (parameters.isEmpty() ? "" : ", and its options belong in the query string")
              + "; got "
              + JsonObject.describe(start(request.body())));
    }
    headers.check(request);
  }

  private void checkQuery(List<String> names) throws ApiException {
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      if (!parameters.contains(name)) {
        throw KnownNames.unknown("parameter ", name, parameters);
      }
      if (names.indexOf(name) < i) {
        throw ApiException.badRequest("the parameter " + name + " is repeated; give it once");
      }
    }
  }

  private static String start(byte[] body) {
    return new String(body, 0, Math.min(body.length, SHOWN_BYTES), StandardCharsets.UTF_8);
  }
}
