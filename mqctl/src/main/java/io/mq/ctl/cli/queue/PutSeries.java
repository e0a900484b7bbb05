package io.mq.ctl.cli.queue;

import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Asynchronous puts that stop at the first failure, so that no message follows a gap. The session
 * sends nothing while a callback runs, so that of a failed put can still withdraw the later ones.
 */
final class PutSeries {

  /**
   * How a series has ended.
   *
   * @param count the messages that were put
   * @param outcome of the next message, or of the last if all were put
   */
  record End(int count, Outcome<Boolean> outcome) {}

  private final List<CompletableFuture<Outcome<Boolean>>> puts = new ArrayList<>();
  private boolean hasFailed;

  private PutSeries() {}

  /** Puts at least one message, and no more than the session buffers. */
  static End put(
      MqSession session, String topic, List<String> messages, Map<String, Object> options) {
    PutSeries series = new PutSeries();
    for (String message : messages) {
      series.add(session, topic, message, options);
    }
    session.flush();
    return series.end();
  }

  private synchronized void add(
      MqSession session, String topic, String message, Map<String, Object> options) {
    if (!hasFailed) {
      puts.add(session.putAsync(topic, message, options));
      var _ =
          puts.getLast()
              .whenComplete(
                  (outcome, _) -> {
                    if (!(outcome instanceof Outcome.Done)) {
                      stop();
                    }
                  });
    }
  }

  private synchronized void stop() {
    if (!hasFailed) {
      hasFailed = true;
      puts.forEach(put -> put.cancel(false));
    }
  }

  private synchronized End end() {
    int count = 0;
    while (count < puts.size() && puts.get(count).join() instanceof Outcome.Done) {
      count++;
    }
    return new End(count, puts.get(Math.min(count, puts.size() - 1)).join());
  }
}
