package io.mq.ctl.chaos.events.tests;

import java.util.List;

/**
 * All that is known of a command that has ended by itself.
 *
 * @param output printable lines
 * @param cases those of its report, if it has one
 * @param fromMillis its start, since the epoch
 */
public record CommandRun(
    int exitCode,
    List<String> output,
    List<TestCase> cases,
    Traffic traffic,
    List<Outage> outages,
    long fromMillis,
    long toMillis) {

  public CommandRun with(List<TestCase> others) {
    return new CommandRun(exitCode, output, others, traffic, outages, fromMillis, toMillis);
  }
}
