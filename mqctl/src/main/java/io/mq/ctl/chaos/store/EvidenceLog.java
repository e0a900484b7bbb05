package io.mq.ctl.chaos.store;

import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.Observation;
import io.mq.shared.json.Json;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * Appends to the evidence of a run. A failure to write is only reported by {@link #close}, so that
 * it cannot keep a run from clearing its faults. Thread-safe.
 */
public final class EvidenceLog implements Closeable {

  private final BufferedWriter out;
  private IOException failure;

  /** Opens the file of a run, or creates it. */
  public EvidenceLog(RunFolder folder) throws IOException {
    boolean isNew = !Files.exists(folder.evidence());
    out =
        Files.newBufferedWriter(
            folder.evidence(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    if (isNew) {
      write(Json.write(Json.object(EvidenceFile.HEADER, EvidenceFile.VERSION)));
    }
  }

  /** Saves an observation. */
  public void add(Observation observation) {
    write(Evidence.line((Record) observation));
  }

  private synchronized void write(String line) {
    try {
      if (failure == null) {
        out.write(line + "\n");
        out.flush();
      }
    } catch (IOException e) {
      failure = e;
    }
  }

  @Override
  public synchronized void close() throws IOException {
    try (out) {
      if (failure != null) {
        throw failure;
      }
    }
  }
}
