package io.mq.shared.config;

import java.util.Optional;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;

/** Splits JSON with Jackson. */
final class JsonTokens implements Tokens {

  private final JsonParser in;

  JsonTokens(String text) {
    JsonFactory factory = JsonFactory.builder().streamReadConstraints(ConfigParser.LIMITS).build();
    in = factory.createParser(ObjectReadContext.empty(), text);
  }

  @Override
  public Optional<Token> next() throws ConfigException {
    try {
      return Optional.ofNullable(in.nextToken()).map(this::token);
    } catch (StreamReadException e) {
      int line = e.getLocation() == null ? line() : e.getLocation().getLineNr();
      String what = e.getOriginalMessage().lines().findFirst().orElse("");
      throw new ConfigException("line " + Math.max(1, line) + ": invalid JSON: " + what);
    }
  }

  private Token token(JsonToken token) {
    int line = in.currentTokenLocation().getLineNr();
    return switch (token) {
      case START_OBJECT -> new Token(Kind.MAP, line, "", null, false);
      case START_ARRAY -> new Token(Kind.LIST, line, "", null, false);
      case END_OBJECT, END_ARRAY -> new Token(Kind.END, line, "", null, false);
      default -> new Token(Kind.SCALAR, line, in.getString(), scalar(token), false);
    };
  }

  private Object scalar(JsonToken token) {
    return switch (token) {
      case VALUE_NUMBER_INT ->
          in.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? in.getBigIntegerValue()
              : in.getLongValue();
      case VALUE_NUMBER_FLOAT -> in.getDoubleValue();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      default -> in.getString();
    };
  }

  @Override
  public int line() {
    return in.currentLocation().getLineNr();
  }
}
