package io.mq.ctl.crash.drive.record;

import java.io.IOException;

/** The folder and the log are kept in memory, so both have limits. */
final class Limits {

  static final long FOLDER_BYTES = 1L << 30;
  static final int FOLDER_ENTRIES = 50_000;
  static final int FOLDER_DEPTH = 100;
  static final int CALLS = 100_000;
  static final int OUTSIDE_FILES = 1_000_000;
  static final long WRITTEN_BYTES = 512L << 20;
  static final long OUTPUT_BYTES = 4L << 20;

  private Limits() {}

  /** Throws a sentence such as "the log has more than 100000 calls" above the limit. */
  static void require(long value, long limit, String subject, String unit) throws IOException {
    if (value > limit) {
      String amount = unit.equals("bytes") ? (limit >> 20) + " MiB" : limit + " " + unit;
      throw new IOException(subject + " more than " + amount + ", which is the limit");
    }
  }

  /** Small machines reach the end of the heap before the other limits. */
  static void requireMemory(long bytes) throws IOException {
    long heap = Runtime.getRuntime().maxMemory();
    if (bytes > heap / 4) {
      throw new IOException(
          "%d MiB of data need a larger heap than %d MiB (set -Xmx in MQ_JAVA_OPTS)"
              .formatted(bytes >> 20, heap >> 20));
    }
  }
}
