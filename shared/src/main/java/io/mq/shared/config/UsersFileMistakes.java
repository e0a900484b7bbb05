package io.mq.shared.config;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recognizes values in the users file whose author expects them to be split, matched, expanded or
 * compared as a hash. The file does none of that, so it would grant other rights than it seems to,
 * or have a secret that can be guessed.
 */
final class UsersFileMistakes {

  /** A form that is found anywhere in a value, and what to tell its author. */
  private record Mistake(Pattern form, String advice) {
    Mistake(String form, String advice) {
      this(Pattern.compile(form), advice);
    }
  }

  /** As shells, Windows, Kubernetes and template engines write them. */
  private static final String VARIABLE =
      "\\$\\{[A-Za-z_][\\w.]*([:?=-][^}]*)?}|\\$\\([A-Za-z_]\\w*\\)|\\{\\{[\\w. -]+}}"
          + "|^\\$[A-Z][A-Z0-9]*_[A-Z0-9_]+$|^%[A-Za-z_]+%$|^<[A-Za-z_-]+>$";

  private static final List<Mistake> OF_TOPICS =
      List.of(
          new Mistake(VARIABLE, "has a variable, which is not expanded; write its value"),
          new Mistake("[,;|]| - ", "looks like several topics; give each one separately"),
          new Mistake(
              "\\*.|\\?|^[!^]|^\\.\\*$|(^|[./])[#>]$|\\[\\w-\\w]",
              "looks like a pattern, but the only wildcard is a * at the end"),
          new Mistake("^(arn:aws|https?://)", "is an ARN or URL; write the name of the queue"),
          new Mistake(
              "^\\s|\\s$|[\\u00A0\\u2007\\u202F\\uFEFF\\u200B]|^[\\u2018\\u201C\\u201E'\"]",
              "has a stray quote or space, or an invisible character; remove it"));

  private static final List<Mistake> OF_SECRETS =
      List.of(
          new Mistake(
              VARIABLE + "|^\\$[A-Z]+$|^(env|file|vault):|^ENC\\[|^op://|^arn:aws",
              "looks like a variable or reference, which is not expanded; write the secret itself"),
          new Mistake(
              "^\\$([1567y]|2[abxy]?|apr1|argon2\\w*|scrypt|pbkdf2[\\w-]*)\\$"
                  + "|(?i)^(\\{(s?sha\\d*|s?md5|crypt|bcrypt|scrypt|argon2|pbkdf2)}"
                  + "|(sha-?\\d+|md5|scram-sha-\\d+|pbkdf2\\w*|bcrypt\\w*|scrypt|argon2\\w*)[:$])",
              "looks like a password hash, with which no signature can be verified;"
                  + " write the secret itself"));

  private static final Pattern SWITCH =
      Pattern.compile("(?i)true|false|yes|no|on|off|all|any|none");

  private UsersFileMistakes() {}

  /** Returns what seems wrong with the topics of a right. */
  static Optional<String> ofTopics(String text) {
    return find(OF_TOPICS, text);
  }

  /** Returns what seems wrong with a secret, without quoting it. */
  static Optional<String> ofSecret(String text) {
    return find(OF_SECRETS, text);
  }

  /**
   * Like {@link #ofTopics}, and also judges how the file spells it.
   *
   * @param isInList false if the entry is the whole value of a right
   * @param line of the file, in which the entry begins
   */
  static Optional<String> ofEntry(ConfigValue entry, boolean isInList, String line) {
    String text = entry.written();
    if (entry.value() instanceof Boolean || (!isInList && SWITCH.matcher(text).matches())) {
      return Optional.of("is not a topic; write [\"*\"] for all topics, or [] for none");
    }
    // Quotes or an item of its own show that a space belongs to the name.
    if (text.contains(" ")
        && !line.contains("\"")
        && !line.contains("'")
        && !(isInList && line.strip().startsWith("- " + text))) {
      return ofTopics(text)
          .or(() -> Optional.of("has a space; put commas between the topics of a list"));
    }
    return ofTopics(text);
  }

  private static Optional<String> find(List<Mistake> mistakes, String text) {
    return mistakes.stream()
        .filter(mistake -> mistake.form().matcher(text).find())
        .map(Mistake::advice)
        .findFirst();
  }
}
