/**
 * Job: the HTTP server under both ports. A port has one table of {@link
 * io.mq.node.server.http.Route}s and one set of {@link io.mq.node.server.http.Limits}; {@link
 * io.mq.node.server.http.Exchange} takes every request through the same steps.
 *
 * <p>Import rule: the JDK, {@code server.auth}, {@code server.tls}, {@code shared.config}, {@code
 * shared.json}, {@code shared.wire}, Javalin with Kotlin's {@code Lazy}, and the public API of
 * Jetty.
 */
package io.mq.node.server.http;
