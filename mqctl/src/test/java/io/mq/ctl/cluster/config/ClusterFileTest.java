package io.mq.ctl.cluster.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.config.ClusterFile.Node;
import io.mq.ctl.cluster.config.ClusterFile.NodeOverrides;
import io.mq.ctl.cluster.config.OtherProgram.PeerPort;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.InitialState;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Written files are read back unchanged. */
class ClusterFileTest {

  private static ClusterFile readAgain(ClusterFile file) throws ConfigException {
    List<String> warnings = new ArrayList<>();
    ClusterFile read = new ClusterFileReader(warnings::add).parse(file.toYaml(), false);
    assertEquals(List.of(), warnings);
    return read;
  }

  private static ClusterFile other(String name, List<String> command) {
    return ClusterFile.ofSize(3)
        .with(Fields.NAME, name)
        .with(Fields.COMMAND, command)
        .with(Fields.IP_PREFIX, "http://")
        .with(Fields.PEERS_DIAL, PeerPort.BOTH);
  }

  @Test
  void a_number_of_nodes_stays_a_number() throws ConfigException {
    assertEquals("nodes: 3\n", ClusterFile.ofSize(3).toYaml());
    assertEquals(ClusterFile.ofSize(3), readAgain(ClusterFile.ofSize(3)));
  }

  @Test
  void all_settings_of_mqnode_are_kept() throws ConfigException {
    NodeOverrides own =
        new NodeOverrides(
            Optional.of(new NodeTiming(5, 25, 100, 200)),
            Optional.of("1g"),
            List.of("-Xint"),
            Optional.of("/fast/n1: a #1 disk"));
    InitialState initial =
        new InitialState(
            4,
            List.of(
                InitialState.Entry.ofTerm(1),
                new InitialState.Entry(2, Optional.of("t"), Optional.empty()),
                new InitialState.Entry(3, Optional.of("t"), Optional.of("two\nlines"))));
    ClusterFile file =
        new ClusterFile(
            Description.DEFAULT
                .with(Fields.NAME, "demo")
                .with(Fields.TIMING, NodeTiming.DEFAULT)
                .with(Fields.SNAPSHOTS, NodeSnapshots.DEFAULT)
                .with(Fields.HEAP, "256m")
                .with(Fields.JVM_OPTIONS, List.of("-XX:+UseSerialGC", "-Dx=a,b"))
                .with(Fields.DATA, "/data"),
            List.of(
                new Node(
                    "localhost", Optional.of(4001), Optional.of(5001), own, Optional.of(initial)),
                new Node("[::1]", Optional.of(4001), Optional.empty()),
                Node.ANY));

    assertEquals(file, readAgain(file));
  }

  @Test
  void the_command_of_another_program_is_kept() throws ConfigException {
    List<String> words =
        List.of(
            "python3",
            "{config}",
            "{index}",
            "12",
            "1.5",
            "1e3",
            "0x1F",
            "0o17",
            "1_000",
            "yes",
            "null",
            "~",
            "-",
            "- a",
            "a: b",
            "a #b",
            "*x",
            "&x",
            "!x",
            "%x",
            "@x",
            "'",
            "\"",
            "\\",
            "[",
            "{",
            "|",
            ">",
            "?",
            "",
            " ",
            "ä",
            "2026-01-01",
            ".inf",
            "-x",
            "--y=z",
            "#",
            "a,b");
    ClusterFile file = other("demo", words);

    assertEquals(file, readAgain(file));
  }

  @Test
  void a_name_that_looks_like_a_number_stays_a_string() throws ConfigException {
    for (String name : List.of("12", "1.5", "1e3", "0x1F", "true", "no", "null", "2026-01-01")) {
      ClusterFile file = other(name, List.of("x"));

      assertEquals(file, readAgain(file), name);
    }
  }
}
