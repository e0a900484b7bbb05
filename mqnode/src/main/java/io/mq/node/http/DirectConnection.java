package io.mq.node.http;

import java.util.function.Supplier;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;

/**
 * Takes the place of Jetty's HTTP connection until a {@link DirectEndPoint} has input for Jetty.
 * That connection consists of 60 objects, which every full collection would have to visit.
 */
final class DirectConnection extends AbstractConnection {

  private final Supplier<Connection> http;

  private DirectConnection(Connector connector, EndPoint endPoint, Supplier<Connection> http) {
    super(endPoint, connector.getExecutor());
    this.http = http;
  }

  static HttpConnectionFactory factory(HttpConfiguration settings) {
    return new HttpConnectionFactory(settings) {
      @Override
      public Connection newConnection(Connector connector, EndPoint endPoint) {
        return new DirectConnection(
            connector, endPoint, () -> super.newConnection(connector, endPoint));
      }
    };
  }

  @Override
  public void onOpen() {
    super.onOpen();
    fillInterested();
  }

  @Override
  public void onFillable() {
    getEndPoint().upgrade(http.get());
  }
}
