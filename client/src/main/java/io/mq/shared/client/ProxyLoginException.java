package io.mq.shared.client;

import java.io.IOException;

/** A proxy has answered 407, and so has not passed the request on. */
final class ProxyLoginException extends IOException {

  static final int STATUS = 407;

  ProxyLoginException(String host) {
    super(
        "a proxy on the way to "
            + host
            + " asks for a login (status 407), which the client cannot give; bypass the proxy, as"
            + " with -Dhttp.nonProxyHosts");
  }
}
