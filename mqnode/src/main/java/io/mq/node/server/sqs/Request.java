package io.mq.node.server.sqs;

import io.mq.node.server.auth.Caller;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request for an operation.
 *
 * @param id the same for all attempts of a client at one request
 */
record Request(
    HttpRequest http, Protocol protocol, String operation, Parameters parameters, String id) {

  /** All attempts of an SDK at one request have the same value. */
  static final String INVOCATION = "amz-sdk-invocation-id";

  /** The name of that header in some SDKs. */
  private static final String OTHER_INVOCATION = "aws-sdk-invocation-id";

  /** Later ids count up from this one, which costs less than a random one for each request. */
  private static final UUID FIRST_ID = UUID.randomUUID();

  private static final AtomicLong IDS = new AtomicLong();
  private static final int MAX_NAME_LENGTH = 249;
  private static final Pattern REGION =
      Pattern.compile("Credential=[^/]*/[0-9]{8}/([a-z0-9-]{1,32})/");

  /** Returns the id that the client gave a request, or a new one. */
  static String idOf(HttpRequest http) {
    for (String header : List.of(INVOCATION, OTHER_INVOCATION)) {
      String id = http.header(header);
      if (id != null && !id.isEmpty()) {
        return id;
      }
    }
    return new UUID(
            FIRST_ID.getMostSignificantBits(),
            FIRST_ID.getLeastSignificantBits() + IDS.incrementAndGet())
        .toString();
  }

  /** Runs a task in this request's turn. Each operation on each queue has a line of its own. */
  <T> CompletableFuture<T> inTurn(Supplier<CompletableFuture<T>> task) {
    String queue;
    try {
      queue = queueName();
    } catch (SqsException e) {
      queue = ""; // The operation reports that, if it needs a queue.
    }
    return http.inTurn(List.of(operation, queue), task);
  }

  boolean isReceive() {
    return operation.equals(Operations.RECEIVE);
  }

  /** Returns the ARN of a queue, in the region for which the client signed the request. */
  String arn(String queue) {
    Matcher signed = REGION.matcher(Objects.requireNonNullElse(http.header("Authorization"), ""));
    String region = signed.find() ? signed.group(1) : "us-east-1";
    String partition =
        region.startsWith("cn-") ? "aws-cn" : region.startsWith("us-gov-") ? "aws-us-gov" : "aws";
    return String.join(":", "arn", partition, "sqs", region, Queue.ACCOUNT, queue);
  }

  Caller caller() {
    return http.caller();
  }

  /** Returns a smaller copy that is enough to respond. */
  Request withoutParameters() {
    return new Request(http, protocol, operation, new Parameters(Map.of()), id);
  }

  /** Returns a successful response. */
  HttpResponse success(Map<String, Object> result) {
    return protocol.success(operation, result);
  }

  /** Returns the URL of a queue, at the address to which the client sent the request. */
  String url(String queue) {
    return http.publicUrl() + "/" + Queue.ACCOUNT + "/" + queue;
  }

  /** Returns the name of the queue that the request is for. */
  String queueName() throws SqsException {
    String path = http.path();
    String url =
        parameters()
            .text("QueueUrl")
            .or(() -> path.length() > 1 ? Optional.of(path) : Optional.empty())
            .orElseThrow(() -> Parameters.missing("QueueUrl"));
    int end = url.endsWith("/") ? url.length() - 1 : url.length();
    String name = url.substring(url.lastIndexOf('/', end - 1) + 1, end);
    if (name.length() > MAX_NAME_LENGTH) {
      throw Queues.unknown();
    }
    return name;
  }
}
