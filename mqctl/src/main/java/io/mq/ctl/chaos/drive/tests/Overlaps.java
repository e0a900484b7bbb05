package io.mq.ctl.chaos.drive.tests;

/** Tells whether something ran beside another of its kind. Thread-safe. */
final class Overlaps {

  private int present;
  private long entries;
  private long failures;

  /** Lasts until it is closed. */
  final class Visit implements AutoCloseable {

    private final boolean cameAlone = present == 0;
    private final long number = ++entries;

    /** Returns true if no other visit has overlapped this one so far. */
    boolean wasAlone() {
      synchronized (Overlaps.this) {
        return cameAlone && entries == number;
      }
    }

    @Override
    public void close() {
      synchronized (Overlaps.this) {
        present--;
      }
    }
  }

  synchronized Visit enter() {
    Visit visit = new Visit();
    present++;
    return visit;
  }

  synchronized void noteFailure() {
    failures++;
  }

  /** Returns how many have said by their exit code that they have failed. */
  synchronized long failures() {
    return failures;
  }
}
