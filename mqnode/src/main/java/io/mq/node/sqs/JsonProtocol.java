package io.mq.node.sqs;

import io.javalin.http.Context;
import io.mq.node.http.ApiException;
import io.mq.node.http.RequestJson;
import io.mq.node.http.Transfer;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import java.util.Map;
import okhttp3.Call;

/** AWS JSON 1.0, which SDKs speak since the end of 2023. */
record JsonProtocol() implements Protocol {

  /** The header that names the operation. */
  static final String TARGET = "X-Amz-Target";

  private static final String TARGET_PREFIX = "AmazonSQS.";
  private static final String CONTENT_TYPE = "application/x-amz-json-1.0";

  @Override
  public Call read(Context ctx) throws SqsException, ApiException {
    String target = ctx.header(TARGET);
    if (!target.startsWith(TARGET_PREFIX)) {
      throw new SqsException(
          SqsError.INVALID_ACTION,
          TARGET + " must be " + TARGET_PREFIX + "OPERATION; got " + target);
    }
    byte[] body = Transfer.of(ctx).body();
    try {
      return new Call(
          target.substring(TARGET_PREFIX.length()),
          new Parameters(
              body.length == 0
                  ? Map.of()
                  : RequestJson.parse(Transfer.of(ctx), Parameters.MAX_VALUES).fields()));
    } catch (JsonException e) {
      throw new SqsException(SqsError.MALFORMED, e.getMessage());
    }
  }

  @Override
  public void respond(Context ctx, String operation, Map<String, Object> result) {
    Responses.send(ctx, 200, CONTENT_TYPE, Json.write(result));
  }

  @Override
  public void respond(Context ctx, SqsException e) {
    SqsError error = e.error();
    // SDKs that have also spoken the query protocol show the code in this header.
    String fault = error.isSenderFault() ? "Sender" : "Receiver";
    ctx.header("x-amzn-query-error", error.code() + ";" + fault);
    Responses.send(
        ctx,
        error.httpStatus(),
        CONTENT_TYPE,
        Json.write(
            Json.object("__type", "com.amazonaws.sqs#" + error.type(), "message", e.getMessage())));
  }
}
