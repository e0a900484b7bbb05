package io.mq.ctl.cli.watch;

import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.shared.wire.AdminState;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * The throughput of the last five minutes.
 *
 * @param puts per second, oldest first
 * @param gets per second, oldest first
 */
public record Traffic(List<Double> puts, List<Double> gets) {

  private static final String BARS = "▁▂▃▄▅▆▇█";

  static double last(List<Double> rates) {
    return rates.isEmpty() ? 0 : rates.getLast();
  }

  /** Returns a chart of the last {@code width} rates, scaled to the highest of them. */
  static String sparkline(List<Double> rates, int width) {
    List<Double> shown = rates.subList(Math.max(0, rates.size() - width), rates.size());
    double highest = shown.stream().mapToDouble(Double::doubleValue).max().orElse(0);
    StringBuilder bars = new StringBuilder();
    for (double rate : shown) {
      int bar = highest <= 0 ? 0 : (int) Math.ceil(rate / highest * (BARS.length() - 1));
      bars.append(BARS.charAt(Math.clamp(bar, 0, BARS.length() - 1)));
    }
    return bars.toString();
  }

  /** Computes rates from the counters of the nodes. Confined to one thread. */
  static final class Meter {

    private static final int SECONDS = 300;
    private static final long STEP_NANOS = 1_000_000_000L;

    private final Deque<Double> puts = new ArrayDeque<>();
    private final Deque<Double> gets = new ArrayDeque<>();
    private boolean started;
    private long lastNanos;
    private long lastPut;
    private long lastTaken;

    /** Reads the counters of the node that has applied most, at most once a second. */
    void measure(ClusterHealth health, long nanos) {
      if (started && nanos - lastNanos < STEP_NANOS) {
        return;
      }
      health
          .states()
          .max(Comparator.comparingLong(AdminState::appliedIndex))
          .ifPresent(state -> measure(state, nanos));
    }

    private void measure(AdminState state, long nanos) {
      long put = state.messagesPut();
      long taken = put - state.messages();
      if (started) {
        double seconds = (nanos - lastNanos) / (double) STEP_NANOS;
        // Counters decrease when a topic is deleted.
        add(puts, Math.max(0, put - lastPut) / seconds);
        add(gets, Math.max(0, taken - lastTaken) / seconds);
      }
      started = true;
      lastNanos = nanos;
      lastPut = put;
      lastTaken = taken;
    }

    private static void add(Deque<Double> rates, double rate) {
      rates.add(rate);
      if (rates.size() > SECONDS) {
        rates.remove();
      }
    }

    Traffic traffic() {
      return new Traffic(List.copyOf(puts), List.copyOf(gets));
    }
  }
}
