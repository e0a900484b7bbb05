package io.mq.ctl.checker.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.checker.txn.SimulatedDatabase.Bug;
import io.mq.ctl.checker.txn.SimulatedDatabase.Load;
import io.mq.ctl.checker.txn.Transactions.Model;
import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** {@code -Dtwin.histories=100000} sets the number of random histories for each level and model. */
class TransactionCheckerIT {

  private static final int HISTORIES = Integer.getInteger("twin.histories", 1_000);

  @Test
  void agrees_with_the_exhaustive_twin_where_reads_show_the_order_of_all_writes() {
    for (Model model : Model.values()) {
      assertAgreement(
          model, Level.READ_UNCOMMITTED, seed -> RandomTransactions.history(seed, model, true));
    }
  }

  @Test
  void agrees_with_the_exhaustive_twin_where_the_order_of_writes_is_open() {
    for (Model model : Model.values()) {
      assertAgreement(
          model, Level.READ_UNCOMMITTED, seed -> RandomTransactions.history(seed, model, false));
    }
    assertAgreement(Model.REGISTER, Level.SNAPSHOT_ISOLATION, RandomTransactions::blind);
  }

  private static void assertAgreement(
      Model model, Level weakest, IntFunction<List<Operation>> histories) {
    for (Level level : EnumSet.range(weakest, Level.STRICT_SERIALIZABLE)) {
      int violations = 0;
      for (int seed = 0; seed < HISTORIES; seed++) {
        List<Operation> history = histories.apply(seed);
        boolean isValid = new ExhaustiveTwin(history, model, level).isValid();
        CheckReport report = check(history, model, level);
        assertEquals(
            isValid ? "OK" : "VIOLATION",
            report.verdict().name(),
            () -> tell(level, history, report));
        violations += isValid ? 0 : 1;
      }
      System.out.printf(
          "%s, %s: %d agree, %d of them violations%n", model, level, HISTORIES, violations);
      assertTrue(violations > HISTORIES / 200 && violations < HISTORIES * 0.9, model + " " + level);
    }
  }

  private static String tell(Level level, List<Operation> history, CheckReport report) {
    return history.stream()
        .map(t ->
            t.op()
                + " "
                + t.process()
                + " "
                + t.outcome()
                + " "
                + t.callIndex()
                + ".."
                + t.returnIndex()
                + " "
                + (t.result() == null ? t.argument() : t.result()))
        .collect(Collectors.joining("\n", level + ": " + report.verdict().line() + "\n", "\n"));
  }

  @Test
  void a_simulated_database_passes_its_own_level_and_fails_the_stronger_ones() {
    for (Model model : Model.values()) {
      for (Level level : Level.values()) {
        List<String> stronger =
            Arrays.stream(Level.values())
                .filter(each -> each.isBasic() && !level.implies(each))
                .filter(each -> level != Level.STRONG_SESSION_SERIALIZABLE)
                .filter(each -> level != Level.REPEATABLE_READ || each != Level.SERIALIZABLE)
                .map(Level::toString)
                .toList();

        CheckReport report = check(simulate(model, level, Bug.NONE), model, level);

        assertEquals("OK", report.verdict().name(), model + " " + report.verdict().line());
        assertEquals(stronger, report.details().get("rules_out"), model + " " + level);
      }
    }
  }

  @Test
  void planted_bugs_are_found_and_named() {
    for (Model model : Model.values()) {
      assertFinds("G0", model, Level.READ_UNCOMMITTED, Bug.NO_WRITE_LOCKS);
      assertFinds("GARBAGE_READ", model, Level.READ_UNCOMMITTED, Bug.CORRUPTS);
      assertFinds("G1a", model, Level.READ_COMMITTED, Bug.COMMITS_FAILED);
      assertFinds("G1b", model, Level.READ_COMMITTED, Bug.NO_WRITE_LOCKS);
      assertFinds("LOST_UPDATE", model, Level.SNAPSHOT_ISOLATION, Bug.NO_CONFLICT_CHECK);
      assertFinds("INTERNAL", model, Level.SERIALIZABLE, Bug.HIDES_OWN_WRITES);
      assertFinds("LOST_UPDATE", model, Level.STRICT_SERIALIZABLE, Bug.DROPS_COMMITS);
    }
  }

  private static void assertFinds(String kind, Model model, Level level, Bug bug) {
    List<String> kinds = kinds(check(simulate(model, level, bug), model, level));
    assertTrue(kinds.contains(kind), model + " " + bug + ": " + kinds);
  }

  private static List<Operation> simulate(Model model, Level level, Bug bug) {
    HistoryBuilder builder =
        new HistoryBuilder(
            new History.Header(
                History.Header.VERSION, "queue", OptionalLong.empty(), "ns", Map.of()));
    new SimulatedDatabase(model, level, bug, new Load(6, 3, 16, 1, 5), 1).run(5_000, builder);
    return builder.build().operations();
  }

  @Test
  void write_skew_is_told_edge_by_edge() {
    List<Operation> history = concurrent("r x; append y 1", "r y; append x 2");

    CheckReport report = check(history, Model.LIST, Level.SERIALIZABLE);

    assertEquals(
        "VIOLATION G2-item in keys x and y: transactions missed each other's writes (write skew):"
            + " each of T0 and T1 must come before the other. The history rules out"
            + " repeatable-read, serializable and strict-serializable.",
        report.verdict().line());
    assertEquals(
        List.of(
            "T0 comes before T1: T0 read key x as [], without the 2 that T1 appended.",
            "T1 comes before T0: T1 read key y as [], without the 1 that T0 appended."),
        report.violations().getFirst().cycle().stream()
            .map(edge -> edge.sentence().toString())
            .toList());
    assertEquals(
        "OK 2 operations, no anomaly that snapshot-isolation forbids (G2-item rules out"
            + " repeatable-read, serializable and strict-serializable)",
        check(history, Model.LIST, Level.SNAPSHOT_ISOLATION).verdict().line());
  }

  @Test
  void each_anomaly_has_its_name() {
    assertNamed(
        "G0", concurrent("append x 1; append y 1", "append x 2; append y 2", "r x 1 2; r y 2 1"));
    assertNamed("G1b", concurrent("append x 1; append x 2", "r x 1"));
    assertNamed("G1c", concurrent("append x 1; r y 1", "append y 1; r x 1"));
    assertNamed("G-single", concurrent("append x 1; append y 1", "r x; r y 1"));
    assertNamed(
        "G-nonadjacent", concurrent("append x 1", "append y 1", "r x 1; r y", "r x; r y 1"));
    assertNamed("DUPLICATE_APPEND", concurrent("append x 1", "r x 1 1"));
    assertNamed("INCOMPATIBLE_ORDER", concurrent("append x 1", "append x 2", "r x 1", "r x 2"));
    assertNamed("FUTURE_READ", concurrent("r x 1; append x 1"));
    assertNamed("G0-realtime", timed(1, "append x 1", "append x 2", "r x 2 1"));
    assertNamed("G1c-realtime", timed(1, "r x 1", "append x 1"));
    assertNamed("G-single-realtime", timed(1, "append x 1", "r x"));
    assertNamed("G2-item-realtime", timed(3, "append x 1", "r x; append y 1", "r y"));
  }

  private static void assertNamed(String kind, List<Operation> history) {
    assertEquals(kind, kinds(check(history, Model.LIST, Level.STRICT_SERIALIZABLE)).getFirst());
  }

  @Test
  void a_stale_read_of_a_register_breaks_only_strict_serializability() {
    List<Operation> history = timed(1, "w x 1", "w x 2", "r x 1");

    assertEquals(
        List.of("G-single-realtime"),
        kinds(check(history, Model.REGISTER, Level.STRICT_SERIALIZABLE)));
    assertEquals(List.of(), kinds(check(history, Model.REGISTER, Level.SERIALIZABLE)));
  }

  @Test
  void a_fractured_read_of_blind_writes_is_found() {
    List<Operation> history = concurrent("w x 1; w y 1", "w x 2; w y 2", "r x 1; r y 2");

    assertEquals(
        "VIOLATION FRACTURED_READ in keys y and x: a transaction saw only part of another one's"
            + " writes (fractured read): T2 read key y as 2, so T0, which wrote 1, must come before"
            + " the writer T1 or after the reader; T2 read key x as 1, so T1, which wrote 2, must"
            + " come before the writer T0 or after the reader. No combination fits the dependencies"
            + " among T0, T1 and T2. The history rules out snapshot-isolation, repeatable-read,"
            + " serializable and strict-serializable.",
        check(history, Model.REGISTER, Level.STRICT_SERIALIZABLE).verdict().line());
    assertEquals(List.of(), kinds(check(history, Model.REGISTER, Level.READ_COMMITTED)));
  }

  @Test
  void two_later_reads_must_agree_on_the_last_of_two_writes() {
    List<Operation> history =
        new ArrayList<>(timed(3, "w x 1", "w x 2", "w y 1", "r x 1", "w y 2", "r x 2"));

    CheckReport report = check(history, Model.REGISTER, Level.STRICT_SERIALIZABLE);

    assertEquals(List.of("NO_WRITE_ORDER"), kinds(report));
    assertEquals(List.of("strict-serializable"), report.details().get("rules_out"));
  }

  @Test
  void a_search_that_reaches_its_limit_is_undecided() {
    List<Operation> valid = simulate(Model.REGISTER, Level.SERIALIZABLE, Bug.NONE);

    CheckReport report =
        check(valid, Model.REGISTER, Level.SERIALIZABLE, new CheckSettings(1, 0, 0), _ -> false);

    assertEquals("UNDECIDED", report.verdict().name());
  }

  @Test
  void a_committed_write_that_the_final_reads_lack_is_in_the_first_line_at_every_level() {
    for (Level level : Level.values()) {
      List<Operation> list = timed(1, "append x 1", "append x 2", "r x 1");
      List<Operation> register = timed(1, "w x 1", "w x 2", "r x 1");
      for (CheckReport report :
          List.of(check(list, Model.LIST, level), check(register, Model.REGISTER, level))) {
        String line = report.verdict().line();
        assertTrue(line.contains("a committed write is missing from the final reads: T1"), line);
        assertEquals(level.needsRealTime(), line.startsWith("VIOLATION"), line);
      }
      assertEquals(
          "LOST_WRITE",
          kinds(check(list, Model.LIST, level, CheckSettings.DEFAULT, "c2"::equals)).getFirst());
    }
  }

  @Test
  void a_write_that_one_node_still_has_is_not_lost() {
    List<Operation> history = timed(1, "append x 1", "r x 1", "r x");

    CheckReport report =
        check(history, Model.LIST, Level.SERIALIZABLE, CheckSettings.DEFAULT, _ -> true);

    assertEquals("OK", report.verdict().name());
  }

  @Test
  void levels_have_the_names_of_elle_too() {
    assertEquals(Optional.of(Level.STRICT_SERIALIZABLE), Level.named("strong-serializable"));
    assertEquals(Optional.of(Level.REPEATABLE_READ), Level.named("PL-2.99"));
    assertEquals(Optional.empty(), Level.named(""));
  }

  @Test
  void the_shortest_cycle_is_shown_even_if_a_long_one_comes_first() {
    List<String> transactions = new ArrayList<>();
    for (int i = 0; i < 20_000; i++) {
      transactions.add("r k%d; append k%d 1".formatted(i, (i + 1) % 20_000));
    }
    transactions.addAll(List.of("r x; append y 1", "r y; append z 1", "r z; append x 1"));

    CheckReport report =
        check(concurrent(transactions.toArray(String[]::new)), Model.LIST, Level.SERIALIZABLE);

    assertEquals(3, report.violations().getFirst().cycle().size());
  }

  @Test
  void a_history_whose_reads_cannot_be_traced_is_undecided() {
    assertEquals(
        "UNDECIDED 1 is written to key x twice, so a read cannot tell which write it saw",
        check(concurrent("append x 1", "append x 1", "r x 1 1"), Model.LIST, Level.SERIALIZABLE)
            .verdict()
            .line());
    assertEquals(
        "UNDECIDED", check(concurrent("w x 1"), Model.LIST, Level.SERIALIZABLE).verdict().name());
  }

  @Test
  void a_history_that_is_too_large_is_refused() {
    Transactions store = new Transactions(Model.LIST, 1 << 20);
    Operation read = concurrent("r x").getFirst();

    assertThrows(
        IllegalArgumentException.class, () -> store.addAll(Collections.nCopies(100_000, read)));
  }

  private static List<Operation> concurrent(String... transactions) {
    return timed(1_000_001, transactions);
  }

  /** Returns transactions that begin two ticks apart and last an odd number of ticks. */
  private static List<Operation> timed(int ticks, String... transactions) {
    boolean isList = Arrays.stream(transactions).noneMatch(text -> text.startsWith("w"));
    List<Operation> history = new ArrayList<>();
    for (String text : transactions) {
      List<Object> steps = new ArrayList<>();
      for (String step : text.split("; ", -1)) {
        List<Object> words = Values.ofWords(step);
        Object value =
            isList && words.get(0).equals("r") ? words.subList(2, words.size()) : words.get(2);
        steps.add(List.of(words.get(0), words.get(1), value));
      }
      int i = history.size();
      long call = 2L * i;
      history.add(
          new Operation(
              i,
              "c" + i,
              "txn",
              "t",
              steps,
              steps,
              Outcome.OK,
              call,
              call,
              call + ticks,
              call + ticks,
              null,
              0,
              null));
    }
    return history;
  }

  private static List<String> kinds(CheckReport report) {
    return report.violations().stream().map(violation -> violation.kind().name()).toList();
  }

  private static CheckReport check(List<Operation> history, Model model, Level level) {
    return check(history, model, level, CheckSettings.DEFAULT.withMinimum(0), _ -> false);
  }

  private static CheckReport check(
      List<Operation> history,
      Model model,
      Level level,
      CheckSettings settings,
      Predicate<String> settles) {
    Transactions transactions = new Transactions(model, Long.MAX_VALUE);
    transactions.addAll(history);
    Findings findings = new Findings(settings);
    TransactionChecker.check(transactions, level, true, settles, findings);
    return findings.report(transactions, "");
  }
}
