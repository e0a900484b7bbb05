package io.mq.ctl.cluster.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.config.ServersFile;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.NodeConfigReader;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerFilesTest {

  private static final String THREE = "nodes: [{ip: a}, {ip: b}, {ip: c}]";

  @TempDir private Path home;

  @Test
  void each_server_gets_its_own_key_and_neither_the_key_of_the_ca_nor_files_that_others_can_read()
      throws Exception {
    write(THREE);

    try (Stream<Path> files = Files.list(home.resolve("out/n2"))) {
      assertEquals(
          List.of("ca.pem", "config.json", "mqnode.env", "node.key", "node.pem", "users.yaml"),
          files.map(file -> file.getFileName().toString()).sorted().toList());
    }
    assertNotEquals(read("n1/node.key"), read("n2/node.key"));
    assertFalse(read("n2/ca.pem").contains("PRIVATE KEY"));
    assertEquals(
        new NodeAddress(new NodeId(2), "b", 4001, 5001),
        new NodeConfigReader(Assertions::fail).parse(read("n2/config.json"), 1).selfAddress());
    assertEquals(
        "rwx------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(home.resolve("out"))));
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(
            Files.getPosixFilePermissions(home.resolve("out/n2/mqnode.env"))));
  }

  @Test
  void writing_again_keeps_secrets_and_ca_renews_certificates_and_lets_new_nodes_join()
      throws Exception {
    write(THREE);
    List<String> kept = List.of(read("n1/mqnode.env"), read("n1/ca.pem"), read("admin-token"));
    String certificate = read("n1/node.pem");

    write("nodes: [{ip: a}, {ip: b}, {ip: c}, {ip: d}]");

    assertEquals(kept, List.of(read("n1/mqnode.env"), read("n1/ca.pem"), read("admin-token")));
    assertNotEquals(certificate, read("n1/node.pem"));
    assertFalse(read("n3/mqnode.env").contains("--join"));
    assertTrue(read("n4/mqnode.env").contains("config.json 3 --join"));
  }

  @Test
  void a_node_is_not_renamed_by_taking_another_out_of_the_list() throws Exception {
    write(THREE);

    String error =
        assertThrows(ClusterException.class, () -> write("nodes: [{ip: a}, {ip: c}]")).getMessage();
    write("nodes: [{ip: a}, {ip: c, node: n3}]");

    assertTrue(error.startsWith("the node at c was n3, and would become n2"), error);
    assertTrue(read("n3/mqnode.env").contains("MQ_DATA=\"/var/lib/mqnode/n3\""));
  }

  @Test
  void tls_and_users_can_be_turned_off() throws Exception {
    write("tls: false\nusers: false\n" + THREE);

    assertTrue(read("n1/mqnode.env").startsWith("MQ_ARGUMENTS=\"config.json 0\"\n"));
  }

  @Test
  void a_folder_with_other_files_is_left_alone() throws Exception {
    Files.writeString(Files.createDirectory(home.resolve("out")).resolve("admin-token"), "mine");

    assertThrows(ClusterException.class, () -> write(THREE));

    assertEquals("mine", read("admin-token"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nodes: 3 | expected a list with the ip of each server",
        "nodes: [{port: 1}] | ip must be the name or address",
        "nodes: [{ip: 0.0.0.0}] | ip must be the name or address",
        "nodes: [{ip: a}, {ip: a}] | a:4001 is used twice",
        "nodes: [{ip: a}, {ip: b, node: n1}] | n1 is used twice",
        "nodes: [{ip: a, node: x}] | expected a node name",
        "nodes: [{ip: a, data: here}] | expected an absolute path",
        "{nodes: [{ip: a}], command: x} | apply to clusters on this machine only",
        "{nodes: [{ip: a}], users: missing.yaml} | missing.yaml"
      })
  void a_file_that_does_not_describe_servers_is_refused_before_anything_is_written(
      String text, String reason) {
    String error = assertThrows(ConfigException.class, () -> write(text)).getMessage();

    assertTrue(error.contains(reason), error);
    assertFalse(Files.exists(home.resolve("out")));
  }

  private void write(String text) throws IOException, ConfigException {
    Path file = Files.writeString(home.resolve("prod.yaml"), text);
    new ServerFiles(home.resolve("out"), ServersFile.read(file, Assertions::fail)).write();
  }

  private String read(String name) throws IOException {
    return Files.readString(home.resolve("out").resolve(name));
  }
}
