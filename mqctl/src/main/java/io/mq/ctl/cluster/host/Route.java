package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.state.AddressMapping;
import io.mq.ctl.cluster.state.AddressMapping.Address;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.shared.client.Dialer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * How this machine connects to the nodes of a {@link Host}.
 *
 * @param extraMillis how much longer a connection or an answer may take than on this machine
 */
public record Route(Dialer dialer, int extraMillis, Tunnel tunnel) {

  static final Route DIRECT = new Route(Dialer.DIRECT, 0, _ -> {});

  /** Enough for a handshake with another continent, or one lost packet. */
  private static final int REMOTE_MILLIS = 1_000;

  /** What a connection to a node's internal port needs first, if anything. */
  public interface Tunnel {

    /**
     * Opens it, which may take longer than a request.
     *
     * @throws IOException with the reason why the node cannot be reached
     */
    void open(NodeRecord node) throws IOException;
  }

  /** Returns the route to other machines, whose addresses may have to be translated. */
  public static Route remote(List<AddressMapping> mappings) {
    Dialer mapped =
        (host, port) -> {
          Address target = AddressMapping.apply(mappings, new Address(host, port));
          return new InetSocketAddress(target.host(), target.port());
        };
    return new Route(mappings.isEmpty() ? Dialer.DIRECT : mapped, REMOTE_MILLIS, _ -> {});
  }
}
