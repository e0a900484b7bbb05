/**
 * Job: breaks a cluster, as the seed draws it or as a person asks for it.
 *
 * <p>Import rule: {@code sim.clients} and what it may use.
 */
package io.mq.node.sim.faults;
