package io.mq.shared.wire;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The formats that a node can use for log entries, snapshots and messages to other nodes.
 *
 * @param current the format that its cluster uses
 * @param newest the newest format that its version of mq supports
 */
public record Formats(int current, int newest) {

  /** The format of every new log, which all versions support. */
  public static final int FIRST = 6;

  /**
   * From this format on, a lease takes the messages of one group first, a purge forgets the ids of
   * earlier messages, and what can acknowledge an expired lease can also extend it. Amazon SQS does
   * the same.
   */
  public static final int LIKE_SQS = 7;

  /** From this format on, a lease remembers its request, so that a retry gets the same messages. */
  public static final int RETRIED_LEASES = 8;

  /**
   * From this format on, deduplication ids, groups and requests are told apart by SHA-256, a
   * session does not remember a refusal that the client should retry, and there are retriable puts.
   */
  public static final int STRONG_HASHES = 9;

  /** From this format on, the leader records the new address of a member that has moved. */
  public static final int MOVED_MEMBERS = 9;

  /**
   * From this format on, messages carry the times of their leases, a topic continues the message
   * ids of a deleted one, a new delay of an ordered topic applies to delayed messages, and sessions
   * notice a reused sequence number.
   */
  public static final int MESSAGE_TIMES = 9;

  /**
   * From this format on, the queues hold the identity of their cluster, and sessions and receipts
   * carry it.
   */
  public static final int IDENTITY = 10;

  /**
   * From this format on, consumers can lease messages ahead without counting a delivery, and every
   * node keeps chained puts in order.
   */
  public static final int LEASES_AHEAD = Pipelining.FORMAT;

  /** From this format on, a topic works off a large backlog in slices. */
  public static final int SLICES = 12;

  /** From this format on, a snapshot keeps only those messages of a put that are still needed. */
  public static final int TRIMMED_PUTS = 13;

  /** From this format on, a consumer that can receive only text passes over binary messages. */
  public static final int BINARY_MESSAGES = 14;

  /**
   * From this format on, each put records what its messages contain, and a consumer of text gets an
   * older message only after the leader has checked it.
   */
  public static final int CONTENT_MARKS = 15;

  /** From this format on, a topic that drops its oldest messages never drops the newest one. */
  public static final int KEEPS_NEWEST = 15;

  /** From this format on, a source remembers the options that its subscribers have honoured. */
  public static final int FORMER_SUBSCRIBERS = 15;

  /** Every release since 0.2 supports this format, so a change to it leaves the way back open. */
  public static final int OF_ALL_RELEASES = RETRIED_LEASES;

  /**
   * The newest format of the last release, 0.12.0. A node links only to peers that support it,
   * whatever format their cluster uses.
   */
  public static final int OF_LAST_RELEASE = BINARY_MESSAGES;

  /** The newest format that this version supports. */
  public static final int NEWEST = CONTENT_MARKS;

  private static final Pattern TEXT =
      Pattern.compile("\\(formats? ([0-9]{1,9})(?: to ([0-9]{1,9}))?\\)$");

  /** Finds the formats in a version such as {@code 0.1.0 (formats 6 to 7)}. */
  public static Optional<Formats> parse(String version) {
    Matcher text = TEXT.matcher(version == null ? "" : version);
    if (!text.find()) {
      return Optional.empty();
    }
    String current = text.group(1);
    String newest = text.group(2) == null ? current : text.group(2);
    return Optional.of(new Formats(Integer.parseInt(current), Integer.parseInt(newest)));
  }

  /** Returns true if two nodes with these formats can be in one cluster. */
  public boolean overlap(Formats other) {
    return current <= other.newest && other.current <= newest;
  }

  /** Returns true if these are the formats of a release before the last one. */
  public boolean isBeforeLastRelease() {
    return newest < OF_LAST_RELEASE;
  }

  /**
   * Returns the formats of which a peer must support one. A node announces these, because only the
   * side that accepts a connection learns the other's version, so an older release must refuse too.
   */
  public Formats requiredOfPeers() {
    return new Formats(Math.max(current, OF_LAST_RELEASE), newest);
  }

  /** Returns the version of this program with these formats, which {@link #parse} reads. */
  public String version() {
    return Version.current()
        + (current == newest
            ? " (format " + current + ")"
            : " (formats " + current + " to " + newest + ")");
  }
}
