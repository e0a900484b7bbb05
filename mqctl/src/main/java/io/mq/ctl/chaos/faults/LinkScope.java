package io.mq.ctl.chaos.faults;

import io.mq.shared.id.NodeId;
import java.util.List;

/**
 * The part of a cluster that a fault of links is planned for.
 *
 * @param targets all nodes that are not spared from faults
 * @param carriesClients whether the traffic of the clients passes through mqctl, as in a sandbox
 * @param leaseMillis after which the nodes end the fault by themselves
 */
public record LinkScope(
    List<NodeId> victims, List<NodeId> targets, boolean carriesClients, long leaseMillis) {}
