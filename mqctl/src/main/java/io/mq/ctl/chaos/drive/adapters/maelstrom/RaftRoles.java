package io.mq.ctl.chaos.drive.adapters.maelstrom;

import io.mq.shared.id.NodeId;
import io.mq.shared.json.JsonObject;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Knows who leads from the messages of the nodes. In the Raft of Maelstrom's course, leaders send
 * their name as {@code leader_id} with their {@code term}, and candidates theirs as {@code
 * candidate_id}. Other programs have no roles. For one thread.
 */
final class RaftRoles {

  /**
   * What is known about a node.
   *
   * @param name {@code LEADER}, {@code CANDIDATE}, {@code FOLLOWER}, or empty if it is unknown
   * @param leader that the node follows, or null
   */
  record Role(String name, long term, String leader) {
    static final Role UNKNOWN = new Role("", 0, null);
  }

  private final TreeMap<NodeId, Role> roles = new TreeMap<>();

  Role of(NodeId node) {
    return roles.getOrDefault(node, Role.UNKNOWN);
  }

  /** Takes a message that a node has sent or received, and returns its role if that changed. */
  Optional<Role> observe(NodeId node, JsonObject body, boolean isSender) {
    Role known = of(node);
    long term = body.number("term", 0);
    if (term < Math.max(1, known.term())) {
      return Optional.empty();
    }
    String leader = body.text("leader_id", null);
    boolean leads = isSender && node.toString().equals(leader);
    Role next = known;
    if (leads) {
      next = new Role("LEADER", term, leader);
    } else if (leader != null && !(known.name().equals("LEADER") && known.term() == term)) {
      next = new Role("FOLLOWER", term, leader);
    } else if (isSender && node.toString().equals(body.text("candidate_id", ""))) {
      next = new Role("CANDIDATE", term, null);
    } else if (term > known.term()) {
      next = new Role("FOLLOWER", term, null);
    }
    roles.put(node, next);
    return next.equals(known) ? Optional.empty() : Optional.of(next);
  }
}
