package io.mq.ctl.checker.workload;

import io.mq.ctl.checker.workload.Call.Shape;
import io.mq.ctl.checker.workload.Call.Trait;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Values;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/**
 * Clients transfer money between accounts and read all balances at once. Every read must show the
 * same total. This is the bank test of Jepsen, with its numbers.
 */
final class BankWorkload extends Workload {

  /** Creates the accounts 0, 1 and so on with these balances, unless they exist. */
  static final Call OPEN =
      Call.named("open")
          .taking("balances")
          .saying(open -> "open accounts with " + Values.show(open.argument()));

  private static final Call TRANSFER =
      Call.named("transfer")
          .taking("from", "to", "amount")
          .with(Trait.MAY_BE_REFUSED)
          .saying(BankWorkload::describeTransfer);
  private static final Call READ =
      Call.named("read").returning("value", Shape.ANY).with(Trait.MAY_BE_REFUSED);
  static final Call FINAL_READ = FinalReads.of(READ).with(Trait.MAY_FIND_NOTHING);

  private static final int ACCOUNTS = 8;
  private static final long TOTAL = 100;
  private static final int MAX_TRANSFER = 5;

  BankWorkload() {
    super("bank", "all totals right", List.of(OPEN, TRANSFER, READ, FINAL_READ));
  }

  private static String describeTransfer(Operation transfer) {
    List<?> parts = Values.elements(transfer.argument());
    if (transfer.argument() instanceof Map<?, ?> named) {
      parts = TRANSFER.parameters().stream().map(named::get).toList();
    }
    return parts.size() == 3
        ? "transfer %s from account %s to %s"
            .formatted(
                Values.show(parts.get(2)), Values.show(parts.get(0)), Values.show(parts.get(1)))
        : "transfer " + Values.show(transfer.argument());
  }

  private static boolean hasTotal(Object balances) {
    return BankChecker.total(balances).compareTo(BigDecimal.valueOf(TOTAL)) == 0;
  }

  @Override
  public void check(History history, Findings findings) {
    byKey(history)
        .forEach((bank, operations) ->
            new BankChecker(bank, operations, history.header().options(), findings).check());
  }

  @Override
  public Generator generator(Setup setup) {
    String key = setup.prefix() + name();
    List<Long> balances =
        LongStream.range(0, ACCOUNTS).map(i -> (TOTAL + i) / ACCOUNTS).boxed().toList();
    AtomicBoolean isOpen = new AtomicBoolean();
    return new Generator(List.of(key)) {

      @Override
      public void operate(Session client, RandomGenerator random) {
        if (random.nextBoolean()) {
          client.perform(READ, key, null);
          return;
        }
        long from = random.nextInt(ACCOUNTS);
        long to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
        client.perform(TRANSFER, key, List.of(from, to, 1L + random.nextInt(MAX_TRANSFER)));
      }

      @Override
      public boolean isServed(Session client) {
        if (!isOpen.get() && !client.perform(OPEN, key, balances).isOk()) {
          return false;
        }
        isOpen.set(true);
        Reply read = client.perform(READ, key, null);
        if (!read.isOk()) {
          return false;
        }
        // Any other account may be empty. A wrong answer is left to the checker.
        long richest = BankChecker.richest(read.value());
        return richest < 0
            || client.perform(TRANSFER, key, List.of(richest, (richest + 1) % ACCOUNTS, 1L)).isOk();
      }

      @Override
      public Optional<FinalState> finalState() {
        return Optional.of(
            FinalState.ofKeys(
                keys,
                FINAL_READ,
                READ,
                (_, found) -> Optional.ofNullable(found).filter(BankWorkload::hasTotal)));
      }

      @Override
      public Drained drain(IntFunction<Session> clients, long idleMillis)
          throws InterruptedException {
        return FinalReads.now(FINAL_READ, keys, setup.nodes(), clients, idleMillis);
      }
    };
  }
}
