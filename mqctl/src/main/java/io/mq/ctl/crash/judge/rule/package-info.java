/**
 * Job: says whether one state is damaged: by the files being old or new, by the output of {@code
 * --read}, or by the user's check.
 *
 * <p>Import rule: the JDK, {@code shared}, the wings below this one, and {@code ctl.crash.worker}
 * and what that uses.
 */
package io.mq.ctl.crash.judge.rule;
