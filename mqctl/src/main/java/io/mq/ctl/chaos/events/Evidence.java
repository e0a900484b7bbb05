package io.mq.ctl.chaos.events;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The saved observations of a run, in the order in which they were added. */
public final class Evidence {

  static final String HEADER = "evidence";
  static final String TYPE = "type";

  /** The form of today's lines. {@link OldEvidence} converts those of lower versions. */
  static final long VERSION = 3;

  /** The evidence of a run that has saved none. */
  public static final Evidence NONE = new Evidence(Path.of(""));

  private final Path file;
  private final Map<String, List<JsonObject>> byType = new HashMap<>();

  private Evidence(Path file) {
    this.file = file;
  }

  /**
   * Reads the evidence of a run, except for a last line that was cut off.
   *
   * @throws ClusterException if the file is damaged, or from a later release
   */
  public static Evidence read(RunFolder folder) throws IOException {
    Evidence evidence = new Evidence(folder.evidence());
    String text = new String(Files.readAllBytes(folder.evidence()), UTF_8);
    List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    long version = VERSION;
    for (int i = 0; i < lines.size(); i++) {
      try {
        JsonObject line = Json.parse(lines.get(i));
        if (i == 0) {
          version = line.number(HEADER);
          if (version > VERSION) {
            throw ClusterException.usage(
                evidence.file + " was written by a later release; check it with that one.");
          }
        } else if (version == VERSION || OldEvidence.convert(line)) {
          evidence.byType.computeIfAbsent(line.text(TYPE), _ -> new ArrayList<>()).add(line);
        }
      } catch (JsonException e) {
        throw evidence.damaged("line " + (i + 1) + ": " + e.getMessage());
      }
    }
    return evidence;
  }

  /** Returns the {@code type} that a kind of observation has in the file. */
  public static String typeOf(Class<?> kind) {
    return kind.getSimpleName().replaceAll("(?<=.)([A-Z])", "-$1").toLowerCase(Locale.ROOT);
  }

  /**
   * Returns all observations of a kind.
   *
   * @throws ClusterException if one is damaged
   */
  public <T extends Record & Observation> List<T> all(Class<T> kind) {
    List<T> all = new ArrayList<>();
    for (JsonObject line : byType.getOrDefault(typeOf(kind), List.of())) {
      try {
        for (RecordComponent field : kind.getRecordComponents()) {
          if (field.getType() != Optional.class && !line.has(field.getName())) {
            throw damaged(typeOf(kind) + " has no field " + field.getName());
          }
        }
        all.add(line.as(kind));
      } catch (JsonException e) {
        throw damaged(typeOf(kind) + ": " + e.getMessage());
      }
    }
    return all;
  }

  /** Returns the latest observation of a kind. */
  public <T extends Record & Observation> Optional<T> last(Class<T> kind) {
    return all(kind).reversed().stream().findFirst();
  }

  /** Returns the error for a file that cannot be judged. */
  public ClusterException damaged(String why) {
    return ClusterException.usage(
        file + " is damaged (" + why + "); the history.jsonl beside it can still be checked.");
  }
}
