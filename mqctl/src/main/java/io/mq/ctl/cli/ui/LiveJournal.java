package io.mq.ctl.cli.ui;

import io.mq.shared.journal.JournalEvent;
import io.mq.shared.journal.JournalEvent.Detail;
import io.mq.shared.journal.JournalWriter;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The last events of a cluster, for pages that follow them. Thread-safe. */
final class LiveJournal implements AutoCloseable {

  static final int CAPACITY = 6_000;

  private static final long SENTENCE_NANOS = 1_000;

  private final ArrayDeque<JournalEvent> events = new ArrayDeque<>();

  /** The last dropped state of each node and of the network, so that no page starts without it. */
  private final Map<String, JournalEvent> before = new LinkedHashMap<>();

  private long lastId;
  private long earliestNanos;
  private String summary = "{}";
  private long summaries;
  private boolean closed;

  /**
   * Adds an event and returns its id. Events never go back in time. Whatever follows a sentence is
   * later than it, so that a page which goes to a sentence shows nothing that came after it.
   */
  synchronized long add(long cause, long atNanos, String who, String says, Detail detail) {
    lastId++;
    long nanos = Math.max(earliestNanos, atNanos);
    earliestNanos = says.isEmpty() ? nanos : nanos + SENTENCE_NANOS;
    events.add(new JournalEvent(lastId, cause, nanos, who, "", says, "", detail));
    if (events.size() > CAPACITY) {
      drop(events.remove());
    }
    notifyAll();
    return lastId;
  }

  private void drop(JournalEvent event) {
    String subject =
        switch (event.detail()) {
          case Detail.NodeChanged _ -> event.who();
          case Detail.Impaired impaired -> "fault of " + impaired.node();
          case Detail.LinksChanged _ -> "links";
          case Detail.Nothing _,
              Detail.Sent _,
              Detail.Arrived _,
              Detail.Lost _,
              Detail.Waits _,
              Detail.Operation _,
              Detail.Violated _ ->
              "";
        };
    if (!subject.isEmpty()) {
      before.remove(subject); // The order is that of the events.
      before.put(subject, event);
    }
  }

  /** Replaces the summary of the present, which pages get with the next events. */
  synchronized void summarize(String json) {
    summary = json;
    summaries++;
    notifyAll();
  }

  /** Ends the wait of all pages. */
  @Override
  public synchronized void close() {
    closed = true;
    notifyAll();
  }

  /** Starts to read from the oldest event on. */
  Reader read() {
    return new Reader();
  }

  /**
   * What one page has got. If it falls behind, it starts over with what the journal still has.
   * Confined to one thread.
   */
  final class Reader {

    private JournalWriter writer = new JournalWriter();
    private boolean begins = true;
    private long seen;
    private long seenSummaries;

    /** The events that the page has, which it counts from 1. */
    private long sent;

    /** Id of the first event since the page started over. */
    private long first;

    /** What the page's ids are ahead of the journal's. */
    private long shift;

    /**
     * Waits for something new.
     *
     * @return a message for the page; empty after the timeout, or if the journal is closed
     */
    Optional<String> next(long timeoutMillis) throws InterruptedException {
      synchronized (LiveJournal.this) {
        if (!closed && !begins && seen == lastId && seenSummaries == summaries) {
          LiveJournal.this.wait(timeoutMillis);
        }
        if (closed || (!begins && seen == lastId && seenSummaries == summaries)) {
          return Optional.empty();
        }
        long oldest = lastId - events.size() + 1;
        if (begins || seen < oldest - 1 || sent > 2 * CAPACITY) {
          startOver(oldest);
        }
        events.stream()
            .skip(seen - oldest + 1)
            .forEach(event -> send(event, event.id() + shift, event.says()));
        seen = lastId;
        seenSummaries = summaries;
        String message =
            "{\"begins\":%s,\"journal\":%s,\"now\":%s}".formatted(begins, writer.take(), summary);
        begins = false;
        return Optional.of(message);
      }
    }

    private void startOver(long oldest) {
      writer = new JournalWriter();
      begins = true;
      sent = 0;
      first = oldest;
      seen = oldest - 1;
      before.values().forEach(event -> send(event, sent + 1, ""));
      shift = sent - seen;
    }

    private void send(JournalEvent event, long id, String says) {
      long cause = event.cause() < first ? 0 : event.cause() + shift;
      writer.add(
          new JournalEvent(id, cause, event.atNanos(), event.who(), "", says, "", event.detail()));
      sent++;
    }
  }

  /** Returns true once {@link #close} was called. */
  synchronized boolean isClosed() {
    return closed;
  }
}
