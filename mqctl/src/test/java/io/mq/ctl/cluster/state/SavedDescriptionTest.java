package io.mq.ctl.cluster.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.mq.ctl.cluster.NewCluster;
import io.mq.ctl.cluster.StateHome;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Fields;
import io.mq.shared.config.ConfigException;
import io.mq.shared.json.Json;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The description survives the saved state and the export, also if a release saved it. */
class SavedDescriptionTest {

  private static final String MQNODE =
      """
      nodes: 1
      timing: {heartbeatMillis: 20}
      snapshots: {everyEntries: 1000}
      heap: 256m
      jvm_options: [-Xint]
      shared_port: 4566
      host_names: [queue.example]
      sqs_credentials: key:hidden
      users: /etc/users.yaml
      """;

  /** How release 0.3 saves that file. */
  private static final String SAVED_MQNODE =
      """
      {"version": 2, "name": "demo", "clusterId": "c", "secret": "s", "adminToken": "t",
       "timing": {"tickMillis": 10, "heartbeatMillis": 20, "electionMinMillis": 300, "electionMaxMillis": 600},
       "snapshots": {"everyBytes": 33554432, "everyEntries": 1000},
       "heap": "256m", "jvmOptions": ["-Xint"], "sharedPort": 4566,
       "setup": {"hasFixedPort": true, "hostNames": ["queue.example"], "environment": {"MQ_HEAP": "1g"},
                 "sqsCredentials": "key:hidden", "users": "/etc/users.yaml"},
       "lastNumber": 1,
       "nodes": [{"node": "n1", "ip": "127.0.0.1", "port": 1, "internalPort": 2, "joins": false, "hasData": true}]}
      """;

  private static final String SYSTEM =
      """
      nodes: 1
      command: server {port}
      peers_dial: both
      ip_prefix: "http://"
      env: {A: b}
      cwd: /work
      keeps_data: true
      files: {a.conf: "port {port}"}
      needs: {server: install it}
      disk_faults: strict
      clock_faults: true
      fail_on_log: ['^panic: \\d{2}']
      damage: "**.wal"
      client: client.py
      peer: "{ip}:{peer_port}"
      one_by_one: true
      no_network_faults: it gossips
      setup: init
      user: daemon
      leader_only: true
      workload: register
      version: server --version
      converge: 30s
      """;

  @TempDir Path temporary;

  private static ClusterFile read(String yaml) throws ConfigException {
    return new ClusterFileReader(
            warning -> {
              throw new AssertionError(warning);
            })
        .parse(yaml, false);
  }

  private ClusterState savedAndLoaded(ClusterFile file) throws Exception {
    StateHome home = StateHome.from(Map.of("XDG_STATE_HOME", temporary.toString()));
    return ClusterStateJson.parse(
        ClusterStateJson.write(new NewCluster(home).create("demo", file)));
  }

  @ParameterizedTest
  @ValueSource(strings = {MQNODE, SYSTEM})
  void the_state_embeds_the_description_and_the_export_prints_it_without_secrets(String yaml)
      throws Exception {
    ClusterFile file = read(yaml);

    ClusterState state = savedAndLoaded(file);

    assertEquals(file.description(), state.description());
    assertEquals(file.program(), state.program().map(ProgramState::program));
    assertEquals(
        file.description().with(Fields.NAME, "demo").without(Fields.SQS_CREDENTIALS::equals),
        read(ClusterExport.yaml(state, Map.of())).description());
    assertFalse(state.description().toString().contains("hidden"));
  }

  /** The code that saves states does not name this field, just as it would not name a new one. */
  @ParameterizedTest
  @ValueSource(strings = {MQNODE, SYSTEM})
  void a_field_is_saved_by_its_definition_alone(String yaml) throws Exception {
    assertEquals(
        "/disk", savedAndLoaded(read(yaml + "data: /disk")).description().get(Fields.DATA));
  }

  @Test
  void the_settings_that_a_release_saved_are_read_and_stay_where_it_looks_for_them()
      throws Exception {
    ClusterState state = ClusterStateJson.parse(SAVED_MQNODE);

    assertEquals(read(MQNODE).description(), state.description());
    assertEquals(Json.parse(SAVED_MQNODE), Json.parse(ClusterStateJson.write(state)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7", "0.8.0", "0.9.0", "0.10.0", "0.11.0"
      })
  void the_state_of_each_release_opens_and_keeps_all_its_fields(String release) throws Exception {
    String saved;
    try (FileSystem zip =
        FileSystems.newFileSystem(
            Path.of(
                System.getProperty("mq.home", ".."),
                "mqctl/src/test/releases",
                release + ".zip"))) {
      saved = Files.readString(zip.getPath("cluster/cluster.json"));
    }

    ClusterState state = ClusterStateJson.parse(saved);

    assertEquals(Description.DEFAULT, state.description());
    assertEquals(
        List.of(24_001, 24_002, 24_003), state.nodes().stream().map(NodeRecord::port).toList());
    Map<String, Object> again = Json.parse(ClusterStateJson.write(state)).fields();
    Map<String, Object> expected = new HashMap<>(Json.parse(saved).fields());
    expected.put("version", 2L);
    expected.forEach((name, value) -> assertEquals(value, again.get(name), name));
  }
}
