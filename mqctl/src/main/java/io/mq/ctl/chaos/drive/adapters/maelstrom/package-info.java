/**
 * Job: runs nodes that were written for Maelstrom, with the network and the services between them.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code adapters.base}, the packages below {@code chaos}
 * and the services of {@code ctl}; no other system.
 */
package io.mq.ctl.chaos.drive.adapters.maelstrom;
