package io.mq.node.storage.snapshot;

import io.mq.node.raft.SnapshotPoint;
import java.util.List;

/**
 * A complete snapshot on disk. State and applied index are in one file (lesson 24).
 *
 * @param name the file name
 * @param point the last log entry that it covers
 * @param kept the files with the log entries that the state refers to
 * @param payloadBytes size of the state
 */
public record SnapshotFile(
    String name, SnapshotPoint point, List<KeptFile> kept, long payloadBytes) {}
