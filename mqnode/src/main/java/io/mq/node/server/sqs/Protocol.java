package io.mq.node.server.sqs;

import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import java.util.Map;

/**
 * How a request and its response are written. Results are made of maps, lists, texts, numbers and
 * booleans, with the names of the JSON protocol.
 */
sealed interface Protocol permits JsonProtocol, QueryProtocol {

  /** Returns the protocol of a request. */
  static Protocol of(HttpRequest http) {
    return http.header(JsonProtocol.TARGET) == null ? new QueryProtocol() : new JsonProtocol();
  }

  /** Reads the name of the operation and its parameters. */
  Request read(HttpRequest http, String id) throws SqsException, ApiException;

  /** Returns a successful response. */
  HttpResponse success(String operation, Map<String, Object> result);

  /** Returns an error. */
  HttpResponse error(SqsException error);
}
