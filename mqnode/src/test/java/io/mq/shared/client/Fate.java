package io.mq.shared.client;

import io.mq.shared.client.Scenario.Trouble;
import java.util.random.RandomGenerator;

/** What is planned for one message, and what has become of it. */
final class Fate {

  private static final int ALWAYS = Integer.MAX_VALUE;

  final int number;
  final int producer;
  final int group;
  final int plannedFailures;
  final boolean hangs;
  final boolean crashes;
  private final int maxDeliveries;

  long putAt;
  long putEndedAt;
  Outcome<Boolean> outcome;

  /** Its id in the topic; 0 until a handler gets it. */
  long id;

  int starts;
  int failures;
  int successes;

  /** Whether the next of its group started before its success. It must then be a dead letter. */
  boolean wasOvertaken;

  long failedAt;
  long succeededAt;

  Fate(int number, Scenario scenario, RandomGenerator random) {
    this.number = number;
    this.group = number % Math.max(1, scenario.groups());
    this.producer = (scenario.isOrdered() ? group : number) % scenario.producers();
    this.maxDeliveries = scenario.maxDeliveries();
    // Without dead letters, a message that never succeeds rightly blocks its group, or a full
    // topic. In an old cluster, one that crashes can also block those that were leased with it.
    boolean mayNeverSucceed =
        maxDeliveries > 0 || !(scenario.isOrdered() || scenario.has(Trouble.FULL_TOPIC));
    boolean fails = scenario.has(Trouble.FAILURES) && number < scenario.messages() * 3 / 4;
    boolean failsAlways = mayNeverSucceed && !scenario.isOrdered() && random.nextInt(8) > 0;
    this.plannedFailures = !fails ? 0 : failsAlways ? ALWAYS : random.nextInt(4);
    this.crashes =
        scenario.has(Trouble.CRASH)
            && (maxDeliveries > 0 || (mayNeverSucceed && !scenario.isOld()))
            && number == scenario.messages() / 4;
    this.hangs = scenario.has(Trouble.HANG) && number == scenario.messages() / 8;
  }

  /** Returns true if the handler's own failures use up its deliveries. */
  boolean deservesDeath() {
    return maxDeliveries > 0 && (crashes || plannedFailures >= maxDeliveries);
  }

  boolean staysForEver() {
    return maxDeliveries == 0 && (crashes || plannedFailures == ALWAYS) && mayBeStored();
  }

  boolean mayBeStored() {
    return !(outcome instanceof Outcome.Refused);
  }

  /** Returns true if it must succeed, unless its put is under way and fails. */
  boolean hasToEnd() {
    return !deservesDeath()
        && !crashes
        && plannedFailures != ALWAYS
        && (outcome == null || outcome instanceof Outcome.Done);
  }
}
