package io.mq.ctl.cluster.config;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a cluster is read from: one cluster file, or compose files with the options of Compose.
 *
 * @param files at least one. A folder stands for the files that Compose finds there by itself
 * @param without the services to leave out
 */
public record ClusterSource(
    List<Path> files, List<String> profiles, List<Path> envFiles, List<String> without) {

  /** Returns one file without options. */
  public static ClusterSource of(Path file) {
    return new ClusterSource(List.of(file), List.of(), List.of(), List.of());
  }

  /** Returns the first file, which stands for all in messages. */
  public Path path() {
    return files.getFirst();
  }

  /** Returns true if it has more than the one file that describes any other cluster. */
  public boolean needsCompose() {
    return !equals(of(path()));
  }

  /** Returns the options of a command line that name this source. */
  public List<String> words() {
    List<String> words = new ArrayList<>();
    files.forEach(file -> words.addAll(List.of("-f", file.toString())));
    profiles.forEach(profile -> words.addAll(List.of("--profile", profile)));
    envFiles.forEach(file -> words.addAll(List.of("--env-file", file.toString())));
    without.forEach(service -> words.addAll(List.of("--without", service)));
    return words;
  }

  /** Returns the fields that record it, with absolute paths. */
  public Map<String, Object> asMap() {
    List<String> all = absolute(files);
    Map<String, Object> fields =
        Json.object(
            "file", all.getFirst(),
            "further_files", all.subList(1, all.size()),
            "profiles", profiles,
            "env_files", absolute(envFiles),
            "without", without);
    fields.values().removeIf(List.of()::equals);
    return fields;
  }

  /** Reads the fields of {@link #asMap}, if an object has them. */
  public static Optional<ClusterSource> read(JsonObject fields) throws JsonException {
    if (!fields.has("file")) {
      return Optional.empty();
    }
    List<String> files = new ArrayList<>(List.of(fields.text("file")));
    files.addAll(fields.texts("further_files"));
    return Optional.of(
        new ClusterSource(
            paths(files),
            fields.texts("profiles"),
            paths(fields.texts("env_files")),
            fields.texts("without")));
  }

  private static List<String> absolute(List<Path> paths) {
    return paths.stream().map(path -> path.toAbsolutePath().toString()).toList();
  }

  private static List<Path> paths(List<String> names) {
    return names.stream().map(Path::of).toList();
  }
}
