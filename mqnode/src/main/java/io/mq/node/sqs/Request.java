package io.mq.node.sqs;

import io.javalin.http.Context;
import java.util.Map;
import java.util.Optional;

/**
 * A request for an operation.
 *
 * @param id the same for all attempts of a client at one request
 */
record Request(Context ctx, Protocol protocol, Protocol.Call call, String id) {

  Parameters parameters() {
    return call.parameters();
  }

  /** Returns a smaller copy that is enough to respond. */
  Request withoutParameters() {
    return new Request(
        ctx, protocol, new Protocol.Call(call.operation(), new Parameters(Map.of())), id);
  }

  /** Writes a successful response. */
  void respond(Map<String, Object> result) {
    protocol.respond(ctx, call.operation(), result);
  }

  /** Returns the URL of a queue, at the address to which the client sent the request. */
  String url(String queue) {
    return ctx.scheme() + "://" + ctx.host() + "/" + Queue.ACCOUNT + "/" + queue;
  }

  /** Returns the name of the queue that the request is for. */
  String queueName() throws SqsException {
    String path = ctx.path();
    String url =
        parameters()
            .text("QueueUrl")
            .or(() -> path.length() > 1 ? Optional.of(path) : Optional.empty())
            .orElseThrow(() -> Parameters.missing("QueueUrl"));
    return url.substring(url.lastIndexOf('/') + 1);
  }
}
