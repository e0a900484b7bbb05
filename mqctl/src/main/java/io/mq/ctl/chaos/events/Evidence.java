package io.mq.ctl.chaos.events;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The saved observations of a run, in the order in which they were added. */
public final class Evidence {

  /** The field of a line that says which kind of observation it is. */
  public static final String TYPE = "type";

  private static final Pattern INNER_CAPITAL = Pattern.compile("(?<=.)([A-Z])");

  /** The evidence of a run that has saved none. */
  public static final Evidence NONE = new Evidence("");

  private final String file;
  private final Map<String, List<JsonObject>> byType = new HashMap<>();

  /** Takes the name of the file that its lines come from, for error messages. */
  public Evidence(String file) {
    this.file = file;
  }

  /** Adds a line in today's form. */
  public void add(JsonObject line) throws JsonException {
    byType.computeIfAbsent(line.text(TYPE), _ -> new ArrayList<>()).add(line);
  }

  /** Returns the {@code type} that a kind of observation has in the file. */
  public static String typeOf(Class<?> kind) {
    return INNER_CAPITAL.matcher(kind.getSimpleName()).replaceAll("-$1").toLowerCase(Locale.ROOT);
  }

  /** Returns the line that saves an event, without its end. */
  public static String line(Record event) {
    Map<String, Object> line = Json.object(TYPE, typeOf(event.getClass()));
    line.putAll(Json.fields(event));
    // Text from a node may have half of a surrogate pair, which a writer would refuse.
    return new String(Json.write(line).getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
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
