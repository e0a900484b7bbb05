package io.mq.ctl.chaos.nemesis;

import io.mq.ctl.chaos.nemesis.SystemUnderTest.Selectable;
import io.mq.ctl.chaos.nemesis.SystemUnderTest.Traits;
import io.mq.ctl.chaos.schedule.PlannedFault;
import io.mq.shared.fault.MessageType;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Makes the random choices for one fault of a generated schedule.
 *
 * @param generator of the schedule's seed
 * @param startMillis when the fault begins
 * @param longestMillis how long it may last
 */
public record RandomFault(
    String kind, RandomGenerator generator, Traits system, long startMillis, long longestMillis) {

  /** Sets of messages that are worth losing while the others arrive. */
  private static final List<List<MessageType>> MESSAGES =
      List.of(
          List.of(MessageType.APPEND),
          List.of(MessageType.APPEND_REPLY),
          List.of(MessageType.VOTE, MessageType.PRE_VOTE),
          List.of(MessageType.VOTE_REPLY, MessageType.PRE_VOTE_REPLY),
          List.of(MessageType.SNAPSHOT, MessageType.SNAPSHOT_REPLY),
          List.of(MessageType.APPEND, MessageType.SNAPSHOT, MessageType.TIMEOUT_NOW));

  /** Returns a fault that ends by itself. */
  public PlannedFault lasting(String victims) {
    double part = 0.3 + 0.5 * generator.nextDouble();
    return PlannedFault.at(
        startMillis, kind, victims, Math.max(200, (long) (longestMillis * part)));
  }

  /** Returns a fault without a duration. */
  public PlannedFault instant(String victims) {
    return PlannedFault.at(startMillis, kind, victims, 0);
  }

  /** Returns a fault of some processes. */
  public PlannedFault onProcesses() {
    return lasting(processes());
  }

  PlannedFault onLeaderOrNode() {
    return lasting(leaderOrNode());
  }

  /**
   * Returns the victims of a process fault: mostly one node, sometimes a minority, and more only if
   * the nodes keep their data.
   */
  String processes() {
    int chance = generator.nextInt(system.keepsData() ? 100 : 85);
    if (chance < 40) {
      return "leader";
    }
    if (chance < 70) {
      return node();
    }
    if (chance < 85) {
      return "minority";
    }
    return chance < 95 ? "majority" : "all";
  }

  /** Returns the leader or any node. */
  public String leaderOrNode() {
    return generator.nextBoolean() ? "leader" : node();
  }

  /** Returns any node. */
  public String node() {
    return "n" + (system.firstNumber() + generator.nextInt(system.nodes()));
  }

  /** Restricts one in three faults to some types of messages. */
  PlannedFault maybeRestricted(PlannedFault fault) {
    if (system.messages() != Selectable.OF_MQNODE || generator.nextInt(3) != 0) {
      return fault;
    }
    List<String> types = oneOf(MESSAGES).stream().map(MessageType::toString).toList();
    return fault.with(LinkFaults.MESSAGES, String.join(" ", types));
  }

  /** Returns a random rate. */
  public double rate(int minPercent, int maxPercent) {
    return generator.nextInt(minPercent, maxPercent + 1) / 100.0;
  }

  /** Returns one of some values. */
  public <T> T oneOf(List<T> values) {
    return values.get(generator.nextInt(values.size()));
  }
}
