package io.mq.shared.config;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonLimits;
import io.mq.shared.text.UserText;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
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
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TSFBuilder;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;

/** Reads YAML and JSON files within limits. */
final class ConfigParser {

  /** The largest file. The YAML library accepts no more characters. */
  static final int MAX_BYTES = 3 << 20;

  private static final int MAX_VALUES = 200_000;

  /** Each value keeps its path, so that long names would be stored once for each value in them. */
  private static final int MAX_PATH_LENGTH = 200;

  /** Web pages and word processors put these in place of spaces. */
  static final Pattern NO_BREAK_SPACE = Pattern.compile("[\\u00A0\\u2007\\u202F]");

  private static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder()
          .maxNestingDepth(JsonLimits.MAX_DEPTH)
          .maxNumberLength(JsonLimits.MAX_NUMBER_LENGTH)
          .maxNameLength(JsonLimits.MAX_NAME_LENGTH)
          .build();

  private final JsonParser in;
  private final boolean isStrict;
  private int values;

  private ConfigParser(JsonParser in, boolean isStrict) {
    this.in = in;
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
    try (JsonParser in = parser(text, json)) {
      try {
        return new ConfigParser(in, isStrict).document();
      } catch (StreamConstraintsException e) {
        throw new ConfigException(
            "line " + in.currentLocation().getLineNr() + ": " + Json.describe(e));
      }
    } catch (JacksonException e) {
      throw new ConfigException(describe(e, json) + invisible(text));
    }
  }

  private Optional<ConfigValue> document() throws ConfigException {
    if (in.nextToken() == null) {
      return Optional.empty();
    }
    ConfigValue root = value("");
    while (isStrict && in.nextToken() != null) {
      ConfigValue next = value("");
      if (!next.isBlank()) {
        throw new ConfigException(
            next.place() + "the file has a second document; move its content into the first");
      }
    }
    return Optional.of(root);
  }

  private static JsonParser parser(String text, boolean json) {
    TokenStreamFactory factory =
        json
            ? limited(JsonFactory.builder()).build()
            : new LenientYaml(limited(YAMLFactory.builder()));
    return factory.createParser(ObjectReadContext.empty(), new StringReader(text));
  }

  private static <B extends TSFBuilder<?, B>> B limited(B factory) {
    return factory
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .streamReadConstraints(LIMITS);
  }

  /** The parser takes a no-break space for a letter, and its message cannot show one. */
  private static String invisible(String text) {
    Matcher space = NO_BREAK_SPACE.matcher(text);
    return space.find()
        ? "; line " + text.substring(0, space.end()).lines().count() + " has a no-break space"
        : "";
  }

  private static String describe(JacksonException e, boolean json) {
    if (e.getCause() instanceof MarkedYamlEngineException yaml
        && yaml.getProblemMark().isPresent()) {
      String context =
          yaml.getContext() == null || yaml.getContextMark().isEmpty()
              ? ""
              : " (%s from line %d)"
                  .formatted(yaml.getContext(), yaml.getContextMark().get().getLine() + 1);
      return "line %d: invalid YAML: %s%s"
          .formatted(yaml.getProblemMark().get().getLine() + 1, yaml.getProblem(), context);
    }
    TokenStreamLocation location = e.getLocation();
    String where = location == null ? "" : "line " + Math.max(1, location.getLineNr()) + ": ";
    String what = e.getOriginalMessage().lines().findFirst().orElse("");
    return where + "invalid " + (json ? "JSON" : "YAML") + ": " + what;
  }

  private ConfigValue value(String fullPath) throws ConfigException {
    String path =
        fullPath.length() > MAX_PATH_LENGTH ? fullPath.substring(0, MAX_PATH_LENGTH) : fullPath;
    int line = in.currentTokenLocation().getLineNr();
    if (++values > MAX_VALUES) {
      throw new ConfigException(
          "line " + line + ": the file has more than " + MAX_VALUES + " values");
    }
    if (in instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
      // The parser would return the name of the anchor as the value.
      throw new ConfigException(
          "line "
              + line
              + ": aliases such as *"
              + in.getString()
              + " are not supported; write the value");
    }
    if (isStrict && in.getTypeId() instanceof String tag && !tag.equals("tag:yaml.org,2002:str")) {
      throw new ConfigException(
          "line "
              + line
              + ": the file has a YAML tag, which has no effect; write the value itself");
    }
    String written = in.currentToken().isScalarValue() ? in.getString() : "";
    if (in.currentToken().isNumeric()) {
      LIMITS.validateIntegerLength(written.length());
    }
    Object value =
        switch (in.currentToken()) {
          case START_OBJECT -> map(path);
          case START_ARRAY -> list(path);
          case VALUE_STRING -> written;
          case VALUE_NUMBER_INT ->
              in.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                  ? in.getBigIntegerValue()
                  : in.getLongValue();
          case VALUE_NUMBER_FLOAT -> in.getDoubleValue();
          case VALUE_TRUE -> true;
          case VALUE_FALSE -> false;
          default -> null;
        };
    return new ConfigValue(path, line, value, written);
  }

  private Map<String, ConfigValue> map(String path) throws ConfigException {
    Map<String, ConfigValue> map = new LinkedHashMap<>();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      LIMITS.validateNameLength(name.length());
      if (!name.contains("/") && NO_BREAK_SPACE.matcher(name).find()) {
        // Nobody could see what is wrong with such a name. Paths may have it.
        throw new ConfigException(
            "line "
                + in.currentTokenLocation().getLineNr()
                + " has a no-break space; replace it with a normal space");
      }
      in.nextToken();
      map.put(name, value(path.isEmpty() ? name : path + "." + name));
    }
    return map;
  }

  private List<ConfigValue> list(String path) throws ConfigException {
    List<ConfigValue> list = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      list.add(value(path + "[" + list.size() + "]"));
    }
    return list;
  }
}
