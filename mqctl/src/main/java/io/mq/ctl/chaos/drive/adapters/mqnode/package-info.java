/**
 * Job: mqnode as a system under test, through its own client or an SDK for Amazon SQS, with the
 * faults that only it supports.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code adapters.base}, the packages below {@code chaos}
 * and the services of {@code ctl}; no other system.
 */
package io.mq.ctl.chaos.drive.adapters.mqnode;
