package io.mq.node.storage;

/**
 * What must be on the disk of a file that consists of frames.
 *
 * @param frameBytes length of the durable frames at its start, which never change
 * @param sizeBytes its size, including preallocated space; it may have grown since
 */
public record StoredFile(String name, long frameBytes, long sizeBytes) {}
