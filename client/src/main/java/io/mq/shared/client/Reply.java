package io.mq.shared.client;

import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.Optional;

/** The answer to one operation: a whole response, or its part of that to a shared request. */
interface Reply {

  int status();

  /** Returns the code of an error, if the node has named one. */
  Optional<String> errorCode();

  /** Returns a URL at the leader, for a redirect. */
  Optional<String> location();

  /** Returns the term and the index of the log entry, if the node has named them. */
  default Optional<String> entry() {
    return Optional.empty();
  }

  boolean isSuccess();

  /** Returns true if the body reports a failure in the way of the RRMQ API. */
  boolean reportsFailure();

  /** Returns true if there is a body that no node would send. */
  boolean isForeign();

  JsonObject json() throws IOException;

  /** Returns the detail of an error, or an empty string. */
  String detail();

  /** One of the results in the response to a shared request. */
  record Part(int status, JsonObject json) implements Reply {

    @Override
    public Optional<String> errorCode() {
      return Optional.ofNullable(json.text("code", null));
    }

    @Override
    public Optional<String> location() {
      return Optional.ofNullable(json.text("leader", null));
    }

    @Override
    public boolean isSuccess() {
      return status / 100 == 2;
    }

    @Override
    public boolean reportsFailure() {
      return false;
    }

    @Override
    public boolean isForeign() {
      return false;
    }

    @Override
    public String detail() {
      return json.text("detail", "");
    }
  }
}
