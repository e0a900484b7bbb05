/**
 * Job: keeps the events of a cluster in files, so that they outlast the process that saw them.
 *
 * <p>Import rule: the JDK, {@code shared.json} and {@code shared.wire}.
 */
package io.mq.shared.events;
