package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.e2e.Tool.Ended;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Names and messages come back from mqctl unchanged, or are refused. */
class AwkwardTextIT {

  private static final List<String> PIECES =
      List.of(
          ".",
          "..",
          "/",
          "\\",
          "%",
          "%2B",
          "%2F",
          "%2e",
          "+",
          " ",
          "?",
          "#",
          ";",
          "&",
          "=",
          "@",
          "-",
          "--",
          "\"",
          "'",
          "`",
          "$(x)",
          "${HOME}",
          "{here}",
          "{",
          "*",
          "!",
          "~",
          ":",
          ",",
          "<",
          "a",
          "messages",
          "1e3",
          "0x1F",
          "null",
          "é",
          "😀",
          "\u00a0",
          "\u3000",
          "\u2028",
          "\t",
          "\r",
          "\n");

  private static Tool mqctl;

  @BeforeAll
  static void start() throws IOException {
    mqctl = new Tool();
    mqctl.run("cluster up -n 1").done();
  }

  @AfterAll
  static void stop() throws IOException {
    mqctl.close();
  }

  private static String text(Random random) {
    return random
        .ints(1 + random.nextInt(4), 0, PIECES.size())
        .mapToObj(PIECES::get)
        .collect(Collectors.joining());
  }

  private static String inScript(String text) {
    return '"' + text.replaceAll("[\\\\\"{]", "\\\\$0").replace("\n", "\\n") + '"';
  }

  private static List<String> take(String topic) throws IOException {
    return Json.parse(mqctl.run("", "get", "-n", "9", "-o", "json", "--", topic).done())
        .texts("messages");
  }

  @Test
  void random_names_and_messages_come_back_unchanged_by_every_way_in() throws IOException {
    mqctl.run("topic create messages").done();
    mqctl.run("put messages precious").done();
    Random random = new Random(1);
    Set<String> names =
        new LinkedHashSet<>(List.of("", ".", "..", "../messages", "%2B", "+", "a/b", "a\\b"));
    Stream.generate(() -> text(random)).limit(60).forEach(names::add);
    names.remove("messages");
    for (String topic : names) {
      Ended created = mqctl.run("", "topic", "create", "--", topic);
      if (topic.matches("\\.{0,2}") || topic.chars().anyMatch(Character::isISOControl)) {
        assertEquals(2, created.status(), topic + ": " + created);
        assertNotEquals(0, mqctl.run("", "topic", "purge", "--", topic).status(), topic);
        continue;
      }
      created.done();
      String message = text(random);
      String line = "put --literal -- " + inScript(topic) + " " + inScript(message) + "\n";
      String piped = message.replace("\n", "") + "|";

      mqctl.run("", "put", "--literal", "--", topic, message).done();
      mqctl.run(line, "run", "-").done();
      mqctl.run(line, "repl").done();
      mqctl.run(piped + "\n", "put", "--", topic, "-").done();

      assertEquals(List.of(message, message, message, piped), take(topic), topic);
      mqctl.run("", "topic", "delete", "--", topic).done();
    }
    assertEquals(List.of("precious"), take("messages"));
  }

  @Test
  void a_message_is_neither_a_file_nor_a_continued_line_and_a_variable_keeps_its_spaces()
      throws IOException {
    Path notes = Files.writeString(mqctl.state().resolve("notes"), "one two");
    mqctl.run("topic create t").done();

    mqctl
        .run("put t ' a '\nlet m get t\nput t {m} b\\\\\nput t c\u3000d e\\ \n", "run", "-")
        .done();
    mqctl.run("put t @" + notes).done();

    assertEquals(List.of(" a ", "b\\", "c\u3000d", "e ", "@" + notes), take("t"));
  }

  @Test
  void arguments_are_utf8_in_any_locale_and_other_bytes_are_refused() throws Exception {
    mqctl.run("topic create bytes").done();

    assertEquals(0, shell("\"$0\" put bytes \"$(printf 'caf\\303\\251')\""));
    assertEquals(2, shell("printf 'ok\\ncaf\\351\\n' | \"$0\" put bytes -"));

    assertEquals(List.of("café", "ok"), take("bytes"));
  }

  @Test
  void a_message_that_is_no_text_stays_in_its_topic_if_the_output_takes_only_text()
      throws Exception {
    mqctl.run("topic create binary").done();
    try (Http http = new Http(5_000, 1)) {
      HttpRequest put =
          HttpRequest.json(
              "POST", "/v1/topics/binary/messages", "{\"messagesBase64\":[\"/wA=\",\"/wA=\"]}");
      assertEquals(201, http.send(mqctl.clientUrls("default").getFirst(), put, 30_000).status());
    }

    // The tool captures the output here, as a script does.
    for (String command :
        List.of("get binary", "get binary -o json", "peek binary", "consume binary --exec cat")) {
      Ended refused = mqctl.run(command);
      assertTrue(refused.err().contains("UTF-8"), refused.toString());
      assertEquals(1, refused.status(), command);
    }

    assertEquals(2, Json.parse(mqctl.run("topic show binary -o json").done()).number("ready"));
  }

  private static int shell(String command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", command, mqctl.launcher().toString());
    builder.environment().put("XDG_STATE_HOME", mqctl.state().toString());
    builder.environment().put("LC_ALL", "C");
    return builder.start().waitFor();
  }

  @Test
  void scripts_beyond_a_limit_are_refused() throws IOException {
    Path itself = Files.writeString(mqctl.state().resolve("itself.mq"), "run {here}/itself.mq\n");

    assertTrue(mqctl.run("run " + itself).err().contains("nested more than 32 deep"));
    assertTrue(
        mqctl
            .run("repeat 1 ".repeat(4_000) + "echo\n", "-q", "run", "-")
            .err()
            .contains("at most 32 keywords"));
    assertTrue(
        mqctl.run("echo ".repeat(10_001), "-q", "run", "-").err().contains("at most 10000 words"));
    assertTrue(mqctl.run("run /dev/zero").err().contains("is longer than 8 MiB"));
  }
}
