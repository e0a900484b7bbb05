/**
 * Job: the HTTP server under both ports. A port has one table of {@link
 * io.mq.node.server.http.Route}s and one set of {@link io.mq.node.server.http.Limits}; {@link
 * io.mq.node.server.http.Exchange} takes every request through the same steps.
 *
 * <p>Javalin receives most routes and the peers' WebSockets. <em>Hot</em> routes, those that move
 * messages and SQS, are received by a non-blocking Jetty handler in front of it. A handler must not
 * block, unless {@code Handler.blocking} gives it a virtual thread. {@code FairConnector} and
 * {@code FairQueue} keep a flood from delaying other clients.
 *
 * <p>Import rule: the JDK, {@code server.auth}, {@code server.tls}, {@code shared.config}, {@code
 * shared.id}, {@code shared.json}, {@code shared.wire}, and the public APIs of Javalin and Jetty.
 */
package io.mq.node.server.http;
