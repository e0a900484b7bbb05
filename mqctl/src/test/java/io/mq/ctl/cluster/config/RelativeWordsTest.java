package io.mq.ctl.cluster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which words and names of a cluster file may lead to the user's own files. */
class RelativeWordsTest {

  @TempDir Path project;
  private final List<String> warnings = new ArrayList<>();

  @BeforeEach
  void fillProject() throws IOException {
    for (String folder : List.of("data", "classes", "shop")) {
      Files.createDirectory(project.resolve(folder));
    }
    for (String file : List.of("node", "app.jar", "orders.db", "app.conf", "config.json")) {
      Files.writeString(project.resolve(file), "text");
    }
    Files.writeString(project.resolve("start"), "#!/bin/sh");
  }

  private Description read(String fields) throws IOException, ConfigException {
    Path file = Files.writeString(project.resolve("cluster.yaml"), "nodes: 1\n" + fields);
    return new ClusterFileReader(warnings::add).read(file).description();
  }

  private String line(List<String> words) {
    return String.join(" ", words).replace(project.toString(), "PROJECT");
  }

  @ParameterizedTest
  @CsvSource({
    "./node --dir data, PROJECT/node --dir data, 1",
    "./node data, PROJECT/node data, 1",
    "beanstalkd -b ., beanstalkd -b ., 1",
    "server --data-dir shop, server --data-dir shop, 1",
    "server --db orders.db, server --db orders.db, 1",
    "server --dir {folder}/data, server --dir PROJECT/data, 0",
    "env A=b start, env A=b PROJECT/start, 0",
    "java -jar app.jar, java -jar PROJECT/app.jar, 0",
    "java -cp classes Main data, java -cp PROJECT/classes Main data, 1",
    "/usr/bin/python3 -u shop, /usr/bin/python3 -u PROJECT/shop, 0",
    "go run . data, go run PROJECT data, 1",
    "server app.conf, server {data}/app.conf, 1",
    "server config.json, server {data}/copy-1/config.json, 1"
  })
  void only_code_is_used_where_it_lies(String command, String meaning, int warned)
      throws Exception {
    Description read = read("keeps_data: true\ncommand: " + command);

    assertEquals(meaning, line(read.get(Fields.COMMAND)));
    assertEquals(warned, warnings.size(), warnings.toString());
    assertEquals(Map.of(), read.get(Fields.INPUTS), "no node starts with the user's records");
  }

  @ParameterizedTest
  @CsvSource({
    "server --directory shop, '', server --directory shop, shop",
    "server --directory shop, 'cwd: /', server --directory {data}/shop, shop",
    "server --directory ./shop/, '', server --directory {data}/shop, shop",
    "server --db orders.db, '', server --db {data}/orders.db, orders.db",
    "server --seed orders.db, 'keeps_data: true', server --seed {data}/orders.db, orders.db",
    "server --directory data, 'keeps_data: true', server --directory data, data"
  })
  void what_a_node_may_only_read_is_copied_as_an_input(
      String command, String field, String meaning, String input) throws Exception {
    Description read = read(field + "\ncommand: " + command);

    assertEquals(meaning, line(read.get(Fields.COMMAND)));
    assertEquals(Map.of(input, project.resolve(input).toString()), read.get(Fields.INPUTS));
  }

  @Test
  void the_project_itself_is_copied_under_its_name() throws Exception {
    assertEquals(
        "server --directory {data}/" + project.getFileName(),
        line(read("command: server --directory .").get(Fields.COMMAND)));
  }

  @Test
  void a_configuration_brings_what_it_names_and_what_lies_beside_it() throws Exception {
    Files.writeString(project.resolve("shop/main.ini"), "include ../app.conf\n# not ../node");
    Files.writeString(project.resolve("shop/unnamed"), "");
    Files.writeString(project.resolve("shop/old.wal"), "");
    Files.writeString(project.resolve("app.conf"), "dir data\nload classes/*.x");
    Files.writeString(project.resolve("classes/a.x"), "");

    Description read = read("keeps_data: true\ncommand: server shop/main.ini");

    assertEquals(
        Set.of("shop/main.ini", "shop/unnamed", "app.conf", "classes/a.x"),
        read.get(Fields.COPIES).keySet());
    assertEquals(Map.of(), read.get(Fields.INPUTS));
  }

  @Test
  void files_stay_together_if_one_of_their_names_is_taken() throws Exception {
    Files.writeString(project.resolve("app.conf"), "include 'config.json'");

    Description read = read("command: server app.conf");

    assertEquals("server {data}/copy-1/app.conf", line(read.get(Fields.COMMAND)));
    assertEquals(Set.of("copy-1/app.conf", "copy-1/config.json"), read.get(Fields.COPIES).keySet());
  }

  @Test
  void all_commands_follow_the_rule_and_an_export_means_the_same() throws Exception {
    Description read =
        read(
            """
            sandbox: true
            keeps_data: true
            command: server
            per_node: {n1: {command: ./node data}}
            client: client app.conf data shop
            setup: init app.conf data
            members: {add: ./start data, remove: ./start orders.db}
            """);

    assertEquals(
        "PROJECT/node data", line(read.get(Fields.PER_NODE).values().iterator().next().command()));
    assertEquals("client PROJECT/app.conf data {data}/shop", line(read.get(Fields.CLIENT)));
    assertEquals("init {data}/app.conf data", line(read.get(Fields.SETUP)));
    assertEquals("PROJECT/start orders.db", line(read.get(Fields.MEMBERS).remove()));
    assertEquals(Map.of("app.conf", project + "/app.conf"), read.get(Fields.COPIES));
    String export = new ClusterFile(read, List.of(ClusterFile.Node.ANY)).toYaml();
    assertEquals(read, read(export.replace("nodes: 1\n", "")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cwd: .", "files: {app.conf: other}", "copies: {app.conf: node}"})
  void a_word_stays_if_the_file_says_where_nodes_find_it(String field) throws Exception {
    assertEquals(
        "server app.conf", line(read("command: server app.conf\n" + field).get(Fields.COMMAND)));
    assertEquals(List.of(), warnings);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "files: {/etc/shop.conf: text}",
        "files: {'{folder}/shop.conf': text}",
        "files: {a/../../shop.conf: text}",
        "files: {../shop.conf: text}\nsandbox: true",
        "copies: {/etc/shop.conf: app.conf}\nsandbox: true"
      })
  void a_file_outside_the_data_folder_is_refused(String field) {
    String error =
        assertThrows(ConfigException.class, () -> read("command: server\n" + field)).getMessage();

    assertTrue(error.contains("outside the node's data folder"), error);
  }
}
