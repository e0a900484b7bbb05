package io.mq.shared.wire;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The host name of a pod of a StatefulSet, such as {@code orders-mq-2.orders-mq-nodes.shop.svc}.
 *
 * @param set the name of the StatefulSet
 * @param ordinal counts from 0
 */
public record PodAddress(String set, int ordinal, String domain) {

  private static final Pattern HOST =
      Pattern.compile("([a-z0-9-]+)-(0|[1-9][0-9]{0,3})\\.([a-z0-9.-]+)");

  /** Parses a host name; empty if it is not that of a pod. */
  public static Optional<PodAddress> parse(String host) {
    Matcher parts = HOST.matcher(host);
    return parts.matches()
        ? Optional.of(
            new PodAddress(parts.group(1), Integer.parseInt(parts.group(2)), parts.group(3)))
        : Optional.empty();
  }

  /** Returns the address of another pod of the same set. */
  public PodAddress sibling(int other) {
    return new PodAddress(set, other, domain);
  }

  /** Returns the name of the pod. */
  public String pod() {
    return set + "-" + ordinal;
  }

  /** Returns the host name. */
  public String host() {
    return pod() + "." + domain;
  }
}
