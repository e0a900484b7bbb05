package io.mq.ctl.chaos.judge;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.ctl.Zips;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Folders of real runs, which end-to-end tests have saved. Each is a zip file. */
public final class RecordedRuns {

  private static final Path ARCHIVES = Path.of("../mqctl/src/test/runs");

  private RecordedRuns() {}

  static List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(ARCHIVES)) {
      return files.map(file -> file.getFileName().toString().replace(".zip", "")).sorted().toList();
    }
  }

  /** Saves what a verdict is made from, without the paths of this machine. */
  public static void save(String name, Path run) throws IOException {
    Path archive = Files.createDirectories(ARCHIVES).resolve(name + ".zip");
    Files.deleteIfExists(archive);
    String project = Path.of("..").toRealPath().toString();
    try (FileSystem zip = FileSystems.newFileSystem(archive, Map.of("create", true))) {
      for (String file : List.of("history.jsonl", "evidence.jsonl", "events.jsonl")) {
        String text =
            new String(Files.readAllBytes(run.resolve(file)), UTF_8)
                .replace(project, "/mq")
                .replaceAll("/[^\" ]*/(junit|mqctl-e2e)-[0-9]+", "/test")
                .replaceAll("/[^\" ]*/python3", "python3");
        Files.writeString(zip.getPath(file), text);
      }
    }
  }

  public static void unpack(String name, Path folder) throws IOException {
    Zips.unpack(ARCHIVES.resolve(name + ".zip"), folder);
  }
}
