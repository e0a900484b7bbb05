package io.mq.node.server.http;

import java.util.Optional;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Starts the requests of {@linkplain Route.Serving#HOT hot routes} on the thread that read them,
 * and passes all others to Javalin on a virtual thread. Under load, servlets and a thread for each
 * put would use more processor time than replication does.
 */
final class HotRoutes extends Handler.Wrapper {

  private final RouteTable table;
  private final Exchange.Port port;
  private final boolean requiresTls;

  HotRoutes(RouteTable table, Exchange.Port port, boolean requiresTls) {
    this.table = table;
    this.port = port;
    this.requiresTls = requiresTls;
  }

  @Override
  public boolean handle(Request request, Response response, Callback done) {
    if (requiresTls && !request.getConnectionMetaData().isSecure()) {
      return ErrorResponses.plainText(response, done);
    }
    Optional<RouteTable.Match> match =
        table.find(request.getMethod(), request.getHttpURI().getPath());
    boolean isHot = match.isPresent() && match.get().route().serving() instanceof Route.Serving.Hot;
    EvictableEndPoint.count(request, !isHot);
    if (isHot) {
      new Exchange(port, match.get(), new DirectTransport(request, response, done, port.limits()))
          .start();
    } else {
      port.threads().execute(() -> passOn(request, response, done));
    }
    return true;
  }

  private void passOn(Request request, Response response, Callback done) {
    try {
      if (!super.handle(request, response, done)) {
        Response.writeError(request, response, done, 404);
      }
    } catch (Exception | Error e) {
      done.failed(e);
    }
  }

  @Override
  public InvocationType getInvocationType() {
    return InvocationType.NON_BLOCKING;
  }
}
