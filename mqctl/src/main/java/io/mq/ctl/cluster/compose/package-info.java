/**
 * Job: turns a compose file into a cluster file whose nodes are containers.
 *
 * <p>Docker Compose resolves the file, with its variables, includes and short forms, and this
 * package reads only what {@code docker-compose config} prints. Every key is translated, known to
 * be harmless, or refused by name. Images are found, built or pulled here, outside the sandbox,
 * which has no route to a registry. {@code cluster.host.Containers} runs the result.
 *
 * <p>Import rule: the JDK, {@code shared}, {@code cluster.host} and what that uses.
 */
package io.mq.ctl.cluster.compose;
