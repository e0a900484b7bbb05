/**
 * Job: the folder of a run. It writes and reads the events in it, and converts the forms that
 * earlier releases have saved.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.support}, {@code chaos.events}, the records
 * that events hold, {@code EventText}, and the workloads of {@code checker}.
 */
package io.mq.ctl.chaos.store;
