package io.mq.node.http;

import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.ErrorCode.RetryRule;
import io.mq.shared.wire.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Writes all error responses. On the paths of the RRMQ API the body is {@code {"success":false}};
 * on all others it is a problem document (RFC 9457).
 */
final class ErrorResponses {

  private static final String PROBLEM_JSON = "application/problem+json";
  private static final String RETRY_AFTER_SECONDS = "1";

  private final Consumer<String> log;

  /** Filled before the server starts. */
  private final Map<Predicate<Context>, DirectRoutes.Refusal> foreignRefusals =
      new LinkedHashMap<>();

  /** Creates error responses; {@code log} gets internal errors. */
  ErrorResponses(Consumer<String> log) {
    this.log = log;
  }

  /** Installs the error handlers of a server. */
  void install(JavalinConfig config) {
    config.routes.exception(
        HttpResponseException.class, (e, ctx) -> respond(translate(e, ctx), ctx));
    config.routes.exception(Exception.class, this::respond);
    config.jetty.modifyServer(server -> server.setErrorHandler(ErrorResponses::jettyError));
    config.jetty.modifyServletContextHandler(
        handler -> handler.setErrorHandler(ErrorResponses::jettyError));
  }

  /** See {@link DirectRoutes#onSiteRefused}. */
  void onSiteRefused(Predicate<Context> requests, DirectRoutes.Refusal refusal) {
    foreignRefusals.put(requests, refusal);
  }

  /** Responds to a request whose route has thrown an exception. */
  void respond(Throwable e, Context ctx) {
    switch (e) {
      case ApiException error when error.code() == ErrorCode.SITE_REFUSED -> refuse(error, ctx);
      case ApiException error -> respond(error, ctx);
      case JsonException error -> respond(ApiException.badRequest(error.getMessage()), ctx);
      default -> {
        log.accept("internal error in " + ctx.method() + " " + ctx.path() + ": " + e);
        respond(
            new ApiException(ErrorCode.INTERNAL, "internal error; see the log of this node"), ctx);
      }
    }
  }

  /** The guard refuses a request before a route can choose the format of the error. */
  private void refuse(ApiException error, Context ctx) {
    for (var foreign : foreignRefusals.entrySet()) {
      if (foreign.getKey().test(ctx)) {
        try {
          foreign.getValue().respond(ctx, error);
          return;
        } catch (ApiException | IOException e) {
          break; // The node's own format is better than no response.
        }
      }
    }
    respond(error, ctx);
    if (isRrmq(ctx.path())) {
      // The header Mq-Error cannot say which setting helps.
      ctx.result(Json.write(Json.object("success", false, "detail", error.getMessage())));
    }
  }

  private static void respond(ApiException error, Context ctx) {
    ErrorCode code = error.code();
    // Without an address to redirect to, the client can only retry.
    if (code == ErrorCode.NOT_LEADER && error.leaderUrl().isEmpty()) {
      code = ErrorCode.NO_LEADER;
    }
    ctx.status(code.httpStatus()).header(Headers.ERROR, code.name());
    error.leaderUrl().ifPresent(leader -> ctx.header(Headers.LEADER, leader));
    if (code == ErrorCode.NOT_LEADER) {
      String query = ctx.queryString() == null ? "" : "?" + ctx.queryString();
      ctx.header("Location", error.leaderUrl().orElseThrow() + ctx.path() + query);
    } else if (code.retryRule() == RetryRule.ALWAYS) {
      ctx.header("Retry-After", RETRY_AFTER_SECONDS);
    }
    if (isRrmq(ctx.path())) {
      ctx.contentType("application/json").result("{\"success\":false}");
    } else {
      ctx.contentType(PROBLEM_JSON).result(problem(code, error.getMessage()));
    }
  }

  private static boolean isRrmq(String path) {
    return path.equals("/topic")
        || path.equals("/message")
        || path.startsWith("/message/")
        || path.equals("/status");
  }

  private static String problem(ErrorCode code, String detail) {
    String title = code.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    return Json.write(
        Json.object(
            "type",
            "urn:mq:error:" + title.replace(' ', '-'),
            "title",
            title,
            "status",
            code.httpStatus(),
            "code",
            code,
            "definite",
            code.isDefinite(),
            "detail",
            detail));
  }

  private static ApiException translate(HttpResponseException e, Context ctx) {
    return e.getStatus() == 404
        ? new ApiException(ErrorCode.NOT_FOUND, "no route " + ctx.method() + " " + ctx.path())
        : new ApiException(codeOf(e.getStatus()), e.getMessage());
  }

  /** Responds to requests that Jetty rejects before routing, such as malformed URIs. */
  private static boolean jettyError(Request request, Response response, Callback callback) {
    ErrorCode code = codeOf(response.getStatus());
    response.getHeaders().put(HttpHeader.CONTENT_TYPE, PROBLEM_JSON);
    response.getHeaders().put(Headers.ERROR, code.name());
    String problem = problem(code, "rejected with HTTP status " + response.getStatus());
    response.write(true, ByteBuffer.wrap(problem.getBytes(StandardCharsets.UTF_8)), callback);
    return true;
  }

  private static ErrorCode codeOf(int status) {
    return switch (status) {
      case 401 -> ErrorCode.UNAUTHORIZED;
      case 404 -> ErrorCode.NOT_FOUND;
      case 413 -> ErrorCode.TOO_LARGE;
      default -> status < 500 ? ErrorCode.BAD_REQUEST : ErrorCode.INTERNAL;
    };
  }
}
