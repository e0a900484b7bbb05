/**
 * Job: says what happened in a run. A {@link io.mq.ctl.chaos.words.Headline} and a {@link
 * io.mq.ctl.chaos.judge.Story} are data, which {@code chaos.judge} chooses. The classes whose names
 * end in {@code Text} turn them into words, and the terminal, the pages and JUnit XML all show
 * those words. Nothing here decides a verdict.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support}, the wings {@code checker} and
 * {@code os}, and the faults and the evidence of {@code chaos}; never {@code chaos.judge}.
 */
package io.mq.ctl.chaos.words;
