/**
 * Job: lets a follower serve clients, by passing their requests on to the leader. A request travels
 * as it is, and the leader takes it through the same steps as one of its own. So rights, limits,
 * waits and subscriptions cannot differ between the two ways.
 *
 * <p>{@link io.mq.node.server.forward.Attempts} decides where a request goes, and whether it is
 * repeated. All requests of a follower share one {@link io.mq.node.server.forward.Tunnel}.
 *
 * <p>Import rule: the JDK, {@code shared.id}, {@code shared.wire}, {@code server.auth}, {@code
 * server.http}, the pipes of {@code server.peer}, and the public API of Jetty.
 */
package io.mq.node.server.forward;
