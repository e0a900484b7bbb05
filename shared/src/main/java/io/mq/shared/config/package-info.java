/**
 * Job: parses and validates the configuration files of nodes. Cluster files use the same parser.
 *
 * <p>Import rule: the JDK with {@code java.nio.file}, {@code shared.id}, {@code shared.text},
 * Jackson and SnakeYAML.
 */
package io.mq.shared.config;
