/**
 * Job: parses and validates cluster files.
 *
 * <p>Import rule: the JDK and {@code shared}; nothing else of mqctl.
 */
package io.mq.ctl.cluster.config;
