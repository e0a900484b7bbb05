/**
 * Job: reads the data directory of a stopped node without changing it: what is damaged, and what is
 * still there.
 *
 * <p>Import rule: {@code node.storage}, its other packages and what they may use.
 */
package io.mq.node.storage.inspect;
