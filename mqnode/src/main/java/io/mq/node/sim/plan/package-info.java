/**
 * Job: what a run is to do, as its seed and its options say, and the count of what it did.
 *
 * <p>Import rule: {@code sim.engine}.
 */
package io.mq.node.sim.plan;
