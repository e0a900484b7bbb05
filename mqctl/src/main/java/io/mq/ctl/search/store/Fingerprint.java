package io.mq.ctl.search.store;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.support.Escape;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
public final class Fingerprint {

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
    // The time of a folder shows a deletion only until a file that does not count is written there.
    return lastChange
        .filter(it -> it.time().toEpochMilli() > workedMillis)
        .map(Change::path)
        .or(() ->
            InputList.read(search)
                .flatMap(old -> list.goneSince(old).stream().findFirst())
                .map(Path::of));
  }

  /** Returns true if it holds on another machine, which needs the contents of all inputs. */
  public boolean isPortable() {
    return plain(_ -> false).contents().isPresent();
  }

  InputList list() {
    return list;
  }

  /** Returns a clause that says how an earlier search differs; see {@link InputList}. */
  String describeChange(Path search, boolean hasSameCommand) {
    return InputList.read(search)
        .flatMap(it -> list.describeChange(it, hasSameCommand))
        .or(() -> changeSince(search).map(it -> "files have changed, such as " + it))
        .orElse("an option, a variable, a file or the cluster has changed");
  }

  /** Returns the inputs as they are saved. */
  Inputs salted(String salt) {
    return bySalt.computeIfAbsent(
        salt,
        _ -> {
          Inputs plain = plain(_ -> false);
          return new Inputs(
              hash(plain.command(), salt),
              hash(plain.files(), salt),
              plain.contents().map(digest -> hash(digest, salt)));
        });
  }

  /** Returns the plain digests as they are if the values of some variables do not count. */
  Inputs plain(Predicate<String> isLeftOut) {
    Map<String, String> counted = new LinkedHashMap<>(variables);
    counted.replaceAll((name, value) -> isLeftOut.test(name) ? null : value);
    return withAssignments.apply(assignments(counted));
  }

  /** Returns the variables as the start of a command. Saved digests depend on this text. */
  static String assignments(Map<String, String> variables) {
    return variables.entrySet().stream()
        .map(each ->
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
