package io.mq.shared.config;

import io.mq.shared.config.Tokens.Kind;
import io.mq.shared.config.Tokens.Token;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonLimits;
import io.mq.shared.text.UserText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;

/** Reads YAML and JSON files within limits. */
final class ConfigParser {

  /** The largest file. The YAML library accepts no more characters. */
  static final int MAX_BYTES = 3 << 20;

  private static final int MAX_VALUES = 200_000;

  /** Each value keeps its path, so that long names would be stored once for each value in them. */
  private static final int MAX_PATH_LENGTH = 200;

  /** Web pages and word processors put these in place of spaces. */
  static final Pattern NO_BREAK_SPACE = Pattern.compile("[\\u00A0\\u2007\\u202F]");

  static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder()
          .maxNestingDepth(JsonLimits.MAX_DEPTH)
          .maxNumberLength(JsonLimits.MAX_NUMBER_LENGTH)
          .maxNameLength(JsonLimits.MAX_NAME_LENGTH)
          .build();

  private final Tokens in;
  private final String text;
  private final boolean isStrict;
  private int values;

  private ConfigParser(Tokens in, String text, boolean isStrict) {
    this.in = in;
    this.text = text;
    this.isStrict = isStrict;
  }

  static String read(Path file) throws IOException, ConfigException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    }
    if (bytes.length > MAX_BYTES) {
      throw tooLarge();
    }
    try {
      return UserText.decode(bytes);
    } catch (CharacterCodingException e) {
      String text = UserText.decodeLeniently(bytes);
      long line = text.substring(0, text.indexOf('\uFFFD') + 1).lines().count();
      throw new ConfigException(
          "line " + line + ": the text is not UTF-8; save the file in that encoding");
    }
  }

  private static ConfigException tooLarge() {
    return new ConfigException("line 1: the file exceeds " + (MAX_BYTES >> 20) + " MiB");
  }

  /**
   * Returns the top value of a file, which an empty file lacks.
   *
   * @param isStrict whether tags and further documents are refused, or else skipped
   */
  static Optional<ConfigValue> parse(String text, boolean json, boolean isStrict)
      throws ConfigException {
    if (text.length() > MAX_BYTES) {
      throw tooLarge();
    }
    Tokens in = json ? new JsonTokens(text) : new YamlTokens(text);
    try {
      return new ConfigParser(in, text, isStrict).document();
    } catch (StreamConstraintsException e) {
      throw new ConfigException("line " + in.line() + ": " + Json.describe(e));
    }
  }

  private Optional<ConfigValue> document() throws ConfigException {
    Optional<Token> first = next();
    if (first.isEmpty()) {
      return Optional.empty();
    }
    ConfigValue root = value(first.get(), "", 1);
    if (isStrict) {
      refuseFurtherDocuments();
    }
    return Optional.of(root);
  }

  private void refuseFurtherDocuments() throws ConfigException {
    for (Optional<Token> token = next(); token.isPresent(); token = next()) {
      ConfigValue next = value(token.get(), "", 1);
      if (!next.isBlank()) {
        throw new ConfigException(
            next.place() + "the file has a second document; move its content into the first");
      }
    }
  }

  private Optional<Token> next() throws ConfigException {
    try {
      return in.next();
    } catch (ConfigException e) {
      throw new ConfigException(e.getMessage() + invisible());
    }
  }

  /** The parser takes a no-break space for a letter, and its message cannot show one. */
  private String invisible() {
    Matcher space = NO_BREAK_SPACE.matcher(text);
    return space.find()
        ? "; line " + text.substring(0, space.end()).lines().count() + " has a no-break space"
        : "";
  }

  /** Returns the next part of a map or list. The parsers refuse a text that ends before them. */
  private Token inner() throws ConfigException {
    return next().orElseThrow();
  }

  private ConfigValue value(Token token, String fullPath, int depth) throws ConfigException {
    String path =
        fullPath.length() > MAX_PATH_LENGTH ? fullPath.substring(0, MAX_PATH_LENGTH) : fullPath;
    if (++values > MAX_VALUES) {
      throw error(token, ": the file has more than " + MAX_VALUES + " values");
    }
    if (isStrict && token.hasTag()) {
      throw error(token, ": the file has a YAML tag, which has no effect; write the value itself");
    }
    Object value =
        switch (token.kind()) {
          case MAP -> map(path, depth);
          case LIST -> list(path, depth);
          case SCALAR -> token.value();
          case END -> throw new IllegalStateException("no value at line " + token.line());
        };
    return new ConfigValue(path, token.line(), value, token.written());
  }

  private Map<String, ConfigValue> map(String path, int depth) throws ConfigException {
    LIMITS.validateNestingDepth(depth);
    Map<String, ConfigValue> map = new LinkedHashMap<>();
    for (Token key = inner(); key.kind() != Kind.END; key = inner()) {
      String name = key.written();
      LIMITS.validateNameLength(name.length());
      if (key.kind() != Kind.SCALAR) {
        throw error(key, ": invalid YAML: a name must be text; put quotes around its brackets");
      }
      if (map.containsKey(name)) {
        String language = in instanceof JsonTokens ? "JSON" : "YAML";
        throw error(key, ": invalid " + language + ": Duplicate field '" + name + "'");
      }
      if (!name.contains("/") && NO_BREAK_SPACE.matcher(name).find()) {
        // Nobody could see what is wrong with such a name. Paths may have it.
        throw error(key, " has a no-break space; replace it with a normal space");
      }
      map.put(name, value(inner(), path.isEmpty() ? name : path + "." + name, depth + 1));
    }
    return map;
  }

  private List<ConfigValue> list(String path, int depth) throws ConfigException {
    LIMITS.validateNestingDepth(depth);
    List<ConfigValue> list = new ArrayList<>();
    for (Token element = inner(); element.kind() != Kind.END; element = inner()) {
      list.add(value(element, path + "[" + list.size() + "]", depth + 1));
    }
    return list;
  }

  private static ConfigException error(Token token, String what) {
    return new ConfigException("line " + token.line() + what);
  }
}
