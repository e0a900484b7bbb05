package io.mq.ctl.cli.user;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.User;
import io.mq.shared.config.UsersFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Where a new secret comes from. Never from an argument, which the process list would show. */
final class SecretOption {

  private static final int MAX_INPUT_BYTES = 1_024;

  @Option(
      names = "--secret-stdin",
      description = "Read the secret from stdin instead of printing a random one")
  boolean fromStdin;

  String newSecret(InputStream in) throws IOException {
    if (!fromStdin) {
      return UsersFile.newSecret();
    }
    String secret = new String(in.readNBytes(MAX_INPUT_BYTES), StandardCharsets.UTF_8).strip();
    if (!UsersFile.isSecret(secret)) {
      throw ClusterException.usage("the secret on stdin must have " + UsersFile.SECRET_RULE + ".");
    }
    Optional<String> mistake = UsersFile.mistakeInSecret(secret);
    if (mistake.isPresent()) {
      throw ClusterException.usage("the secret on stdin " + mistake.get() + ".");
    }
    return secret;
  }

  /** A bearer token is nothing but the secret, so that must tell users apart. */
  static void requireUnused(List<User> users, String secret) {
    if (users.stream().anyMatch(user -> user.secrets().contains(secret))) {
      throw ClusterException.usage("a user already has this secret; choose another.");
    }
  }
}
