package io.mq.node.server.auth;

/** A request lacks valid credentials, or its user lacks a right. The message has no secret. */
public final class DeniedException extends RuntimeException {

  /** Why a request is denied. AWS has an error code for each. */
  public enum Reason {
    /** There are no credentials, or they belong to no user. */
    UNAUTHENTICATED,
    /** No user has the access key of the signature. */
    UNKNOWN_KEY,
    /** The signature is wrong or too old. */
    INVALID_SIGNATURE,
    /** The user is known, but lacks a right. */
    MISSING_RIGHT
  }

  private final Reason reason;

  DeniedException(Reason reason, String message) {
    super(message, null, false, false); // Anyone can cause these, so they must be cheap.
    this.reason = reason;
  }

  /** Returns why the request is denied. */
  public Reason reason() {
    return reason;
  }
}
