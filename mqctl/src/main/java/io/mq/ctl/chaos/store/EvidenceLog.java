package io.mq.ctl.chaos.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.chaos.events.Observation;
import io.mq.shared.json.Json;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Map;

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
      write(Json.object(EvidenceFile.HEADER, EvidenceFile.VERSION));
    }
  }

  /** Saves an observation. */
  public void add(Observation observation) {
    Map<String, Object> line = Json.object(Evidence.TYPE, Evidence.typeOf(observation.getClass()));
    line.putAll(Json.fields((Record) observation));
    write(line);
  }

  private synchronized void write(Map<String, Object> line) {
    try {
      if (failure == null) {
        // Text from a node may have half of a surrogate pair, which the writer would refuse.
        out.write(new String(Json.write(line).getBytes(UTF_8), UTF_8) + "\n");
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
