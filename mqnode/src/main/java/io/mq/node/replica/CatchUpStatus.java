package io.mq.node.replica;

import io.mq.shared.id.LogIndex;
import java.util.Optional;

/**
 * How far the cluster has come, as far as a replica knows.
 *
 * @param hasLeader whether the replica leads, or is connected to its leader
 * @param commitIndex the highest commit index that a leader has announced
 * @param required the index that a member needs to count as caught up; empty until this replica has
 *     committed an entry of its leader's term
 */
public record CatchUpStatus(boolean hasLeader, LogIndex commitIndex, Optional<LogIndex> required) {}
