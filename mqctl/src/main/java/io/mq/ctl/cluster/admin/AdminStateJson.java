package io.mq.ctl.cluster.admin;

import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.AdminState;

/**
 * Reads the state of a node as {@link JsonObject#as} would. To call a constructor with so many
 * parameters by reflection, the JVM generates fifty classes, which takes a fifth of the time of
 * {@code mqctl status}.
 */
final class AdminStateJson {

  private AdminStateJson() {}

  static AdminState read(JsonObject json) throws JsonException {
    return new AdminState(
        json.text("node", null),
        json.text("clusterId", null),
        json.text("version", null),
        json.number("pid", 0),
        json.text("startedAt", null),
        json.text("role", null),
        json.number("term", 0),
        json.text("vote", null),
        json.text("leader", null),
        json.number("firstIndex", 0),
        json.number("lastIndex", 0),
        json.number("lastTerm", 0),
        json.number("durableIndex", 0),
        json.number("slowForceMillis", 0),
        json.number("commitIndex", 0),
        json.number("appliedIndex", 0),
        json.text("stateHash", null),
        json.number("logTimeMillis", 0),
        Math.toIntExact(json.number("pendingRequests", 0)),
        json.number("messages", 0),
        json.number("messagesPut", 0),
        json.number("queueBytes", 0),
        json.number("maxQueueBytes", 0),
        json.text("refuses", null),
        json.text("membership", null),
        json.truth("changingMembers", false),
        Math.toIntExact(json.number("lastNumber", 0)),
        json.all("members", AdminState.Member.class),
        json.all("followers", AdminState.Follower.class),
        json.all("links", AdminState.Link.class),
        Math.toIntExact(json.number("faults", 0)),
        json.text("dataDirectory", null),
        json.text("damage", null),
        json.texts("damagedFiles"),
        json.text("repairedDamage", null),
        json.text("divergence", null),
        json.optional("tls", AdminState.Tls.class),
        json.optional("users", AdminState.Users.class),
        json.truth("openToAll", false),
        json.optional("founding", AdminState.Founding.class));
  }
}
