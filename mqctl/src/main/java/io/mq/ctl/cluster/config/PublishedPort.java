package io.mq.ctl.cluster.config;

import io.mq.ctl.cluster.config.Field.Syntax;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry of the field {@code publish}, written {@code [OUTSIDE:][NODE:]PORT}.
 *
 * @param outside the port on this machine; empty for any free one
 * @param node empty for all nodes, whose outside ports then count up
 * @param inside empty for the {@code {port}} of each node
 */
public record PublishedPort(
    Optional<Integer> outside, Optional<NodeId> node, Optional<Integer> inside) {

  public static final int MAX_ENTRIES = 2_000;
  private static final int MAX_PORT = 65_535;
  private static final String OWN_PORT = "{port}";
  private static final Pattern FORM =
      Pattern.compile("(?:([1-9][0-9]{0,4}):)?(?:(n[1-9][0-9]?):)?(?:([1-9][0-9]{0,4})|\\{port})");

  static final Syntax<List<PublishedPort>> SYNTAX =
      Syntaxes.written(
          value -> {
            if (value.elements().size() > MAX_ENTRIES) {
              throw value.wrong("expected at most " + MAX_ENTRIES + " ports");
            }
            return Syntaxes.listOf(PublishedPort::read).read(value);
          },
          ports -> ports.stream().map(PublishedPort::toString).toList());

  private static PublishedPort read(ConfigValue value) throws ConfigException {
    Matcher parts = FORM.matcher(value.scalar());
    if (!parts.matches()
        || number(parts.group(1)).orElse(0) > MAX_PORT
        || number(parts.group(3)).orElse(0) > MAX_PORT) {
      throw value.wrong("expected a TCP port such as 6379, n1:6379 or 16379:n1:6379");
    }
    return new PublishedPort(
        number(parts.group(1)),
        Optional.ofNullable(parts.group(2)).flatMap(NodeId::parse),
        number(parts.group(3)));
  }

  private static Optional<Integer> number(String digits) {
    return Optional.ofNullable(digits).map(Integer::valueOf);
  }

  /** Returns a copy that takes any free port of this machine. */
  PublishedPort anywhere() {
    return new PublishedPort(Optional.empty(), node, inside);
  }

  @Override
  public String toString() {
    return outside.map(port -> port + ":").orElse("")
        + node.map(id -> id + ":").orElse("")
        + inside.map(String::valueOf).orElse(OWN_PORT);
  }
}
