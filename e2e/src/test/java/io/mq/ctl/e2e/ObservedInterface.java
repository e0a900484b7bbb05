package io.mq.ctl.e2e;

import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.json.JsonMapper;

/** The part of the interface that shows only when the programs run: the JSON that they write. */
final class ObservedInterface {

  /** Runs an mqctl. */
  interface Commands {
    Tool.Ended run(String words) throws Exception;
  }

  /** Before a bar is the name of the entries; after it, more arguments. */
  private static final String COMMANDS =
      """
      cluster up|-n 1
      cluster up --dry-run
      cluster status
      cluster list
      cluster use
      status
      tls status
      version
      doctor
      explain
      user add|u --produce t --file STATE/users.yaml
      user list|--file STATE/users.yaml
      user secret|u --file STATE/users.yaml
      user rotate|u --file STATE/users.yaml
      topic create|t
      put|t a b c d e f g h
      get|t
      peek|t
      consume|t --count 1
      topic list
      topic show|t
      cluster backup|STATE/backup
      logs|n1 -n 1
      events|-n 1
      watch|--frames 1
      select|leader
      run|/dev/null /dev/null
      values|nodes
      fault add|slow-force n1 --delay 1ms
      fault list
      entries
      demo
      heal
      bench put|-d 100ms --warmup 0s
      chaos run|--schedule STATE/schedule.yaml --runs STATE/runs -- true
      chaos run|--schedule STATE/schedule.yaml -c 2 --rate 20 --runs STATE/runs
      chaos crash|--data STATE/saved --runs STATE/crashes --check test${IFS}-s${IFS}$MQ_DATA/f -- sh -c date>$MQ_DATA/f
      chaos search|-n 1 --only pause --for 100ms --rate 20 --runs STATE/searches --accept STATE/accepted.yaml
      chaos check|STATE/fixture/run/history.jsonl
      """;

  /** Method, path and body. */
  private static final String REQUESTS =
      """
      GET /status
      PUT /topic {"topic":"r"}
      GET /topic
      PUT /message {"topic":"r","message":"m"}
      GET /message/r
      POST /v1/sessions
      PUT /v1/topics/d
      PUT /v1/topics/v {"deadLetterTopic":"d","maxDeliveries":1,"deduplication":"by_id","ordered":true}
      PATCH /v1/topics/v {"leaseMillis":3600000}
      POST /v1/topics/v/messages {"messages":[{"message":"m","group":"g","deduplicationId":"1","attributes":{"a":"b"}}]}
      POST /v1/topics/v/messages {"messages":[{"message":"m","deduplicationId":"1"}]}
      POST /v1/topics/v/messages {"messagesBase64":["/w==","/w=="]}
      GET /v1/topics
      GET /v1/topics/v
      GET /v1/topics/v/messages?max=2
      POST /v1/topics/v/messages/lease?max=2
      POST /v1/topics/v/messages/extend?leaseMillis=3600000 {"receipts":["1-1"]}
      POST /v1/topics/v/messages/return {"receipts":["1-1"]}
      POST /v1/topics/v/messages/acknowledge {"receipts":["2-1"]}
      POST /v1/topics/v/messages/take
      GET /v1/topics/d/messages
      POST /v1/topics/d/messages/redrive
      DELETE /v1/topics/v/messages
      POST /v1/batch {"operations":[{"op":"put","topic":"d","messages":["m"]},{"op":"take","topic":"missing"}]}
      POST /v1/batch {"operations":[{"op":"lease","topic":"d"}]}
      GET /v1/topics/missing
      GET /admin/state
      GET /admin/log?after=0&max=3
      PUT /admin/faults {"faults":[{"effect":"delay","delayMillis":1}]}
      GET /admin/faults
      DELETE /admin/faults
      POST /admin/snapshot
      """;

  /** The names in these objects are data. */
  private static final Set<String> OPEN_OBJECTS =
      Set.of("environment", "faults", "evidence", "attributes");

  private final Tool tool;
  private final Set<String> entries;

  /** Adds to {@code entries}. */
  ObservedInterface(Tool tool, Set<String> entries) {
    this.tool = tool;
    this.entries = entries;
  }

  /** Starts a cluster, and uses it. */
  void add(Commands mqctl, Path mqnode) throws Exception {
    Fixture.unpackFiles("0.2", tool);
    Files.writeString(
        tool.state().resolve("schedule.yaml"),
        "duration: 1s\nfaults: [{kind: pause, nodes: n1, for: 50ms}]\n");
    Files.writeString(
        tool.state().resolve("accepted.yaml"),
        "- {search: 'db:kill', finding: LOST, reason: known}");
    Files.writeString(Files.createDirectory(tool.state().resolve("saved")).resolve("f"), "old");
    for (String line : COMMANDS.lines().toList()) {
      String words = "-o json " + line.replace('|', ' ').replace("STATE", tool.state().toString());
      fields("output mqctl " + line.split("\\|")[0], mqctl.run(words).out());
    }
    requests();
    Path cluster = tool.folder("default");
    Path run = tool.state().resolve("runs/latest");
    for (Path file :
        List.of(
            cluster.resolve("cluster.json"),
            cluster.resolve("config.json"),
            run.resolve("verdict.json"))) {
      fields("file " + file.getFileName(), Files.readString(file));
    }
    // Only some runs have the fields of failed requests.
    fields(
        "file history.jsonl",
        Files.readAllLines(run.resolve("history.jsonl")).stream()
            .filter(line -> !line.contains("\"error\""))
            .collect(Collectors.joining()));
    mqctl.run("cluster down").done();
    fields(
        "output mqnode inspect",
        tool.runProgram(mqnode, "inspect", "-o", "json", cluster.resolve("n1/data").toString())
            .out());
  }

  private void requests() throws IOException {
    JsonObject cluster = tool.written("default");
    JsonObject node = cluster.objects("nodes").getFirst();
    try (Http http = new Http(10_000, 1)) {
      for (String line : REQUESTS.lines().toList()) {
        String[] words = line.split(" ", 3);
        long port = node.number(words[1].startsWith("/admin") ? "internalPort" : "port");
        HttpRequest request =
            HttpRequest.json(words[0], words[1], words.length > 2 ? words[2] : "")
                .with("Authorization", "Bearer " + cluster.text("adminToken"));
        HttpResponse response = http.send("http://127.0.0.1:" + port, request, 60_000);
        fields(
            "response " + words[0] + " " + words[1].split("\\?")[0] + " " + response.status(),
            response.body());
      }
    }
  }

  /** Adds the paths of the fields in any number of JSON values. */
  private void fields(String name, String json) throws IOException {
    try (MappingIterator<JsonNode> values =
        new JsonMapper().readerFor(JsonNode.class).readValues(json)) {
      values.forEachRemaining(value -> fields(name + ": ", value));
    }
  }

  private void fields(String prefix, JsonNode value) {
    if (value.isArray()) {
      value.forEach(element -> fields(prefix, element));
    }
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      if (!field.getKey().equals("startTicks")) { // Only systems with /proc have it.
        entries.add(prefix + field.getKey());
      }
      if (field.getValue().isArray() || !OPEN_OBJECTS.contains(field.getKey())) {
        fields(prefix + field.getKey() + ".", field.getValue());
      }
    }
  }
}
