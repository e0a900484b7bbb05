package io.mq.shared.client;

/**
 * The timeouts and other settings of a client.
 *
 * @param tryTimeoutMillis how long the first attempt may be silent, beyond the time that the way
 *     and its bytes take; doubled after each timeout. Keep it well below the deadline, so that the
 *     client soon leaves a node that hangs
 * @param deadlineMillis timeout of a request with all its attempts. Only with the default does the
 *     time in which a transfer makes progress not count
 * @param asksForLeader find the leader with {@code GET /status}, for programs that do not redirect
 * @param credentials for TLS, and for nodes that have users
 * @param dialer for nodes behind a tunnel or a port mapping
 */
public record ClientSettings(
    int connectTimeoutMillis,
    int tryTimeoutMillis,
    int deadlineMillis,
    boolean followsRedirects,
    int maxIdleConnections,
    boolean asksForLeader,
    Credentials credentials,
    Dialer dialer) {

  /** 300 ms to connect, 700 ms for the first attempt, 10 s for a request; follows redirects. */
  public static final ClientSettings DEFAULT =
      new ClientSettings(300, 700, 10_000, true, 20, false);

  /** Creates settings without credentials. */
  public ClientSettings(
      int connectTimeoutMillis,
      int tryTimeoutMillis,
      int deadlineMillis,
      boolean followsRedirects,
      int maxIdleConnections,
      boolean asksForLeader) {
    this(
        connectTimeoutMillis,
        tryTimeoutMillis,
        deadlineMillis,
        followsRedirects,
        maxIdleConnections,
        asksForLeader,
        Credentials.NONE,
        Dialer.DIRECT);
  }

  /** Returns a copy with other credentials. */
  public ClientSettings withCredentials(Credentials other) {
    return withAccess(other, dialer);
  }

  /** Returns a copy with another dialer. */
  public ClientSettings withDialer(Dialer other) {
    return withAccess(credentials, other);
  }

  /** Returns a copy that gives each connection and each first attempt more time. */
  public ClientSettings withExtraMillis(int millis) {
    return withTimeouts(connectTimeoutMillis + millis, tryTimeoutMillis + millis, deadlineMillis);
  }

  /** Returns a copy with another deadline. */
  public ClientSettings withDeadlineMillis(int millis) {
    return withTimeouts(connectTimeoutMillis, tryTimeoutMillis, millis);
  }

  /** Returns a copy with another timeout of the first attempt. */
  public ClientSettings withTryTimeoutMillis(int millis) {
    return withTimeouts(connectTimeoutMillis, millis, deadlineMillis);
  }

  /** Returns a copy that only uses the given nodes. */
  public ClientSettings withoutRedirects() {
    return withRouting(false, maxIdleConnections, false);
  }

  /** Returns a copy that keeps more idle connections. */
  public ClientSettings withMaxIdleConnections(int connections) {
    return withRouting(followsRedirects, connections, asksForLeader);
  }

  /** Returns a copy that finds the leader with {@code GET /status}. */
  public ClientSettings askingForLeader() {
    return withRouting(followsRedirects, maxIdleConnections, true);
  }

  private ClientSettings withTimeouts(int connect, int firstTry, int deadline) {
    return new ClientSettings(
        connect,
        firstTry,
        deadline,
        followsRedirects,
        maxIdleConnections,
        asksForLeader,
        credentials,
        dialer);
  }

  private ClientSettings withRouting(boolean follows, int maxIdle, boolean asks) {
    return new ClientSettings(
        connectTimeoutMillis,
        tryTimeoutMillis,
        deadlineMillis,
        follows,
        maxIdle,
        asks,
        credentials,
        dialer);
  }

  private ClientSettings withAccess(Credentials newCredentials, Dialer newDialer) {
    return new ClientSettings(
        connectTimeoutMillis,
        tryTimeoutMillis,
        deadlineMillis,
        followsRedirects,
        maxIdleConnections,
        asksForLeader,
        newCredentials,
        newDialer);
  }
}
