/**
 * Job: turns rejected states into typed findings, their accepted keys, and the verdict. It asks for
 * {@code Readings} of states and for {@code Experiments}, which {@code crash.drive} carries out.
 *
 * <p>Import rule: {@code ctl.crash.events}, the plan, the model and the rules, and what those use.
 * No files, processes, threads or clocks.
 */
package io.mq.ctl.crash.judge;
