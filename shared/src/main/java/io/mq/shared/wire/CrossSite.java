package io.mq.shared.wire;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Detects requests that a browser sends on behalf of another site's web page. A page can send
 * simple requests to any address and take messages without seeing the response. With a DNS name
 * that resolves to this machine (DNS rebinding), it also sees the response. All checks rest on
 * headers that a page can neither set nor remove.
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

  /**
   * Returns true if a browser has sent a GET, and does not show that a page of the same origin
   * asked for it.
   *
   * <p>Other methods always carry {@code Origin}. A GET need not: {@code Sec-Fetch-Site} goes only
   * to HTTPS and some loopback addresses, and a page can leave out its referrer. So the absence of
   * these headers proves nothing. Nor does {@code Sec-Fetch-Site: none}, which a browser also sends
   * when it loads a link in advance.
   */
  public static boolean mayBeOfOtherPage(UnaryOperator<String> headers) {
    String site = headers.apply("Sec-Fetch-Site");
    if (site != null) {
      return !site.equals("same-origin");
    }
    String referrer = headers.apply("Referer");
    if (referrer != null) {
      String[] schemeAndHost = lower(referrer).split("/+", 3);
      return schemeAndHost.length < 2 || !schemeAndHost[1].equals(lower(headers.apply("Host")));
    }
    return isBrowser(headers);
  }

  /**
   * A page can change {@code User-Agent} only after a preflight, which mq never approves.
   * PowerShell also begins with "Mozilla/", but names neither an engine nor a language.
   */
  private static boolean isBrowser(UnaryOperator<String> headers) {
    String agent = headers.apply("User-Agent");
    if (agent == null) {
      return false;
    }
    // Safari leaves audio and video to a component with a name of its own.
    return agent.startsWith("AppleCoreMedia/")
        || (agent.startsWith("Mozilla/")
            && (agent.contains("Gecko") || headers.apply("Accept-Language") != null));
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
