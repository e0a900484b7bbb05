/**
 * Job: checks this machine and its clusters for problems, without changing anything. Functions that
 * judge are separate from those that look, so that tests can call them.
 *
 * <p>Import rule: the JDK, {@code ctl.os.process}, {@code shared}, {@code ctl.cluster}, {@code
 * ctl.cluster.compose}, {@code ctl.cluster.fault} and {@code ctl.os.sandbox}; no command line,
 * terminal or OkHttp.
 */
package io.mq.ctl.cluster.doctor;
