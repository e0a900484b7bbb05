package io.mq.shared.wire;

/** The names of mq's own HTTP headers. */
public final class Headers {

  /** The {@link ErrorCode} of an error response. */
  public static final String ERROR = "Mq-Error";

  /** The leader's URL on the same kind of port. */
  public static final String LEADER = "Mq-Leader";

  /** {@code true} asks a follower to forward a request to the leader, instead of redirecting it. */
  public static final String FORWARD = "Mq-Forward";

  /** With "true", the statistics of a topic include {@code retryRoom}. */
  public static final String RETRY_ROOM = "Mq-Retry-Room";

  /** {@code true} makes a take, also in a batch, pass over messages that are not UTF-8. */
  public static final String ONLY_TEXT = "Mq-Only-Text";

  /** {@code true} asks for {@link #ENTRY}. */
  public static final String SHOW_ENTRY = "Mq-Show-Entry";

  /** The log entry that has put or taken the messages, such as {@code term=2, index=9}. */
  public static final String ENTRY = "Mq-Entry";

  /** The session of a command that must take effect exactly once. */
  public static final String SESSION = "Mq-Session";

  /** The sequence number of the command in its session, from 1. */
  public static final String SEQUENCE = "Mq-Sequence";

  /** The client will not retry requests of its session up to this sequence number. */
  public static final String CONFIRMED = "Mq-Confirmed";

  /** The receipt of a leased message that is sent as raw bytes. */
  public static final String RECEIPT = "Mq-Receipt";

  /** The id of a message that is sent as raw bytes. */
  public static final String MESSAGE_ID = "Mq-Message-Id";

  /** {@code local} if the response may be stale. */
  public static final String CONSISTENCY = "Mq-Consistency";

  /** The index of the last log entry that a stale response reflects. */
  public static final String APPLIED_INDEX = "Mq-Applied-Index";

  /** Why a node refuses the connection of a peer, or which limit a request has exceeded. */
  public static final String REASON = "Mq-Reason";

  private Headers() {}
}
