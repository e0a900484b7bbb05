/**
 * Job: the certificate of a node and the authorities that it trusts. It watches their files, and
 * uses new ones only if the node would work with them.
 *
 * <p>Import rule: the JDK, {@code shared.tls}, {@code shared.wire}, and the public APIs of Jetty
 * and OkHttp.
 */
package io.mq.node.server.tls;
