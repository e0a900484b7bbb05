package io.mq.ctl.cluster.config;

import io.mq.ctl.cluster.config.Field.Syntax;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** The types of values in cluster files: how each is validated, written and made absolute. */
final class Syntaxes {

  private static final int MAX_PORT = 65_535;
  private static final int MAX_GLOB_CHARS = 1_000;

  static final Syntax<String> TEXT = ConfigValue::text;
  static final Syntax<Integer> PORT = value -> value.number(1, MAX_PORT);
  static final Syntax<Boolean> FLAG = ConfigValue::flag;
  static final Syntax<String> GLOB = Syntaxes::glob;
  static final Syntax<String> CLUSTER_NAME = Syntaxes::clusterName;
  static final Syntax<String> KEY_PAIR = Syntaxes::keyPair;
  static final Syntax<String> TIME_TO_CONVERGE = Syntaxes::timeToConverge;

  static final Syntax<String> HEAP_SIZE =
      matching("[1-9][0-9]*[kmgKMG]", "expected a size such as 512m or 2g");
  static final Syntax<String> RESTART =
      matching("no|always|on-failure", "expected no, always or on-failure");
  static final Syntax<String> TUNING =
      matching("startup|throughput", "expected startup or throughput");
  static final Syntax<String> USER_NAME =
      matching("[A-Za-z_][A-Za-z0-9._-]{0,31}", "expected the name of a user");
  static final Syntax<String> MOUNT_POINT =
      matching(
          "(?!/(proc|sys|dev)(/|$))(?!.*/\\.\\.?(/|$))(/[^/\\x00]{1,255}){1,32}/?",
          "expected an absolute path outside /proc, /sys and /dev, such as /var/lib/redis");
  static final Syntax<List<String>> JVM_FLAGS =
      listOf(matching("\\S+", "expected one JVM flag without spaces"));
  static final Syntax<List<String>> HOST_NAMES =
      listOf(matching("[A-Za-z0-9_.-]{1,253}", "expected a host name without scheme and port"));

  static final Syntax<NodeTiming> TIMING = written(NodeTiming::read, NodeTiming::fields);
  static final Syntax<NodeSnapshots> SNAPSHOTS =
      written(NodeSnapshots::read, NodeSnapshots::fields);
  static final Syntax<PeerPort> PEER_PORT = written(Syntaxes::peerPort, PeerPort::word);
  static final Syntax<Tls> TLS =
      written(Syntaxes::tls, tls -> tls == Tls.MUTUAL ? "mutual" : tls != Tls.OFF);
  static final Syntax<DiskMode> DISK_MODE = written(Syntaxes::diskMode, Syntaxes::written);

  static final Syntax<Long> START_MILLIS =
      written(value -> Durations.parseMillis(timeToConverge(value)), millis -> millis + "ms");

  /** A path relative to the file. */
  static final Syntax<String> PATH = resolved(TEXT, Syntaxes::absolute);

  static final Syntax<String> DATA_FOLDER = resolved(Syntaxes::dataFolder, Syntaxes::absolute);
  static final Syntax<Optional<String>> USERS =
      resolved(
          written(Syntaxes::users, Syntaxes::writeUsers),
          (users, folder) -> users.map(file -> ClusterFile.usersAt(file, folder)));

  /** Texts by name. Both may contain {@code {folder}}. */
  static final Syntax<Map<String, String>> TEXTS = resolved(Syntaxes::texts, Syntaxes::textsAt);

  /** Paths relative to the file. */
  static final Syntax<List<String>> PATHS =
      resolved(
          listOf(matching("[^\\x00]*[^\\x00/]/*", "expected a path other than /")),
          Syntaxes::pathsAt);

  /** Paths relative to the file, by name. */
  static final Syntax<Map<String, String>> SOURCES = resolved(Syntaxes::texts, Syntaxes::sourcesAt);

  /** A program and its arguments, as a list or as one line. See also {@link RelativeWords}. */
  static final Syntax<List<String>> COMMAND = resolved(Syntaxes::words, Syntaxes::commandAt);

  static final Syntax<List<String>> VERSION_COMMAND =
      resolved(Syntaxes::versionCommand, Syntaxes::commandAt);

  /** A port, a URL or a command. The first two are a single word. */
  static final Syntax<List<String>> PROBE = resolved(Syntaxes::probe, Syntaxes::commandAt);

  private record Composed<T>(
      Syntax<T> reader, Function<T, Object> writer, BiFunction<T, Path, T> resolver)
      implements Syntax<T> {

    @Override
    public T read(ConfigValue value) throws ConfigException {
      return reader.read(value);
    }

    @Override
    public Object write(T value) {
      return writer.apply(value);
    }

    @Override
    public T resolve(T value, Path folder) {
      return resolver.apply(value, folder);
    }
  }

  private Syntaxes() {}

  /** Returns a syntax whose values are not written as they are. */
  static <T> Syntax<T> written(Syntax<T> syntax, Function<T, Object> writer) {
    return new Composed<>(syntax, writer, syntax::resolve);
  }

  /** Returns a syntax whose values depend on the folder of the file. */
  static <T> Syntax<T> resolved(Syntax<T> syntax, BiFunction<T, Path, T> resolver) {
    return new Composed<>(syntax, syntax::write, resolver);
  }

  static Syntax<String> matching(String pattern, String expected) {
    return value -> {
      if (!value.text().matches(pattern)) {
        throw value.wrong(expected);
      }
      return value.text();
    };
  }

  /** Returns the syntax of lists whose elements are written as they are, and are no paths. */
  static <T> Syntax<List<T>> listOf(Syntax<T> element) {
    return value -> {
      List<T> list = new ArrayList<>();
      for (ConfigValue each : value.elements()) {
        list.add(element.read(each));
      }
      return List.copyOf(list);
    };
  }

  private static String clusterName(ConfigValue value) throws ConfigException {
    if (!value.scalar().matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}")) {
      throw value.wrong("expected letters, digits, dots, dashes and underscores");
    }
    return value.scalar();
  }

  private static String dataFolder(ConfigValue value) throws ConfigException {
    if (value.scalar().isBlank() || value.scalar().contains("\0")) {
      throw value.wrong("expected a folder");
    }
    return value.scalar();
  }

  private static String keyPair(ConfigValue value) throws ConfigException {
    if (value.value() instanceof String pair && pair.matches("[!-~&&[^:/]]+:[!-~]+[\r\n]*")) {
      return pair.strip();
    }
    // Without the value, which is a secret.
    throw new ConfigException(value.place() + "expected ACCESS_KEY:SECRET_KEY");
  }

  private static Tls tls(ConfigValue value) throws ConfigException {
    return switch (value.value().toString()) {
      case "false" -> Tls.OFF;
      case "true" -> Tls.REQUIRED;
      case "mutual" -> Tls.MUTUAL;
      default -> throw value.wrong("expected true, false or mutual");
    };
  }

  private static Optional<String> users(ConfigValue value) throws ConfigException {
    return switch (value.value()) {
      case Boolean hasUsers -> Optional.of(ClusterFile.OWN_USERS).filter(_ -> hasUsers);
      case String file when !file.isBlank() -> Optional.of(file);
      default -> throw value.wrong("expected true, or the name of a file of users");
    };
  }

  private static Object writeUsers(Optional<String> users) {
    return users.isEmpty() || users.get().equals(ClusterFile.OWN_USERS)
        ? users.isPresent()
        : users.get();
  }

  private static PeerPort peerPort(ConfigValue value) throws ConfigException {
    return PeerPort.parse(value.text())
        .orElseThrow(() -> value.wrong("expected port, internal_port or both"));
  }

  private static DiskMode diskMode(ConfigValue value) throws ConfigException {
    if (value.value() instanceof Boolean isOn) {
      return isOn ? DiskMode.ON : DiskMode.OFF;
    }
    return Stream.of(DiskMode.STRICT, DiskMode.POSIX)
        .filter(mode -> written(mode).equals(value.value()))
        .findFirst()
        .orElseThrow(() -> value.wrong("expected true, false, strict or posix"));
  }

  private static Object written(DiskMode mode) {
    return switch (mode) {
      case OFF -> false;
      case ON -> true;
      case STRICT -> "strict";
      case POSIX -> "posix";
    };
  }

  private static String glob(ConfigValue value) throws ConfigException {
    String glob = value.text();
    String expected = "expected a pattern for files in the data folder, such as \"**/*.wal\"";
    if (glob.isEmpty()
        || glob.length() > MAX_GLOB_CHARS
        || glob.startsWith("/")
        || glob.matches("(.*/)?\\.\\.?/.*")) {
      throw value.wrong(expected);
    }
    try {
      var _ = FileSystems.getDefault().getPathMatcher("glob:" + glob);
    } catch (IllegalArgumentException e) {
      throw value.wrong(expected);
    }
    return glob;
  }

  private static String timeToConverge(ConfigValue value) throws ConfigException {
    if (!Durations.isTimeToConverge(value.text())) {
      throw value.wrong("expected " + Durations.TIMES_TO_CONVERGE);
    }
    return value.text();
  }

  private static Map<String, String> texts(ConfigValue value) throws ConfigException {
    Map<String, String> texts = new LinkedHashMap<>();
    for (Map.Entry<String, ConfigValue> each : value.fields().entrySet()) {
      texts.put(each.getKey(), each.getValue().value() == null ? "" : each.getValue().scalar());
    }
    return Collections.unmodifiableMap(texts);
  }

  private static List<String> words(ConfigValue command) throws ConfigException {
    if (command.value() instanceof String text && !text.isBlank()) {
      return List.of(text.strip().split("\\s+"));
    }
    List<String> words = listOf(ConfigValue::scalar).read(command);
    if (words.isEmpty() || words.getFirst().isBlank()) {
      throw command.wrong("expected a program and its arguments");
    }
    return words;
  }

  private static List<String> probe(ConfigValue value) throws ConfigException {
    return switch (value.value()) {
      case Number _ -> List.of(Integer.toString(value.number(1, MAX_PORT)));
      // YAML reads {port} without quotes as an object with one empty field.
      case Map<?, ?> port when port.size() == 1 && port.keySet().toString().endsWith("port]") ->
          List.of("{" + port.keySet().iterator().next() + "}");
      case String url when url.matches("https?://\\S+") -> List.of(url);
      case String line when line.matches("(?s).*[|&;<>$'\"`].*") -> List.of("sh", "-c", line);
      case String line when !line.isBlank() -> words(value);
      case List<?> _ -> words(value);
      case null, default -> throw value.wrong("expected a port, a URL or a command");
    };
  }

  /** A number, such as the version of the file, would be run as a command. */
  private static List<String> versionCommand(ConfigValue value) throws ConfigException {
    if (value.value().toString().matches("v?[0-9][\\w.+-]*")) {
      throw value.wrong("expected a command that prints the version of the system");
    }
    return words(value);
  }

  static String absolute(String path, Path folder) {
    return folder.resolve(path).toAbsolutePath().normalize().toString();
  }

  private static List<String> commandAt(List<String> command, Path folder) {
    return command.stream().map(word -> textAt(word, folder)).toList();
  }

  private static List<String> pathsAt(List<String> paths, Path folder) {
    return paths.stream().map(path -> absolute(textAt(path, folder), folder)).toList();
  }

  private static Map<String, String> sourcesAt(Map<String, String> sources, Path folder) {
    Map<String, String> resolved = new LinkedHashMap<>(sources);
    resolved.replaceAll((_, path) -> absolute(textAt(path, folder), folder));
    return Collections.unmodifiableMap(resolved);
  }

  private static Map<String, String> textsAt(Map<String, String> texts, Path folder) {
    Map<String, String> filled = new LinkedHashMap<>();
    texts.forEach((name, text) -> filled.put(textAt(name, folder), textAt(text, folder)));
    return Collections.unmodifiableMap(filled);
  }

  private static String textAt(String text, Path folder) {
    return text.replace("{folder}", absolute("", folder));
  }
}
