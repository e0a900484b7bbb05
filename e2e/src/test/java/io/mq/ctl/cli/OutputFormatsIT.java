package io.mq.ctl.cli;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.output.Terminals;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Every command that prints data prints the same fields as JSON, YAML and TSV. */
@Timeout(600)
class OutputFormatsIT {

  /** Some commands print one document for each line, of which the first is compared. */
  private static final JsonMapper JSON =
      JsonMapper.builder().disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  /** Command lines that print data, with the fields that they print. */
  private static final Map<String, List<String>> DATA = new LinkedHashMap<>();

  /** Later fields, which TSV lacks because a new column would break its readers. */
  private static final List<String> OF_STATUS = List.of("cluster", "shared_url");

  private static final Map<String, List<String>> NOT_IN_TSV =
      Map.of(
          "cluster up",
          OF_STATUS,
          "cluster status",
          OF_STATUS,
          "status",
          OF_STATUS,
          "cluster list",
          List.of("shared_url"),
          "entries",
          List.of("topic", "message", "truncated", "count", "unanswered"));

  /**
   * Commands that print no data or have their own format or tests. The name of a group stands for
   * all its subcommands.
   */
  private static final List<String> OTHERS =
      List.of(
          "bench",
          "block",
          "chaos",
          "maelstrom",
          "clean-up",
          "cluster add",
          "cluster attach",
          "cluster backup",
          "cluster configure",
          "cluster detach",
          "cluster down",
          "cluster export",
          "cluster init",
          "cluster remove",
          "cluster restart",
          "cluster rotate",
          "cluster scale",
          "complete",
          "completion",
          "consume",
          "crash-loop",
          "doctor",
          "elect",
          "exec",
          "fault add",
          "fault clear",
          "heal",
          "help",
          "isolate",
          "kill",
          "kill-leader",
          "man",
          "node rejoin",
          "partition",
          "pause",
          "playground",
          "power-loss",
          "sidecar",
          "repl",
          "restart",
          "resume",
          "run",
          "session",
          "start",
          "stop",
          "tls",
          "topic create",
          "topic delete",
          "topic purge",
          "topic redrive",
          "topic set",
          "transfer-leader",
          "ui",
          "unblock",
          "user",
          "wait",
          "when",
          "wipe");

  static {
    List<String> nodes =
        List.of(
            "node", "state", "role", "term", "commit", "applied", "last", "faults", "pid", "url");
    DATA.put("cluster up", nodes);
    DATA.put("cluster status", nodes);
    DATA.put("status", nodes);
    DATA.put("cluster list", List.of("cluster", "in_use", "nodes", "running", "folder", "host"));
    DATA.put("cluster use", List.of("cluster", "previous"));
    DATA.put(
        "cluster up --dry-run",
        List.of(
            "node",
            "state",
            "starts",
            "pid",
            "ip",
            "port",
            "internal_port",
            "data",
            "heap",
            "jvm_options",
            "timing",
            "term",
            "log",
            "folder",
            "environment",
            "command"));
    DATA.put("logs n1 -n 3", List.of("lines"));
    DATA.put("watch --frames 1", List.of("cluster", "leader", "term", "puts_per_s", "gets_per_s"));
    DATA.put(
        "events -n 3", List.of("at", "node", "type", "text", "role", "term", "leader", "commit"));
    DATA.put("entries", List.of("node", "index", "term", "command", "committed", "differs"));
    DATA.put("demo", List.of("demo", "shows"));
    DATA.put("explain", List.of("serves", "verdict", "reasons"));
    DATA.put(
        "fault list",
        List.of("node", "id", "effect", "fault", "lease_ms", "remaining_ms", "evidence", "state"));
    DATA.put("select leader", List.of("nodes"));
    DATA.put("topic list", List.of("topic", "ready", "leased", "bytes"));
    DATA.put(
        "topic show t", List.of("topic", "ready", "leased", "delayed", "bytes", "next_message_id"));
    DATA.put("put t a b c d", List.of("topic", "count"));
    DATA.put("get t", List.of("messages"));
    DATA.put("peek t", List.of("messages"));
    DATA.put("version", List.of("version", "commit"));
  }

  @TempDir private Path temporary;

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private String mqctl(String words) {
    // On a busy machine, the node may not answer within the second that mqctl gives it.
    int status =
        waitFor("an answer to " + words)
            .until(
                () -> {
                  out.getBuffer().setLength(0);
                  err.getBuffer().setLength(0);
                  return run(words);
                },
                code -> code != ExitCode.UNREACHABLE.status());
    assertEquals(0, status, words + ": " + out + err);
    return out.toString();
  }

  private int run(String words) {
    Map<String, String> environment =
        Map.of(
            "XDG_STATE_HOME",
            temporary.toString(),
            "MQNODE",
            Path.of(System.getProperty("mq.home", ".."), "mqnode", "bin", "mqnode").toString());
    try (Context context =
        new Context(
            environment,
            InputStream.nullInputStream(),
            new PrintWriter(out),
            new PrintWriter(err),
            Terminals.NONE)) {
      return new CommandTree(context).run(List.of(words.split(" ")));
    }
  }

  @AfterEach
  void stop_cluster() {
    run("cluster down --purge");
  }

  @Test
  void every_command_is_listed_here() {
    TreeSet<String> unknown = new TreeSet<>(all());
    for (String call : DATA.keySet()) {
      unknown.removeIf(name -> (call + " ").startsWith(name + " "));
    }
    for (String other : OTHERS) {
      unknown.removeIf(name -> (name + " ").startsWith(other + " "));
    }
    assertEquals("[]", unknown.toString(), "add new commands to one of the lists above");
  }

  private static List<String> all() {
    PrintWriter nowhere = new PrintWriter(new StringWriter());
    CommandSpec model =
        new CommandTree(
                new Context(
                    Map.of(), InputStream.nullInputStream(), nowhere, nowhere, Terminals.NONE))
            .model();
    List<String> names = new ArrayList<>();
    add(model, names);
    return names;
  }

  private static void add(CommandSpec command, List<String> names) {
    for (CommandLine below : command.subcommands().values()) {
      CommandSpec spec = below.getCommandSpec();
      if (spec.subcommands().isEmpty()) {
        names.add(spec.qualifiedName().replaceFirst("mqctl ", ""));
      }
      add(spec, names);
    }
  }

  @Test
  void all_formats_have_the_same_fields() throws Exception {
    mqctl("cluster up -n 1");
    mqctl("topic create t");
    mqctl("put t a b c d");
    for (Map.Entry<String, List<String>> entry : DATA.entrySet()) {
      String call = entry.getKey();
      List<String> fields = entry.getValue();
      assertFalse(mqctl(call).contains("\u001b"), call + " has codes off a terminal");
      List<String> all = new ArrayList<>(fields);
      all.addAll(NOT_IN_TSV.getOrDefault(call, List.of()));
      assertFields(all, JSON::readTree, call + " -o json");
      assertFields(
          all,
          text -> JSON.valueToTree(new Yaml().loadAll(text).iterator().next()),
          call + " -o yaml");
      List<String> lines = mqctl(call + " -o tsv").lines().toList();
      assertEquals(fields, List.of(lines.getFirst().split("\t")), call);
      for (String line : lines) {
        assertEquals(fields.size(), line.split("\t", -1).length, call + ": " + line);
      }
    }
  }

  /** Checks the fields of the first object. An empty list has none. */
  private void assertFields(List<String> fields, Function<String, JsonNode> parser, String call)
      throws Exception {
    String text = mqctl(call);
    JsonNode first = parser.apply(text);
    List<String> names = new ArrayList<>();
    (first.isArray() ? first.path(0) : first).propertyNames().forEach(names::add);
    boolean nothing = first.isArray() && first.isEmpty();
    assertEquals(nothing ? List.of() : fields, names, call + ": " + text);
  }

  @Test
  void empty_lists_are_valid_in_every_format() {
    mqctl("cluster up -n 1");
    assertEquals("[]\n", mqctl("topic list -o json"));
    assertEquals("[]\n", mqctl("topic list -o yaml").replace(" ", ""));
    assertEquals(1, mqctl("topic list -o tsv").lines().count());
    assertTrue(mqctl("topic list").startsWith("TOPIC"));
  }
}
