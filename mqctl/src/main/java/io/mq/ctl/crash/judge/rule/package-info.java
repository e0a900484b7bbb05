/**
 * Job: says whether one state is damaged: by the files being old or new, by the output of {@code
 * --read}, or by the user's check.
 *
 * <p>Import rule: {@code ctl.crash.events}, the plan and the model, and what those use. No files,
 * processes, threads or clocks.
 */
package io.mq.ctl.crash.judge.rule;
