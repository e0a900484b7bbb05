package io.mq.ctl.chaos.judge;

import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.HistoryWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes small histories for tests. */
public final class HistoryFiles {

  private static final long MILLI = 1_000_000;

  private HistoryFiles() {}

  /** Without violation. */
  public static Path correct(Path folder) throws IOException {
    Path file = folder.resolve("right.jsonl");
    try (HistoryWriter writer = writer(file)) {
      HistoryRecorder recorder = new HistoryRecorder(writer);
      put(recorder, 1, "m1");
      get(recorder, 3, "m1");
      get(recorder, 5, null);
    }
    return file;
  }

  /** A message is lost while a node is isolated. */
  public static Path lost(Path folder) throws IOException {
    Path file = folder.resolve("lost.jsonl");
    try (HistoryWriter writer = writer(file)) {
      HistoryRecorder recorder = new HistoryRecorder(writer);
      long fault = recorder.beginFault(0, "isolate", "for 2s", "n1");
      put(recorder, 1, "m1");
      recorder.endFault(2 * MILLI, fault, "isolate", "lifted", "n1");
      put(recorder, 3, "m2");
      get(recorder, 5, "m2");
    }
    return file;
  }

  /** Contains only a put of unknown outcome. */
  public static Path undecided(Path folder) throws IOException {
    Path file = folder.resolve("silent.jsonl");
    try (HistoryWriter writer = writer(file)) {
      new HistoryRecorder(writer).invoke(MILLI, "c1", "enqueue", "orders", "m1");
    }
    return file;
  }

  private static HistoryWriter writer(Path file) throws IOException {
    return new HistoryWriter(Files.newOutputStream(file), History.Header.of("queue", 7));
  }

  private static void put(HistoryRecorder recorder, long milli, String value) {
    long op = recorder.invoke(milli * MILLI, "c1", "enqueue", "orders", value);
    recorder.ok((milli + 1) * MILLI, op, null, "n1", 201);
  }

  private static void get(HistoryRecorder recorder, long milli, String value) {
    long op = recorder.invoke(milli * MILLI, "c2", "dequeue", "orders", null);
    recorder.ok((milli + 1) * MILLI, op, value, "n2", value == null ? 404 : 200);
  }

  /** Reads a file, and checks it. */
  public static HistoryVerdict check(Path file, CheckSettings settings) throws IOException {
    return HistoryVerdict.check(HistoryReader.read(file), settings);
  }
}
