package io.mq.shared.wire;

/**
 * An event from {@code GET /admin/events}. Fields that do not apply are null.
 *
 * @param id increases from event to event, also across restarts; 0 for {@code commit}
 * @param at ISO 8601, UTC
 * @param type {@code role}, {@code members}, {@code fault}, {@code peer}, {@code storage} or, only
 *     in streams, {@code commit}
 * @param text one line for the user
 * @param role FOLLOWER, PRE_CANDIDATE, CANDIDATE or LEADER
 * @param leader the leader known to the node
 */
public record NodeEvent(
    long id,
    String at,
    String node,
    String type,
    String text,
    String role,
    Long term,
    String leader,
    Long commitIndex) {}
