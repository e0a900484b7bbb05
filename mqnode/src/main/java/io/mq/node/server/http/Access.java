package io.mq.node.server.http;

import io.mq.node.server.auth.Caller;
import io.mq.node.server.auth.DeniedException;
import io.mq.shared.config.Right;
import java.io.IOException;

/** Who may call a route on a port with users. {@link Exchange} checks it before the handler. */
public sealed interface Access {

  /** Anyone, without credentials. Only for routes that reveal nothing of topics. */
  Access PROBE = new Probe();

  /** Any user. The handler shows only topics that the caller sees, or checks rights itself. */
  Access ANY_USER = new AnyUser();

  /** A user with all rights on all topics. This is what a route gets if it states nothing. */
  Access ALL_RIGHTS = new AllRights();

  /** See {@link #PROBE}. */
  record Probe() implements Access {}

  /** See {@link #ANY_USER}. */
  record AnyUser() implements Access {}

  /** See {@link #ALL_RIGHTS}. */
  record AllRights() implements Access {}

  /** A user with this right on the topic of the request. */
  record OnTopic(Right right, TopicOf topic) implements Access {}

  /** A user with any right on the topic of the request. */
  record AnyRight(TopicOf topic) implements Access {}

  /** Finds the topic of a request, in its path or body. */
  @FunctionalInterface
  interface TopicOf {
    /** Returns the name. Must not block. */
    String in(HttpRequest request) throws IOException;
  }

  /** Checks the rights that one request needs. */
  @FunctionalInterface
  interface Check {
    /** Rejects a caller who lacks them. Must not block. */
    void verify(Caller caller) throws DeniedException;
  }
}
