package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.Releases;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * The files that a release wrote, unpacked into the state of a tool; see {@code scripts/fixtures}.
 */
record Fixture(Tool mqctl, Path folder) {

  /** The release's cluster becomes the cluster {@code default}. */
  static Fixture unpack(String release, Tool mqctl) throws IOException {
    Path folder = unpackFiles(release, mqctl);
    Files.createDirectories(mqctl.folder("default").getParent());
    Files.move(folder.resolve("cluster"), mqctl.folder("default"));
    return new Fixture(mqctl, folder);
  }

  /** Returns the folder {@code fixture} in the tool's state. */
  static Path unpackFiles(String release, Tool mqctl) throws IOException {
    return Releases.unpack(release, mqctl.state().resolve("fixture"));
  }

  Path data(String node) {
    return mqctl.folder("default").resolve(node).resolve("data");
  }

  /** Sends the requests of a transcript to a cluster, and expects the release's responses. */
  void replay(String transcript, String cluster) throws IOException, InterruptedException {
    replay(folder.resolve(transcript), mqctl.clientUrls(cluster).getFirst());
  }

  /** Does the same with the requests that the last release has served in a new cluster. */
  static void replayRequests(String url) throws IOException, InterruptedException {
    replay(Releases.FOLDER.resolve("requests.jsonl"), url);
  }

  private static void replay(Path transcript, String url) throws IOException, InterruptedException {
    try (HttpClient http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build()) {
      for (String line : Files.readAllLines(transcript)) {
        JsonObject recorded = Json.parse(line);
        HttpRequest.Builder request =
            HttpRequest.newBuilder(URI.create(url + recorded.text("path")))
                .method(
                    recorded.text("method"),
                    recorded.has("body")
                        ? HttpRequest.BodyPublishers.ofString(recorded.text("body"))
                        : HttpRequest.BodyPublishers.ofByteArray(
                            Base64.getDecoder().decode(recorded.text("bodyBase64"))));
        recorded
            .object("headers")
            .fields()
            .forEach((name, value) -> request.header(name, (String) value));
        HttpResponse<String> response;
        int attempts = 0;
        do { // 503 says that nothing happened, for example during an election.
          response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } while (response.statusCode() == 503 && ++attempts < 50);

        assertAlike(recorded, response, line + "\ngot " + response.body());
      }
    }
  }

  private static void assertAlike(
      JsonObject recorded, HttpResponse<String> response, String context) throws IOException {
    String body = withoutTags(response.body().replace(response.uri().getAuthority(), "ADDRESS"));
    assertEquals(recorded.number("status"), response.statusCode(), context);
    if (recorded.has("response")) {
      assertContains(recorded.fields().get("response"), Json.parseAny(body), context);
    }
    if (recorded.has("responseText")) {
      assertEquals(recorded.text("responseText"), body, context);
    }
    if (recorded.has("responseHeaders")) {
      recorded
          .object("responseHeaders")
          .fields()
          .forEach((name, value) ->
              assertEquals(
                  value,
                  response.headers().firstValue(name).map(Fixture::withoutTags).orElse(null),
                  context));
    }
  }

  /** The tag at the end of a receipt differs from cluster to cluster. */
  private static String withoutTags(String text) {
    return text.replaceAll("(^|\")([0-9]+-[0-9]+)-[0-9a-f]+(\"|$)", "$1$2$3");
  }

  /**
   * Compares JSON values. Later releases may add fields, and report a later format of the cluster.
   */
  static void assertContains(Object expected, Object actual, String context) {
    if (expected instanceof Map<?, ?> fields && actual instanceof Map<?, ?> others) {
      fields.forEach((name, value) -> {
        if (name.equals("format")
            && value instanceof Long then
            && others.get(name) instanceof Long now) {
          assertTrue(now >= then, context);
        } else {
          assertContains(value, others.get(name), context);
        }
      });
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
