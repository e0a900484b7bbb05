package io.mq.ctl.cluster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.config.ClusterFile.Node;
import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.config.InitialState;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.id.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterFileReaderTest {

  private final List<String> warnings = new ArrayList<>();

  private ClusterFile yaml(String... lines) throws ConfigException {
    return new ClusterFileReader(warnings::add).parse(String.join("\n", lines), false);
  }

  private String error(String... lines) {
    return assertThrows(ConfigException.class, () -> yaml(lines)).getMessage();
  }

  @Test
  void a_number_of_nodes_is_enough() throws ConfigException {
    assertEquals(ClusterFile.ofSize(3), yaml("nodes: 3"));
  }

  @Test
  void all_settings_are_read() throws ConfigException {
    ClusterFile file =
        yaml(
            "name: demo",
            "nodes:",
            "  - ip: 127.0.0.1",
            "    port: 4001",
            "    internal_port: 5001",
            "  - {}",
            "timing:",
            "  heartbeatMillis: 20",
            "snapshots:",
            "  everyEntries: 1000",
            "heap: 256m",
            "jvm_options: [-XX:+UseSerialGC]");

    assertEquals(
        new ClusterFile(
            Description.DEFAULT
                .with(Fields.NAME, "demo")
                .with(Fields.TIMING, new NodeTiming(10, 20, 300, 600))
                .with(
                    Fields.SNAPSHOTS,
                    new NodeSnapshots(32 << 20, 1_000, NodeSnapshots.DEFAULT.segmentBytes()))
                .with(Fields.HEAP, "256m")
                .with(Fields.JVM_OPTIONS, List.of("-XX:+UseSerialGC")),
            List.of(new Node("127.0.0.1", Optional.of(4001), Optional.of(5001)), Node.ANY)),
        file);
    assertEquals(List.of(), warnings);
  }

  @Test
  void the_set_up_for_clients_is_read_and_written_again() throws ConfigException {
    ClusterFile file =
        yaml(
            "nodes: 1",
            "shared_port: 4566",
            "host_names: [sqs.example.com]",
            "sqs_credentials: |",
            "  key:se:cret",
            "topics:",
            "  orders: {leaseMillis: '500', ordered: true, deadLetterTopic: 1.10}",
            "  1.10:");

    assertEquals(
        Description.DEFAULT
            .with(Fields.SHARED_PORT, 4566)
            .with(Fields.HOST_NAMES, List.of("sqs.example.com"))
            .with(Fields.SQS_CREDENTIALS, "key:se:cret")
            .with(
                Fields.TOPICS,
                Map.of(
                    "orders",
                    Map.of("leaseMillis", 500L, "ordered", true, "deadLetterTopic", "1.10"),
                    "1.10",
                    Map.of())),
        file.description());
    assertEquals(file, yaml(file.toYaml()));
  }

  @Test
  void a_wrong_set_up_for_clients_is_refused_without_showing_a_secret() {
    assertEquals(
        "line 2, field sqs_credentials: expected ACCESS_KEY:SECRET_KEY",
        error("nodes: 1", "sqs_credentials: only-the-secret"));
    assertTrue(error("nodes: 1", "host_names: ['sqs:4566']").contains("without scheme and port"));
    assertTrue(error("nodes: [{port: 4566}]", "shared_port: 4566").contains("the same port"));
    assertTrue(error("nodes: 1", "topics: ['..']").contains("must not be empty, . or .."));
  }

  @Test
  void the_rrmq_form_is_accepted() throws ConfigException {
    ClusterFile file =
        new ClusterFileReader(warnings::add)
            .parse("{\"addresses\":[{\"ip\":\"http://127.0.0.1\",\"port\":4001}]}", true);

    assertEquals(
        List.of(new Node("127.0.0.1", Optional.of(4001), Optional.of(14_001))), file.nodes());
  }

  @Test
  void a_node_can_override_settings() throws ConfigException {
    Node node =
        yaml(
                "nodes:",
                "  - timing: {electionMinMillis: 2000, electionMaxMillis: 3000}",
                "    heap: 1g",
                "    jvm_options: [-Xint]",
                "    data: /fast/n1")
            .nodes()
            .getFirst();

    assertEquals(
        new NodeOverrides(
            Optional.of(new NodeTiming(10, 50, 2_000, 3_000)),
            Optional.of("1g"),
            List.of("-Xint"),
            Optional.of("/fast/n1")),
        node.overrides());
  }

  @Test
  void a_node_can_start_with_a_term_and_a_log() throws Exception {
    InitialState state =
        yaml(
                "nodes:",
                "  - term: 4",
                "    log:",
                "      - 1",
                "      - {term: 1, create: t}",
                "      - {term: 3, put: t, message: hello}",
                "  - log: [1, 1, 2]")
            .nodes()
            .getFirst()
            .initial()
            .orElseThrow();

    assertEquals(4, state.term());
    assertEquals(
        List.of(
            InitialState.Entry.ofTerm(1),
            new InitialState.Entry(1, Optional.of("t"), Optional.empty()),
            new InitialState.Entry(3, Optional.of("t"), Optional.of("hello"))),
        state.log());
    assertEquals(state, InitialState.parse(state.write()));
  }

  @Test
  void an_impossible_log_is_rejected() {
    assertEquals(
        "line 2, field nodes[0].log: terms must not decrease; got 1 after 2",
        error("nodes:", "  - log: [1, 2, 1]"));
    assertEquals(
        "line 3, field nodes[0].log: term must be at least that of the last entry, 2; got 1",
        error("nodes:", "  - term: 1", "    log: [1, 2]"));
    assertEquals(
        "line 2, field nodes[0].log[0]: expected a term, or term with create, or term with put and"
            + " message; got an object",
        error("nodes:", "  - log: [{term: 1, put: t}]"));
    assertEquals(
        "line 1: command and log exclude each other: only mqnode can start with a log",
        error("command: x", "nodes:", "  - log: [1]"));
  }

  @Test
  void a_command_is_a_list_or_a_string() throws ConfigException {
    OtherProgram listed =
        yaml("nodes: 3", "command: [python3, node.py, \"{config}\"]").program().orElseThrow();
    OtherProgram line =
        yaml("nodes: 3", "command: node {index} {port}", "ip_prefix: http://", "peers_dial: both")
            .program()
            .orElseThrow();

    assertEquals(
        Description.DEFAULT.with(Fields.COMMAND, List.of("python3", "node.py", "{config}")),
        listed.description());
    assertEquals("", listed.ipPrefix());
    assertEquals(PeerPort.INTERNAL_PORT, listed.peersDial());
    assertEquals(
        Description.DEFAULT
            .with(Fields.COMMAND, List.of("node", "{index}", "{port}"))
            .with(Fields.IP_PREFIX, "http://")
            .with(Fields.PEERS_DIAL, PeerPort.BOTH),
        line.description());
    assertEquals(
        List.of("node", "2", "4001"),
        line.command(new NodeId(3), Map.of("index", "2", "port", "4001")));
  }

  @Test
  void a_program_has_variables_a_folder_and_maybe_a_disk() throws ConfigException {
    OtherProgram program =
        yaml("nodes: 1", "command: node", "env: {A: b, N: 1}", "cwd: build", "keeps_data: true")
            .program()
            .orElseThrow();

    assertEquals(Map.of("A", "b", "N", "1"), program.env());
    assertEquals(Optional.of("build"), program.cwd());
    assertTrue(program.keepsData());
  }

  @Test
  void files_in_a_command_are_relative_to_the_cluster_file(@TempDir Path folder) throws Exception {
    Files.writeString(folder.resolve("node.py"), "");
    Files.writeString(folder.resolve("python3"), "");
    Path file = folder.resolve("c.yaml");
    Files.writeString(file, "nodes: 1\ncommand: python3 node.py other.py\n");

    ClusterFile read = new ClusterFileReader(warnings::add).read(file);

    assertEquals(
        List.of("python3", folder.resolve("node.py").toString(), "other.py"),
        read.program().orElseThrow().command());
  }

  @Test
  void an_invalid_command_is_rejected() {
    assertEquals(
        "line 2, field peers_dial: requires the field command",
        error("nodes: 3", "peers_dial: port"));
    assertEquals(
        "line 3, field peers_dial: expected port, internal_port or both; got \"any\"",
        error("nodes: 3", "command: x", "peers_dial: any"));
    assertEquals(
        "line 2, field command: expected a program and its arguments; got a list",
        error("nodes: 3", "command: []"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nodes: 1/tsl: true                   | tsl: unknown field; did you mean tls?
          nodes: 1/usres: true                 | usres: unknown field; did you mean users?
          nodes: 1/cluster_id: x               | cluster_id: unknown field; remove it
          nodes: 1/timing: {tickMilis: 5}      | timing.tickMilis: unknown field; did you mean tickMillis?
          nodes:/- {prot: 4001}                | nodes[0].prot: unknown field; did you mean port?
          nodes: 1/users: true/command: x      | users: applies to mqnode only
          nodes: 1/heap: 1g/command: x         | heap: applies to mqnode only
          nodes:/- {heap: 1g}/command: x       | nodes[0].heap: applies to mqnode only
          nodes:/- {ip: 10.0.0.5}/sandbox: true | nodes[0].ip: a sandbox gives the node 10.77.0.1
          nodes: 1/leader: x/command: x        | leader: requires the field ready
          nodes: 1/setup: x/command: x         | setup: requires the field client or ready
          nodes: 1/version: 2/command: x/ready: 80 | version: expected a command
          nodes: 1/members: {ad: x}/command: x/ready: 80 | members.ad: unknown field; did you mean add?
          """)
  void a_field_without_an_effect_is_refused(String lines, String error) {
    String message = error(lines.split("/"));
    assertTrue(message.startsWith("line 2, field " + error), message);
  }

  @Test
  void a_saved_cluster_opens_with_fields_that_never_had_an_effect() throws ConfigException {
    String saved = "{command: [x], tuning: startup, setup: [y], port: 0, colour: red}";

    assertEquals(
        yaml("nodes: 1", "command: x").description(),
        Description.readSaved(ConfigValue.parse(saved, false, "")));
  }

  @Test
  void errors_name_line_and_field() {
    assertEquals(
        "line 4, field nodes[1].port: expected a whole number from 1 to 65535; got \"70000\"",
        error("name: x", "nodes:", "  - port: 4001", "  - port: 70000"));
    assertEquals(
        "line 3, field timing.electionMinMillis: expected a whole number from 110 to 600000;"
            + " got \"60\"",
        error("nodes: 3", "timing:", "  electionMinMillis: 60"));
    assertEquals(
        "line 1, field nodes: expected a whole number from 1 to 31; got \"0\"", error("nodes: 0"));
    assertEquals(
        "line 2, field heap: expected a size such as 512m or 2g; got \"much\"",
        error("nodes: 3", "heap: much"));
  }

  @Test
  void duplicate_ports_are_rejected() {
    assertEquals(
        "line 3, field nodes[1].port: another node uses the same port; got \"4001\"",
        error("nodes:", "  - port: 4001", "  - port: 4001"));
  }

  @Test
  void syntax_errors_name_the_line() {
    String error = error("nodes: 3", "  heap: [");

    assertEquals("line 2: invalid YAML", error.substring(0, 20));
  }

  @Test
  void nodes_or_addresses_are_required() {
    assertEquals("line 1: specify either nodes or addresses", error("name: x"));
  }

  @Test
  void a_missing_file_is_named() {
    ConfigException missing =
        assertThrows(
            ConfigException.class,
            () -> new ClusterFileReader(warnings::add).read(Path.of("/no/such.yaml")));

    assertEquals("cluster file /no/such.yaml does not exist", missing.getMessage());
  }
}
