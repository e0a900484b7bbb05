package io.mq.shared.config;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.TSFBuilder;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads YAML and JSON files within limits, and names the invisible causes of mistakes. */
final class ConfigParser {

  /** The largest file. The YAML library accepts no more characters. */
  static final int MAX_BYTES = 3 << 20;

  private static final int MAX_VALUES = 200_000;

  /** Each value keeps its path, so that long names would be stored once for each value in them. */
  private static final int MAX_PATH_LENGTH = 200;

  /** Web pages and word processors put these in place of spaces. */
  static final Pattern NO_BREAK_SPACE = Pattern.compile("[\\u00A0\\u2007\\u202F]");

  private static final Pattern TAB = Pattern.compile("\t");
  private static final String NO_BREAK_ADVICE =
      "has a no-break space; replace it with a normal space";

  private static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder()
          .maxNestingDepth(JsonLimits.MAX_DEPTH)
          .maxNumberLength(JsonLimits.MAX_NUMBER_LENGTH)
          .maxNameLength(JsonLimits.MAX_NAME_LENGTH)
          .build();

  /** Checks the top value of a file, which an empty file lacks. */
  private interface Shape {
    ConfigValue check(Optional<ConfigValue> root) throws ConfigException;
  }

  private final JsonParser in;
  private int values;

  private ConfigParser(JsonParser in) {
    this.in = in;
  }

  static String read(Path file) throws IOException, ConfigException {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    }
    if (bytes.length > MAX_BYTES) {
      throw tooLarge();
    }
    // PowerShell writes UTF-16, which begins with FF FE or FE FF.
    boolean isUtf16 = bytes.length > 1 && (bytes[0] ^ bytes[1]) == 1 && (bytes[0] | 1) == -1;
    Charset charset = isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    ByteBuffer rest = ByteBuffer.wrap(bytes);
    try {
      return charset.newDecoder().decode(rest).toString();
    } catch (CharacterCodingException e) {
      long line =
          new String(bytes, 0, rest.position(), charset).chars().filter(c -> c == '\n').count() + 1;
      throw new ConfigException(
          "line " + line + ": the text is not UTF-8; save the file in that encoding");
    }
  }

  private static ConfigException tooLarge() {
    return new ConfigException("line 1: the file exceeds " + (MAX_BYTES >> 20) + " MiB");
  }

  /** Like {@link #parse}, but rejects what that skips: tags and further documents. */
  static ConfigValue parseWhole(String written, boolean json, String ifEmpty)
      throws ConfigException {
    ConfigValue root = parse(written, json, ifEmpty);
    rejectSkipped(written, json);
    return root;
  }

  static List<ConfigValue> parseList(String written) throws ConfigException {
    ConfigValue root = parse(written, false, ConfigParser::asList);
    rejectSkipped(written, false);
    return root.elements();
  }

  private static ConfigValue asList(Optional<ConfigValue> root) throws ConfigException {
    if (root.filter(it -> it.value() != null && !"".equals(it.value())).isEmpty()) {
      return new ConfigValue("", 1, List.of(), "");
    }
    if (!(root.get().value() instanceof List)) {
      throw root.get().wrong("expected a list, in which each entry begins with \"- \"");
    }
    return root.get();
  }

  private static void rejectSkipped(String written, boolean json) throws ConfigException {
    try (JsonParser in = parser(withoutByteOrderMark(written), json)) {
      int documents = 0;
      for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
        String place = "line " + in.currentTokenLocation().getLineNr() + ": the file has ";
        if (in.getTypeId() instanceof String tag && !tag.equals("tag:yaml.org,2002:str")) {
          throw new ConfigException(
              place + "a YAML tag, which has no effect; write the value itself, in quotes");
        }
        boolean isContent = token != JsonToken.VALUE_NULL && !in.getText().isEmpty();
        JsonStreamContext at = in.getParsingContext();
        boolean beginsDocument =
            token.isStructStart() ? at.getParent().inRoot() : token.isScalarValue() && at.inRoot();
        if (beginsDocument && isContent && ++documents > 1) {
          throw new ConfigException(place + "a second document; move its content into the first");
        }
      }
    } catch (JsonProcessingException e) {
      throw invalid(e, json);
    } catch (IOException e) {
      throw new ConfigException(e.getMessage());
    }
  }

  /** See {@link ConfigValue#checkRest}. */
  static void checkRest(
      String written, boolean json, Collection<String> known, Consumer<String> warnings)
      throws ConfigException {
    List<ConfigValue> documents = new ArrayList<>();
    try (JsonParser in = parser(withoutByteOrderMark(written), json)) {
      ConfigParser parser = new ConfigParser(in);
      while (in.nextToken() != null) {
        documents.add(parser.value(""));
      }
    } catch (IOException | ConfigException e) {
      warnings.accept("the file has invalid text after its first document, ignored.");
    }
    List<ConfigValue> rest =
        documents.stream()
            .skip(1)
            .filter(each -> each.value() != null && !"".equals(each.value()))
            .toList();
    for (ConfigValue document : rest) {
      if (continues(document, documents.getFirst(), known)) {
        throw new ConfigException(
            document.place() + "the file has a second document; move its content into the first");
      }
    }
    if (!rest.isEmpty()) {
      warnings.accept(rest.getFirst().place() + "the file has a second document, ignored.");
    }
  }

  /**
   * Returns true if a later document would change the first. Notes, or the manifest of another
   * program, may share a plain field such as name with it, but have others too.
   */
  private static boolean continues(ConfigValue later, ConfigValue first, Collection<String> known)
      throws ConfigException {
    if (later.value() instanceof List) {
      for (ConfigValue element : later.elements()) {
        if (element.value() instanceof Map && continues(element, first, known)) {
          return true;
        }
      }
    }
    if (!(later.value() instanceof Map)) {
      return false;
    }
    boolean isAllKnown = known.containsAll(later.fields().keySet());
    for (Map.Entry<String, ConfigValue> field : later.fields().entrySet()) {
      Object value = plain(field.getValue());
      if (known.contains(field.getKey())
          && (isAllKnown || value instanceof List || value instanceof Map)
          && !value.equals(plain(first.fields().get(field.getKey())))) {
        return true;
      }
    }
    return false;
  }

  /** Returns a value without the places of its parts, to compare it. */
  private static Object plain(Object value) {
    return switch (value) {
      case null -> "";
      case ConfigValue placed -> plain(placed.value());
      case List<?> list -> list.stream().map(ConfigParser::plain).toList();
      case Map<?, ?> map ->
          map.entrySet().stream()
              .collect(Collectors.toMap(Map.Entry::getKey, each -> plain(each.getValue())));
      default -> value.toString();
    };
  }

  private static String withoutByteOrderMark(String text) {
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  static ConfigValue parse(String written, boolean json, String ifEmpty) throws ConfigException {
    return parse(
        written,
        json,
        found -> {
          ConfigValue root =
              found.orElseThrow(() -> new ConfigException("line 1: the file is empty; " + ifEmpty));
          root.fields();
          return root;
        });
  }

  private static ConfigValue parse(String written, boolean json, Shape shape)
      throws ConfigException {
    if (written.length() > MAX_BYTES) {
      throw tooLarge();
    }
    String text = withoutByteOrderMark(written);
    try {
      return document(text, json, shape);
    } catch (ConfigException e) {
      blame(NO_BREAK_SPACE, NO_BREAK_ADVICE, text, json, shape);
      blame(TAB, "has a tab, which YAML does not allow there; use spaces", text, json, shape);
      throw e;
    }
  }

  /** Reports a character as the cause if the text is valid with spaces in its place. */
  private static void blame(
      Pattern character, String advice, String text, boolean json, Shape shape)
      throws ConfigException {
    if (!character.matcher(text).find()
        || !isValid(
            character.matcher(text).replaceAll(found -> found.group().equals("\t") ? "  " : " "),
            json,
            shape)) {
      return;
    }
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      if (character.matcher(lines.get(i).split("#", 2)[0]).find()) {
        throw new ConfigException("line " + (i + 1) + " " + advice);
      }
    }
  }

  private static boolean isValid(String text, boolean json, Shape shape) {
    try {
      document(text, json, shape);
      return true;
    } catch (ConfigException e) {
      return false;
    }
  }

  private static ConfigValue document(String text, boolean json, Shape shape)
      throws ConfigException {
    try (JsonParser in = parser(text, json)) {
      try {
        return shape.check(
            in.nextToken() == null
                ? Optional.empty()
                : Optional.of(new ConfigParser(in).value("")));
      } catch (StreamConstraintsException e) {
        throw new ConfigException(
            "line " + in.currentLocation().getLineNr() + ": " + Json.describe(e));
      }
    } catch (JsonProcessingException e) {
      throw invalid(e, json);
    } catch (IOException e) {
      throw new ConfigException(e.getMessage());
    }
  }

  private static JsonParser parser(String text, boolean json) throws IOException {
    TSFBuilder<?, ?> factory = json ? JsonFactory.builder() : YAMLFactory.builder();
    factory.enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).streamReadConstraints(LIMITS);
    return factory.build().createParser(text);
  }

  private static ConfigException invalid(JsonProcessingException e, boolean json) {
    JsonLocation location = e.getLocation();
    String where = location == null ? "" : "line " + Math.max(1, location.getLineNr()) + ": ";
    // YAML's errors give the context, then the problem, each followed by an indented excerpt.
    String what =
        e.getOriginalMessage()
            .lines()
            .filter(line -> !line.isEmpty() && !line.startsWith(" "))
            .limit(2)
            .collect(Collectors.joining(", "));
    return new ConfigException(where + "invalid " + (json ? "JSON" : "YAML") + ": " + what);
  }

  private ConfigValue value(String fullPath) throws IOException, ConfigException {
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
              + in.getText()
              + " are not supported; write the value");
    }
    String written = in.currentToken().isScalarValue() ? in.getText() : "";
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

  private Map<String, ConfigValue> map(String path) throws IOException, ConfigException {
    Map<String, ConfigValue> map = new LinkedHashMap<>();
    while (in.nextToken() != JsonToken.END_OBJECT) {
      String name = in.currentName();
      LIMITS.validateNameLength(name.length());
      if (!name.contains("/") && NO_BREAK_SPACE.matcher(name).find()) {
        // An indented field would otherwise be an unknown one, and be ignored. Paths may have it.
        throw new ConfigException(
            "line " + in.currentTokenLocation().getLineNr() + " " + NO_BREAK_ADVICE);
      }
      in.nextToken();
      map.put(name, value(path.isEmpty() ? name : path + "." + name));
    }
    return map;
  }

  private List<ConfigValue> list(String path) throws IOException, ConfigException {
    List<ConfigValue> list = new ArrayList<>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      list.add(value(path + "[" + list.size() + "]"));
    }
    return list;
  }
}
