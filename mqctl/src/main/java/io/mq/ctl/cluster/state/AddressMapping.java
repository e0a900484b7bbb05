package io.mq.ctl.cluster.state;

import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Says that this machine reaches an address of a node at another one.
 *
 * @param from as the node advertises it; without a port, all ports of that host
 * @param to without a port, the same port as in the node's address
 */
public record AddressMapping(Address from, Address to) {

  /**
   * A host and a port.
   *
   * @param host in lower case; an IPv6 address in full, without brackets
   * @param port 0 for none
   */
  public record Address(String host, int port) {
    private static final Pattern TEXT =
        Pattern.compile("([A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]+])(?::([1-9][0-9]{0,4}))?");
    private static final int MAX_PORT = 65_535;

    /** Brings the host into a form that can be compared. */
    public Address {
      host =
          host.contains(":")
              ? InetAddress.ofLiteral(host).getHostAddress()
              : host.toLowerCase(Locale.ROOT);
    }

    /** Parses {@code HOST} or {@code HOST:PORT}, with brackets around an IPv6 address. */
    public static Optional<Address> parse(String text) {
      Matcher parts = TEXT.matcher(text);
      if (!parts.matches() || (text.startsWith("[") && !parts.group(1).contains(":"))) {
        return Optional.empty();
      }
      int port = parts.group(2) == null ? 0 : Integer.parseInt(parts.group(2));
      try {
        return Optional.of(new Address(parts.group(1), port)).filter(_ -> port <= MAX_PORT);
      } catch (IllegalArgumentException e) {
        return Optional.empty();
      }
    }

    /** Parses {@code http://HOST:PORT} or the same with https. The port may be missing. */
    public static Optional<Address> ofUrl(String url) {
      if (!url.matches("https?://[^/]+/?")) {
        return Optional.empty();
      }
      int usual = url.startsWith("https") ? 443 : 80;
      return parse(url.split("/+", -1)[1])
          .map(address -> address.port == 0 ? new Address(address.host, usual) : address);
    }

    /** Returns the host as a URL has it. */
    public String urlHost() {
      return host.contains(":") ? "[" + host + "]" : host;
    }

    /** Returns true for an address at which a node listens, but that leads nowhere. */
    public boolean isWildcard() {
      return host.matches("0\\.0\\.0\\.0|(0:){7}0");
    }

    @Override
    public String toString() {
      return urlHost() + (port == 0 ? "" : ":" + port);
    }
  }

  /** Parses {@code HOST[:PORT]=HOST[:PORT]}. All ports of a host cannot lead to a single one. */
  public static Optional<AddressMapping> parse(String text) {
    String[] sides = text.split("=", -1);
    if (sides.length != 2) {
      return Optional.empty();
    }
    return Address.parse(sides[0])
        .flatMap(from -> Address.parse(sides[1]).map(to -> new AddressMapping(from, to)))
        .filter(mapping -> mapping.from.port != 0 || mapping.to.port == 0);
  }

  /** Returns where an address leads. A mapping of its port counts before one of its whole host. */
  public static Address apply(List<AddressMapping> mappings, Address address) {
    return Stream.of(address, new Address(address.host, 0))
        .flatMap(from -> mappings.stream().filter(mapping -> mapping.from.equals(from)))
        .findFirst()
        .map(found -> found.to.port == 0 ? new Address(found.to.host, address.port) : found.to)
        .orElse(address);
  }

  @Override
  public String toString() {
    return from + "=" + to;
  }
}
