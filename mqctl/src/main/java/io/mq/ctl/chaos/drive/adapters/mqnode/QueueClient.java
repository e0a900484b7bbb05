package io.mq.ctl.chaos.drive.adapters.mqnode;

import io.mq.ctl.chaos.drive.load.Connector.Client;
import io.mq.ctl.chaos.drive.load.RecordedClient;
import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import io.mq.shared.history.Operation;
import io.mq.shared.wire.ErrorCode;
import java.util.Optional;

/** A client of mqnode that retries, and follows the leader. */
record QueueClient(MqClient client, MqSession session, boolean onlyPeeks, MqnodeQueues all)
    implements Client {

  @Override
  public Reply invoke(Request request, int timeoutMillis) {
    session.setDeadlineMillis(timeoutMillis);
    String key = request.key();
    return switch (request.kind()) {
      case CREATE_TOPIC -> reply(session.createTopic(key).map(_ -> Optional.empty()), 200);
      case ENQUEUE -> reply(session.put(key, padded(request)).map(_ -> Optional.empty()), 200);
      case DEQUEUE ->
          onlyPeeks
              ? peek(key)
              : reply(
                  emptyIfNone(session.get(key).map(QueueClient::unpadded)),
                  ErrorCode.QUEUE_EMPTY.httpStatus());
      case READ, WRITE, CAS, OTHER ->
          throw new IllegalArgumentException("mqnode has only queues; got " + request.call().f());
    };
  }

  @Override
  public boolean supports(ClientFeature feature) {
    return feature == ClientFeature.PADDING;
  }

  private static String padded(Request request) {
    Object padding = request.extras().get(Request.PADDING);
    return request.argument() + (padding == null ? "" : "\t" + padding);
  }

  /** A padding that has changed stays a part of the message, which no client has then put. */
  private static String unpadded(String message) {
    String end = "\t" + RecordedClient.PADDING;
    return message.endsWith(end) ? message.substring(0, message.length() - end.length()) : message;
  }

  /** Returns an empty topic, or a failure in all other cases. */
  private Reply peek(String topic) {
    Reply reply =
        reply(
            emptyIfNone(session.peek(topic, 1).map(messages -> String.join("", messages))),
            ErrorCode.QUEUE_EMPTY.httpStatus());
    return reply.isOk() && reply.value() == null
        ? reply
        : new Reply(Operation.Outcome.FAIL, null, reply.node(), 0, "peek only");
  }

  /** An unknown topic counts as empty, because the RRMQ API does not tell them apart. */
  private static Outcome<Optional<String>> emptyIfNone(Outcome<String> outcome) {
    return outcome instanceof Outcome.Refused<String>(ErrorCode code, String _)
            && (code == ErrorCode.QUEUE_EMPTY || code == ErrorCode.TOPIC_UNKNOWN)
        ? new Outcome.Done<>(Optional.empty())
        : outcome.map(Optional::of);
  }

  private Reply reply(Outcome<Optional<String>> outcome, int statusWithoutValue) {
    String node = all.nodeAt(session.lastNode());
    return switch (outcome) {
      case Outcome.Done<Optional<String>>(Optional<String> value) ->
          new Reply(
              Operation.Outcome.OK,
              value.orElse(null),
              node,
              value.isPresent() ? 200 : statusWithoutValue,
              null);
      case Outcome.Refused<Optional<String>>(ErrorCode code, String detail) ->
          new Reply(Operation.Outcome.FAIL, null, node, code.httpStatus(), code + ": " + detail);
      case Outcome.Unknown<Optional<String>>(String detail) ->
          new Reply(Operation.Outcome.UNKNOWN, null, node, 0, detail);
    };
  }

  @Override
  public void close() {
    all.forget(client);
    client.close();
  }
}
