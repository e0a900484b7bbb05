package io.mq.node.server.http;

import io.javalin.websocket.WsConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One row in the table of routes of a port. What every route must state is a component of this
 * record, and what must happen to every request is a step of {@link Exchange}. The only default is
 * to deny: on a port with users, a route that states no access needs all rights.
 *
 * @param path with parameters in braces, such as {@code /v1/topics/{topic}}
 * @param api decides who may call the route, and writes its errors
 * @param maxBodyBytes the largest request body
 * @param access which users may call the route
 */
public record Route(
    Method method,
    String path,
    Api api,
    int maxBodyBytes,
    Admission admission,
    Serving serving,
    Handler handler,
    Access access) {
  /** The path of a hot route that gets all requests outside the paths of other APIs. */
  public static final String OTHER_PATHS = "/*";

  /** Returns such a route for a handler that may block. Its requests count as in flight. */
  public static Route blocking(
      Method method, String path, Api api, int maxBodyBytes, BlockingHandler handler) {
    return new Route(
        method,
        path,
        api,
        maxBodyBytes,
        Admission.COUNTED,
        Serving.JAVALIN,
        Handler.blocking(handler),
        Access.ALL_RIGHTS);
  }

  /** Creates a route that takes no body, and answers even if the port is overloaded or stopping. */
  public static Route exempt(
      Method method, String path, Serving serving, Access access, Handler handler) {
    return new Route(
        method, path, ErrorResponses.OPEN_API, 0, Admission.EXEMPT, serving, handler, access);
  }

  /** Returns a copy with another handler. */
  public Route with(Handler other) {
    return new Route(method, path, api, maxBodyBytes, admission, serving, other, access);
  }

  /** The HTTP methods that routes have. */
  public enum Method {
    GET,
    HEAD,
    POST,
    PUT,
    PATCH,
    DELETE
  }

  /** What the routes of one API have in common. Called on threads that must not block. */
  public interface Api {

    /**
     * Checks the caller by the headers, before the body is read.
     *
     * @throws ApiException if the caller may not use this API
     */
    void authenticate(HttpRequest request) throws ApiException;

    /** Returns true if the API has credentials of its own, without which it does nothing. */
    default boolean needsCredentials() {
      return false;
    }

    /** Returns the response to a request that failed, in a handler or at a limit before it. */
    HttpResponse error(HttpRequest request, ApiException error);
  }

  /** Whether the {@link InFlightLimit} of the port applies. */
  public enum Admission {
    /** A request is in flight from the end of its body until it has a response, or waits. */
    COUNTED,
    /** A request reaches its handler even if the node is busy or stopping. */
    EXEMPT
  }

  /** The part of the server that receives the requests of a route. */
  public sealed interface Serving {

    /** Javalin, where each request has a virtual thread until its response is sent. */
    Serving JAVALIN = new Javalin();

    /**
     * {@link HotRoutes}, where a request has no thread. For the busiest routes and those that wait.
     */
    Serving HOT = new Hot();

    /** See {@link #JAVALIN}. */
    record Javalin() implements Serving {}

    /** See {@link #HOT}. */
    record Hot() implements Serving {}

    /** Javalin, which opens a WebSocket if the handler responds with the status 101. */
    record WebSocket(int maxMessageBytes, Duration idleTimeout, Consumer<WsConfig> listeners)
        implements Serving {}
  }

  /** Answers the requests of a route. */
  @FunctionalInterface
  public interface Handler {

    /**
     * Starts to answer a request whose body has arrived. Must not block. An {@link ApiException},
     * thrown or in the future, becomes an error response.
     */
    CompletableFuture<HttpResponse> handle(HttpRequest request) throws IOException;

    /** Returns a handler that runs {@code handler} on a virtual thread. */
    static Handler blocking(BlockingHandler handler) {
      return request -> request.onThread(() -> handler.handle(request));
    }
  }

  /** See {@link Handler#blocking}. */
  @FunctionalInterface
  public interface BlockingHandler {
    /** Returns the response; may block. */
    HttpResponse handle(HttpRequest request) throws IOException;
  }
}
