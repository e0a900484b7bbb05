package io.mq.node.sqs;

import io.javalin.http.Context;
import io.mq.node.http.ApiException;
import java.util.Map;

/**
 * How a request and its response are written. Results are made of maps, lists, texts, numbers and
 * booleans, with the names of the JSON protocol.
 */
sealed interface Protocol permits JsonProtocol, QueryProtocol {

  /** Returns the protocol of a request. */
  static Protocol of(Context ctx) {
    return ctx.header(JsonProtocol.TARGET) == null ? new QueryProtocol() : new JsonProtocol();
  }

  /** Reads the name of the operation and its parameters. */
  Call read(Context ctx) throws SqsException, ApiException;

  /** Writes a successful response. */
  void respond(Context ctx, String operation, Map<String, Object> result);

  /** Writes an error. */
  void respond(Context ctx, SqsException error);

  /** An operation and its parameters. */
  record Call(String operation, Parameters parameters) {}
}
