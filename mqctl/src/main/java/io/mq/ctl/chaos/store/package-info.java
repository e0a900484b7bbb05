/**
 * Job: the folder of a run, and the messages between nodes that it records.
 *
 * <p>Import rule: the JDK, {@code shared} and {@code ctl.support}.
 */
package io.mq.ctl.chaos.store;
