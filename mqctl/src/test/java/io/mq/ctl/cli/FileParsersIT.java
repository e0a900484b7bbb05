package io.mq.ctl.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.drive.schedule.ScheduleFile;
import io.mq.ctl.chaos.faults.SupportedFaults;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.shared.backup.BackupDamagedException;
import io.mq.shared.backup.BackupReader;
import io.mq.shared.config.ConfigException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever a file contains, its parser returns a result or a clear refusal. */
class FileParsersIT {

  private static final String CLUSTER =
      """
      name: demo
      heap: 128m
      data: disks
      jvm_options: [-Da=1]
      timing: {electionMinMillis: 400, electionMaxMillis: 700}
      snapshots: {everyEntries: 1000}
      nodes:
        - ip: 127.0.0.1
          port: 4001
          term: 3
          log: [1, {term: 2, create: t}, {term: 2, put: t, message: m}]
        - {data: other}
      """;

  private static final String PROGRAM =
      """
      {"addresses": [{"ip": "127.0.0.1", "port": 4001}], "command": ["./a", "{port}"], "cwd": "b",
       "env": {"A": "1"}, "client": "c d", "files": {"e": "f"}, "needs": {"g": "h"},
       "keeps_data": true, "peers_dial": "both"}
      """;

  private static final String SCHEDULE =
      """
      seed: 7
      duration: 60s
      faults:
        - {at: 5s, kind: drop, nodes: n1, messages: [append, vote], rate: 0.05, for: 3s}
        - when: leader(n3) and lag(n2) > 50
          kind: kill
      """;

  private static final String BACKUP =
      """
      mq-backup 2 2026-12-17T08:01:02Z
      time 85000
      topic {"name":"orders","nextMessageId":8,"settings":{"delayMillis":"5000"}}
      message 3 1 11 62000
      first order
      message 7 0 12 62345 {"group":"blue and green"}
      second order
      end 1 2 e5b6eac6
      """;

  private static final List<String> PIECES =
      List.of(
          "",
          "\n",
          "\t",
          "\u00a0",
          "null",
          "~",
          "true",
          "{}",
          "[]",
          "[null]",
          "{a: b}",
          "\"\"",
          "'",
          "0",
          "-1",
          "1.5",
          ".inf",
          "0x",
          "1_0",
          "2147483648",
          "9".repeat(30),
          "9".repeat(300),
          "[".repeat(40),
          "*a",
          "&a ",
          "!!binary ",
          "!!int ",
          "!!float ",
          "? ",
          "---\n",
          "\"\\0\"",
          "\"\\U99999999\"",
          "\0",
          "n0",
          "n99999999999",
          "(".repeat(5_000));

  private static final Pattern TOKEN = Pattern.compile("(?s)\"[^\"]*\"|[\\w.-]+|.");

  private interface Parser {
    void parse(Path file) throws Exception;
  }

  @TempDir Path folder;

  private static ClusterFile cluster(Path file) throws ConfigException {
    return new ClusterFileReader(_ -> {}).read(file);
  }

  private ClusterFile cluster(String text) throws Exception {
    return cluster(Files.writeString(folder.resolve("c.yaml"), text));
  }

  private void assertRefused(String reason, String text) {
    String message = assertThrows(ConfigException.class, () -> cluster(text)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private void damage(String name, String valid, Parser parser) throws Exception {
    Path file = folder.resolve(name);
    parser.parse(Files.writeString(file, valid));
    Random random = new Random(1);
    int refused = 0;
    for (int i = 0; i < 2_000; i++) {
      List<String> tokens =
          new ArrayList<>(TOKEN.matcher(valid).results().map(MatchResult::group).toList());
      for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
        List<String> source = random.nextInt(4) == 0 ? tokens : PIECES;
        tokens.set(random.nextInt(tokens.size()), source.get(random.nextInt(source.size())));
      }
      String text =
          String.join(
              "", tokens.subList(0, i % 8 == 0 ? random.nextInt(tokens.size()) : tokens.size()));
      try {
        parser.parse(Files.writeString(file, text));
      } catch (ConfigException | BackupDamagedException e) {
        refused++;
        assertEquals(1, e.getMessage().lines().count(), e.getMessage());
      } catch (IOException | RuntimeException e) {
        throw new AssertionError(text, e);
      }
    }
    assertTrue(refused > 500, "most changes are mistakes");
  }

  @Test
  void damaged_cluster_files() throws Exception {
    damage("c.yaml", CLUSTER, FileParsersIT::cluster);
    damage("c.json", PROGRAM, FileParsersIT::cluster);
  }

  @Test
  void damaged_schedules() throws Exception {
    damage("s.yaml", SCHEDULE, file -> ScheduleFile.read(file, () -> SupportedFaults.ALL, _ -> {}));
  }

  @Test
  void damaged_backups() throws Exception {
    damage(
        "backup",
        BACKUP,
        file -> BackupReader.verify(new ByteArrayInputStream(Files.readAllBytes(file))));
  }

  @Test
  void files_beyond_a_limit_are_refused_by_its_name() {
    assertRefused("exceeds 3 MiB", "#".repeat(4 << 20));
    assertRefused("more than 200000 values", "a: [" + "1,".repeat(200_000) + "]");
    assertRefused("nesting depth", "a: " + "[".repeat(10_000));
    assertRefused("number", "nodes: " + "9".repeat(300));
    assertRefused("aliases such as *h", "nodes: 1\nname: &h a\ndata: *h");
  }

  @Test
  void errors_name_a_tab_or_a_no_break_space() {
    assertRefused(
        "line 3: invalid YAML: found character '\\t(TAB)'", "nodes: 3\ntiming:\n\ttickMillis: 5\n");
    assertRefused("with a no-break space", "nodes:\u00a03\n");
    assertRefused("line 3 has a no-break space", "nodes: 3\ntiming:\n\u00a0\u00a0tickMillis: 5\n");
    assertRefused("line 1 has a no-break space", "name:\u00a0a\nnodes: 3\n");
    assertRefused("with a no-break space", "nodes: 3\u00a0\n");
  }

  @Test
  void a_quoted_number_is_a_number_and_an_unquoted_text_keeps_its_spelling() throws Exception {
    assertEquals(
        cluster(CLUSTER), cluster(CLUSTER.replaceAll("(?<=[ \\[])([0-9]+)(?=[,}\n])", "\"$1\"")));
    OtherProgram program =
        cluster("nodes: '2'\ncommand: [a, 010]\nenv: {V: 1.10}").program().orElseThrow();
    assertEquals(List.of("a", "010"), program.command());
    assertEquals(Map.of("V", "1.10"), program.env());
  }

  @Test
  void a_second_document_and_a_tag_are_refused() throws Exception {
    assertRefused("line 3: the file has a second document", "nodes: 3\n---\nby: me");
    assertRefused("line 2: the file has a YAML tag", "nodes: 3\ndata: !env HOME");
    assertEquals(cluster("nodes: 3"), cluster("---\nnodes: 3\n---\n"));
  }

  @Test
  void a_file_in_another_encoding_is_refused_with_its_line() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("c.yaml"), "nodes: 1\ndata: caf\u00e9\n", StandardCharsets.ISO_8859_1);

    String message = assertThrows(ConfigException.class, () -> cluster(file)).getMessage();
    assertEquals(file + ", line 2: the text is not UTF-8; save the file in that encoding", message);
  }

  @Test
  void typographic_quotes_are_refused_unless_they_stand_in_straight_ones() throws Exception {
    assertRefused("field topics[0]: expected straight quotes", "nodes: 1\ntopics: [\u201Ca\u201D]");

    ClusterFile file = cluster("nodes: 1\ncommand: [echo, '\u201Ca\u201D']");
    assertEquals(file, cluster(file.toYaml()));
  }

  @Test
  void files_from_windows_are_read() throws Exception {
    Path file = folder.resolve("c.json");
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      assertEquals(
          2, cluster(Files.writeString(file, "\uFEFF{\"nodes\": 2}\r\n", charset)).nodes().size());
    }
  }
}
