/**
 * Job: turns rejected states into the findings and the verdict of a test.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support}, and the plan, the events, the model
 * and the rules of {@code crash}.
 */
package io.mq.ctl.crash.judge;
