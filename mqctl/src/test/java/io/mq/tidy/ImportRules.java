package io.mq.tidy;

import java.util.List;
import java.util.regex.Pattern;

/**
 * What each package may and may not import. A rule speaks for a package and all below it; where
 * several speak, all must hold.
 */
final class ImportRules {

  /**
   * One rule.
   *
   * @param packageName the package and its sub-packages
   * @param except a sub-package for which this rule does not speak; may be empty
   * @param allowedOnly if not empty, every import must match one of these
   * @param never no import may match one of these
   */
  record Rule(String packageName, String except, List<String> allowedOnly, List<String> never) {

    Rule(String packageName, List<String> allowedOnly, List<String> never) {
      this(packageName, "", allowedOnly, never);
    }

    boolean speaksFor(String otherPackage) {
      return !otherPackage.equals(except)
          && (otherPackage.equals(packageName) || otherPackage.startsWith(packageName + "."));
    }

    boolean allows(String imported) {
      boolean allowed =
          allowedOnly.isEmpty() || allowedOnly.stream().anyMatch(p -> Pattern.matches(p, imported));
      return allowed && never.stream().noneMatch(p -> Pattern.matches(p, imported));
    }
  }

  /** Collections, functions and bytes: nothing that waits, reads a clock or touches the world. */
  private static final List<String> PURE =
      List.of(
          "java\\.util\\.[A-Z].*",
          "java\\.util\\.(function|stream|random|zip)\\..*",
          "java\\.nio\\.(ByteBuffer|ByteOrder|BufferUnderflowException)",
          "java\\.nio\\.(charset|charset\\.StandardCharsets)\\..*",
          "java\\.nio\\.charset\\.[A-Z].*",
          "java\\.security\\.(MessageDigest|NoSuchAlgorithmException)",
          "java\\.math\\..*");

  static final List<Rule> ALL =
      List.of(
          new Rule("io.mq.shared", List.of(), List.of("io\\.mq\\.(node|ctl)\\..*")),
          new Rule("io.mq.shared.id", List.of("java\\.util\\.[A-Z].*"), List.of()),
          new Rule(
              "io.mq.shared.wire",
              List.of("java\\..*", "io\\.mq\\.shared\\.(id|wire)\\..*"),
              List.of()),
          new Rule(
              "io.mq.shared.fault",
              List.of("java\\..*", "io\\.mq\\.shared\\.(id|json|fault)\\..*"),
              List.of()),
          new Rule("io.mq.shared.config", List.of(), List.of("okhttp3\\..*")),
          new Rule("io.mq.shared.history", List.of(), List.of("okhttp3\\..*")),
          new Rule(
              "io.mq.shared.check",
              List.of("java\\.util\\..*", "io\\.mq\\.shared\\.(id|check|history)\\..*"),
              List.of("java\\.util\\.concurrent\\..*")),
          pure("io.mq.node.raft", "io\\.mq\\.(shared\\.id|node\\.raft)\\..*"),
          pure(
              "io.mq.node.queue",
              "io\\.mq\\.(shared\\.(id|wire)\\..*|shared\\.backup\\.Backup(Content|Message|Id)"
                  + "|node\\.queue\\..*)"),
          new Rule(
              "io.mq.node.storage",
              List.of(),
              List.of(
                  "io\\.mq\\.node\\.(replica|loop|snapshot|link|api|peer|admin|main|sim|queue)\\..*",
                  "java\\.net\\..*",
                  "io\\.javalin\\..*",
                  "okhttp3\\..*")),
          new Rule(
              "io.mq.node.loop",
              List.of(),
              List.of(
                  "io\\.mq\\.node\\.(api|peer|admin|main|sim)\\..*",
                  "io\\.javalin\\..*",
                  "okhttp3\\..*")),
          deterministic("io.mq.node.replica"),
          deterministic("io.mq.node.snapshot"),
          http("io.mq.node.api"),
          http("io.mq.node.sqs"),
          http("io.mq.node.peer"),
          http("io.mq.node.admin"),
          new Rule(
              "io.mq.node.sim",
              List.of(),
              List.of(
                  "io\\.mq\\.node\\.(api|peer|admin|main)\\..*",
                  "java\\.time\\..*",
                  "io\\.javalin\\..*",
                  "okhttp3\\..*")),
          new Rule("io.mq.ctl", List.of(), List.of("io\\.mq\\.node\\..*", "com\\.fasterxml\\..*")),
          new Rule("io.mq.ctl", "io.mq.ctl.ui", List.of(), List.of("io\\.javalin\\..*")),
          new Rule("io.mq.ctl.cli", List.of(), List.of("okhttp3\\..*")),
          new Rule("io.mq.ctl.shell", List.of(), List.of("okhttp3\\..*")),
          headless("io.mq.ctl.cluster"),
          headless("io.mq.ctl.fault"),
          headless("io.mq.ctl.trigger"),
          headless("io.mq.ctl.proxy"),
          new Rule(
              "io.mq.ctl.proxy", List.of(), List.of("io\\.mq\\.ctl\\.(?!proxy\\.|power\\.).*")),
          headless("io.mq.ctl.power"),
          new Rule("io.mq.ctl.power", List.of(), List.of("io\\.mq\\.ctl\\.(?!power\\.).*")),
          headless("io.mq.ctl.doctor"),
          new Rule(
              "io.mq.ctl.doctor",
              List.of(
                  "java\\..*",
                  "com\\.sun\\.management\\..*",
                  "io\\.mq\\.(shared|ctl\\.(cluster|config|fault|doctor|support))\\..*"),
              List.of()),
          headless("io.mq.ctl.chaos"),
          new Rule("io.mq.ctl.chaos", List.of("java\\..*", "io\\.mq\\..*"), List.of()),
          // ChaosLauncher, in ctl.chaos itself, starts clusters and chooses their system.
          new Rule(
              "io.mq.ctl.chaos",
              "io.mq.ctl.chaos",
              List.of(
                  "java\\..*",
                  "io\\.mq\\.(shared|ctl\\.(chaos|cluster|config|fault|power|support|trigger))\\..*"),
              List.of("io\\.mq\\.ctl\\.cluster\\.(Cluster|admin\\.AdminClient)")),
          headless("io.mq.ctl.config"),
          headless("io.mq.ctl.support"),
          headless("io.mq.ctl.systems"),
          pure(
              "io.mq.ctl.chaos.txn", "io\\.mq\\.(shared\\.(history|check)|ctl\\.chaos\\.txn)\\..*"),
          headless("io.mq.ctl.jepsen"),
          headless("io.mq.ctl.report"),
          headless("io.mq.ctl.ui"));

  private ImportRules() {}

  private static Rule pure(String packageName, String own) {
    return new Rule(
        packageName,
        java.util.stream.Stream.concat(PURE.stream(), java.util.stream.Stream.of(own)).toList(),
        List.of("java\\.util\\.(Timer|Random|Scanner|concurrent).*"));
  }

  /** The simulator runs these, so they leave threads and clocks to the loop. */
  private static Rule deterministic(String packageName) {
    return new Rule(
        packageName,
        List.of(),
        List.of(
            "java\\.time\\.(Clock|Instant)",
            "java\\.util\\.concurrent\\.(?!atomic).*",
            "io\\.javalin\\..*",
            "okhttp3\\..*"));
  }

  /** The HTTP side reaches the replica through the loop's port and never the files. */
  private static Rule http(String packageName) {
    return new Rule(
        packageName,
        List.of(),
        List.of(
            "io\\.mq\\.node\\.(storage|sim)\\..*",
            "io\\.mq\\.node\\.raft\\.(?!RaftStatus|Configuration).*",
            "java\\.nio\\.(channels|file)\\..*"));
  }

  /** Services below the command line know nothing of it. */
  private static Rule headless(String packageName) {
    return new Rule(
        packageName,
        List.of(),
        List.of("picocli\\..*", "org\\.jline\\..*", "io\\.mq\\.ctl\\.cli\\..*"));
  }
}
