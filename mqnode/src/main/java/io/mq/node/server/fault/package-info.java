/**
 * Job: fault injection inside a node: the active faults, and the wrappers that apply them to links,
 * disk and clock. Only nodes started with {@code --allow-faults} use the wrappers.
 *
 * <p>Import rule: the JDK, {@code shared.fault}, {@code shared.id}, {@code replica.codec} for
 * message types, and the ports of {@code replica.link} and {@code node.storage}; no HTTP.
 */
package io.mq.node.server.fault;
