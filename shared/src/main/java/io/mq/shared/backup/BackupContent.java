package io.mq.shared.backup;

import java.util.SortedMap;

/**
 * Receives the content of a backup: each topic, followed by its messages and recent ids.
 *
 * @param <E> thrown on failure
 */
public interface BackupContent<E extends Exception> {

  /** Sets the version of the file, before all else. */
  default void version(int version) {}

  /** Sets the log time of the backup, before the first topic. All other times relate to it. */
  void time(long logMillis) throws E;

  /** Starts a topic. */
  void topic(String name, long nextMessageId, SortedMap<String, String> settings) throws E;

  /**
   * Adds a message to the current topic.
   *
   * @param body must not be modified afterwards
   */
  void message(BackupMessage message, byte[] body) throws E;

  /** Adds a recent deduplication id to the current topic. They come oldest first. */
  default void recentId(BackupId id) throws E {}
}
