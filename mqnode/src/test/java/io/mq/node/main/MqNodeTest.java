package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.config.NodeAddress;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;

final class MqNodeTest {

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @ParameterizedTest
  @ValueSource(strings = {"", "c.json", "c.json one", "c.json 0 --dta d", "c.json 0 1"})
  void invalid_arguments_are_a_usage_error(String line) {
    int code = run(line.isEmpty() ? new String[0] : line.split(" "));

    assertEquals(ExitCode.USAGE, code);
    assertTrue(err.toString().contains("Usage: mqnode"), err.toString());
  }

  @Test
  void missing_arguments_are_named() {
    assertEquals(ExitCode.USAGE, run());
    assertTrue(
        err.toString().startsWith("Missing required parameters: 'CONFIG.json', 'INDEX'"),
        err.toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--metrics-port=0",
        "--metrics-port=65536",
        "--metrics-port=host",
        "--metrics-port=::1:9464",
        "--metrics-topics=-1",
        "--metrics-topics=10001"
      })
  void a_wrong_option_for_metrics_is_named_with_its_value(String option) {
    assertEquals(ExitCode.USAGE, run("c.json", "0", option));

    String line = err.toString().lines().findFirst().orElseThrow();
    assertTrue(line.matches(".*" + option.replace("=", "': expected .*; got ")), line);
  }

  @Test
  void a_missing_configuration_file_is_reported(@TempDir Path folder) {
    Path missing = folder.resolve("c.json");

    int code = run(missing.toString(), "0");

    assertEquals(ExitCode.SOFTWARE, code);
    assertEquals(
        "mqnode: config " + missing + " does not exist" + System.lineSeparator(), err.toString());
  }

  @ParameterizedTest
  @CsvSource({"'', --users needs MQ_CLUSTER_SECRET", "secret, users.yaml does not exist"})
  void a_node_does_not_start_open_if_it_cannot_use_its_users(
      String secret, String reason, @TempDir Path folder) throws Exception {
    try (TestCluster cluster = new TestCluster(folder, 1)) {
      NodeAddress address = cluster.address(1);
      Path config =
          Files.writeString(
              folder.resolve("c.json"),
              "{\"addresses\":[{\"ip\":\"127.0.0.1\",\"port\":%d,\"internal_port\":%d}]}"
                  .formatted(address.port(), address.internalPort()));
      CommandLine command =
          MqNode.commandLine(Map.of(MqNode.SECRET_VARIABLE, secret)::get, NodeParts.SOUND);
      command.setErr(new PrintWriter(err, true));

      int code =
          command.execute(
              config.toString(),
              "0",
              "--data=" + cluster.data(1),
              "--users=" + folder.resolve("users.yaml"));

      assertEquals(ExitCode.SOFTWARE, code);
      assertTrue(err.toString().contains(reason), err.toString());
    }
  }

  @Test
  void version_and_help_are_printed() {
    assertEquals(ExitCode.OK, run("--version"));
    assertTrue(
        out.toString().matches("mqnode \\d+\\.\\d+\\.\\S+( \\(commit \\S+\\))?\\R"),
        out.toString());
    assertEquals(ExitCode.OK, run("--help"));
    assertTrue(out.toString().contains(MqNode.SECRET_VARIABLE), out.toString());
    assertTrue(out.toString().contains(MqNode.TOKEN_VARIABLE), out.toString());
  }

  private int run(String... arguments) {
    CommandLine command =
        MqNode.commandLine(name -> Map.<String, String>of().get(name), NodeParts.SOUND);
    command.setOut(new PrintWriter(out, true));
    command.setErr(new PrintWriter(err, true));
    return command.execute(arguments);
  }
}
