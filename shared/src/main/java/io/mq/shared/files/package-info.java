/**
 * Job: replaces files atomically. A node's data directory has its own way, through {@code Disk},
 * because the simulator must see each step.
 *
 * <p>Import rule: the JDK.
 */
package io.mq.shared.files;
