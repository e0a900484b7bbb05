package io.mq.node.main;

import io.mq.shared.config.NodeConfig;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

/**
 * Finds a node that listens where only its own machine can reach it. Debian and Ubuntu resolve the
 * machine's name to 127.0.1.1, so this happens with a configuration that looks right.
 */
final class LoopbackCheck {

  /** Looks up a host name or address. */
  interface Resolver {
    InetAddress resolve(String host) throws UnknownHostException;
  }

  private LoopbackCheck() {}

  /** Returns a warning for a node that listens on a loopback address, if it has remote peers. */
  static Optional<String> warning(NodeConfig config, Resolver resolver) {
    String own = config.selfAddress().ip();
    List<String> remote =
        config.addresses().stream()
            .filter(peer -> !peer.ip().equals(own) && loopback(peer.ip(), resolver).isEmpty())
            .map(peer -> peer.node().toString())
            .toList();
    return loopback(own, resolver)
        .filter(_ -> !remote.isEmpty())
        .map(address ->
            (address.equals(own)
                    ? own + " is a loopback address"
                    : own + " resolves to the loopback address " + address + " here")
                + ", so its peers ("
                + String.join(", ", remote)
                + ") and clients on other machines cannot reach this node; correct /etc/hosts,"
                + " or put the machine's IP address into the configuration file");
  }

  private static Optional<String> loopback(String host, Resolver resolver) {
    try {
      return Optional.of(resolver.resolve(host))
          .filter(InetAddress::isLoopbackAddress)
          .map(InetAddress::getHostAddress);
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }
}
