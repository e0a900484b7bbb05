package io.mq.shared.config;

import io.mq.shared.json.Json;
import io.mq.shared.json.Yaml;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads and writes the file of users, as in {@code docs/operating/security.md}.
 *
 * <p>Errors end up in logs, and any value in a broken file may be a misplaced secret. So unlike
 * those of other files, they name the line but never quote a value. Unknown fields are errors,
 * because a mistyped one would silently change who may do what.
 */
public final class UsersFile {

  /** What {@link #isName} accepts. */
  public static final String NAME_RULE =
      "1 to 64 letters, digits and . _ @ -, beginning with a letter or digit";

  /** What {@link #isSecret} accepts. */
  public static final String SECRET_RULE = "16 to 256 visible ASCII characters";

  /** What {@link #topics} accepts. */
  public static final String TOPICS_RULE =
      "the name of a topic, of 1 to 249 bytes, the beginning of names and a *, or \"*\" for all"
          + " topics";

  /** Marks a name that is meant as it is written, whatever it looks like. */
  private static final String LITERAL = "literal:";

  private static final String LITERAL_ADVICE =
      ". If a topic is really named like this, put " + LITERAL + " in front";

  private static final String HEADING = "# A right names one topic, unless it ends with *.\n";

  private static final int MAX_USERS = 10_000;
  private static final int MAX_TOPIC_BYTES = 249;
  private static final int NEW_SECRET_BYTES = 24;
  private static final String SECRET = "secret";
  private static final String PREVIOUS_SECRET = "previous_secret";
  private static final List<String> FIELDS =
      Stream.concat(
              Stream.of("name", SECRET, PREVIOUS_SECRET),
              Stream.of(Right.values()).map(Right::word))
          .toList();

  /** The errors of the parser that quote nothing, and the line of all others. */
  private static final Pattern SAFE_PART =
      Pattern.compile(
          "line [0-9]+(: the file (?:is empty|exceeds|has more|has a second document|has a YAML"
              + " tag).*| has a no-break.*)?");

  /** The lines of the file, which show how a value is spelled. */
  private final List<String> lines;

  private UsersFile(String text) {
    this.lines = text.lines().toList();
  }

  /** Returns true if a user may have this name. */
  public static boolean isName(String name) {
    return name.matches("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
  }

  /** Returns true if a user may have this secret. */
  public static boolean isSecret(String secret) {
    return secret.matches("[!-~]{16,256}");
  }

  /** Returns why a valid secret cannot be meant as one, as the end of a sentence about it. */
  public static Optional<String> mistakeInSecret(String secret) {
    return UsersFileMistakes.ofSecret(secret);
  }

  /** Like {@link #mistakeInSecret}, for a text that {@link #topics} accepts. */
  public static Optional<String> mistakeInTopics(String text) {
    return unlessLiteral(text, UsersFileMistakes.ofTopics(text));
  }

  private static Optional<String> unlessLiteral(String text, Optional<String> mistake) {
    return mistake.filter(_ -> !text.startsWith(LITERAL)).map(found -> found + LITERAL_ADVICE);
  }

  /** Returns a random secret. */
  public static String newSecret() {
    byte[] bytes = new byte[NEW_SECRET_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /**
   * Returns the entry of {@link User#topics} that a text stands for, if it is valid. An empty text
   * is invalid, so that an unset variable in a script grants nothing.
   */
  public static Optional<String> topics(String text) {
    String topics = text.startsWith(LITERAL) ? text.substring(LITERAL.length()) : text;
    String name = topics.substring(0, topics.length() - (topics.endsWith("*") ? 1 : 0));
    return (name.isEmpty() && !text.equals("*"))
            || name.getBytes(StandardCharsets.UTF_8).length > MAX_TOPIC_BYTES
            || name.chars().anyMatch(Character::isISOControl)
        ? Optional.empty()
        : Optional.of(topics);
  }

  /** Reverses {@link #topics}. */
  private static String spell(String topics) {
    boolean isPlain = !topics.startsWith(LITERAL) && mistakeInTopics(topics).isEmpty();
    return isPlain ? topics : LITERAL + topics;
  }

  /** Reads the users of a file. */
  public static List<User> read(Path file) throws ConfigException {
    return parse(file, text(file));
  }

  /** Returns the text of a file. */
  public static String text(Path file) throws ConfigException {
    try {
      return ConfigValue.read(file);
    } catch (NoSuchFileException e) {
      throw new ConfigException("users file " + file + " does not exist");
    } catch (IOException e) {
      String reason = e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
      throw new ConfigException("cannot read users file " + file + ": " + reason);
    } catch (ConfigException e) {
      throw new ConfigException("users file " + file + ", " + e.getMessage());
    }
  }

  /** Parses the text of a file, which errors name. */
  public static List<User> parse(Path file, String text) throws ConfigException {
    try {
      return new UsersFile(text).users(document(text));
    } catch (ConfigException e) {
      throw new ConfigException("users file " + file + ", " + e.getMessage());
    }
  }

  /**
   * Returns the text that mqctl 0.11 stored for these users. Other programs write the same layout,
   * so it says nothing about the age of a file that mqctl does not own.
   */
  public static String writeAsPrefixes(List<User> users) {
    return yaml(
        users, name -> name.endsWith("*") && !name.equals("*") ? LITERAL + name : spell(name));
  }

  private static ConfigValue document(String text) throws ConfigException {
    // JSON is YAML, except for the tabs that may indent it.
    boolean isJson = text.stripLeading().matches("(?s)\\{\\s*\".*");
    try {
      return ConfigValue.parse(text, isJson, "write users: [] for no users");
    } catch (ConfigException e) {
      Matcher safe = SAFE_PART.matcher(e.getMessage());
      boolean hasLine = safe.lookingAt();
      throw new ConfigException(
          hasLine && safe.group(1) != null
              ? safe.group()
              : (hasLine ? safe.group() : "line 1")
                  + ": expected valid "
                  + (isJson ? "JSON" : "YAML")
                  + " with the field users, no field twice, no tab before a field, and quotes"
                  + " around \"*\"");
    }
  }

  private List<User> users(ConfigValue root) throws ConfigException {
    requireFields(root, List.of("users"));
    ConfigValue list = root.field("users").orElse(root);
    if (!(list.value() instanceof List<?> all) || all.size() > MAX_USERS) {
      throw error(list, "users must be a list of at most " + MAX_USERS + " users, or []");
    }
    List<User> users = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Map<String, Integer> secretLines = new HashMap<>();
    for (ConfigValue entry : list.elements()) {
      User user = user(entry);
      if (!names.add(user.name())) {
        throw error(entry, "an earlier user has the same name");
      }
      for (String secret : user.secrets()) {
        Integer line = secretLines.put(secret, entry.line());
        if (line != null) {
          throw error(entry, "the user in line " + line + " has the same secret; choose another");
        }
      }
      users.add(user);
    }
    return List.copyOf(users);
  }

  private User user(ConfigValue entry) throws ConfigException {
    requireFields(entry, FIELDS);
    ConfigValue name = entry.field("name").orElse(entry);
    if (!isName(name.written())) {
      throw error(name, "a user needs a name of " + NAME_RULE);
    }
    Map<Right, List<String>> topics = new EnumMap<>(Right.class);
    for (Right right : Right.values()) {
      Optional<ConfigValue> field = entry.field(right.word());
      if (field.isPresent()) {
        topics.put(right, entries(right, field.get()));
      }
    }
    return new User(name.written(), secret(entry, SECRET), secret(entry, PREVIOUS_SECRET), topics);
  }

  private static Optional<String> secret(ConfigValue user, String field) throws ConfigException {
    Optional<ConfigValue> value = user.field(field);
    if (value.isEmpty()) {
      return Optional.empty();
    }
    // A block of YAML ends in a line break, and so does a value that a template took from a file.
    String secret = value.get().written().stripTrailing();
    if (!isSecret(secret)) {
      throw error(value.get(), field + " must have " + SECRET_RULE);
    }
    Optional<String> mistake = mistakeInSecret(secret);
    if (mistake.isPresent()) {
      throw error(value.get(), field + " " + mistake.get());
    }
    return Optional.of(secret);
  }

  private List<String> entries(Right right, ConfigValue field) throws ConfigException {
    List<String> topics = new ArrayList<>();
    boolean isList = field.value() instanceof List;
    for (ConfigValue each : isList ? field.elements() : List.of(field)) {
      topics.add(
          topics(each.value() == null ? "" : each.written())
              .orElseThrow(
                  () -> error(each, "each entry of " + right.word() + " must be " + TOPICS_RULE)));
      Optional<String> mistake =
          unlessLiteral(each.written(), UsersFileMistakes.ofEntry(each, isList, lineOf(each)));
      if (mistake.isPresent()) {
        throw error(each, "an entry of " + right.word() + " " + mistake.get());
      }
    }
    return topics;
  }

  /** YAML also counts rare characters as the end of a line. */
  private String lineOf(ConfigValue value) {
    return lines.get(Math.clamp(value.line() - 1, 0, lines.size() - 1));
  }

  private static void requireFields(ConfigValue object, List<String> known) throws ConfigException {
    String expected = "expected " + String.join(", ", known);
    if (!(object.value() instanceof Map)) {
      throw error(object, expected);
    }
    for (Map.Entry<String, ConfigValue> field : object.fields().entrySet()) {
      if (!known.contains(field.getKey())) {
        // Too short for a secret.
        String name = field.getKey().matches("[A-Za-z_-]{1,15}") ? " " + field.getKey() : "";
        throw error(field.getValue(), "unknown field" + name + "; " + expected);
      }
    }
  }

  private static ConfigException error(ConfigValue at, String message) {
    return new ConfigException("line " + at.line() + ": " + message);
  }

  /** Returns the text of a file with these users. */
  public static String write(List<User> users) {
    return HEADING + yaml(users, UsersFile::spell);
  }

  private static String yaml(List<User> users, UnaryOperator<String> spelling) {
    return Yaml.write(Map.of("users", users.stream().map(user -> fields(user, spelling)).toList()));
  }

  private static Map<String, Object> fields(User user, UnaryOperator<String> spelling) {
    Map<String, Object> fields = Json.object("name", user.name());
    user.secret().ifPresent(secret -> fields.put(SECRET, secret));
    user.previousSecret().ifPresent(secret -> fields.put(PREVIOUS_SECRET, secret));
    user.topics()
        .forEach((right, topics) -> {
          if (!topics.isEmpty()) {
            fields.put(right.word(), topics.stream().map(spelling).toList());
          }
        });
    return fields;
  }
}
