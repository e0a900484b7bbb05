package io.mq.ctl.cluster.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.config.ServersFile;
import io.mq.ctl.cluster.state.ServerFiles.Rotation;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.NodeAddress;
import io.mq.shared.config.NodeConfigReader;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerFilesTest {

  private static final String THREE = "nodes: [{ip: a}, {ip: b}, {ip: c}]";

  @TempDir private Path home;
  private final List<String> notes = new ArrayList<>();

  @Test
  void each_server_gets_its_own_key_and_neither_the_key_of_the_ca_nor_files_that_others_can_read()
      throws Exception {
    write(THREE);

    try (Stream<Path> files = Files.list(home.resolve("out/n2"))) {
      assertEquals(
          List.of(
              "ca.pem",
              "config.json",
              "mqnode.env",
              "node.key",
              "node.pem",
              "server",
              "users.yaml"),
          files.map(file -> file.getFileName().toString()).sorted().toList());
    }
    assertNotEquals(read("n1/node.key"), read("n2/node.key"));
    assertFalse(read("n2/ca.pem").contains("PRIVATE KEY"));
    assertEquals(
        new NodeAddress(new NodeId(2), "b", 4001, 5001),
        NodeConfigReader.parse(read("n2/config.json"), 1).selfAddress());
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

    write("nodes: [{ip: a}, {ip: c}]");

    assertEquals("c\n", read("n3/server"));
    assertTrue(read("n3/mqnode.env").contains("MQ_DATA=\"/var/lib/mqnode/n3\""));
    assertTrue(read("n3/mqnode.env").contains("config.json 1"));
  }

  @Test
  void a_server_that_comes_after_another_has_left_gets_a_new_name_and_keeps_it() throws Exception {
    write(THREE);
    write("nodes: [{ip: a}, {ip: b}]");

    write("nodes: [{ip: a}, {ip: b}, {ip: d}]");
    assertEquals("d\n", read("n4/server"));
    assertTrue(read("n4/mqnode.env").contains("--join"));
    assertTrue(notes.getFirst().startsWith("The new server at d is n4"), notes.toString());

    write("nodes: [{ip: a}, {ip: b}, {ip: moved}]");
    assertEquals("moved\n", read("n4/server"));
    assertEquals(1, notes.size());
  }

  @Test
  void the_retired_folders_of_an_earlier_release_tell_which_names_are_used_up() throws Exception {
    write("nodes: [{ip: a}]");
    Files.createDirectories(home.resolve("out/retired/n2"));

    write("nodes: [{ip: a}, {ip: b}]");

    assertEquals("b\n", read("n3/server"));
  }

  @Test
  void files_that_needed_no_order_count_as_founded_also_after_they_are_rewritten()
      throws Exception {
    write(THREE);
    ServerFolder.read(home.resolve("out")).requireUnfounded();
    Files.writeString(
        home.resolve("out/n1/mqnode.env"), read("n1/mqnode.env").replace("MQ_WAIT_FOR_INIT", "X"));
    assertThrows(ClusterException.class, ServerFolder.read(home.resolve("out"))::requireUnfounded);

    write(THREE);

    assertThrows(ClusterException.class, ServerFolder.read(home.resolve("out"))::requireUnfounded);
  }

  @Test
  void the_record_of_the_founding_keeps_the_first_id_that_it_learns() throws Exception {
    write(THREE);
    ServerFolder folder = ServerFolder.read(home.resolve("out"));

    folder.recordFounding(Optional.empty());
    folder.recordFounding(Optional.of("f1"));
    folder.recordFounding(Optional.of("f2"));

    assertEquals(Optional.of("f1"), folder.recordedId());
  }

  @Test
  void the_folder_of_a_replaced_node_is_moved_away_with_all_that_is_in_it() throws Exception {
    String replaced = "nodes: [{ip: a}, {ip: b, node: n4}, {ip: c}]";
    write(THREE);
    Files.writeString(home.resolve("out/n2/notes"), "mine");
    Files.createDirectories(home.resolve("out/retired/n2"));
    Files.createDirectory(home.resolve("out/n7"));
    write(replaced);

    assertEquals(Map.of("n2", home.resolve("out/retired/n2.2")), files(replaced).retireOthers());
    assertFalse(Files.exists(home.resolve("out/n2")));
    assertEquals("mine", read("retired/n2.2/notes"));
    assertEquals("b\n", read("n4/server"));
  }

  @Test
  void writing_again_renews_the_certificate_of_mqctl() throws Exception {
    write("tls: mutual\n" + THREE);
    String first = read("tls/clients/mqctl.pem");

    write("tls: mutual\n" + THREE);

    assertNotEquals(first, read("tls/clients/mqctl.pem"));
  }

  @Test
  void a_rotation_survives_repeated_commands_and_sessions_keep_the_first_secret() throws Exception {
    assertThrows(ClusterException.class, () -> rotate(Rotation.START));
    write(THREE);
    String first = variable("MQ_CLUSTER_SECRET");
    assertThrows(ClusterException.class, () -> rotate(Rotation.FINISH));

    for (int round = 0; round < 2; round++) {
      String token = read("admin-token");
      rotate(Rotation.START);
      List<String> next =
          List.of(variable("MQ_NEXT_CLUSTER_SECRET"), variable("MQ_NEXT_ADMIN_TOKEN"));
      rotate(Rotation.START);
      write(THREE);
      assertEquals(token, read("admin-token"));
      rotate(Rotation.FINISH);

      assertEquals(next, List.of(variable("MQ_CLUSTER_SECRET"), variable("MQ_ADMIN_TOKEN")));
      assertEquals(next.getLast() + "\n", read("admin-token"));
      assertEquals("", variable("MQ_NEXT_CLUSTER_SECRET"));
      assertEquals(first, variable("MQ_SESSION_KEY"));
    }
  }

  @Test
  void the_first_nodes_restore_a_backup_into_new_directories_also_after_a_change()
      throws Exception {
    Optional<Path> backup = Optional.of(Files.writeString(home.resolve("backup"), "queues"));
    files(THREE).write(Optional.empty(), backup);
    String data = variable("MQ_DATA");

    write("nodes: [{ip: a}, {ip: b}, {ip: c}, {ip: d}]");

    assertEquals("queues", read("n3/restore.backup"));
    assertTrue(read("n3/mqnode.env").contains("--restore restore.backup"));
    assertFalse(read("n4/mqnode.env").contains("--restore"));
    assertFalse(read("n4/mqnode.env").contains("MQ_OPEN"));
    assertTrue(data.startsWith("/var/lib/mqnode/n1-mq-"), data);
    assertEquals(data, variable("MQ_DATA"));
    assertThrows(ClusterException.class, () -> files(THREE).write(Optional.empty(), backup));
  }

  @Test
  void tls_and_users_can_be_turned_off() throws Exception {
    write("tls: false\nusers: false\n" + THREE);

    assertTrue(read("n1/mqnode.env").startsWith("MQ_ARGUMENTS=\"config.json 0\"\n"));
    assertTrue(read("n1/mqnode.env").contains("MQ_OPEN=\"true\"\n"));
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
    files(text).write(Optional.empty(), Optional.empty());
  }

  private void rotate(Rotation step) throws IOException, ConfigException {
    files(THREE).write(Optional.of(step), Optional.empty());
  }

  private ServerFiles files(String text) throws IOException, ConfigException {
    Path file = Files.writeString(home.resolve("prod.yaml"), text);
    Path out = home.resolve("out");
    return new ServerFiles(out, ServersFile.read(file, new ServerNames(out, notes::add)));
  }

  private String variable(String name) throws IOException {
    return read("n1/mqnode.env")
        .lines()
        .filter(line -> line.startsWith(name + "="))
        .map(line -> line.split("\"", -1)[1])
        .findFirst()
        .orElse("");
  }

  private String read(String name) throws IOException {
    return Files.readString(home.resolve("out").resolve(name));
  }
}
