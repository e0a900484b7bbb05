package io.mq.shared.wire;

import static io.mq.shared.wire.ErrorCode.RetryRule.ALWAYS;
import static io.mq.shared.wire.ErrorCode.RetryRule.NEVER;
import static io.mq.shared.wire.ErrorCode.RetryRule.WITH_SESSION;

/**
 * The errors of a node. The table in {@code docs/queue/http.md} lists them; a test compares the
 * two.
 */
public enum ErrorCode {
  /** Malformed body, a missing or wrongly typed field, a bad name or parameter. */
  BAD_REQUEST(400, true, NEVER),
  /** The credentials of a user, the cluster secret or the admin token are missing or wrong. */
  UNAUTHORIZED(401, true, NEVER),
  /** The user lacks a right. */
  FORBIDDEN(403, true, NEVER),
  /** A web page of another site sent the request, or {@code Host} is not a configured name. */
  SITE_REFUSED(403, true, NEVER),
  /** No such resource on this port. */
  NOT_FOUND(404, true, NEVER),
  /** The topic does not exist. */
  TOPIC_UNKNOWN(404, true, NEVER),
  /** The topic is empty. */
  QUEUE_EMPTY(404, true, NEVER),
  /** The path exists, but not with this method. The header {@code Allow} lists those it has. */
  METHOD_NOT_ALLOWED(405, true, NEVER),
  /** The topic already exists. */
  TOPIC_EXISTS(409, true, NEVER),
  /** The change is possible only while the topic is empty. */
  TOPIC_NOT_EMPTY(409, true, NEVER),
  /** The lease of this receipt has expired or was ended (lesson 35). */
  RECEIPT_STALE(409, true, NEVER),
  /** The leader cannot transfer leadership or change membership. */
  CHANGE_REFUSED(409, true, NEVER),
  /** Another membership change is in progress, a learner lags behind, or voters do not respond. */
  CHANGE_TOO_EARLY(409, true, ALWAYS),
  /** The request uses a feature that some nodes do not support before their upgrade. */
  NOT_UPGRADED(409, true, NEVER),
  /** The calling node has a different data directory than before (lesson 26). */
  DATA_LOST(409, true, NEVER),
  /** The sequence number is older than the remembered responses. */
  SEQUENCE_TOO_OLD(409, false, NEVER),
  /** The session has used this sequence number for another request. */
  SEQUENCE_REUSED(409, true, NEVER),
  /** A topic with {@code faithfulSeed} was purged or deleted less than a minute ago. */
  TOO_SOON(409, true, NEVER),
  /** The session expired or never existed. An earlier attempt may have taken effect. */
  SESSION_UNKNOWN(410, true, NEVER),
  /** The calling node was removed from the cluster. */
  NODE_REMOVED(410, true, NEVER),
  /** A name, message or body exceeds its limit. */
  TOO_LARGE(413, true, NEVER),
  /** The {@code Content-Type} or {@code Content-Encoding} of the body is not supported. */
  UNSUPPORTED_MEDIA_TYPE(415, true, NEVER),
  /** This node is not the leader and knows who is. */
  NOT_LEADER(307, true, ALWAYS),
  /** No leader was elected while the request waited. */
  NO_LEADER(503, true, ALWAYS),
  /** A limit was reached, such as requests in flight, uncommitted bytes or log memory. */
  BUSY(503, true, ALWAYS),
  /** The node is shutting down. */
  STOPPING(503, true, ALWAYS),
  /** The disk has no room for the request; nothing was written. */
  DISK_FULL(507, true, ALWAYS),
  /** The queues have reached the memory limit. Taking messages frees memory. */
  QUEUES_FULL(507, true, ALWAYS),
  /** The topic has reached the limit in its settings. Taking messages frees room. */
  TOPIC_FULL(507, true, ALWAYS),
  /** Too many sessions or unconfirmed responses. */
  SESSIONS_FULL(507, true, ALWAYS),
  /** The request was accepted, but its outcome is unknown to this node (lesson 36). */
  OUTCOME_UNKNOWN(504, false, WITH_SESSION),
  /** Internal error. The request may have taken effect. */
  INTERNAL(500, false, WITH_SESSION);

  /** Whether a client should retry. */
  public enum RetryRule {
    /** The same request will fail again. */
    NEVER,
    /** Retry on the leader, or on any other node, after a short pause. */
    ALWAYS,
    /** Retry only with the same session and sequence number. */
    WITH_SESSION
  }

  private final int httpStatus;
  private final boolean definite;
  private final RetryRule retryRule;

  ErrorCode(int httpStatus, boolean definite, RetryRule retryRule) {
    this.httpStatus = httpStatus;
    this.definite = definite;
    this.retryRule = retryRule;
  }

  /** Returns the HTTP status of responses with this code. */
  public int httpStatus() {
    return httpStatus;
  }

  /** Returns true if the request certainly did not take effect. */
  public boolean isDefinite() {
    return definite;
  }

  /** Returns whether a client should retry. */
  public RetryRule retryRule() {
    return retryRule;
  }
}
