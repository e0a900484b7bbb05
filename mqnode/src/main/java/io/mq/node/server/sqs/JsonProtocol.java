package io.mq.node.server.sqs;

import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.RequestJson;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import java.util.Map;

/** AWS JSON 1.0, which SDKs speak since the end of 2023. */
record JsonProtocol() implements Protocol {

  /** The header that names the operation. */
  static final String TARGET = "X-Amz-Target";

  private static final String TARGET_PREFIX = "AmazonSQS.";
  private static final String CONTENT_TYPE = "application/x-amz-json-1.0";

  @Override
  public Request read(HttpRequest http, String id) throws SqsException, ApiException {
    String target = http.header(TARGET);
    if (!target.startsWith(TARGET_PREFIX)) {
      throw new SqsException(
          SqsError.INVALID_ACTION,
          TARGET + " must be " + TARGET_PREFIX + "OPERATION; got " + target);
    }
    byte[] body = http.body();
    try {
      Map<String, Object> fields =
          body.length == 0 ? Map.of() : RequestJson.parse(http, Parameters.MAX_VALUES).fields();
      return new Request(
          http, this, target.substring(TARGET_PREFIX.length()), new Parameters(fields), id);
    } catch (JsonException e) {
      throw new SqsException(SqsError.MALFORMED, e.getMessage());
    }
  }

  @Override
  public HttpResponse success(String operation, Map<String, Object> result) {
    return Responses.of(200, CONTENT_TYPE, Json.write(result), Responses.newRequestId());
  }

  @Override
  public HttpResponse error(SqsException e) {
    SqsError error = e.error();
    // SDKs that have also spoken the query protocol show the code in this header.
    String fault = error.isSenderFault() ? "Sender" : "Receiver";
    String body =
        Json.write(
            Json.object("__type", "com.amazonaws.sqs#" + error.type(), "message", e.getMessage()));
    return Responses.of(error.httpStatus(), CONTENT_TYPE, body, Responses.newRequestId())
        .header("x-amzn-query-error", error.code() + ";" + fault)
        .errorCode(error.type());
  }
}
