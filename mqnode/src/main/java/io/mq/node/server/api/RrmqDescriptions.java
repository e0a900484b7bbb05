package io.mq.node.server.api;

import static io.mq.shared.wire.ErrorCode.DISK_FULL;
import static io.mq.shared.wire.ErrorCode.QUEUES_FULL;
import static io.mq.shared.wire.ErrorCode.QUEUE_EMPTY;
import static io.mq.shared.wire.ErrorCode.TOO_SOON;
import static io.mq.shared.wire.ErrorCode.TOPIC_EXISTS;
import static io.mq.shared.wire.ErrorCode.TOPIC_FULL;
import static io.mq.shared.wire.ErrorCode.TOPIC_UNKNOWN;

import io.mq.node.server.http.Description;
import io.mq.shared.wire.Headers;

/** What the routes of {@link RrmqRoutes} take and return. */
final class RrmqDescriptions {
  static final Description CREATE_TOPIC =
      V1Descriptions.inSession(Description.of("rrmqCreateTopic", 201, "Create a topic"))
          .reads(Schemas.json("TopicName"), true)
          .returns(Schemas.json("RrmqOutcome"))
          .failsWith(TOPIC_EXISTS, TOO_SOON, DISK_FULL, QUEUES_FULL);
  static final Description LIST_TOPICS =
      Description.of("rrmqListTopics", 200, "List the names of all topics")
          .returns(Schemas.json("RrmqTopics"));
  static final Description PUT =
      V1Descriptions.inSession(Description.of("rrmqPut", 201, "Put a message"))
          .reads(Schemas.json("RrmqPut"), true)
          .returns(Schemas.json("RrmqOutcome"))
          .failsWith(TOPIC_UNKNOWN, TOPIC_FULL, DISK_FULL, QUEUES_FULL);
  static final Description TAKE =
      V1Descriptions.inSession(Description.of("rrmqTake", 200, "Remove and return a message"))
          .with(V1Descriptions.TOPIC)
          .returns(Schemas.json("RrmqMessage"))
          .failsWith(TOPIC_UNKNOWN, QUEUE_EMPTY);
  static final Description STATUS =
      Description.of("status", 200, "Show the state of this node")
          .returns(Schemas.json("Status"))
          .sets(Headers.LEADER, "The URL of the leader, if known.");

  private RrmqDescriptions() {}
}
