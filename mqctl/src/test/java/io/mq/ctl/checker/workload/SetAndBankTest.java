package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SetAndBankTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          g-set     | | a add 1; a final-read []; a final-read []          | VIOLATION LOST in a: 1 was acknowledged
          g-set     | | a add 1; a final-read [1]; a final-read []         | VIOLATION MISSING in a: 1 was acknowledged at 1.00 ms, but is missing on n2 in
          g-set     | | a add? 1; a read [1]; a final-read []              | VIOLATION VANISHED in a: 1 was read by c1
          g-set     | | a add? 1; a final-read []                          | OK
          g-set     | | a add 1; b add? 2; a final-read [1]                | OK
          g-set     | | a add 1; b add 2; a final-read [1,2]; b final-read [1,2] | OK
          g-set     | | a add 1; b add 2; b add 3; a final-read [1,2]; b final-read [2,3] | VIOLATION PHANTOM in a
          broadcast | | a add 1; a final-read [1,1]                        | OK
          set-full  | | a add 1; a read [1]; a read []                     | VIOLATION LOST in a: 1 was acknowledged at 1.00 ms, but is missing in the last read
          set-full  | | a add 1; a read []; a read [1]                     | OK 3 operations, no element lost, 1 stable, 1 of them stale for up to 1.00 ms
          set-full  | linearizable=true | a add 1; a read []; a read [1]   | VIOLATION STALE_ELEMENT
          set-full  | linearizable=true | a read []; a add 1; a read [1]   | OK 3 operations, no element lost, 1 stable, none stale
          set-full  | | a read []; a add 1                                 | UNDECIDED no element is in the last read
          bank      | | a open [5,5]; a read [4,5]                         | VIOLATION WRONG_TOTAL in a: c1 read [4,5] at 3.00 ms, a total of 9, but the total must be 10.
          bank      | | a open [5,5]; a read []; a read {"1":"7","0":3.0}  | OK
          bank      | | a open [5,5]; a read [5,5]; a final-read []        | VIOLATION WRONG_TOTAL
          bank      | | a open [5,5]; a read [5,5,0]                       | VIOLATION WRONG_ACCOUNTS
          bank      | | a open [5,5]; a read [11,-1]                       | VIOLATION NEGATIVE_BALANCE
          bank      | | a open [5,5]                                       | UNDECIDED no read
          bank      | | a read [10,null]                                   | VIOLATION WRONG_ACCOUNTS
          bank      | | a read [4,5]; a read [5,5]; a read [3,7]           | VIOLATION WRONG_TOTAL in a: c0 read [4,5]
          bank      | | a read [4,5]; a read [5,4]                         | OK
          bank      | | a read [[0,5],[1,5]]                               | UNDECIDED a read of a bank returns
          bank      | total=10 | a read [4,5]; a read [5,4]                | VIOLATION WRONG_TOTAL
          bank      | | a read [5,5]; a read [11,-1]                       | UNDECIDED c1 read [11,-1]
          bank      | negative-balances=allowed | a read [5,5]; a read [11,-1] | OK
          bank      | negative-balances=forbidden | a read [11,-1]         | VIOLATION NEGATIVE_BALANCE
          """)
  void each_finding_has_its_own_words(String workload, String option, String steps, String verdict)
      throws JsonException {
    String line = check(workload, option, steps).verdict().line();

    assertTrue(line.startsWith(verdict), line);
  }

  @Test
  void only_acknowledged_values_that_no_node_has_count_as_lost() throws JsonException {
    CheckReport report =
        check(
            "g-set",
            null,
            "a add 1; a add 2; a add? 3; a read [3]; a final-read []; a final-read [2]");

    assertEquals(1, report.accounting().lost());
    assertEquals(
        List.of("LOST", "VANISHED", "MISSING"),
        report.violations().stream().map(each -> each.kind().name()).toList());
  }

  @Test
  void set_full_tells_how_long_elements_took_to_become_stable() throws JsonException {
    Map<?, ?> figures =
        (Map<?, ?>)
            check("set-full", null, "a add 1; a add 2; a read [1]; a read [1,2]; a add 3")
                .details()
                .get("elements");

    assertEquals(
        "{attempted=3, stable=2, stale=1, lost=0, never_read=1,"
            + " stable_latency_ms={0=0, 0.5=1, 0.95=1, 0.99=1, 1=1}, lost_latency_ms={}}",
        figures.toString());
  }

  @Test
  void sets_spread_over_keys_that_end_in_g_set_and_each_is_read_from_each_node()
      throws InterruptedException {
    Map<String, Integer> finalReads = new HashMap<>();
    Session client =
        new Session() {
          @Override
          public Reply perform(Call call, String key, Object argument) {
            finalReads.merge(key, call.f().equals("final-read") ? 1 : 0, Integer::sum);
            return new Reply(Outcome.OK, null, "n1", 0, null);
          }

          @Override
          public String uniqueValue() {
            throw new AssertionError("sets hold numbers");
          }
        };
    Generator generator = SetWorkload.SET_FULL.generator(new Workload.Setup("", 3, 2, true));
    Random random = new Random(1);

    for (int i = 0; i < 50; i++) {
      generator.operate(client, random);
    }

    assertEquals(Generator.Drained.COMPLETE, generator.drain(_ -> client, 0));
    assertEquals(Map.of("g-set", 2, "s2-g-set", 2, "s3-g-set", 2), finalReads);
  }

  /** Takes operations such as {@code key add 1}, one after the other; {@code add?} timed out. */
  private static CheckReport check(String workload, String option, String steps)
      throws JsonException {
    List<Operation> operations = new ArrayList<>();
    for (String step : steps.split("; ", -1)) {
      String[] words = step.split(" ", -1);
      int i = operations.size();
      boolean isOk = !words[1].endsWith("?");
      boolean isRead = words[1].endsWith("read");
      Object value = Json.parseAny(words[2]);
      operations.add(
          new Operation(
              i,
              "c" + i,
              words[1].replace("?", ""),
              words[0],
              isRead ? null : value,
              isRead ? value : null,
              isOk ? Outcome.OK : Outcome.UNKNOWN,
              2L * i,
              2_000_000L * i,
              isOk ? 2L * i + 1 : Operation.NEVER,
              isOk ? 2_000_000L * i + 1_000_000 : Operation.NEVER,
              "n" + i,
              0,
              null));
    }
    Map<String, String> options =
        option == null ? Map.of() : Map.of(option.split("=", -1)[0], option.split("=", -1)[1]);
    History.Header header =
        new History.Header(History.Header.VERSION, workload, OptionalLong.empty(), "ns", options);
    return Workloads.check(
        new History(header, operations, List.of(), false), CheckSettings.DEFAULT);
  }
}
