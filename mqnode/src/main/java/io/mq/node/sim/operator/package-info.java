/**
 * Job: a careless operator, who founds, grows, upgrades and restores clusters on servers, with
 * stale files and wrong disks. There may be several histories here, so the invariants rest on what
 * clients are told.
 *
 * <p>Import rule: {@code sim.machine} and what it may use, and {@code tools.offline}.
 */
package io.mq.node.sim.operator;
