package io.mq.ctl.chaos.faults;

import io.mq.ctl.chaos.drive.system.SystemUnderTest.Traits;
import io.mq.shared.fault.MessageType;
import java.util.List;
import java.util.function.UnaryOperator;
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

  /** Returns a fault of the leader or any node. */
  public PlannedFault onLeaderOrNode() {
    return lasting(leaderOrNode());
  }

  /** Returns a fault of one of these selectors; an empty one stands for the leader or any node. */
  PlannedFault onOneOf(List<String> victims) {
    String chosen = oneOf(victims);
    return chosen.isEmpty() ? onLeaderOrNode() : lasting(chosen);
  }

  /** Returns a fault of one node, mostly the leader. */
  public PlannedFault onOneNode() {
    return onOneOf(List.of("leader", ""));
  }

  /** Returns a fault of one node or a minority. */
  public PlannedFault onNodes() {
    return onOneOf(List.of("leader", "", minority()));
  }

  /** Returns a fault of the links of one node or all, with the settings that a function adds. */
  public PlannedFault onLinks(UnaryOperator<PlannedFault> settings) {
    return maybeRestricted(settings.apply(onOneOf(List.of("leader", "leader", "", "all"))));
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
      return minority();
    }
    return chance < 95 ? "majority" : "all";
  }

  /** The minority of one or two nodes is empty, so a fault of it would do nothing. */
  private String minority() {
    return system.nodes() <= 2 ? "random" : "minority";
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
    if (!system.isMqnode() || generator.nextInt(3) != 0) {
      return fault;
    }
    return fault.with(Effects.MESSAGES, oneOf(MESSAGES));
  }

  /** Gives a fault a random rate. */
  PlannedFault atRate(PlannedFault fault, int minPercent, int maxPercent) {
    return fault.with(Effects.RATE, generator.nextInt(minPercent, maxPercent + 1) / 100.0);
  }

  /** Gives a fault a random delay, and a jitter below it. */
  PlannedFault delayed(PlannedFault fault, long minMillis, long maxMillis) {
    long millis = generator.nextLong(minMillis, maxMillis);
    return fault.with(Effects.DELAY, millis).with(Effects.JITTER, generator.nextLong(millis));
  }

  /** Returns one of some values. */
  public <T> T oneOf(List<T> values) {
    return values.get(generator.nextInt(values.size()));
  }
}
