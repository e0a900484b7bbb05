package io.mq.node.http;

import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;

/**
 * Calls the handlers of a few Javalin routes directly, for {@linkplain RequestParser simple
 * requests}. Under load, Jetty's request handling and Javalin would use more processor time than
 * replication does. They handle all other requests.
 */
public final class DirectRoutes {

  /** A handler that never blocks, and therefore needs no thread of its own. */
  @FunctionalInterface
  public interface AsyncHandler {
    /**
     * Starts a request. The future must not fail; its handler sets a short response or throws an
     * error.
     */
    CompletableFuture<Handler> start(Context ctx) throws Exception;

    /** Returns a handler that does the same on the request's own thread. */
    default Handler blocking() {
      return ctx -> start(ctx).get().handle(ctx);
    }
  }

  /** Writes an error response in the format of another API. */
  @FunctionalInterface
  public interface Refusal {
    /** Responds to a request whose body was not read. */
    void respond(Context ctx, ApiException error) throws ApiException, IOException;
  }

  /** Starts a request without blocking. */
  interface Starter {
    void start(DirectContext ctx) throws Exception;
  }

  /**
   * A route.
   *
   * @param suffix what follows the path parameter
   */
  record Route(String method, String prefix, boolean hasParameter, String suffix, Starter starter) {

    boolean matches(RequestParser.Request request) {
      String path = request.path();
      if (!hasParameter) {
        return path.equals(prefix) && request.method().equals(method);
      }
      return path.startsWith(prefix)
          && path.endsWith(suffix)
          && isPlain(path, prefix.length(), path.length() - suffix.length())
          && request.method().equals(method);
    }

    String parameter(String path) {
      return hasParameter ? path.substring(prefix.length(), path.length() - suffix.length()) : "";
    }

    /** Returns false if the path parameter must be decoded, which Javalin does. */
    private static boolean isPlain(String path, int start, int end) {
      for (int i = start; i < end; i++) {
        char c = path.charAt(i);
        boolean isPlain =
            (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '-'
                || c == '_'
                || (c == '.' && i > start);
        if (!isPlain) {
          return false;
        }
      }
      return start < end;
    }
  }

  private final List<Route> routes = new ArrayList<>();
  private final CrossSiteGuard guard;
  private final ErrorResponses errors;
  private final Executor threads;

  DirectRoutes(CrossSiteGuard guard, ErrorResponses errors, Executor threads) {
    this.threads = threads;
    this.guard = guard;
    this.errors = errors;
  }

  /**
   * Adds a route that Javalin has, too. Call this before the server starts.
   *
   * @param path with at most one parameter
   */
  public void add(HandlerType method, String path, Handler handler) {
    addRoute(method, path, ctx -> threads.execute(() -> respond(ctx, handler)));
  }

  /** Like {@link #add}, for a route that runs on the selector's thread. */
  public void addAsync(HandlerType method, String path, AsyncHandler handler) {
    addRoute(
        method,
        path,
        ctx -> {
          var _ =
              handler
                  .start(ctx)
                  .thenAccept(rest -> ctx.endPoint().onSelector(() -> respond(ctx, rest)));
        });
  }

  /**
   * Sets the response of a route to requests that {@link CrossSiteGuard} rejects, whether they are
   * served directly or not. Call this before the server starts.
   */
  public void onSiteRefused(HandlerType method, String path, Refusal refusal) {
    int parameter = path.indexOf('{');
    Predicate<String> matches =
        parameter < 0 ? path::equals : other -> other.startsWith(path.substring(0, parameter));
    errors.onSiteRefused(ctx -> ctx.method().equals(method) && matches.test(ctx.path()), refusal);
  }

  private void addRoute(HandlerType method, String path, Starter starter) {
    int start = path.indexOf('{');
    boolean hasParameter = start >= 0;
    routes.add(
        new Route(
            method.name(),
            hasParameter ? path.substring(0, start) : path,
            hasParameter,
            path.substring(path.indexOf('}') + 1),
            starter));
  }

  /** Returns a connector whose connections serve these routes. */
  ServerConnector connector(Server server, HttpConfiguration http) {
    if (routes.isEmpty()) {
      return new ServerConnector(server, 1, 1, new HttpConnectionFactory(http));
    }
    // There is one selector, so one parser is enough.
    RequestParser parser = new RequestParser(http);
    return new ServerConnector(server, 1, 1, DirectConnection.factory(http)) {
      @Override
      protected DirectEndPoint newEndPoint(
          SocketChannel channel, ManagedSelector selector, SelectionKey key) {
        DirectEndPoint endPoint =
            new DirectEndPoint(channel, selector, key, this, DirectRoutes.this, parser);
        endPoint.setIdleTimeout(getIdleTimeout());
        return endPoint;
      }
    };
  }

  /** Returns the route for a request, or null. */
  Route find(RequestParser.Request request) {
    for (Route route : routes) {
      if (route.matches(request)) {
        return route;
      }
    }
    return null;
  }

  /** Starts to serve a request, without blocking. */
  void start(Route route, RequestParser.Request request, DirectEndPoint endPoint) {
    DirectContext ctx = new DirectContext(request, endPoint, route.parameter(request.path()));
    try {
      guard.handle(ctx);
      route.starter().start(ctx);
    } catch (Exception e) {
      finish(ctx, e);
    }
  }

  private void respond(DirectContext ctx, Handler handler) {
    CompletableFuture<?> future;
    try {
      handler.handle(ctx);
      future = ctx.startFuture();
    } catch (Exception | Error e) {
      finish(ctx, e);
      return;
    }
    if (future == null) {
      finish(ctx, null);
    } else {
      var _ = future.whenComplete((_, failure) -> finish(ctx, failure));
    }
  }

  private void finish(DirectContext ctx, Throwable failure) {
    if (failure != null) {
      errors.respond(failure instanceof CompletionException ? failure.getCause() : failure, ctx);
    }
    ctx.response().finish();
  }
}
