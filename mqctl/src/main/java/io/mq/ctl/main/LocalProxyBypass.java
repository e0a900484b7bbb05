package io.mq.ctl.main;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;

/**
 * Applies the JVM's proxy properties only to other machines. A proxy cannot reach the nodes that
 * mqctl has started on this one, and its errors would pass for theirs.
 */
final class LocalProxyBypass extends ProxySelector {

  private static final List<Proxy> DIRECT = List.of(Proxy.NO_PROXY);

  private final ProxySelector configured;

  LocalProxyBypass(ProxySelector configured) {
    this.configured = configured;
  }

  @Override
  public List<Proxy> select(URI uri) {
    List<Proxy> proxies = configured.select(uri);
    return proxies.equals(DIRECT) || isLocal(uri.getHost()) ? DIRECT : proxies;
  }

  private static boolean isLocal(String host) {
    try {
      InetAddress address = InetAddress.getByName(host);
      return address.isLoopbackAddress()
          || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException e) {
      return false; // The proxy may know the name.
    }
  }

  @Override
  public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
    configured.connectFailed(uri, proxy, failure);
  }
}
