package io.mq.node.server.forward;

import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpResponse;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/** The response of the leader to a forwarded request. */
record Reply(HttpFields headers, HttpResponse response) {

  /** Returns its error, unless that is a code of a later release. */
  Optional<ErrorCode> error() {
    return Optional.ofNullable(headers.get(Headers.ERROR))
        .flatMap(name ->
            Stream.of(ErrorCode.values()).filter(code -> code.name().equals(name)).findFirst());
  }

  /** Returns it as a response of this node. */
  HttpResponse relay() {
    for (HttpField header : headers) {
      if (header.getHeader() != HttpHeader.TRANSFER_ENCODING
          && header.getHeader() != HttpHeader.CONNECTION) {
        response.header(header.getName(), header.getValue());
      }
    }
    return response;
  }

  /** Returns the failure of a request that has certainly not been served. */
  static ApiException notServed() {
    return new ApiException(ErrorCode.NOT_LEADER, "this node cannot reach a leader");
  }

  /** Returns the failure of a request that may have reached the leader. */
  static ApiException lost() {
    return new ApiException(
        ErrorCode.OUTCOME_UNKNOWN,
        "the connection to the leader was lost before the outcome was known");
  }
}
