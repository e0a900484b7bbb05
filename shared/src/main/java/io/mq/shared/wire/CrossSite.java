package io.mq.shared.wire;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Detects requests that a browser sends on behalf of another site's web page. A page can send
 * simple requests to any address and take messages without seeing the response. With a DNS name
 * that resolves to this machine (DNS rebinding), it also sees the response. Programs other than
 * browsers send none of the headers checked here.
 */
public final class CrossSite {

  /** Domains that public DNS does not serve, so that no web site can have a name below them. */
  private static final List<String> PRIVATE_DOMAINS =
      List.of(".internal", ".local", ".localhost", ".svc");

  private CrossSite() {}

  /**
   * Returns why a request must be rejected; empty if it is not from another site.
   *
   * @param headers returns the value of a header, or null
   * @param hostNames that requests may be sent to, besides IP addresses and private names
   */
  public static Optional<String> objection(UnaryOperator<String> headers, Set<String> hostNames) {
    String host = headers.apply("Host");
    if (host != null && !isOwn(host, hostNames)) {
      return Optional.of("host " + host + " is neither an IP address nor a configured host name");
    }
    return pageObjection(headers);
  }

  /**
   * Like {@link #objection}, but accepts any host. This is enough for requests that need
   * credentials, which a page does not get by DNS rebinding.
   */
  public static Optional<String> pageObjection(UnaryOperator<String> headers) {
    String host = headers.apply("Host");
    String origin = headers.apply("Origin");
    if (origin != null && !origin.toLowerCase(Locale.ROOT).endsWith("://" + lower(host))) {
      return Optional.of("cross-site request from origin " + origin);
    }
    String site = headers.apply("Sec-Fetch-Site");
    if (site != null && !site.equals("same-origin") && !site.equals("none")) {
      return Optional.of("cross-site request: Sec-Fetch-Site is " + site);
    }
    return Optional.empty();
  }

  /** Returns true if requests may have this value of the header {@code Host}. */
  public static boolean isOwn(String host, Set<String> hostNames) {
    String start = withoutLast("0123456789", host);
    String name = start.endsWith(":") ? start.substring(0, start.length() - 1) : host;
    return isIpAddress(name)
        || isPrivate(name)
        || hostNames.stream().anyMatch(name::equalsIgnoreCase);
  }

  /** Names without a dot are resolved locally, such as those of containers. */
  private static boolean isPrivate(String name) {
    String relative = withoutLast(".", lower(name));
    return name.indexOf('.') < 0 || PRIVATE_DOMAINS.stream().anyMatch(relative::endsWith);
  }

  /** Browsers do not resolve a host in brackets or one of only digits and dots. */
  private static boolean isIpAddress(String name) {
    return name.startsWith("[")
        ? name.endsWith("]")
        : !name.isEmpty() && withoutLast("0123456789.", name).isEmpty();
  }

  /** Removes {@code characters} from the end of a text. Regular expressions would be slower. */
  private static String withoutLast(String characters, String text) {
    int end = text.length();
    while (end > 0 && characters.indexOf(text.charAt(end - 1)) >= 0) {
      end--;
    }
    return text.substring(0, end);
  }

  private static String lower(String host) {
    return host == null ? "" : host.toLowerCase(Locale.ROOT);
  }
}
