package io.mq.shared.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Puts that stop at the first failure, so that no message follows a gap. Internal to mq. */
public final class PutSeries {

  /**
   * How a series has ended.
   *
   * @param count the messages that were put
   * @param outcome of the next message, or of the last if all were put
   */
  public record End(int count, Outcome<Boolean> outcome) {}

  private PutSeries() {}

  /**
   * Puts at least one message, and waits for the outcomes. An interrupt cancels the unsent rest.
   */
  public static End put(
      MqSession session, String topic, List<String> messages, Map<String, Object> options) {
    AtomicBoolean failed = new AtomicBoolean();
    List<CompletableFuture<Outcome<Boolean>>> puts = new ArrayList<>();
    for (String message : messages) {
      puts.add(session.putAsync(topic, message, options, failed));
      if (puts.getLast().isDone() && !(puts.getLast().join() instanceof Outcome.Done)) {
        break;
      }
    }
    int count = 0;
    try {
      while (count < puts.size() && puts.get(count).get() instanceof Outcome.Done) {
        count++;
      }
    } catch (InterruptedException e) {
      // From the end, so that no message follows a gap.
      puts.reversed().forEach(put -> put.cancel(false));
      Thread.currentThread().interrupt();
      return new End(count, new Outcome.Unknown<>("interrupted"));
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    }
    return new End(count, puts.get(Math.min(count, puts.size() - 1)).join());
  }
}
