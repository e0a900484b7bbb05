package io.mq.ctl.cluster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.os.sandbox.net.Addresses;
import io.mq.shared.config.ConfigException;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SandboxFieldsTest {

  private static final String SYSTEM = "nodes: 2\ncommand: server\nready: 80\n";
  private static final String MQNODE = "nodes: 3\nsandbox: true\n";
  private static final String SANDBOX = SYSTEM + "sandbox: true\n";

  private final List<String> warnings = new ArrayList<>();

  private ClusterFile parse(String text) throws ConfigException {
    return new ClusterFileReader(warnings::add).parse(text, false);
  }

  private void assertRefused(String text, String reason) {
    String message = assertThrows(ConfigException.class, () -> parse(text)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @Test
  void all_fields_survive_an_export() throws ConfigException {
    ClusterFile file =
        parse(
            SANDBOX
                + """
                port: 80
                data_path: /var/lib/x
                publish: [80, "n1:81", "8080:n2:80", "9000:{port}"]
                per_node: {n2: {names: [db, db.example]}, n1: {command: [other, "{ip}"]}}
                """);

    assertEquals(file, parse(file.toYaml()));
    assertEquals(List.of(), warnings);
    assertEquals(
        "[80, n1:81, n2:80, {port}]",
        file.temporary().description().get(Fields.PUBLISH).toString());
  }

  @Test
  void a_file_below_the_data_path_lies_in_the_data_folder() throws ConfigException {
    OtherProgram program =
        parse(SANDBOX + "data_path: /d\nfiles: {a: '1', /d/e/b: '2', /dd/c: '3'}")
            .program()
            .orElseThrow();

    assertEquals(Map.of("a", "1", "e/b", "2"), program.filesInData());
    assertEquals(Map.of("/dd/c", "3"), program.filesOutsideData());
  }

  @Test
  void mistakes_are_refused_with_the_reason() {
    for (String path : List.of("data", "/", "/proc/x", "/a/../etc")) {
      assertRefused(SANDBOX + "data_path: " + path, "expected an absolute path");
    }
    assertRefused(SANDBOX + "publish: [70000]", "expected a TCP port");
    assertRefused(SANDBOX + "publish: ['n3:80']", "names n3, but the last node is n2");
    assertRefused(SANDBOX + "per_node: {db: {}}", "expected a node such as n1");
    assertRefused(SANDBOX + "per_node: {n1: {names: ['a b']}}", "expected a host name");
  }

  @Test
  void without_a_command_mqnode_runs_in_the_sandbox() throws ConfigException {
    ClusterFile file = parse(MQNODE + "disk_faults: strict\nclock_faults: true\ntls: false");
    OtherProgram program = file.program().orElseThrow();

    assertTrue(program.isMqnode() && program.keepsData() && program.hasOwnClocks());
    assertTrue(program.disks().isStrict());
    assertEquals(file, parse(file.toYaml()));
    assertEquals(List.of(), warnings);
  }

  @Test
  void what_mqnode_cannot_do_in_a_sandbox_is_refused() {
    for (String field : List.of("tls: true", "users: true", "shared_port: 9000")) {
      assertRefused(MQNODE + field, "does not work in a sandbox");
    }
    assertRefused("sandbox: true\nnodes: [{term: 1, log: [1]}]", "log does not work in a sandbox");
    assertRefused(MQNODE + "ready: 80", "requires the field command");
  }

  @Test
  void only_nodes_in_a_sandbox_may_have_the_same_port() throws ConfigException {
    String nodes = "nodes: [{port: 80}, {port: 80}]\ncommand: x\nready: 80\n";
    assertEquals(2, parse(nodes + "sandbox: true").nodes().size());
    assertRefused(nodes, "another node uses the same port");
  }

  @Test
  void without_a_sandbox_its_fields_are_refused() {
    assertRefused(SYSTEM + "sandbox: false\nport: 80", "requires sandbox: true");
  }

  @Test
  void a_file_may_state_the_address_that_a_node_gets() throws ConfigException {
    String ip = Addresses.of(new NodeId(2));

    assertEquals(ip, parse("sandbox: true\nnodes: [{}, {ip: " + ip + "}]").nodes().getLast().ip());
  }
}
