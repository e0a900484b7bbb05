package io.mq.ctl.search;

import io.mq.ctl.chaos.files.RunFolder;
import io.mq.ctl.support.Escape;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * The {@link Inputs} of this call, in the forms in which searches save them.
 *
 * <p>They depend on values from the environment and from files such as {@code .env}, and a plain
 * digest would let anyone who has the results try out values quickly. So they are saved like
 * passwords, with a salt and a slow hash. A key outside the results would be safer, but a CI job
 * could then not continue on another machine.
 */
final class Fingerprint {

  private static final int ITERATIONS = 100_000;
  private static final int HASH_BITS = 128;

  /** The input that was written, moved or deleted last, and when. */
  record Change(Path path, Instant time) {}

  private final Optional<Change> lastChange;
  private final InputList list;
  private final Map<String, String> variables;
  private final Function<String, Inputs> withAssignments;

  /** The searches in one folder share a salt, so this mostly has one entry. */
  private final Map<String, Inputs> bySalt = new HashMap<>();

  /**
   * Creates a fingerprint.
   *
   * @param variables those that the programs mention, sorted by name
   * @param withAssignments returns the digests for a command that begins with this text
   */
  Fingerprint(
      Map<String, String> variables,
      Function<String, Inputs> withAssignments,
      Optional<Change> lastChange,
      InputList list) {
    this.list = list;
    this.lastChange = lastChange;
    this.variables = variables;
    this.withAssignments = withAssignments;
  }

  /**
   * Returns an input that has changed since a search last worked. No test of that search can have
   * written it, so it counts whatever its name.
   */
  Optional<Path> changeSince(Path search) {
    long workedMillis =
        Math.max(
            search.resolve(SearchFolder.STATE).toFile().lastModified(),
            new RunFolder(search).report().toFile().lastModified());
    return lastChange.filter(it -> it.time().toEpochMilli() > workedMillis).map(Change::path);
  }

  InputList list() {
    return list;
  }

  /** Returns a clause that says how an earlier search differs; see {@link InputList}. */
  String describeChange(Path search, boolean hasSameCommand) {
    Optional<InputList> old = InputList.read(search);
    return old.flatMap(it -> list.describeChange(it, hasSameCommand))
        .orElseGet(
            () ->
                hasSameCommand
                    ? changeSince(search)
                        .map(it -> "files have changed, such as " + it)
                        .orElse("a file or the cluster has changed")
                    : (old.isPresent() ? "a variable" : "an option, a variable")
                        + " or the contents of a file have changed");
  }

  /** Returns the inputs as they are saved. */
  Inputs salted(String salt) {
    return bySalt.computeIfAbsent(
        salt,
        _ -> {
          Inputs plain = withAssignments.apply(assignments(variables));
          return new Inputs(
              hash(plain.command(), salt),
              hash(plain.files(), salt),
              plain.contents().map(digest -> hash(digest, salt)));
        });
  }

  /** Returns a digest of the command and its options, whatever the variables and files are. */
  String settings() {
    return Inputs.digest(list.settings());
  }

  /**
   * Returns the inputs as releases up to 0.7 saved them. Those left out some values, and their
   * trials say which.
   */
  Inputs unsalted(Path search) {
    Map<String, String> recorded = recorded(search);
    Map<String, String> counted = new LinkedHashMap<>(variables);
    counted.replaceAll(
        (name, value) -> recorded.containsKey(name) && recorded.get(name) == null ? null : value);
    return withAssignments.apply(assignments(counted));
  }

  /** Removes the values that a release up to 0.7 has put into the commands of a saved state. */
  static String removeValues(String json, Path search) {
    Map<String, String> recorded = recorded(search);
    return json.replace(escaped(assignments(recorded) + "mqctl "), "mqctl ");
  }

  private static String escaped(String text) {
    String quoted = Json.write(text);
    return quoted.substring(1, quoted.length() - 1);
  }

  /** Returns the variables of the first trial that has a verdict. A value may be null. */
  private static Map<String, String> recorded(Path search) {
    List<Path> verdicts;
    try (Stream<Path> trials = Files.list(search)) {
      verdicts = trials.sorted().map(each -> new RunFolder(each).verdict()).toList();
    } catch (IOException e) {
      return Map.of();
    }
    return verdicts.stream().flatMap(each -> read(each).stream()).findFirst().orElse(Map.of());
  }

  private static Optional<Map<String, String>> read(Path verdict) {
    try {
      Map<String, String> recorded = new LinkedHashMap<>();
      JsonObject run = Json.parse(Files.readString(verdict)).object("run");
      for (JsonObject variable : run.objects("environment")) {
        recorded.put(variable.text("name"), variable.text("value", null));
      }
      return Optional.of(recorded);
    } catch (IOException e) {
      return Optional.empty(); // It is no trial, or was interrupted.
    }
  }

  /** Returns the text with which a command of release 0.7 began. */
  private static String assignments(Map<String, String> variables) {
    return variables.entrySet().stream()
        .map(
            each ->
                each.getValue() == null
                    ? "%1$s=\"${%1$s:?}\" ".formatted(each.getKey())
                    : each.getKey() + "=" + Escape.shell(each.getValue()) + " ")
        .collect(Collectors.joining());
  }

  private static String hash(String digest, String salt) {
    byte[] bytes = ("mq search " + salt).getBytes(StandardCharsets.UTF_8);
    try {
      return HexFormat.of()
          .formatHex(
              SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                  .generateSecret(
                      new PBEKeySpec(digest.toCharArray(), bytes, ITERATIONS, HASH_BITS))
                  .getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has PBKDF2", e);
    }
  }
}
