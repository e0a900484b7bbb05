package io.mq.ctl.checker.workload;

import static io.mq.shared.check.Findings.at;
import static io.mq.shared.history.Values.show;

import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.check.Violation.Kind;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.history.Values;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Checks each read of one bank by itself: it has only known accounts, each with a balance, and the
 * balances have the right total. A history of Jepsen does not record its accounts, its total or
 * whether accounts may be overdrawn, so without options only what holds for any bank is demanded.
 */
final class BankChecker {

  private static final Kind WRONG_TOTAL =
      new Kind("WRONG_TOTAL", "the balances of a read do not add up to the total");
  private static final Kind WRONG_ACCOUNTS =
      new Kind("WRONG_ACCOUNTS", "a read has an unknown account, or one without a balance");
  private static final Kind NEGATIVE_BALANCE =
      new Kind("NEGATIVE_BALANCE", "an account was overdrawn");

  private final String bank;
  private final Map<String, String> options;
  private final Findings findings;
  private final Optional<Operation> open;
  private final List<Operation> reads;

  BankChecker(
      String bank, List<Operation> operations, Map<String, String> options, Findings findings) {
    this.bank = bank;
    this.options = options;
    this.findings = findings;
    this.open = operations.stream().filter(BankWorkload.OPEN::is).findFirst();
    this.reads =
        operations.stream()
            .filter(each -> each.f().endsWith("read") && each.outcome() == Outcome.OK)
            .filter(read -> !mayPrecedeOpening(read))
            .toList();
  }

  /** A replica may still show the time before the accounts were opened, except in the end. */
  private boolean mayPrecedeOpening(Operation read) {
    return open.isPresent()
        && !BankWorkload.FINAL_READ.is(read)
        && balances(read.result()).isEmpty();
  }

  /** Returns the balances by account. In a list, the accounts are 0, 1 and so on. */
  private static Map<String, Object> balances(Object value) {
    Map<String, Object> balances = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> map) {
      map.forEach((account, balance) -> balances.put("" + account, balance));
    } else {
      Values.elements(value).forEach(balance -> balances.put("" + balances.size(), balance));
    }
    return balances;
  }

  /** Takes text, too, because many systems store nothing else. */
  private static Optional<BigDecimal> amount(Object balance) {
    Object value = balance instanceof String text ? Values.ofText(text) : balance;
    return value instanceof Number number && Double.isFinite(number.doubleValue())
        ? Optional.of(new BigDecimal(number.toString()).stripTrailingZeros())
        : Optional.empty();
  }

  static BigDecimal total(Object value) {
    return balances(value).values().stream()
        .flatMap(balance -> amount(balance).stream())
        .reduce(BigDecimal.ZERO, BigDecimal::add)
        .stripTrailingZeros();
  }

  /** Returns the number of the account with the most money, or -1 if none has any. */
  static long richest(Object value) {
    long richest = -1;
    BigDecimal most = BigDecimal.ZERO;
    for (Map.Entry<String, Object> each : balances(value).entrySet()) {
      BigDecimal amount = amount(each.getValue()).orElse(BigDecimal.ZERO);
      if (amount.compareTo(most) > 0 && Values.ofText(each.getKey()) instanceof Long account) {
        richest = account;
        most = amount;
      }
    }
    return richest;
  }

  void check() {
    if (reads.isEmpty()) {
      findings.undecided("no read of " + bank + " succeeded, so wrong totals remain unseen");
      return;
    }
    Optional<Operation> unclear = reads.stream().filter(BankChecker::hasOtherShape).findFirst();
    if (unclear.isPresent()) {
      findings.undecided(
          "a read of a bank returns a list of balances, or an object with the balance of each"
              + " account; got "
              + show(unclear.get().result()));
      return;
    }
    List<Operation> wellFormed = new ArrayList<>();
    List<Violation> malformed = new ArrayList<>();
    reads.forEach(
        read -> wrongAccount(read).ifPresentOrElse(malformed::add, () -> wellFormed.add(read)));
    malformed.stream().findFirst().ifPresent(findings::violation);
    if (!wellFormed.isEmpty()) {
      checkTotals(wellFormed);
      checkSigns(wellFormed);
    }
  }

  private static boolean hasOtherShape(Operation read) {
    Object value = read.result();
    return !(value == null || value instanceof List || value instanceof Map)
        || balances(value).values().stream().anyMatch(b -> b != null && amount(b).isEmpty());
  }

  private Optional<Violation> wrongAccount(Operation read) {
    Optional<Map<String, Object>> opened = open.map(each -> balances(each.argument()));
    for (Map.Entry<String, Object> each : balances(read.result()).entrySet()) {
      boolean isUnknown = opened.isPresent() && !opened.get().containsKey(each.getKey());
      if (isUnknown || each.getValue() == null) {
        String problem = isUnknown ? "was never opened" : "has no balance";
        Sentence sentence =
            Sentence.of("%s, but account %s %s.", did(read), account(each), problem);
        return Optional.of(new Violation(WRONG_ACCOUNTS, bank, sentence, List.of(read)));
      }
    }
    return Optional.empty();
  }

  private void checkTotals(List<Operation> checked) {
    String given = options.get(Options.TOTAL);
    if (given != null && amount(given).isEmpty()) {
      findings.undecided("total is a whole number; got \"" + given + '"');
      return;
    }
    Map<BigDecimal, List<Operation>> byTotal =
        checked.stream()
            .collect(
                Collectors.groupingBy(
                    read -> total(read.result()), LinkedHashMap::new, Collectors.toList()));
    Optional<BigDecimal> known = amount(given).or(() -> open.map(each -> total(each.argument())));
    List<Operation> usual = Collections.max(byTotal.values(), (a, b) -> a.size() - b.size());
    BigDecimal expected = known.orElseGet(() -> total(usual.getFirst().result()));
    List<Operation> wrong =
        checked.stream().filter(read -> total(read.result()).compareTo(expected) != 0).toList();
    if (wrong.isEmpty()) {
      if (known.isEmpty()
          && checked.stream().filter(read -> !balances(read.result()).isEmpty()).count() < 2) {
        findings.undecided(
            "fewer than two reads of "
                + bank
                + " found accounts, so there are no totals to compare; give --total");
      } else if (known.isEmpty()) {
        findings.proven("all reads have the same total (--total says which it must be)");
      }
      return;
    }
    Operation read = wrong.getFirst();
    Sentence sentence =
        Sentence.of(
            "%s, a total of %s, but %s %s. %d of %d reads differ from that; the totals range from"
                + " %s to %s.",
            did(read),
            total(read.result()).toPlainString(),
            known.isPresent() ? "the total must be" : did(usual.getFirst()).plus(", a total of"),
            expected.toPlainString(),
            wrong.size(),
            checked.size(),
            Collections.min(byTotal.keySet()).toPlainString(),
            Collections.max(byTotal.keySet()).toPlainString());
    findings.violation(
        new Violation(
            WRONG_TOTAL,
            bank,
            sentence,
            known.isPresent() ? List.of(read) : List.of(read, usual.getFirst())));
  }

  private void checkSigns(List<Operation> checked) {
    String rule =
        options.getOrDefault(Options.NEGATIVE_BALANCES, open.isEmpty() ? "" : "forbidden");
    if (rule.equals("allowed")) {
      return;
    }
    for (Operation read : checked) {
      for (Map.Entry<String, Object> each : balances(read.result()).entrySet()) {
        if (amount(each.getValue()).orElseThrow().signum() < 0) {
          Sentence clause =
              Sentence.of("%s, in which account %s is overdrawn", did(read), account(each));
          if (rule.equals("forbidden")) {
            findings.violation(
                new Violation(NEGATIVE_BALANCE, bank, clause.plus("."), List.of(read)));
          } else {
            findings.undecided(
                clause
                    + "; some tests allow that, so give --negative-balances allowed or forbidden");
          }
          return;
        }
      }
    }
  }

  private static String account(Map.Entry<String, Object> balance) {
    return show(Values.ofText(balance.getKey()));
  }

  private static Sentence did(Operation read) {
    return Sentence.of(
        "%s read %s %s",
        read.process(),
        read.result() == null ? "no accounts" : show(read.result()),
        at(read.returnNanos()));
  }
}
