/**
 * Job: the systems that chaos runs can test, each an {@link io.mq.ctl.chaos.SystemUnderTest}.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code ctl.chaos}, {@code ctl.cluster}, {@code
 * ctl.fault}, {@code ctl.events}, {@code ctl.power} and {@code ctl.proxy}; nothing of the command
 * line.
 *
 * <p>{@link io.mq.ctl.systems.ClusterSystem} has what all systems share whose nodes mqctl starts as
 * processes. {@link io.mq.ctl.systems.Mqnode} and {@link io.mq.ctl.systems.RrmqProgram} add their
 * clients and faults. {@link io.mq.ctl.systems.AnySystem} uses the client program of a cluster
 * file, {@link io.mq.ctl.systems.MaelstromSystem} runs nodes written for Maelstrom. {@link
 * io.mq.ctl.systems.Systems} chooses one by the settings of the cluster.
 */
package io.mq.ctl.systems;
