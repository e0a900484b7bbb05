package io.mq.node.server.http;

import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpResponseException;
import jakarta.servlet.DispatcherType;
import java.util.EnumSet;
import java.util.List;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.util.Callback;

/** Gives Javalin the routes that are not hot, the WebSockets, and the requests without a route. */
record JavalinRoutes(RouteTable table, Exchange.Port port, RoutingLock routing) {

  void install(List<Route> routes, JavalinConfig config) {
    config.jetty.modifyServletContextHandler(
        handler -> handler.addFilter(routing, "/*", EnumSet.of(DispatcherType.REQUEST)));
    for (Route route : routes) {
      if (route.serving() instanceof Route.Serving.WebSocket socket) {
        config.jetty.modifyWebSocketServletFactory(factory -> {
          factory.setMaxBinaryMessageSize(socket.maxMessageBytes());
          factory.setIdleTimeout(socket.idleTimeout());
        });
        config.routes.wsBeforeUpgrade(route.path(), this::beforeUpgrade);
        config.routes.ws(route.path(), socket.listeners());
      }
      if (!(route.serving() instanceof Route.Serving.Hot)) {
        HandlerType method = HandlerType.findOrCreate(route.method().name());
        config.routes.addHttpHandler(method, route.path(), this::serve);
      }
    }
    // Javalin would answer HEAD by itself, without any check.
    config.routes.head("*", this::serve);
    config.routes.exception(HttpResponseException.class, (_, ctx) -> serve(ctx));
  }

  private void beforeUpgrade(Context ctx) {
    serve(ctx);
    if (ctx.statusCode() != HttpStatus.SWITCHING_PROTOCOLS_101) {
      ctx.skipRemainingHandlers();
    }
  }

  /** Returns when the response has been sent or has failed. */
  private void serve(Context ctx) {
    routing.release();
    ServletContextRequest request = ServletContextRequest.getServletContextRequest(ctx.req());
    String method = request.getMethod();
    String path = request.getHttpURI().getPath();
    RouteTable.Match match = table.match(method, path);
    Callback.Completable done = new Callback.Completable();
    new Exchange(
            port,
            match,
            new DirectTransport(request, request.getServletContextResponse(), done, port.limits()))
        .start();
    done.exceptionally(_ -> null).join(); // A failure has closed the connection.
  }
}
