package io.mq.shared.backup;

/**
 * The size of a backup.
 *
 * @param createdAt ISO 8601, UTC
 * @param messageBytes total size of all messages
 * @param isOpen true if its cluster is known to have served anyone, without credentials
 */
public record BackupSummary(
    String createdAt, long topics, long messages, long messageBytes, boolean isOpen) {}
