/**
 * Job: the wing that tests every crash of one command. {@code record} logs one run, {@code model}
 * computes what a crash could have left of it, and {@code run} checks each such state.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support} and the wing {@code os}.
 */
package io.mq.ctl.crash;
