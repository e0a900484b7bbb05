package io.mq.ctl.cluster.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cli.CommandTree;
import io.mq.ctl.cli.base.Context;
import io.mq.ctl.cli.output.Terminals;
import io.mq.ctl.cluster.ClusterUsers;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.shared.config.Right;
import io.mq.shared.config.User;
import io.mq.shared.config.UsersFile;
import io.mq.shared.id.NodeId;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stored users keep their rights in this release, and no file gains a right. */
final class OwnUsersTest {

  /** PyYAML writes the same layout. */
  private static final String STORED_BY_0_11 =
      """
      users:
      - name: shop
        secret: 5f0c1d9e8b7a6f5e4d3c2b1a0f9e8d7c6b5a4f3e2d1c0b9a
        produce:
        - orders
        - "literal:a,b"
        monitor:
        - '*'
      """;

  private static final List<String> PREFIXES = List.of("orders*", "a,b*");
  private static final List<String> EXACT = List.of("orders", "a,b");

  @TempDir private Path home;

  private static List<String> produces(Path file) throws Exception {
    return UsersFile.read(file).getFirst().topics().get(Right.PRODUCE);
  }

  private ClusterFolder clusterWithoutUsers() {
    ClusterFolder folder = new ClusterFolder(home.resolve("local"));
    NodeRecord node = new NodeRecord(new NodeId(1), "127.0.0.1", 1, 2, Optional.empty());
    folder.save(new ClusterState("local", "id", "secret", "token", 0, List.of(node)));
    return folder;
  }

  private ClusterFolder earlierCluster(String users) throws Exception {
    ClusterFolder folder = clusterWithoutUsers();
    ClusterState state = folder.read().orElseThrow();
    folder.save(state.with(state.setup().withUsers(ClusterFile.OWN_USERS)));
    Files.writeString(folder.path().resolve("users.yaml"), users);
    return folder;
  }

  private static Path fileOfNodes(ClusterFolder folder) {
    return folder.usersFile(folder.read().orElseThrow()).orElseThrow();
  }

  private void mqctl(String line) {
    StringWriter said = new StringWriter();
    try (Context context =
        new Context(
            Map.of("XDG_STATE_HOME", home.toString()),
            InputStream.nullInputStream(),
            new PrintWriter(said),
            new PrintWriter(said),
            Terminals.NONE)) {
      assertEquals(0, new CommandTree(context).run(List.of(line.split(" "))), said::toString);
    }
  }

  private void configure() throws Exception {
    Path file = Files.writeString(home.resolve("prod.yaml"), "{nodes: [{ip: a}], tls: false}");
    mqctl("cluster configure " + file + " " + home.resolve("prod"));
  }

  private Path usersOfEarlierServers() throws Exception {
    configure();
    Files.delete(home.resolve("prod/users.version"));
    return Files.writeString(home.resolve("prod/users.yaml"), STORED_BY_0_11);
  }

  @Test
  void the_users_of_an_earlier_cluster_are_converted_once() throws Exception {
    ClusterFolder folder = earlierCluster(STORED_BY_0_11);

    Path file = fileOfNodes(folder);

    User shop = UsersFile.read(file).getFirst();
    assertEquals(PREFIXES, produces(file));
    assertEquals(List.of("*"), shop.topics().get(Right.MONITOR));
    assertEquals(UsersFile.parse(file, STORED_BY_0_11).getFirst().secrets(), shop.secrets());
    Files.writeString(file, STORED_BY_0_11);
    assertEquals(EXACT, produces(fileOfNodes(folder)));
  }

  /** A new library for YAML must not keep such a file from being converted. */
  @Test
  void names_that_needed_quotes_are_converted_too() throws Exception {
    String stored =
        """
        users:
        - name: "123"
          secret: "123456789012345678901234e5"
          produce:
          - "no"
          - "0x1f"
          - 1:30
          - ü
          - "#a"
          - '@a'
        """;

    assertEquals(
        List.of("no*", "0x1f*", "1:30*", "ü*", "#a*", "@a*"),
        produces(fileOfNodes(earlierCluster(stored))));
  }

  @Test
  void names_that_were_exact_in_0_12_stay_exact() throws Exception {
    String stored = "# A right names one topic, unless it ends with *.\n" + STORED_BY_0_11;

    assertEquals(stored, Files.readString(fileOfNodes(earlierCluster(stored))));
  }

  @Test
  void a_script_may_replace_the_users_of_a_new_cluster() throws Exception {
    ClusterFolder folder = clusterWithoutUsers();
    ClusterUsers.add(folder, ClusterFile.OWN_USERS);

    Files.writeString(folder.path().resolve("users.yaml"), STORED_BY_0_11);

    assertEquals(EXACT, produces(fileOfNodes(folder)));
  }

  @Test
  void earlier_servers_get_the_rights_that_they_had() throws Exception {
    var _ = usersOfEarlierServers();

    configure();

    assertEquals(PREFIXES, produces(home.resolve("prod/n1/users.yaml")));
  }

  @Test
  void a_change_by_name_of_the_file_converts_it_first() throws Exception {
    Path file = usersOfEarlierServers();

    mqctl("user grant shop --produce new -f " + file);

    assertEquals(List.of("orders*", "a,b*", "new"), produces(file));
  }

  @Test
  void users_that_are_copied_into_a_new_folder_gain_nothing() throws Exception {
    Files.writeString(
        Files.createDirectory(home.resolve("prod")).resolve("users.yaml"), STORED_BY_0_11);

    configure();
    configure();

    assertEquals(EXACT, produces(home.resolve("prod/n1/users.yaml")));
  }

  @Test
  void a_file_in_a_folder_of_the_users_gains_nothing() throws Exception {
    Path file = Files.writeString(home.resolve("users.yaml"), STORED_BY_0_11);
    Files.writeString(home.resolve("secrets.json"), "{\"database\": \"theirs\"}");

    mqctl("user add ops -f " + file);

    assertEquals(EXACT, produces(file));
  }
}
