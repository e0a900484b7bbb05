package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * After {@code cluster up -f}, the topics have the settings of the file, or the command has failed
 * and changed nothing. A dry run says which. The settings come from the node's own description.
 */
@Timeout(900)
class TopicsOfFileIT {

  /** Settings that are refused without another. */
  private static final Map<String, Map<String, Object>> COMPANIONS =
      Map.of(
          "maxDeliveries", Map.of("deadLetterTopic", "b"),
          "dropsOldest", Map.of("maxMessages", 9L),
          "deadLettersKeepAge", Map.of("timeToLiveMillis", 900_000L));

  private static Tool mqctl;
  private static Path file;
  private static String url;

  private final Random random = new Random(Long.getLong("seed", 1));
  private final List<String> faults = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    mqctl = new Tool();
    file = mqctl.state().resolve("cluster.json");
    up(Map.of()).done();
    url = mqctl.clientUrls("default").getFirst();
  }

  @AfterAll
  static void stop() throws Exception {
    mqctl.close();
  }

  @Test
  void each_setting_is_set_changed_and_removed_or_the_file_is_refused() throws Exception {
    JsonObject table =
        get("/v1/openapi.json")
            .object("components")
            .object("schemas")
            .object("Settings")
            .object("properties");

    for (String name : table.fields().keySet()) {
      List<?> values = valuesOf(table.object(name));
      String topic = "of-" + name;
      Map<String, Object> rest = COMPANIONS.getOrDefault(name, Map.of());
      for (Object value : values) {
        expectApplied(topic, with(rest, name, value));
      }
      expectRefused(name + " misspelled", Map.of(topic, with(rest, name + "z", values.getLast())));
      expectRefused(name + " among the topics", Map.of(name, values.getLast()));
      if (table.object(name).has("minimum")) {
        expectRefused(name + " out of range", Map.of(topic, with(rest, name, -1L)));
      }
      expectApplied(topic, rest);
      expectApplied(topic, with(rest, name, values.getLast()));
      up(Map.of()).done();
      if (!topics().get(topic).isEmpty()) {
        faults.add(name + " stays after the line of its topic was deleted");
      }
    }

    assertEquals("", String.join("\n", faults));
  }

  @Test
  void a_file_that_a_node_would_refuse_changes_no_topic() throws Exception {
    up(Map.of("full", Map.of())).done();
    mqctl.run("put full m").done();

    expectRefused("a missing topic", Map.of("t", Map.of("deadLetterTopic", "none")));
    expectRefused("its own source", Map.of("t", Map.of("source", "t")));
    expectRefused("no limit", Map.of("t", Map.of("dropsOldest", true)));
    expectRefused("a long name", Map.of("t".repeat(250), Map.of()));
    expectRefused("order for messages", Map.of("full", Map.of("ordered", true)));

    assertEquals("", String.join("\n", faults));
  }

  @Test
  void a_wrong_file_creates_no_cluster_and_fails_its_dry_run() throws Exception {
    for (String wrong :
        List.of("topics: {t: {ttl: 5}}", "topics: {t: {source: none}}", "users: none.yaml")) {
      Path other = Files.writeString(mqctl.state().resolve("other.yaml"), "nodes: 1\n" + wrong);

      assertEquals(2, mqctl.run("cluster up other --dry-run -f " + other).status(), wrong);
      assertEquals(2, mqctl.run("cluster up other -f " + other).status(), wrong);
      assertFalse(Files.exists(mqctl.folder("other").resolve("cluster.json")), wrong);
    }
  }

  @Test
  void a_dry_run_says_that_a_node_would_refuse_to_be_open_to_all() throws Exception {
    Path open = Files.writeString(mqctl.state().resolve("open.yaml"), "nodes: [ip: 0.0.0.0]");

    assertEquals(1, mqctl.run("cluster up open --dry-run -f " + open).status());
    mqctl.run("cluster up open --dry-run --users -f " + open).done();
  }

  @Test
  void what_no_file_has_set_stays_and_so_does_all_without_a_file() throws Exception {
    Map<String, Object> declared = Map.of("mixed", Map.of("delayMillis", 5L));
    up(declared).done();
    mqctl.run("topic set mixed --max-messages 7").done();
    Path exported =
        Files.writeString(
            mqctl.state().resolve("exported.yaml"), mqctl.run("cluster export").done());

    up(declared).done();
    mqctl.run("cluster up -n 1").done();
    mqctl.run("cluster up -f " + exported).done();

    assertEquals(Map.of("delayMillis", 5L, "maxMessages", 7L), topics().get("mixed"));
  }

  @Test
  void a_cluster_that_began_without_a_file_keeps_what_was_set_by_hand() throws Exception {
    try (Tool other = new Tool()) {
      other.run("cluster up -n 1").done();
      other.run("topic create jobs --lease 60s").done();
      Path file =
          Files.writeString(other.state().resolve("first.yaml"), "nodes: 1\ntopics: [jobs]");

      other.run("cluster up -f " + file).done();

      assertTrue(other.run("topic show jobs -o json").done().contains("60000"));
    }
  }

  @Test
  void a_cluster_of_an_earlier_release_refuses_a_file_that_may_have_lost_a_setting()
      throws Exception {
    Map<String, Object> declared = Map.of("old", Map.of("timeToLiveMillis", 900_000L));
    up(declared).done();
    Files.delete(mqctl.folder("default").resolve("topics.json"));

    Ended refused = up(Map.of("old", Map.of()));
    assertTrue(refused.status() == 2 && refused.err().contains("timeToLiveMillis"), refused.err());

    up(declared).done();
    up(Map.of("old", Map.of())).done();
    assertEquals(Map.of(), topics().get("old"));
  }

  /** Returns valid values that are not the default. */
  private List<?> valuesOf(JsonObject schema) throws IOException {
    return switch (schema.text("type")) {
      case "boolean" -> List.of(true);
      case "integer" -> {
        long value = schema.number("minimum") + 10 + random.nextInt(100);
        yield List.of(value, value + 1);
      }
      case "object" -> List.of(Map.of("k", "1", "l", "2"), Map.of("k", "3"));
      default ->
          schema.has("enum") ? schema.texts("enum").stream().skip(1).toList() : List.of("b", "c");
    };
  }

  private void expectApplied(String topic, Map<String, Object> settings) throws IOException {
    Ended ended = up(Map.of(topic, settings));
    Map<String, Object> expected = new TreeMap<>(settings);
    if (settings.containsKey("deadLetterTopic")) {
      expected.putIfAbsent("maxDeliveries", 5L);
    }
    Map<String, Object> found = topics().get(topic);
    if (ended.status() != 0 || !expected.equals(found)) {
      faults.add("the file has " + settings + ", and the topic " + found + ended.err());
    }
  }

  /** The file also has a new topic, which shows whether a part of it was applied. */
  private void expectRefused(String mistake, Map<String, Object> topics) throws IOException {
    Map<String, Map<String, Object>> before = topics();
    Map<String, Object> all = with(topics, "before-" + before.size(), Map.of());
    int dryRun = up(all, "--dry-run").status();
    int status = up(all).status();
    boolean hasChanged = !before.equals(topics());
    if (dryRun != 2 || status != 2 || hasChanged) {
      faults.add(
          "%s: dry run %d, up %d, changed %b".formatted(mistake, dryRun, status, hasChanged));
    }
  }

  private static Map<String, Object> with(Map<String, Object> rest, String name, Object value) {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put(name, value);
    rest.forEach(all::putIfAbsent);
    return all;
  }

  private static Ended up(Map<String, Object> topics, String... options) throws IOException {
    Map<String, Object> all = Json.object("b", Map.of(), "c", Map.of());
    all.putAll(topics);
    Files.writeString(file, Json.write(Json.object("nodes", 1, "topics", all)));
    return mqctl.run(
        ("cluster up default -q -f " + file + " " + String.join(" ", options)).strip());
  }

  private static Map<String, Map<String, Object>> topics() throws IOException {
    Map<String, Map<String, Object>> topics = new TreeMap<>();
    for (JsonObject topic : get("/v1/topics").objects("topics")) {
      topics.put(topic.text("topic"), topic.object("settings").fields());
    }
    return topics;
  }

  private static JsonObject get(String path) throws IOException {
    try (InputStream in = URI.create(url + path).toURL().openStream()) {
      return Json.parse(in.readAllBytes());
    }
  }
}
