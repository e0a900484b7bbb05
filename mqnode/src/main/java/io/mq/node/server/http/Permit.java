package io.mq.node.server.http;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.auth.Caller;
import io.mq.node.server.auth.DeniedException;
import io.mq.shared.config.Right;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * The user of one request and the rights that it needs, from its headers to the end of its wait.
 * The request's thread takes the steps; the thread that reloads the users may revoke the permit.
 */
final class Permit {

  private final Authenticator users;
  private final Access access;
  private final HttpRequest request;
  private Optional<Caller> caller = Optional.empty();
  private Access.Check check = _ -> {};
  private volatile DeniedException revocation;

  Permit(Authenticator users, Access access, HttpRequest request) {
    this.users = access instanceof Access.Probe ? Authenticator.OPEN : users;
    this.access = access;
    this.request = request;
  }

  /** Rejects the request if its headers show that it has no user. */
  void checkHeaders() throws DeniedException {
    caller = users.byHeaders(request);
  }

  /** Rejects the request unless it has a user with the rights that its route needs. */
  void checkAll() throws IOException, DeniedException {
    // The user may have been removed during a slow upload.
    caller = Optional.of(caller.isPresent() ? users.renew(caller.get()) : users.withBody(request));
    if (caller().isUser()) {
      require(checkOfRoute());
    }
  }

  /** Finds the topic now, because the body is gone when the request waits. */
  private Access.Check checkOfRoute() throws IOException {
    return switch (access) {
      case Access.Probe _, Access.AnyUser _ -> _ -> {};
      case Access.AllRights _ -> user -> user.requireAllRights("");
      case Access.OnTopic(Right right, Access.TopicOf topic) -> {
        String name = topic.in(request);
        yield user -> user.require(right, name);
      }
      case Access.AnyRight(Access.TopicOf topic) -> {
        String name = topic.in(request);
        yield user -> user.requireAnyRight(name);
      }
    };
  }

  /** Checks rights now, and again whenever the users change while the request waits. */
  void require(Access.Check more) throws DeniedException {
    more.verify(caller());
    Access.Check earlier = check;
    check =
        user -> {
          earlier.verify(user);
          more.verify(user);
        };
  }

  Caller caller() {
    return caller.orElseThrow();
  }

  Map<String, String> forwardingHeaders() {
    return users.forwardingHeaders(caller(), request);
  }

  /** Runs {@code endWait} if the caller loses its credentials or rights before the request ends. */
  void watch(Runnable endWait) {
    if (!caller().isUser()) {
      return;
    }
    Caller known = caller();
    Access.Check needed = check;
    Runnable recheck =
        () -> {
          try {
            needed.verify(users.renew(known));
          } catch (DeniedException e) {
            revocation = e;
            endWait.run();
          }
        };
    request.whenEnded(users.watch(recheck));
    recheck.run(); // The users may have changed since the first check.
  }

  /** Returns why {@link #watch} has ended the wait, if it has. */
  Optional<DeniedException> revocation() {
    return Optional.ofNullable(revocation);
  }

  /** Returns the user name, or an empty string if the request is not authenticated. */
  String userName() {
    return caller.flatMap(Caller::name).orElse("");
  }
}
