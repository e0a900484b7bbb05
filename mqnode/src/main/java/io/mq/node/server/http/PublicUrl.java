package io.mq.node.server.http;

import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the URL that a client has called, from the headers that proxies add: {@code Forwarded} (RFC
 * 7239) and {@code X-Forwarded-*}. Any client can send them, so the URL may only be returned to
 * that client, and must never decide what it may do.
 */
record PublicUrl(UnaryOperator<String> headers) {

  private static final Pattern SCHEME = Pattern.compile("(?i)https?");
  private static final Pattern HOST =
      Pattern.compile("([\\w.~-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}])(:[0-9]{1,5})?");
  private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
  private static final Pattern PREFIX = Pattern.compile("/[\\w.~%/-]{1,255}");
  private static final Pattern PARAMETER =
      Pattern.compile("(?i)(?:^|;) *(proto|host)=\"?([^\";]*)");

  /**
   * Returns the URL without a slash at its end. Values that a URL cannot contain are ignored.
   *
   * @param isSecure true if the connection to this node uses TLS
   * @param headers returns the value of a header, or null
   */
  static String of(boolean isSecure, UnaryOperator<String> headers) {
    PublicUrl url = new PublicUrl(headers);
    String scheme =
        url.forwarded("proto", SCHEME).orElse(isSecure ? "https" : "http").toLowerCase(Locale.ROOT);
    String host = url.forwarded("host", HOST).orElse(headers.apply("Host"));
    String port =
        url.forwarded("port", PORT)
            .filter(number -> !number.equals("80") && !number.equals("443"))
            .filter(_ -> host != null && !host.matches(".*:[0-9]+"))
            .map(number -> ":" + number)
            .orElse("");
    String prefix = url.forwarded("prefix", PREFIX).orElse("").replaceFirst("/+$", "");
    return scheme + "://" + host + port + prefix;
  }

  private Optional<String> forwarded(String name, Pattern valid) {
    Matcher parameter = PARAMETER.matcher(first("Forwarded"));
    while (parameter.find()) {
      if (parameter.group(1).equalsIgnoreCase(name)) {
        return Optional.of(parameter.group(2).strip()).filter(valid.asMatchPredicate());
      }
    }
    return Optional.of(first("X-Forwarded-" + name)).filter(valid.asMatchPredicate());
  }

  /** Each proxy appends its value, so the first is that of the one which the client has called. */
  private String first(String header) {
    return Objects.requireNonNullElse(headers.apply(header), "").split(",", 2)[0].strip();
  }
}
