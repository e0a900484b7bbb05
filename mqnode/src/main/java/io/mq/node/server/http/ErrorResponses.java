package io.mq.node.server.http;

import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.ErrorCode.RetryRule;
import io.mq.shared.wire.Headers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** The error responses of the node's own APIs. */
public final class ErrorResponses {

  /** An API without credentials of its own, and whose errors are {@linkplain #problem problems}. */
  public static final Route.Api OPEN_API =
      new Route.Api() {
        @Override
        public void authenticate(HttpRequest request) {}

        @Override
        public HttpResponse error(HttpRequest request, ApiException error) {
          return problem(request, error);
        }
      };

  private static final String PROBLEM_JSON = "application/problem+json";
  private static final String RETRY_AFTER_SECONDS = "1";

  private ErrorResponses() {}

  /** Returns an error as a problem document (RFC 9457). */
  public static HttpResponse problem(HttpRequest request, ApiException error) {
    return of(
        request,
        error,
        PROBLEM_JSON,
        document(codeOf(error), codeOf(error).httpStatus(), error.getMessage()));
  }

  /** Returns an error with this body, and the headers that tell where and when to retry. */
  public static HttpResponse of(
      HttpRequest request, ApiException error, String contentType, String body) {
    ErrorCode code = codeOf(error);
    HttpResponse response =
        HttpResponse.of(code.httpStatus(), contentType, body.getBytes(StandardCharsets.UTF_8))
            .header(Headers.ERROR, code.name());
    Optional<String> leaderUrl = error.leaderUrl().map(request::urlOf);
    leaderUrl.ifPresent(leader -> response.header(Headers.LEADER, leader));
    if (code == ErrorCode.UNAUTHORIZED) {
      response.header("WWW-Authenticate", "Bearer");
    } else if (code == ErrorCode.NOT_LEADER) {
      response.header("Location", leaderUrl.orElseThrow() + request.target());
    } else if (code.retryRule() == RetryRule.ALWAYS) {
      response.header("Retry-After", RETRY_AFTER_SECONDS);
    }
    return response;
  }

  /** Returns the error of one of several operations, which has no status and headers to itself. */
  public static Map<String, Object> fields(HttpRequest request, ApiException error) {
    ErrorCode code = codeOf(error);
    Map<String, Object> fields =
        Json.object(
            "status", code.httpStatus(),
            "code", code,
            "definite", code.isDefinite(),
            "detail", error.getMessage());
    error.leaderUrl().ifPresent(url -> fields.put("leader", request.urlOf(url)));
    return fields;
  }

  /** Without an address to redirect to, the client can only retry. */
  static ErrorCode codeOf(ApiException error) {
    return error.code() == ErrorCode.NOT_LEADER && error.leaderUrl().isEmpty()
        ? ErrorCode.NO_LEADER
        : error.code();
  }

  private static String document(ErrorCode code, int status, String detail) {
    String title = code.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return Json.write(
        Json.object(
            "type",
            "urn:mq:error:" + title.replace(' ', '-'),
            "title",
            title,
            "status",
            status,
            "code",
            code,
            "definite",
            code.isDefinite(),
            "detail",
            detail));
  }

  /** Responds to requests that Jetty rejects before routing, such as malformed URIs. */
  static boolean jettyError(Request request, Response response, Callback callback) {
    int status = response.getStatus();
    ErrorCode code =
        switch (status) {
          case 404 -> ErrorCode.NOT_FOUND;
          case 413 -> ErrorCode.TOO_LARGE;
          default -> status < 500 ? ErrorCode.BAD_REQUEST : ErrorCode.INTERNAL;
        };
    String limit = " the limit of " + MeteredParser.MAX_HEAD_BYTES + " bytes";
    String detail =
        switch (status) {
          case 414 -> "the URL exceeds" + limit + "; send long values in the body";
          case 431 ->
              "the URL and the headers together exceed" + limit + "; send fewer or shorter headers";
          default -> "rejected with HTTP status " + status;
        };
    return write(response, code, detail, callback);
  }

  /** Returns the same kind of error as for long headers, whichever API the route belongs to. */
  static HttpResponse longTrailers() {
    int status = HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431;
    String detail =
        "the URL, the headers and the trailers together exceed the limit of "
            + MeteredParser.MAX_HEAD_BYTES
            + " bytes; send fewer or shorter trailers";
    String problem = document(ErrorCode.BAD_REQUEST, status, detail);
    return HttpResponse.of(status, PROBLEM_JSON, problem.getBytes(StandardCharsets.UTF_8))
        .header(Headers.ERROR, ErrorCode.BAD_REQUEST.name());
  }

  /** Responds to a request in plain text at a port that requires TLS. */
  static boolean plainText(Response response, Callback callback) {
    String reason = "this port requires TLS; use https";
    response.setStatus(ErrorCode.BAD_REQUEST.httpStatus());
    response.getHeaders().put(Headers.REASON, reason).put(HttpHeader.CONNECTION, "close");
    return write(response, ErrorCode.BAD_REQUEST, reason, callback);
  }

  private static boolean write(
      Response response, ErrorCode code, String detail, Callback callback) {
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, PROBLEM_JSON);
    response.getHeaders().put(Headers.ERROR, code.name());
    String problem = document(code, response.getStatus(), detail);
    response.write(true, ByteBuffer.wrap(problem.getBytes(StandardCharsets.UTF_8)), callback);
    return true;
  }
}
