package io.mq.node.replica.identity;

import io.mq.shared.id.NodeId;
import java.util.Optional;

/**
 * The greeting of a peer, after it was compared with this directory's records.
 *
 * @param isStranger the peer does not have the directory with which this node has met it before
 * @param testimony what the peer knows of this node
 * @param status what the peer says of itself
 */
public record Meeting(
    NodeId peer,
    boolean isStranger,
    Optional<Greeting.Testimony> testimony,
    Greeting.Status status,
    Founding.Acquaintance acquaintance) {}
