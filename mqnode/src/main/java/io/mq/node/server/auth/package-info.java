/**
 * Job: who sent a request, and what that user may do. {@link io.mq.node.server.auth.UserDirectory}
 * follows the file of users, and {@link io.mq.node.server.auth.Authenticator} turns the credentials
 * of a request into a {@link io.mq.node.server.auth.Caller}, which checks rights.
 *
 * <p>Import rule: the JDK with {@code java.nio.file}, and {@code shared.config}.
 */
package io.mq.node.server.auth;
