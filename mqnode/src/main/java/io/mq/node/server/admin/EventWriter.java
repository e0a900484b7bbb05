package io.mq.node.server.admin;

import io.mq.shared.events.EventFile;
import io.mq.shared.wire.NodeEvent;
import java.util.List;

/**
 * Copies the events of this node to a file, so that they outlast it. It uses a thread of its own,
 * because a slow disk must not block those who record events. Thread-safe.
 */
public final class EventWriter implements AutoCloseable {

  private static final long WAIT_MILLIS = 3_600_000;
  private static final long CLOSE_MILLIS = 1_000;

  private final EventLog events;
  private final EventFile file;
  private final Thread thread;
  private long lastId;

  /** Starts with the events that are recorded already. */
  public EventWriter(EventLog events, EventFile file) {
    this.events = events;
    this.file = file;
    this.thread = Thread.ofPlatform().daemon().name("event-writer").start(this::run);
  }

  private void run() {
    // An interrupt would close the file in the middle of a write, so the log ends this loop.
    try {
      boolean isLast = false;
      while (!isLast) {
        isLast = events.isClosed();
        List<NodeEvent> next = events.after(lastId, WAIT_MILLIS);
        file.append(next);
        lastId = next.isEmpty() ? lastId : next.getLast().id();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Waits briefly until the last events are written. */
  @Override
  public void close() {
    events.close();
    try {
      thread.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
