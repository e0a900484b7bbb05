/**
 * Job: tells what happens in a run: lines for traces, and sentences and drawings for the
 * playground. It only watches, so a run is the same with and without it.
 *
 * <p>Import rule: {@code sim.plan}, and the replica that it reads.
 */
package io.mq.node.sim.journal;
