package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The files that a release wrote, unpacked into the state of a tool; see {@code build/fixtures}.
 */
record Fixture(Tool mqctl, Path folder) {

  private static final Path ARCHIVES = Tool.root().resolve("mqctl/src/test/releases");

  /** Returns the commits of all releases. */
  static List<String> releases() throws IOException {
    try (Stream<Path> files = Files.list(ARCHIVES)) {
      return files.map(file -> file.getFileName().toString().replace(".zip", "")).sorted().toList();
    }
  }

  /** The release's cluster becomes the cluster {@code default}. */
  static Fixture unpack(String release, Tool mqctl) throws IOException {
    Path folder = unpackFiles(release, mqctl);
    Files.createDirectories(mqctl.folder("default").getParent());
    Files.move(folder.resolve("cluster"), mqctl.folder("default"));
    return new Fixture(mqctl, folder);
  }

  /** Returns the folder {@code fixture} in the tool's state. */
  static Path unpackFiles(String release, Tool mqctl) throws IOException {
    Path folder = mqctl.state().resolve("fixture");
    try (ZipInputStream in =
        new ZipInputStream(Files.newInputStream(ARCHIVES.resolve(release + ".zip")))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        Path file = folder.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(in, file);
      }
    }
    return folder;
  }

  Path data(String node) {
    return mqctl.folder("default").resolve(node).resolve("data");
  }

  /** Sends the requests of a transcript to a cluster, and expects the release's responses. */
  void replay(String transcript, String cluster) throws IOException, InterruptedException {
    String url = mqctl.clientUrls(cluster).getFirst();
    try (HttpClient http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build()) {
      for (String line : Files.readAllLines(folder.resolve(transcript))) {
        JsonObject recorded = Json.parse(line);
        HttpRequest.Builder request =
            HttpRequest.newBuilder(URI.create(url + recorded.text("path")))
                .method(
                    recorded.text("method"),
                    HttpRequest.BodyPublishers.ofString(recorded.text("body")));
        recorded
            .object("headers")
            .fields()
            .forEach((name, value) -> request.header(name, (String) value));
        HttpResponse<String> response;
        int attempts = 0;
        do { // 503 says that nothing happened, for example during an election.
          response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } while (response.statusCode() == 503 && ++attempts < 50);

        String context = line + "\ngot " + response.body();
        assertEquals(recorded.number("status"), response.statusCode(), context);
        assertContains(recorded.fields().get("response"), Json.parseAny(response.body()), context);
      }
    }
  }

  /** Compares JSON values. Later releases may add fields. */
  static void assertContains(Object expected, Object actual, String context) {
    if (expected instanceof Map<?, ?> fields && actual instanceof Map<?, ?> others) {
      fields.forEach((name, value) -> assertContains(value, others.get(name), context));
    } else if (expected instanceof List<?> list
        && actual instanceof List<?> other
        && list.size() == other.size()) {
      for (int i = 0; i < list.size(); i++) {
        assertContains(list.get(i), other.get(i), context);
      }
    } else {
      assertEquals(expected, actual, context);
    }
  }
}
