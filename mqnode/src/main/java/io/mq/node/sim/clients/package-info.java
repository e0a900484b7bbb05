/**
 * Job: the load on a cluster. Each {@code *Client} sends what its {@code *Work} plans, and the
 * {@code *Checker} classes judge the answers by the promises of the queue.
 *
 * <p>Import rule: {@code sim.cluster} and what it may use.
 */
package io.mq.node.sim.clients;
