package io.mq.ctl.chaos.judge.tests;

import io.mq.ctl.chaos.judge.tests.HttpAnswers.Step;
import java.util.List;

/**
 * A run of the tests that has failed without meeting an error, and may have checked too early.
 *
 * @param failures its cases and their messages, without times and ids
 * @param reads the last answer to each of its GET requests since the fault
 * @param afterSleep those that it has sent after a sleep
 */
public record Suspect(
    List<List<String>> failures, HttpAnswers http, List<Step> reads, List<Step> afterSleep) {}
