/**
 * Job: what makes a run repeatable: simulated time, random numbers from one seed, and the violation
 * that ends it.
 *
 * <p>Import rule: the JDK's collections.
 */
package io.mq.node.sim.engine;
