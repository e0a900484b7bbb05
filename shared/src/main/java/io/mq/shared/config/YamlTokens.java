package io.mq.shared.config;

import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Splits YAML 1.1 with SnakeYAML, because people and PyYAML write that version. Jackson's own
 * reader follows YAML 1.2: it takes {@code yes} and {@code 10_000} for text, and refuses {@code
 * [cat, -]}.
 */
final class YamlTokens implements Tokens {

  private static final Set<String> TRUE = Set.of("true", "yes", "on");

  private final Resolver resolver = new Resolver();
  private final Parser in;
  private int line = 1;

  YamlTokens(String text) {
    in = new ParserImpl(new StreamReader(text), new LoaderOptions());
  }

  @Override
  public Optional<Token> next() throws ConfigException {
    try {
      while (!in.checkEvent(Event.ID.StreamEnd)) {
        Optional<Token> token = token(in.getEvent());
        if (token.isPresent()) {
          return token;
        }
      }
      return Optional.empty();
    } catch (YAMLException | NumberFormatException e) {
      throw new ConfigException(describe(e));
    }
  }

  private Optional<Token> token(Event event) throws ConfigException {
    line = event.getStartMark().getLine() + 1;
    return Optional.ofNullable(
        switch (event) {
          case MappingStartEvent map -> token(Kind.MAP, "", null, map.getTag());
          case SequenceStartEvent list -> token(Kind.LIST, "", null, list.getTag());
          case CollectionEndEvent _ -> token(Kind.END, "", null, null);
          case ScalarEvent it -> token(Kind.SCALAR, it.getValue(), value(it), it.getTag());
          case AliasEvent alias ->
              throw new ConfigException(
                  "line %d: aliases such as *%s are not supported; write the value"
                      .formatted(line, alias.getAnchor()));
          default -> null; // The start or end of a document.
        });
  }

  private Token token(Kind kind, String written, Object value, String tag) {
    return new Token(kind, line, written, value, tag != null && !tag.equals(Tag.STR.getValue()));
  }

  private Object value(ScalarEvent scalar) {
    String text = scalar.getValue();
    // YAML 1.1 would read 1:30 as a number in base 60.
    if (text.isEmpty() || text.contains(":")) {
      return text;
    }
    Tag type =
        resolver.resolve(NodeId.scalar, text, scalar.getImplicit().canOmitTagInPlainScalar());
    if (type.equals(Tag.INT)) {
      ConfigParser.LIMITS.validateIntegerLength(text.length());
      return integer(text.replace("_", ""));
    }
    if (type.equals(Tag.FLOAT) && text.chars().anyMatch(Character::isDigit)) {
      return Double.valueOf(text.replace("_", ""));
    }
    if (type.equals(Tag.BOOL)) {
      return TRUE.contains(text.toLowerCase(Locale.ROOT));
    }
    return type.equals(Tag.NULL) ? null : text;
  }

  private static Number integer(String text) {
    int radix =
        text.contains("x") ? 16 : text.contains("b") ? 2 : text.matches("[-+]?0.+") ? 8 : 10;
    BigInteger number = new BigInteger(text.replaceFirst("^([-+]?)0[xb]", "$1"), radix);
    return number.bitLength() < Long.SIZE ? (Number) number.longValue() : number;
  }

  private String describe(RuntimeException e) {
    if (!(e instanceof MarkedYAMLException yaml) || yaml.getProblemMark() == null) {
      return "line " + line + ": invalid YAML: " + e.getMessage().lines().findFirst().orElse("");
    }
    String context =
        yaml.getContext() == null || yaml.getContextMark() == null
            ? ""
            : " (%s from line %d)"
                .formatted(yaml.getContext(), yaml.getContextMark().getLine() + 1);
    return "line %d: invalid YAML: %s%s"
        .formatted(yaml.getProblemMark().getLine() + 1, yaml.getProblem(), context);
  }

  @Override
  public int line() {
    return line;
  }
}
