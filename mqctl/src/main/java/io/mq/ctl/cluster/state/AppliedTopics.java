package io.mq.ctl.cluster.state;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Remembers the topics of the cluster file that was applied last, with their settings. */
public record AppliedTopics(ClusterFolder folder) {

  /** Returns empty for a cluster of an earlier release, until a file with topics is applied. */
  public Optional<Map<String, Map<String, Object>>> read() {
    if (!Files.exists(file())) {
      return Optional.empty();
    }
    try {
      JsonObject saved = Json.parse(Files.readString(file()));
      Map<String, Map<String, Object>> topics = new LinkedHashMap<>();
      for (String topic : saved.fields().keySet()) {
        topics.put(topic, saved.object(topic).fields());
      }
      return Optional.of(topics);
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot read " + file() + ": " + e.getMessage() + "; delete that file.");
    }
  }

  public void write(Map<String, Map<String, Object>> topics) {
    ClusterFolder.writePrivately(file(), Json.write(topics));
  }

  private Path file() {
    return folder.path().resolve("topics.json");
  }
}
