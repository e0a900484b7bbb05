package io.mq.ctl.chaos.drive.load;

import io.mq.ctl.chaos.drive.load.RecordedClient.Exchange;
import io.mq.ctl.checker.workload.FinalState;
import io.mq.ctl.checker.workload.Request;
import io.mq.shared.check.Findings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Reads all nodes in passes until they have converged: each answers, none lacks a change, they
 * agree, and the next pass finds the same. That pass is the final reads.
 *
 * <p>A pass enters the history only when it is over, and as ordinary reads unless it is the last.
 * So a checker never takes a stale read for a final one, and no write of unknown outcome can take
 * effect between the decision and the final reads.
 */
public final class Convergence {

  private static final long MIN_PAUSE_MILLIS = 50;

  /** A client of one node, under the name for its final reads and under that for earlier ones. */
  private record Reader(RecordedClient last, RecordedClient early) {}

  private record Read(Reader reader, Exchange exchange) {}

  private Convergence() {}

  /**
   * Returns true once the final reads are recorded, or false after the limit, when they remain to
   * be made. Nothing else may be recorded meanwhile.
   *
   * @param clients one for each node that runs
   */
  public static boolean await(
      FinalState state, List<RecordedClient> clients, RunClock clock, long limitMillis)
      throws InterruptedException {
    List<Reader> readers =
        clients.stream()
            .map(
                client -> new Reader(client, client.renamed(Findings.EARLY_READER + client.name())))
            .toList();
    long startMillis = clock.millis();
    long endMillis = startMillis + limitMillis;
    Optional<List<Object>> before = Optional.empty();
    while (clock.millis() < endMillis) {
      List<Read> pass = new ArrayList<>();
      Optional<List<Object>> found =
          readAll(state, readers, () -> clock.millis() >= endMillis, pass);
      if (found.isPresent() && found.equals(before)) {
        pass.forEach(read -> read.reader().last().record(read.exchange()));
        return true;
      }
      pass.forEach(read -> read.reader().early().record(read.exchange().as(state.earlyRead())));
      boolean needsConfirmation = found.isPresent() && before.isEmpty();
      before = found;
      // The pauses grow, so that even an hour adds only some thirty passes to the history.
      long now = clock.millis();
      long pause = Math.max(MIN_PAUSE_MILLIS, needsConfirmation ? 0 : (now - startMillis) / 2);
      TimeUnit.MILLISECONDS.sleep(Math.min(pause, endMillis - now));
    }
    return false;
  }

  /**
   * Returns what all nodes have. Stops at the first read which shows that they have not converged.
   */
  private static Optional<List<Object>> readAll(
      FinalState state, List<Reader> readers, BooleanSupplier isLate, List<Read> pass) {
    List<Object> contents = new ArrayList<>();
    for (Request request : state.reads()) {
      Optional<?> agreed = Optional.empty();
      for (Reader reader : readers) {
        if (isLate.getAsBoolean()) {
          return Optional.empty();
        }
        Exchange exchange = reader.last().send(request);
        pass.add(new Read(reader, exchange));
        Optional<?> content =
            exchange.reply().isOk()
                ? state.content().apply(request, exchange.reply().value())
                : Optional.empty();
        if (content.isEmpty() || (agreed.isPresent() && !agreed.equals(content))) {
          return Optional.empty();
        }
        agreed = content;
      }
      agreed.ifPresent(contents::add);
    }
    return Optional.of(contents);
  }
}
