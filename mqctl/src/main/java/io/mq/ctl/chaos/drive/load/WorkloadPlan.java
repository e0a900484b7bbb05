package io.mq.ctl.chaos.drive.load;

import io.mq.ctl.checker.workload.QueueWorkload;
import io.mq.ctl.checker.workload.Workload;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.ctl.cluster.config.Durations;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The load that clients generate.
 *
 * @param kind the name of the workload
 * @param ratePerSecond operations of all clients together; 0 for no limit
 * @param topics number of topics or keys; the last topic is kept nearly empty
 * @param timeoutMillis of one operation
 * @param options of the workload and its check, which the header of the history records
 */
public record WorkloadPlan(
    String kind,
    int clients,
    int ratePerSecond,
    int topics,
    Sessions sessions,
    int timeoutMillis,
    List<Option> options) {

  public static final WorkloadPlan DEFAULT =
      new WorkloadPlan(QueueWorkload.QUEUE.name(), 8, 400, 3, Sessions.HALF, 5_000, List.of());

  /** The option that says how long nodes may take to converge before their final reads. */
  public static final String CONVERGE = "converge";

  public static final int MAX_CLIENTS = 1_000;

  /** An SDK repeats requests until the cluster serves again. */
  public static final int SDK_TIMEOUT_MILLIS = 20_000;

  /** An option of {@code chaos run}, named without its dashes. */
  public record Option(String name, String value) {
    public static Option time(String name, long millis) {
      return new Option(name, Durations.format(millis));
    }
  }

  /** Returns what the clients do. */
  public Workload workload() {
    return Workloads.named(kind).with(optionsByName());
  }

  /** Returns the values of the options. */
  public Map<String, String> optionsByName() {
    Map<String, String> values = new LinkedHashMap<>();
    options.forEach(option -> values.put(option.name(), option.value()));
    return values;
  }

  /**
   * Returns the value of an option that is a time, if it was given.
   *
   * @throws ClusterException if it is no time
   */
  public static Optional<Long> millis(Map<String, String> options, String name) {
    try {
      return options.containsKey(name)
          ? Optional.of(Durations.parseMillis(options.get(name)))
          : Optional.empty();
    } catch (ConfigException e) {
      throw ClusterException.usage(name + ": " + e.getMessage() + ".");
    }
  }

  /** Which clients use sessions. */
  public enum Sessions {
    ALL,
    HALF,
    NONE;

    boolean includes(int client) {
      return this == ALL || (this == HALF && client % 2 == 0);
    }
  }
}
