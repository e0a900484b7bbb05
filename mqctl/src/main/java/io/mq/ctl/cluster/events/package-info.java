/**
 * Job: what has happened to a cluster. {@code Actions} records what mqctl does, {@code EventFeed}
 * follows the nodes, and {@code Timeline} merges both for {@code events}, {@code watch} and {@code
 * ui}. An event is recorded by the code that saw it, and never inferred from two states.
 *
 * <p>Import rule: the JDK, OkHttp, {@code cluster.admin}, {@code cluster.host}, {@code
 * cluster.state} and {@code shared}; never picocli or JLine.
 */
package io.mq.ctl.cluster.events;
