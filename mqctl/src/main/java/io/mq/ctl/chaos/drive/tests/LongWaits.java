package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.store.EvidenceLog;
import io.mq.ctl.os.sidecar.Contact;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;

/** The latest long waits of the tests for an answer of a node. Bounded and thread-safe. */
final class LongWaits {

  private static final long MIN_MILLIS = 1_000;
  private static final int MAX_WAITS = 200;

  private record Wait(String node, long fromMillis, long toMillis) {}

  private final Deque<Wait> waits = new ArrayDeque<>();

  /** Takes the traffic of one run of a command. */
  synchronized void add(Traffic traffic) {
    for (Contact contact : traffic.contacts()) {
      contact.exchanges().forEach(it -> add(contact, it.askedMillis(), it.answeredMillis()));
      if (contact.isLost()) {
        long since = contact.isAccepted() ? contact.askedMillis() : contact.openedMillis();
        add(contact, since, contact.endedMillis());
      }
    }
  }

  private void add(Contact contact, long fromMillis, long toMillis) {
    if (fromMillis != 0 && toMillis - fromMillis >= MIN_MILLIS) {
      waits.addLast(new Wait(contact.node(), fromMillis, toMillis));
      if (waits.size() > MAX_WAITS) {
        waits.removeFirst();
      }
    }
  }

  synchronized void report(RunClock clock, EvidenceLog log) {
    for (Wait wait : waits) {
      log.add(
          new Course.TestWait(
              clock.nanosOf(Instant.ofEpochMilli(wait.fromMillis())),
              clock.nanosOf(Instant.ofEpochMilli(wait.toMillis())),
              wait.node()));
    }
  }
}
