/**
 * Job: says why a system has not recovered. A system under test returns this, and cannot import the
 * other events, because they name the faults that act on it.
 *
 * <p>Import rule: the JDK and {@code shared}.
 */
package io.mq.ctl.chaos.events.obstacle;
