package io.mq.shared.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Measures the way to the nodes, and decides when a request may leave and when it is given up. A
 * request is given up for its silence, never for its length. Pure and thread-safe.
 *
 * <p>The bytes of a response show its progress. Those of a request do not, because the buffers of
 * the kernel and of proxies take them at once. So a large request gets the time that its bytes may
 * need, and the nodes are asked for their status meanwhile. If another one leads and this one does
 * not respond, the request ends early.
 */
final class Link {

  /** How often {@link #check} is to be called while there are transfers. */
  static final long CHECK_NANOS = MILLISECONDS.toNanos(50);

  /** Fewer bytes take no time that matters. */
  private static final int SMALL_BYTES = 4 << 10;

  /** More at once would only slow each other down, until a node closes them as too slow. */
  private static final long MAX_UPLOAD_BYTES = 8 << 20;

  /** Smaller requests do not wait for larger ones. */
  private static final int QUEUED_BYTES = 160 << 10;

  /** The slowest link that is served: 32 kbit/s. */
  private static final long MAX_NANOS_PER_BYTE = 250_000;

  /** A request may be this many times slower than the recent ones. */
  private static final int SLOWDOWN = 8;

  /** How long a node that has shown a sign of life may be silent. TCP may be resending. */
  private static final long ALIVE_NANOS = SECONDS.toNanos(5);

  private static final long PROBE_NANOS = MILLISECONDS.toNanos(500);
  private static final long MAX_ROUND_TRIP_NANOS = SECONDS.toNanos(3);
  private static final long NEVER = -1;

  /** Carries out the decisions about one transfer. Called under the lock, so it must not block. */
  interface Carrier {
    /** The request may leave. */
    void admit();

    /** The transfer is to be cut off, or not to begin. */
    void abandon();
  }

  /** One request with its response. */
  static final class Transfer {
    private final String url;
    private final long bytes;
    private final Patience patience;
    private final Carrier carrier;
    private final long created;
    private long deadline;
    private boolean isAdmitted;
    private boolean isAbandoned;

    /** The most bytes of requests that were under way together with it. */
    private long uploadBytes;

    /** The last sign that it, or a transfer before it, was moving. */
    private long provenAt = NEVER;

    private volatile long began;
    private volatile boolean isConnected;
    private volatile long answeredAt = NEVER;
    private volatile long receivedAt = NEVER;

    private Transfer(String url, long bytes, Patience patience, Carrier carrier, long now) {
      this.url = url;
      this.bytes = bytes;
      this.patience = patience;
      this.carrier = carrier;
      this.created = now;
      this.began = now;
    }

    /** Notes that there is a connection, and the request begins. */
    void connected(long now) {
      began = now;
      isConnected = true;
    }

    /** Notes that bytes of the response have arrived. */
    void received(long now) {
      if (answeredAt == NEVER) {
        answeredAt = now;
      }
      receivedAt = now;
    }
  }

  /** What the probes have found out about a node since transfers began to need them. */
  private static final class Probed {
    boolean isUnderWay;
    long sentAt = NEVER;
    long unansweredSince = NEVER;
    long heardAt = NEVER;

    /**
     * When another node first claimed to lead, in answer to a probe that this one has left open.
     */
    long rivalAt = NEVER;
  }

  private final long firstSilenceNanos;

  /** In the order of their beginning. At most one for each thread that calls. */
  private final Set<Transfer> transfers = new LinkedHashSet<>();

  private final Map<String, Probed> probed = new HashMap<>();
  private long uploadBytes;
  private int queued;
  private String answeringUrl;
  private long answeredAt;
  private long nanosPerByte = MAX_NANOS_PER_BYTE;
  private volatile long usualNanos;
  private volatile long fastestNanos;

  Link(long firstSilenceMillis) {
    this.firstSilenceNanos = MILLISECONDS.toNanos(firstSilenceMillis);
  }

  /** Returns how long small requests take at present; 0 before the first. */
  long usualNanos() {
    return usualNanos;
  }

  /** Returns how long they take if nothing is queued on their way. */
  long fastestNanos() {
    return fastestNanos;
  }

  /** Returns how much of the time until a response was due to the size of its request. */
  long uploadNanos(long bytes, long nanos) {
    return bytes > SMALL_BYTES ? Math.max(0, nanos - silenceNanos()) : 0;
  }

  synchronized boolean isIdle() {
    return transfers.isEmpty();
  }

  /** Adds a transfer. Its carrier is told when it may leave, which usually is at once. */
  synchronized Transfer begin(
      String url, long bytes, Patience patience, Carrier carrier, long now) {
    Transfer transfer = new Transfer(url, bytes, patience, carrier, now);
    // A node that has just answered would do so again, and a cut would leave the outcome unknown.
    boolean isAlive = url.equals(answeringUrl) && now - answeredAt < ALIVE_NANOS;
    transfer.deadline =
        Math.max(patience.deadline(), isAlive && !patience.isStrict() ? now + ALIVE_NANOS : 0);
    transfers.add(transfer);
    if (bytes < QUEUED_BYTES || (queued == 0 && uploadBytes < MAX_UPLOAD_BYTES)) {
      admit(transfer, now);
    } else {
      queued++;
    }
    return transfer;
  }

  private void admit(Transfer transfer, long now) {
    transfer.isAdmitted = true;
    transfer.began = now;
    uploadBytes += transfer.bytes;
    transfer.uploadBytes = uploadBytes;
    transfer.carrier.admit();
  }

  /** Removes a transfer. Returns for how long it was seen to make progress. */
  synchronized long end(Transfer transfer, boolean isComplete, long now) {
    transfers.remove(transfer);
    if (isComplete) {
      answeringUrl = transfer.url;
      answeredAt = now;
      measure(transfer);
      if (now - transfer.began > CHECK_NANOS) {
        prove(transfer, now);
      }
    } else if (transfer.isAbandoned && transfer.uploadBytes > SMALL_BYTES) {
      nanosPerByte = MAX_NANOS_PER_BYTE; // The link may have become slower.
    }
    uploadBytes -= transfer.isAdmitted ? transfer.bytes : 0;
    queued -= transfer.isAdmitted ? 0 : 1;
    if (queued > 0) {
      admitQueued(now);
    }
    long proven = Math.max(transfer.provenAt, transfer.receivedAt);
    return Math.max(0, proven - transfer.created - transfer.patience.waitNanos() - silenceNanos());
  }

  private void admitQueued(long now) {
    for (Transfer each : transfers) {
      if (!each.isAdmitted && !each.isAbandoned && uploadBytes < MAX_UPLOAD_BYTES) {
        queued--;
        admit(each, now);
      }
    }
  }

  private void measure(Transfer transfer) {
    long nanos = transfer.answeredAt - transfer.began;
    if (transfer.patience.waitNanos() > 0) {
      return;
    }
    if (transfer.bytes > SMALL_BYTES) {
      long allowed = SLOWDOWN * nanos / transfer.uploadBytes;
      nanosPerByte = Math.min(MAX_NANOS_PER_BYTE, Math.max(allowed, nanosPerByte / 2));
    }
    long sample = Math.clamp(nanos, 1, MAX_ROUND_TRIP_NANOS);
    long usual = usualNanos;
    long fastest = fastestNanos;
    if (transfer.uploadBytes <= SMALL_BYTES) {
      usualNanos = usual == 0 ? sample : (3 * usual + sample) / 4;
      fastest += fastest / 32; // It creeps up, in case the way has become longer.
    }
    fastestNanos = fastest == 0 ? sample : Math.min(sample, fastest);
  }

  /** Transfers that began later may have been queued behind this one. */
  private void prove(Transfer ended, long now) {
    if (ended.patience.waitNanos() == 0) {
      for (Transfer each : transfers) {
        if (each.created >= ended.created && each.url.equals(ended.url)) {
          each.provenAt = now;
        }
      }
    }
  }

  private long silenceNanos() {
    return firstSilenceNanos + 2 * usualNanos;
  }

  /**
   * Abandons the transfers that have stalled or run out of time.
   *
   * @param urls of all nodes
   * @return the nodes to ask for their status, each of which must be reported to {@link #probed}
   */
  synchronized List<String> check(List<String> urls, long now) {
    Map<String, Long> receivedAt = new HashMap<>();
    Set<String> doubted = new LinkedHashSet<>();
    for (Transfer each : transfers) {
      receivedAt.merge(each.url, each.receivedAt, Math::max);
      each.provenAt = Math.max(each.provenAt, receivedAt.get(each.url));
      each.uploadBytes = Math.max(each.uploadBytes, uploadBytes);
      boolean isUploading = mayBeUploading(each, now);
      Probed node = probed.get(each.url);
      if (isUploading && node != null) {
        each.provenAt = Math.max(each.provenAt, node.heardAt);
      }
      if (!each.isAbandoned && isLost(each, isUploading, now)) {
        each.isAbandoned = true;
        each.carrier.abandon();
      } else if (isUploading && now - each.created - each.patience.waitNanos() >= silenceNanos()) {
        doubted.add(each.url);
      }
    }
    if (doubted.isEmpty()) {
      probed.clear();
      return List.of();
    }
    doubted.addAll(urls);
    return probe(doubted, now);
  }

  private boolean mayBeUploading(Transfer transfer, long now) {
    Probed node = probed.get(transfer.url);
    if (node != null && node.rivalAt != NEVER && now - node.rivalAt >= silenceNanos()) {
      return false;
    }
    long nanos = transfer.patience.waitNanos() + transfer.uploadBytes * nanosPerByte;
    return !transfer.isAdmitted
        || (transfer.answeredAt == NEVER
            && transfer.isConnected
            && transfer.uploadBytes > SMALL_BYTES
            && now - transfer.began < silenceNanos() + nanos);
  }

  private boolean isLost(Transfer transfer, boolean isUploading, long now) {
    Patience patience = transfer.patience;
    long pause = isUploading || transfer.answeredAt != NEVER ? ALIVE_NANOS : 0;
    if (now >= transfer.deadline) {
      return patience.isStrict()
          || transfer.provenAt == NEVER
          || now - transfer.provenAt >= Math.max(pause, silenceNanos());
    }
    long due = Math.max(transfer.began + patience.waitNanos(), patience.heldUntil().getAsLong());
    long since = Math.max(due, transfer.provenAt);
    long connecting = transfer.isConnected ? 0 : MILLISECONDS.toNanos(patience.connectMillis());
    return !isUploading
        && now - since - connecting >= Math.max(pause, patience.silenceNanos() + 2 * usualNanos);
  }

  private List<String> probe(Set<String> urls, long now) {
    List<String> due = new ArrayList<>();
    for (String url : urls) {
      Probed node = probed.computeIfAbsent(url, any -> new Probed());
      if (!node.isUnderWay && (node.sentAt == NEVER || now - node.sentAt >= PROBE_NANOS)) {
        node.isUnderWay = true;
        node.sentAt = now;
        node.unansweredSince = node.unansweredSince == NEVER ? now : node.unansweredSince;
        due.add(url);
      }
    }
    return due;
  }

  /** Notes the end of a request for the status of a node. */
  synchronized void probed(String url, boolean hasAnswered, boolean leads, long now) {
    Probed node = probed.get(url);
    if (node == null) {
      return;
    }
    node.isUnderWay = false;
    if (hasAnswered) {
      node.heardAt = now;
      node.unansweredSince = NEVER;
      node.rivalAt = NEVER;
    }
    for (Probed other : probed.values()) {
      boolean isSilent = other.unansweredSince != NEVER && other.unansweredSince <= node.sentAt;
      if (leads && isSilent && other.rivalAt == NEVER) {
        other.rivalAt = now;
      }
    }
  }
}
