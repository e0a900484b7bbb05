package io.mq.node.server.auth;

import io.mq.node.server.auth.DeniedException.Reason;
import io.mq.shared.config.User;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The users of one version of the file and those of the environment, indexed. Immutable. */
final class Accounts {

  /** The user whose token is the admin token. No user in a file can have this name. */
  private static final String ADMIN = "(admin)";

  /** A user with the key of its sessions. */
  record Account(User user, SessionIds sessions) {}

  /** What a request has proven. It is looked up again whenever the users change. */
  sealed interface Proof {}

  /**
   * A bearer token, by its SHA-256. How long a search for the hash takes says nothing about the
   * token.
   */
  record Token(String hash) implements Proof {
    static Token of(String secret) {
      return new Token(Digests.sha256(secret.getBytes(StandardCharsets.UTF_8)));
    }
  }

  /** A valid signature with this key. */
  record Signed(Signature key) implements Proof {}

  /** A verified client certificate with this common name. */
  record Certificate(String name) implements Proof {}

  /** Work that continues for a user who was authenticated when it began. */
  record Owner(String name) implements Proof {}

  private final Map<Proof, Account> byProof = new HashMap<>();
  private final Map<String, List<Signature>> keys = new HashMap<>();

  /**
   * Indexes users.
   *
   * @param sqsKey has all rights, unless a listed user has its name
   */
  Accounts(List<User> listed, NodeSecrets secrets, Optional<Signature> sqsKey) {
    // Nodes without users need no cluster secret, but they share the key for SQS.
    byte[] sessionKey =
        secrets
            .sessionKey()
            .or(() -> sqsKey.map(Signature::secretKey))
            .orElse("")
            .getBytes(StandardCharsets.UTF_8);
    for (User user : listed) {
      Account account = add(user, sessionKey);
      byProof.put(new Certificate(user.name()), account);
      user.secrets().forEach(secret -> byProof.put(Token.of(secret), account));
      addKeys(account);
    }
    sqsKey
        .filter(key -> !keys.containsKey(key.accessKey()))
        .map(key -> User.withAllRights(key.accessKey(), key.secretKey()))
        .ifPresent(user -> addKeys(add(user, sessionKey)));
    for (String token : secrets.adminTokens()) {
      byProof.put(Token.of(token), add(User.withAllRights(ADMIN, token), sessionKey));
    }
  }

  private Account add(User user, byte[] sessionKey) {
    Account account = new Account(user, new SessionIds(sessionKey, user.name()));
    byProof.put(new Owner(user.name()), account);
    return account;
  }

  private void addKeys(Account account) {
    String name = account.user().name();
    keys.put(
        name, account.user().secrets().stream().map(each -> new Signature(name, each)).toList());
    keys.get(name).forEach(key -> byProof.put(new Signed(key), account));
  }

  /** Returns the keys with which a user may sign; none for an unknown user. */
  List<Signature> keys(String accessKey) {
    return keys.getOrDefault(accessKey, List.of());
  }

  /** Returns the account that a proof is for. */
  Account find(Proof proof) throws DeniedException {
    Account account = byProof.get(proof);
    if (account != null) {
      return account;
    }
    throw switch (proof) {
      case Token _ ->
          new DeniedException(Reason.UNAUTHENTICATED, "the bearer token is no secret of any user");
      case Signed(Signature key) -> Signature.unknownKey(key.accessKey());
      case Certificate(String name) ->
          new DeniedException(
              Reason.UNAUTHENTICATED, "the client certificate is for " + name + ", who is no user");
      case Owner(String name) ->
          new DeniedException(Reason.UNAUTHENTICATED, "the user " + name + " was removed");
    };
  }
}
