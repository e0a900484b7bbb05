package io.mq.ctl.checker.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryExport;
import io.mq.shared.history.HistoryFormatException;
import io.mq.shared.history.HistoryReader;
import io.mq.shared.json.Json;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** From the text of a history to its verdict. */
class HistoryFileIT {

  private static final List<String> VALUES =
      List.of(
          "null",
          "1",
          "2",
          "'1'",
          "'1 2'",
          "''",
          "1.5",
          "true",
          "[]",
          "[1,2]",
          "[null,1]",
          "[1,null]",
          "[[1],{}]",
          "{'a':1}",
          "9223372036854775807",
          "99999999999999999999",
          "1e999");

  /** Each operation is its name, its argument and its result; they do not overlap. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          2 | unique-ids | generate/null/1; generate/null/'1'; generate/null/[1]; generate/null/1.0 | OK
          1 | unique-ids | generate/null/1; generate/null/'1'                                 | DUPLICATE
          2 | unique-ids | generate/null/{'a':1,'b':2}; generate/null/{'b':2,'a':1}           | DUPLICATE
          2 | unique-ids | generate/null/['a b']; generate/null/['a','b']                     | OK
          2 | g-set      | add/'a b'/null; add/[1]/null; final-read/null/[[1],'a b']          | OK
          2 | g-set      | add/1/null; final-read/null/['1']                                  | PHANTOM
          1 | g-set      | add/'1'/'1'; add/'b'/'b'; final-read/null/'b 1'                    | OK
          1 | g-set      | add/'1'/'1'; add/'01'/'01'; final-read/null/'1'                    | LOST
          1 | g-set      | add/'1'/'1'; final-read/null/''                                    | LOST
          2 | lin-kv     | write/'a b'/null; cas/['a b',{}]/null; read/null/{}                | OK
          1 | lin-kv     | write/'3'/'3'; cas/'3 4'/'3 4'; read/null/'4'                      | OK
          1 | lin-kv     | write/'3'/'3'; cas/'3 4'/'3 4'; read/null/'3'                      | STALE_READ
          1 | pn-counter | add/'5'/'5'; add/'-2'/'-2'; final-read/null/'3'                    | OK
          2 | pn-counter | add/5/null; final-read/null/'5'                                    | WRONG_SUM
          1 | echo       | echo/null/'k'                                                      | OK
          1 | echo       | echo/null/'x'                                                      | WRONG_ECHO
          2 | echo       | echo/{'a':[1]}/{'a':[1]}                                           | OK
          1 | queue      | enqueue/'7'/'7'; dequeue/null/7                                    | OK
          2 | queue      | enqueue/'7'/'7'; dequeue/null/7                                    | PHANTOM
          2 | lock       | aquire/null/null                                                   | UNDECIDED
          """)
  void values_are_json_in_format_2_and_text_in_format_1(
      int format, String workload, String operations, String expected) throws IOException {
    List<String> lines = new ArrayList<>(List.of(header(format, workload)));
    for (String operation : operations.split("; ", -1)) {
      String[] parts = operation.split("/", -1);
      int op = lines.size();
      lines.add(event(lines.size(), op, "invoke", parts[0], parts[1]));
      lines.add(event(lines.size(), op, "ok", parts[0], parts[2]));
    }

    CheckReport report = Workloads.check(read(bytes(lines)), CheckSettings.DEFAULT);

    assertEquals(
        expected,
        report.violations().isEmpty()
            ? report.verdict().name()
            : report.violations().getFirst().kind().name(),
        report.verdict().line());
  }

  @Test
  void any_file_gets_a_verdict_or_is_refused_with_its_line() throws IOException {
    int refused = 0;
    for (int seed = 1; seed <= 5_000; seed++) {
      RandomGenerator random = new SplittableRandom(seed);
      byte[] file = bytes(anyHistory(random));
      for (int damage = random.nextInt(-2, 3); damage > 0; damage--) {
        file[random.nextInt(random.nextBoolean() ? file.length : 8)] =
            (byte)
                (random.nextBoolean()
                    ? random.nextInt()
                    : "\0\"{[]}:,-\n".charAt(random.nextInt(10)));
      }
      try {
        History history = read(file);
        assertTrue(!Workloads.check(history, CheckSettings.DEFAULT).verdict().reason().isEmpty());
        history
            .operations()
            .forEach(operation ->
                assertTrue(Workloads.describe(history, operation).startsWith(operation.process())));
        StringWriter exported = new StringWriter();
        HistoryExport.porcupine(history, exported);
        assertTrue(Json.parseAny(exported.toString()) instanceof List);
      } catch (HistoryFormatException e) {
        assertTrue(e.getMessage().matches("(?s)h:[0-9]+: .+"), "seed " + seed + ": " + e);
        refused++;
      } catch (RuntimeException e) {
        throw new AssertionError("seed " + seed + ":\n" + new String(file, UTF_8), e);
      }
    }
    assertTrue(refused > 500 && refused < 4_000, "refused: " + refused);
  }

  /** Mostly the operations of one workload, with any values and outcomes. */
  private static List<String> anyHistory(RandomGenerator random) {
    Workload workload = anyWorkload(random);
    int format = random.nextInt(4) == 0 ? 1 : 2;
    List<String> values = format == 1 ? VALUES.subList(0, 8) : VALUES;
    List<String> lines = new ArrayList<>(List.of(header(format, workload.nameInHistory())));
    for (int op = random.nextInt(8); op > 0; op--) {
      String f = any(random, (random.nextInt(30) == 0 ? anyWorkload(random) : workload).calls).f();
      boolean needsPair = f.equals("cas") && format == 2 && random.nextInt(10) > 0;
      lines.add(
          event(
              lines.size(),
              op,
              "invoke",
              f,
              any(random, needsPair ? VALUES.subList(9, 13) : values)));
      lines.add(
          event(
              lines.size(),
              op,
              any(random, List.of("ok", "ok", "fail", "info")),
              f,
              any(random, values)));
    }
    return lines;
  }

  private static Workload anyWorkload(RandomGenerator random) {
    return random.nextInt(10) == 0
        ? new AtLeastOnceQueueWorkload()
        : Workloads.named(any(random, Workloads.names()));
  }

  private static <T> T any(RandomGenerator random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String header(int format, String workload) {
    return "{'history':%d,'workload':'%s'}".formatted(format, workload);
  }

  private static String event(int index, int op, String type, String f, String value) {
    return "{'index':%d,'process':'c%d','op':%d,'type':'%s','f':'%s','topic':'k','value':%s}"
        .formatted(index, op, op, type, f, value);
  }

  private static byte[] bytes(List<String> lines) {
    return String.join("\n", lines).replace('\'', '"').getBytes(UTF_8);
  }

  private static History read(byte[] file) throws IOException {
    try (HistoryReader reader = new HistoryReader(new ByteArrayInputStream(file), "h")) {
      return reader.readAll();
    }
  }
}
