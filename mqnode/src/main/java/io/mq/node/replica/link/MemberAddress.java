package io.mq.node.replica.link;

import java.util.Optional;

/**
 * The URLs of a cluster member.
 *
 * @param clientUrl base URL of its client API, without a trailing slash
 * @param peerUrl base URL of its peer and admin API, without a trailing slash
 */
public record MemberAddress(String clientUrl, String peerUrl) {

  /**
   * Validates the URLs.
   *
   * @throws IllegalArgumentException if one of them is not a plain HTTP URL
   */
  public MemberAddress {
    if (!isUrl(clientUrl) || !isUrl(peerUrl)) {
      throw new IllegalArgumentException(
          "an address is a URL such as http://127.0.0.1:8001, without spaces; got \""
              + clientUrl
              + "\" and \""
              + peerUrl
              + "\"");
    }
  }

  private static boolean isUrl(String text) {
    return text.matches("https?://[^\\s/]+");
  }

  /** Returns true for an address such as 0.0.0.0, at which a node listens but cannot be reached. */
  public boolean isWildcard() {
    return peerUrl.matches("https?://(0\\.0\\.0\\.0|\\[[0:]+])(:[0-9]+)?");
  }

  /** Returns the text form that the replicated configuration contains. */
  public String text() {
    return clientUrl + " " + peerUrl;
  }

  /** Parses {@link #text()}. Returns empty if the text is malformed. */
  public static Optional<MemberAddress> parse(String text) {
    String[] urls = text.split(" ", -1);
    return urls.length == 2 && isUrl(urls[0]) && isUrl(urls[1])
        ? Optional.of(new MemberAddress(urls[0], urls[1]))
        : Optional.empty();
  }
}
