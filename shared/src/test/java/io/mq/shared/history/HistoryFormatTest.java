package io.mq.shared.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.history.Operation.Outcome;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryFormatTest {

  private static final String HEADER = "{\"history\":1,\"workload\":\"queue\"}\n";

  @Test
  void file_has_the_documented_format() throws IOException {
    assertEquals(
        """
        {"history":2,"workload":"queue","seed":7,"clock":"ns"}
        {"index":0,"time":10,"process":"c1","op":0,"type":"invoke","f":"create-topic","topic":"a","value":null}
        {"index":1,"time":20,"process":"c1","op":0,"type":"ok","f":"create-topic","topic":"a","value":null,"node":"n1","status":201}
        {"index":2,"time":30,"process":"nemesis","op":1,"type":"info","f":"isolate","value":"for 2s","node":"n1"}
        {"index":3,"time":40,"process":"c1","op":2,"type":"invoke","f":"enqueue","topic":"a","value":"m\\n1"}
        {"index":4,"time":45,"process":"c2","op":3,"type":"invoke","f":"dequeue","topic":"a","value":null}
        {"index":5,"time":50,"process":"c1","op":2,"type":"info","f":"enqueue","topic":"a","value":"m\\n1","error":"timeout"}
        {"index":6,"time":60,"process":"nemesis","op":1,"type":"info","f":"isolate","value":"lifted","node":"n1"}
        {"index":7,"time":70,"process":"c2","op":3,"type":"ok","f":"dequeue","topic":"a","value":"m\\n1","node":"n2","status":200}
        {"index":8,"time":80,"process":"c2","op":4,"type":"invoke","f":"dequeue","topic":"a","value":null}
        """,
        recorded());
  }

  @Test
  void reads_what_it_writes() throws IOException {
    HistoryBuilder inMemory = new HistoryBuilder(History.Header.of("queue", 7));
    run(new HistoryRecorder(inMemory));

    History read = read(recorded());

    assertEquals(inMemory.build(), read);
    assertEquals(History.Header.of("queue", 7), read.header());
    assertEquals(4, read.operations().size());
  }

  @Test
  void operation_without_an_end_is_unknown() throws IOException {
    Operation last = read(recorded()).operations().getLast();

    assertEquals(Outcome.UNKNOWN, last.outcome());
    assertEquals(Operation.NEVER, last.returnIndex());
  }

  @Test
  void fault_affects_operations_that_overlap_it() throws IOException {
    History history = read(recorded());

    assertEquals(0, history.faultsDuring(history.operations().get(0)).size());
    assertEquals("isolate", history.faultsDuring(history.operations().get(1)).getFirst().action());
    assertEquals(0, history.faultsDuring(history.operations().get(3)).size());
  }

  @Test
  void ignores_a_truncated_last_line() throws IOException {
    String whole = recorded().stripTrailing();
    int lastLine = whole.lastIndexOf('\n') + 1;
    for (int cut = lastLine + 1; cut < whole.length(); cut++) {
      History history = read(whole.substring(0, cut));
      assertTrue(history.truncated(), "cut at " + cut);
      assertEquals(3, history.operations().size());
    }
    assertFalse(read(whole).truncated());
  }

  @Test
  void accepts_unknown_keys_and_numeric_processes() throws IOException {
    History history =
        read(
            HEADER
                + "{\"index\":0,\"time\":1,\"process\":3,\"op\":0,\"type\":\"invoke\","
                + "\"f\":\"enqueue\",\"topic\":\"a\",\"value\":\"m\",\"new\":{\"x\":[1]}}");

    assertEquals("3", history.operations().getFirst().process());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"index\":0}|h:2: an event needs index, process, op, type, f and topic",
        "[1]|h:2: expected one JSON object per line, got START_ARRAY",
        "{\"index\":\"x\"}|h:2: index must be a whole number",
        "{\"index\":0,\"process\":\"c\",\"op\":1,\"type\":\"ok\",\"f\":\"dequeue\",\"topic\":\"a\"}"
            + "|h:2: op 1 has no invoke, or a second end",
        "{\"index\":0,\"process\":\"c\",\"op\":1,\"type\":\"done\",\"f\":\"x\",\"topic\":\"a\"}"
            + "|h:2: type is invoke, ok, fail or info; got \"done\"",
        "{\"index\":0,\"process\":\"c\",\"op\":1,\"type\":\"invoke\",\"f\":\"x\",\"topic\":\"a\"}|h:2:"
            + " f is one of enqueue, dequeue, create-topic, read, write, cas, add, final-read,"
            + " generate, echo, acquire, release; got \"x\"",
      })
  void invalid_events_are_errors_with_a_line_number(String line, String message) {
    assertEquals(
        message,
        assertThrows(HistoryFormatException.class, () -> read(HEADER + line + "\n{}\n"))
            .getMessage());
  }

  @Test
  void invalid_json_is_an_error() {
    HistoryFormatException broken =
        assertThrows(HistoryFormatException.class, () -> read(HEADER + "{\"index\":}\n{}\n"));

    assertTrue(broken.getMessage().startsWith("h:2: not JSON: "), broken.getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "``|h:1: expected a header such as {\"history\":2,\"workload\":\"queue\"}",
        "{\"history\":3}|h:1: expected a header with \"history\":1 or 2, got 3",
        "{\"index\":0}|h:1: expected a header with \"history\":1 or 2, got 0",
      })
  void missing_header_is_an_error(String text, String message) {
    assertEquals(
        message, assertThrows(HistoryFormatException.class, () -> read(text)).getMessage());
  }

  private static History read(String text) throws IOException {
    ByteArrayInputStream in = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    try (HistoryReader reader = new HistoryReader(in, "h")) {
      return reader.readAll();
    }
  }

  private static String recorded() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (HistoryWriter writer = new HistoryWriter(out, History.Header.of("queue", 7))) {
      run(new HistoryRecorder(writer));
    }
    return out.toString(StandardCharsets.UTF_8);
  }

  private static void run(HistoryRecorder recorder) {
    long create = recorder.invoke(10, "c1", "create-topic", "a", null);
    recorder.ok(20, create, null, "n1", 201);
    long fault = recorder.beginFault(30, "isolate", "for 2s", "n1");
    long put = recorder.invoke(40, "c1", "enqueue", "a", "m\n1");
    long get = recorder.invoke(45, "c2", "dequeue", "a", null);
    recorder.info(50, put, null, 0, "timeout");
    recorder.endFault(60, fault, "isolate", "lifted", "n1");
    recorder.ok(70, get, "m\n1", "n2", 200);
    recorder.invoke(80, "c2", "dequeue", "a", null);
  }
}
