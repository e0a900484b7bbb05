package io.mq.ctl.chaos.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.ctl.chaos.events.Evidence;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/** Reads {@code evidence.jsonl}, which {@link EvidenceLog} writes. */
public final class EvidenceFile {

  static final String HEADER = "evidence";

  /** The form of today's lines. {@link OldEvidence} converts those of lower versions. */
  static final long VERSION = 4;

  private EvidenceFile() {}

  /**
   * Reads the evidence of a run, except for a last line that was cut off.
   *
   * @throws ClusterException if the file is damaged, or from a later release
   */
  public static Evidence read(RunFolder folder) throws IOException {
    Evidence evidence = new Evidence(folder.evidence().toString());
    String text = new String(Files.readAllBytes(folder.evidence()), UTF_8);
    List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    long version = VERSION;
    OldEvidence old = new OldEvidence();
    for (int i = 0; i < lines.size(); i++) {
      try {
        JsonObject line = Json.parse(lines.get(i));
        if (i == 0) {
          version = line.number(HEADER);
          if (version > VERSION) {
            throw ClusterException.usage(
                folder.evidence() + " was written by a later release; check it with that one.");
          }
        } else if (version == VERSION || old.convert(line, version)) {
          evidence.add(line);
        }
      } catch (JsonException e) {
        throw evidence.damaged("line " + (i + 1) + ": " + e.getMessage());
      }
    }
    return evidence;
  }
}
