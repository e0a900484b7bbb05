package io.mq.node.sqs;

import io.mq.node.http.HttpRequest;
import io.mq.node.http.HttpResponse;
import java.util.Map;
import java.util.Optional;

/**
 * A request for an operation.
 *
 * @param id the same for all attempts of a client at one request
 */
record Request(HttpRequest http, Protocol protocol, Protocol.Call call, String id) {

  Parameters parameters() {
    return call.parameters();
  }

  /** Returns a smaller copy that is enough to respond. */
  Request withoutParameters() {
    return new Request(
        http, protocol, new Protocol.Call(call.operation(), new Parameters(Map.of())), id);
  }

  /** Returns a successful response. */
  HttpResponse success(Map<String, Object> result) {
    return protocol.success(call.operation(), result);
  }

  /** Returns the URL of a queue, at the address to which the client sent the request. */
  String url(String queue) {
    return http.scheme() + "://" + http.header("Host") + "/" + Queue.ACCOUNT + "/" + queue;
  }

  /** Returns the name of the queue that the request is for. */
  String queueName() throws SqsException {
    String path = http.path();
    String url =
        parameters()
            .text("QueueUrl")
            .or(() -> path.length() > 1 ? Optional.of(path) : Optional.empty())
            .orElseThrow(() -> Parameters.missing("QueueUrl"));
    return url.substring(url.lastIndexOf('/') + 1);
  }
}
