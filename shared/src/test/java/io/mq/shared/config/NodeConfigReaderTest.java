package io.mq.shared.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.id.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NodeConfigReaderTest {

  private static final String THREE =
      """
      {"addresses":[
        {"ip":"http://127.0.0.1/","port":8000,"internal_port":9000},
        {"ip":"127.0.0.1","port":8001,"internal_port":null},
        {"ip":"localhost","port":8002}]}
      """;

  @Test
  void the_rrmq_form_is_complete_with_defaults() throws Exception {
    NodeConfig config = NodeConfigReader.parse(THREE, 1);

    assertEquals(
        List.of(
            new NodeAddress(new NodeId(1), "127.0.0.1", 8000, 9000),
            new NodeAddress(new NodeId(2), "127.0.0.1", 8001, 18001),
            new NodeAddress(new NodeId(3), "localhost", 8002, 18002)),
        config.addresses());
    assertEquals(new NodeId(2), config.self());
    assertEquals("http://127.0.0.1:8001", config.selfAddress().clientUrl());
    assertEquals("http://127.0.0.1:18001", config.selfAddress().peerUrl());
    assertEquals(NodeTiming.DEFAULT, config.timing());
    assertEquals(NodeLimits.DEFAULT, config.limits());
    assertEquals(NodeSnapshots.DEFAULT, config.snapshots());
  }

  @Test
  void a_node_listens_at_its_own_address_unless_another_is_named() throws Exception {
    NodeConfig config = NodeConfigReader.parse("{\"listen\":\"0.0.0.0\"," + THREE.substring(1), 2);

    assertEquals("0.0.0.0", config.listenIp());
    assertEquals("http://localhost:8002", config.selfAddress().clientUrl());
    assertEquals("localhost", NodeConfigReader.parse(THREE, 2).listenIp());
  }

  @Test
  void optional_settings_are_read() throws Exception {
    NodeConfig config =
        NodeConfigReader.parse(
            """
            {"addresses":[{"ip":"127.0.0.1","port":1,"internal_port":2}],
             "cluster_id":"blue","host_names":["queue.example"],"fail_fast":true,
             "timing":{"tickMillis":5,"heartbeatMillis":20,
                       "electionMinMillis":100,"electionMaxMillis":200},
             "limits":{"maxBodyBytes":10,"maxInFlightRequests":3,"requestTimeoutMillis":77},
             "snapshots":{"everyBytes":65536,"everyEntries":100,"segmentBytes":4096}}
            """,
            0);

    assertEquals("blue", config.clusterId());
    assertEquals(List.of(false, true), List.of(config.forwards(), config.failsFast()));
    assertEquals(new NodeTiming(5, 20, 100, 200), config.timing());
    assertEquals(new NodeLimits(10, 3, 77), config.limits());
    assertEquals(new NodeSnapshots(65_536, 100, 4_096), config.snapshots());
  }

  @Test
  void the_default_cluster_id_depends_on_the_addresses() throws Exception {
    String id = NodeConfigReader.parse(THREE, 0).clusterId();

    assertEquals(id, NodeConfigReader.parse(THREE, 2).clusterId());
    assertNotEquals(id, NodeConfigReader.parse(THREE.replace("8002", "8003"), 2).clusterId());
  }

  @Test
  void a_part_without_an_effect_is_refused() {
    Map.of(
            "{\"fail_fats\":true," + THREE.substring(1),
            "line 1, field fail_fats: unknown field; did you mean fail_fast?",
            "{\"limits\":{\"maxBodyByte\":1}," + THREE.substring(1),
            "line 1, field limits.maxBodyByte: unknown field; did you mean maxBodyBytes?",
            THREE.replace("8002", "8002,\"zone\":1"),
            "line 4, field addresses[2].zone: unknown field; remove it, or write one of node, ip,"
                + " port, internal_port",
            THREE + "{\"forward\":true}",
            "line 5: the file has a second document; move its content into the first")
        .forEach((text, error) ->
            assertEquals(
                error,
                assertThrows(ConfigException.class, () -> NodeConfigReader.parse(text, 0))
                    .getMessage()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "[]" + " | line 1: expected an object; got a list",
        "{}" + " | line 1: addresses is required",
        "{\"addresses\":[]}"
            + " | line 1, field addresses: expected at least one address; got a list",
        "{\"addresses\":\"x\"}" + " | line 1, field addresses: expected a list; got \"x\"",
        "{\"addresses\":[7]}" + " | line 1, field addresses[0]: expected an object; got \"7\"",
        "{\"addresses\":[{\"port\":1}]}" + " | line 1, field addresses[0]: ip is required",
        "{\"addresses\":[{\"ip\":\"h\"}]}" + " | line 1, field addresses[0]: port is required",
        "{\"addresses\":[{\"ip\":5,\"port\":1}]}"
            + " | line 1, field addresses[0].ip: expected a string; got \"5\"",
        "{\"addresses\":[{\"ip\":\"\",\"port\":1}]}"
            + " | line 1, field addresses[0].ip: expected a host name or address; got \"\"",
        "{\"addresses\":[{\"ip\":\"h\",\"port\":0}]} | line 1, field addresses[0].port: expected a"
            + " whole number from 1 to 65535; got \"0\"",
        "{\"addresses\":[{\"ip\":\"h\",\"port\":\"8o\"}]} | line 1, field addresses[0].port:"
            + " expected a whole number from 1 to 65535; got \"8o\"",
        "{\"addresses\":[{\"ip\":\"h\",\"port\":60000}]} | line 1, field addresses[0]:"
            + " internal_port is required, because port + 10000 exceeds 65535",
        "{\"addresses\":[{\"ip\":\"h\",\"port\":1},{\"ip\":\"h\",\"port\":1,\"internal_port\":5}]}"
            + " | line 1, field addresses[1]: h:1 is used twice",
        "{\"addresses\":[{\"ip\":\"h\",\"port\":1}],\"timing\":{\"tickMillis\":2.5}} | line 1,"
            + " field timing.tickMillis: expected a whole number from 1 to 1000; got \"2.5\"",
        "{\"addresses\":[{\"ip\":\"h\",\"port\":1}],\"timing\":{\"electionMinMillis\":100}} | line"
            + " 1, field timing.electionMinMillis: expected a whole number from 110 to 600000; got"
            + " \"100\"",
        "{\"addresses\":[{\"ip\":\"h\",\"port\":1}],\"timing\":{\"heartbeatMillis\":200}} | line 1,"
            + " field timing: set electionMinMillis to a value from 410 to 600000; its default 300"
            + " conflicts with the other settings",
        "{\"addresses\":[{\"ip\":\"h\",\"port\":1}],\"cluster_id\":\" \"}"
            + " | line 1, field cluster_id: expected a name; got \" \"",
      })
  void errors_name_the_field(String text, String expected) {
    ConfigException e = assertThrows(ConfigException.class, () -> NodeConfigReader.parse(text, 0));

    assertEquals(expected, e.getMessage());
  }

  @Test
  void syntax_errors_name_the_line() {
    ConfigException e =
        assertThrows(
            ConfigException.class, () -> NodeConfigReader.parse("{\n\"addresses\":[\n,]}", 0));

    assertTrue(e.getMessage().startsWith("line 3: invalid JSON: "), e.getMessage());
  }

  @ParameterizedTest
  @CsvSource({"-1", "3"})
  void an_invalid_index_is_rejected_with_the_range(int index) {
    ConfigException e =
        assertThrows(ConfigException.class, () -> NodeConfigReader.parse(THREE, index));

    assertEquals("INDEX must be from 0 to 2; got " + index, e.getMessage());
  }

  @Test
  void a_missing_file_is_named(@TempDir Path folder) {
    Path missing = folder.resolve("none.json");

    ConfigException e =
        assertThrows(ConfigException.class, () -> NodeConfigReader.read(missing, 0));

    assertEquals("config " + missing + " does not exist", e.getMessage());
  }
}
