package io.mq.shared.client;

/**
 * The statistics of a topic; -1 if the node does not report them.
 *
 * @deprecated use {@link MqSession.TopicInfo}, which also has delayed messages and the settings
 */
@Deprecated
public interface TopicInfo {

  /** Returns the name of the topic. */
  String topic();

  /** Returns the number of messages that can be taken. */
  long ready();

  /** Returns the number of messages on lease. */
  long leased();

  /** Returns the id of the next message put. */
  long nextMessageId();

  /** Returns the size of all messages. */
  long bytes();
}
