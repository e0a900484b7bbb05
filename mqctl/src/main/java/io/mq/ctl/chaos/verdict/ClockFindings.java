package io.mq.ctl.chaos.verdict;

import io.mq.ctl.chaos.load.RunClock;
import io.mq.ctl.chaos.system.SystemUnderTest;
import io.mq.ctl.clock.ClockRecord;
import io.mq.ctl.clock.ClockRecord.Move;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What happened to the wall clocks of other programs in a run, and what that adds to its verdict.
 *
 * @param records of the nodes whose clocks have moved in the run
 * @param problem why the records are missing, or empty
 */
public record ClockFindings(Map<NodeId, ClockRecord> records, String problem) {

  static final ClockFindings NONE = new ClockFindings(Map.of(), "");

  /** Asks the system, after it has had its time to recover. */
  public static ClockFindings collect(SystemUnderTest system, RunClock clock) {
    Map<NodeId, ClockRecord> records = new TreeMap<>();
    try {
      for (NodeId node : system.nodes()) {
        system
            .clock(node)
            .map(record -> record.since(clock.start().toEpochMilli()))
            .filter(record -> !record.moves().isEmpty())
            .ifPresent(record -> records.put(node, record));
      }
      return new ClockFindings(records, "");
    } catch (ClusterException e) {
      return new ClockFindings(records, e.getMessage());
    }
  }

  /**
   * Returns why mqctl itself may have harmed a node, if so. Then not even a violation counts: the
   * node has met two times that no real machine shows together.
   */
  public Optional<String> doubt() {
    return records.entrySet().stream()
        .flatMap(
            each ->
                each.getValue().doubts().stream()
                    .map(
                        reason ->
                            "the clock of %s could not be moved faithfully: %s"
                                .formatted(each.getKey(), reason)))
        .findFirst()
        .or(() -> Optional.of(problem).filter(text -> !text.isEmpty()));
  }

  /**
   * Returns true if a clock has shown a later time than this one of the machine. A correct program
   * may serve nothing until its clock has caught up with what it showed before.
   */
  public boolean hasShownLaterThan(long millis) {
    return records.values().stream().anyMatch(record -> record.peakMillis() > millis);
  }

  /** Returns a line for each node. */
  List<String> counts() {
    List<String> lines = new ArrayList<>();
    records.forEach(
        (node, record) ->
            lines.add(
                "%s read its clock during %d of %d faults of the clock"
                    .formatted(
                        node,
                        record.moves().stream().filter(Move::wasRead).count(),
                        record.moves().size())));
    return lines;
  }
}
