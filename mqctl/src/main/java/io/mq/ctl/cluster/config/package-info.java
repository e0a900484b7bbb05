/**
 * Job: parses and validates cluster files.
 *
 * <p>Import rule: the JDK, {@code shared} and {@code ctl.support}; nothing else of mqctl.
 */
package io.mq.ctl.cluster.config;
