package io.mq.node.server.auth;

import io.mq.node.server.auth.Accounts.Certificate;
import io.mq.node.server.auth.Accounts.Proof;
import io.mq.node.server.auth.DeniedException.Reason;
import io.mq.shared.config.User;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the user of a request. The header {@code Authorization} decides, with a bearer token or a
 * signature; without one, the client certificate does. Thread-safe, and never blocks.
 */
public final class Authenticator {

  /** That of a port without users, where every caller is {@link Caller#ANYONE}. */
  public static final Authenticator OPEN =
      new Authenticator(NodeSecrets.read(_ -> null), Optional.empty());

  /** Marks a request that a node forwards. Its certificate is the node's, and not the client's. */
  public static final String FORWARDED = "Mq-Forwarded";

  /** The headers that tell a leader who has sent a request that a follower forwards. */
  public static final List<String> FORWARDING_HEADERS =
      List.of(FORWARDED, Vouchers.HEADER, Vouchers.OTHERS_HEADER);

  private static final String BEARER = "Bearer ";

  private final NodeSecrets secrets;
  private final Optional<Signature> sqsKey;
  private final Vouchers vouchers;
  private final Set<Runnable> watchers = ConcurrentHashMap.newKeySet();
  private volatile Accounts accounts;

  /**
   * Creates an authenticator that knows no users yet.
   *
   * @param secrets an admin token is a bearer token with all rights. It can read and destroy
   *     everything through the peer port anyway
   * @param sqsKey a key with all rights, so that its clients keep working when users are introduced
   */
  public Authenticator(NodeSecrets secrets, Optional<Signature> sqsKey) {
    this.secrets = secrets;
    this.sqsKey = sqsKey;
    this.vouchers = new Vouchers(secrets.cluster());
    this.accounts = new Accounts(List.of(), secrets, sqsKey);
  }

  /** Returns true if requests need no user. */
  @SuppressWarnings("ReferenceEquality") // There is one such instance.
  public boolean isOpen() {
    return this == OPEN;
  }

  /** Replaces the users, and runs the {@linkplain #watch watchers}. */
  public void setUsers(List<User> users) {
    accounts = new Accounts(users, secrets, sqsKey);
    watchers.forEach(Runnable::run);
  }

  /**
   * Runs a task after each change of the users. The task must not block.
   *
   * @return ends this
   */
  public Runnable watch(Runnable task) {
    watchers.add(task);
    return () -> watchers.remove(task);
  }

  /**
   * Authenticates a request by its headers, before its body is read.
   *
   * @return empty if the credentials cover the body; call {@link #withBody} then
   */
  public Optional<Caller> byHeaders(ReceivedRequest request) throws DeniedException {
    if (isOpen()) {
      return Optional.of(Caller.ANYONE);
    }
    if (request.header(Vouchers.HEADER) != null) {
      return Optional.empty();
    }
    String authorization = request.header("Authorization");
    if (authorization != null && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return Optional.of(
          caller(Accounts.Token.of(authorization.substring(BEARER.length()).strip())));
    }
    Optional<String> accessKey = Signature.accessKeyIn(authorization);
    if (accessKey.isPresent() && !accounts.keys(accessKey.get()).isEmpty()) {
      return Optional.empty();
    }
    // AWS SDKs always sign, so a user with only a certificate gives them a dummy key.
    Optional<String> certified =
        request.clientCertificateName().filter(_ -> request.header(FORWARDED) == null);
    if (certified.isPresent() && (authorization == null || accessKey.isPresent())) {
      return Optional.of(caller(new Certificate(certified.get())));
    }
    throw accessKey.map(Signature::unknownKey).orElseGet(() -> noCredentials(authorization));
  }

  private static DeniedException noCredentials(String authorization) {
    return new DeniedException(
        Reason.UNAUTHENTICATED,
        authorization == null
            ? "this request needs a user: send a bearer token, a SigV4 signature or a client"
                + " certificate, also after a redirect (curl --location-trusted)"
            : "the header Authorization has neither a bearer token nor a SigV4 signature");
  }

  /** Authenticates a request that {@link #byHeaders} has left open. */
  public Caller withBody(ReceivedRequest request) throws DeniedException {
    if (request.header(Vouchers.HEADER) != null) {
      return caller(new Certificate(vouchers.read(request, Instant.now())));
    }
    String accessKey = Signature.accessKeyIn(request.header("Authorization")).orElseThrow();
    DeniedException failure = Signature.unknownKey(accessKey);
    for (Signature key : accounts.keys(accessKey)) {
      try {
        key.verify(request, Instant.now());
        return caller(new Accounts.Signed(key));
      } catch (DeniedException e) {
        failure = e;
      }
    }
    throw failure;
  }

  /** Returns a caller with its present rights, if its credentials are still valid. */
  public Caller renew(Caller caller) throws DeniedException {
    return caller.isUser() ? caller(caller.proof()) : caller;
  }

  /** Returns the caller for work that a user has started earlier, if that user still exists. */
  public Caller owner(String name) throws DeniedException {
    return isOpen() ? Caller.ANYONE : caller(new Accounts.Owner(name));
  }

  /** Returns the headers that another node needs besides those of a request to find its user. */
  public Map<String, String> forwardingHeaders(Caller caller, ReceivedRequest request) {
    return caller.proof() instanceof Certificate(String name)
        ? vouchers.write(name, request, Instant.now())
        : Map.of();
  }

  private Caller caller(Proof proof) throws DeniedException {
    return new Caller(proof, accounts.find(proof));
  }
}
