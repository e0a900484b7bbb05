package io.mq.ctl.config;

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
    "server --db orders.db, server --db orders.db, 1",
    "server --dir {folder}/data, server --dir PROJECT/data, 0",
    "env A=b start, env A=b PROJECT/start, 0",
    "java -jar app.jar, java -jar PROJECT/app.jar, 0",
    "java -cp classes Main data, java -cp PROJECT/classes Main data, 1",
    "/usr/bin/python3 -u shop, /usr/bin/python3 -u PROJECT/shop, 0",
    "go run . data, go run PROJECT data, 1",
    "server app.conf, server {data}/app.conf, 1",
    "server config.json, server {data}/copy-config.json, 1"
  })
  void only_code_is_used_where_it_lies(String command, String meaning, int warned)
      throws Exception {
    assertEquals(meaning, line(read("command: " + command).get(Fields.COMMAND)));
    assertEquals(warned, warnings.size(), warnings.toString());
  }

  @Test
  void all_commands_follow_the_rule_and_an_export_means_the_same() throws Exception {
    Description read =
        read(
            """
            sandbox: true
            command: server
            per_node: {n1: {command: ./node data}}
            client: client app.conf data
            setup: init app.conf data
            members: {add: ./start data, remove: ./start orders.db}
            """);

    assertEquals(
        "PROJECT/node data", line(read.get(Fields.PER_NODE).values().iterator().next().command()));
    assertEquals("client PROJECT/app.conf data", line(read.get(Fields.CLIENT)));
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
