package io.mq.node.server.api;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.Route;
import io.mq.node.server.http.Transport;
import io.mq.shared.wire.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The headers that begin with {@code Mq-} and that a changing route honours. It refuses all others:
 * served without its {@code Mq-Receipt}, a request to delete one message would purge the topic.
 */
record OwnHeaders(List<String> names) {

  private static final String PREFIX = "Mq-";

  /** Every route takes these, because they choose only the way of a request and its response. */
  static final OwnHeaders NONE = new OwnHeaders(List.of(Headers.FORWARD, Headers.SHOW_ENTRY));

  static final OwnHeaders SESSION = NONE.and(Headers.SESSION, Headers.SEQUENCE, Headers.CONFIRMED);

  private static final List<String> SWITCHES =
      List.of(Headers.FORWARD, Headers.SHOW_ENTRY, Headers.ONLY_TEXT);

  /** A follower adds these to a request that it forwards. */
  private static final List<String> OF_FOLLOWERS =
      Stream.concat(Authenticator.FORWARDING_HEADERS.stream(), Stream.of(Transport.CLIENT_LEFT))
          .toList();

  private static final List<String> OF_CLIENTS = SESSION.andOnlyText().names();

  OwnHeaders andOnlyText() {
    return and(Headers.ONLY_TEXT);
  }

  private OwnHeaders and(String... more) {
    return new OwnHeaders(Stream.concat(names.stream(), Stream.of(more)).toList());
  }

  /** Returns a route of RRMQ that checks the headers first, if it changes anything. */
  static Route guardRrmq(Route route) {
    if (route.method() != Route.Method.GET) {
      return SESSION.guard(route);
    }
    boolean takesMessage = route.path().startsWith("/message/");
    return takesMessage ? SESSION.andOnlyText().guard(route) : route;
  }

  private Route guard(Route route) {
    return route.with(request -> {
      check(request);
      return route.handler().handle(request);
    });
  }

  /** Rejects a request with a header that would have no effect. */
  void check(HttpRequest request) throws ApiException {
    List<String> seen = new ArrayList<>();
    for (String given : request.headerNames(PREFIX)) {
      if (find(OF_FOLLOWERS, given).isEmpty()) {
        String name =
            find(OF_CLIENTS, given).orElseThrow(() -> KnownNames.unknown("header ", given, names));
        if (seen.contains(name)) {
          throw refusal(name, "is repeated; give it once");
        }
        seen.add(name);
      }
    }
    for (String name : OF_CLIENTS) {
      if (seen.contains(name)) {
        checkValue(name, request.header(name));
      }
    }
    for (String name : List.of(Headers.SEQUENCE, Headers.CONFIRMED)) {
      if (seen.contains(name) && !seen.contains(Headers.SESSION)) {
        throw refusal(name, "requires " + Headers.SESSION);
      }
    }
  }

  private void checkValue(String name, String value) throws ApiException {
    boolean isSwitch = SWITCHES.contains(name);
    if (isSwitch && value.equalsIgnoreCase("false")) {
      return; // It asks for nothing.
    }
    if (isSwitch && !value.equalsIgnoreCase("true")) {
      throw refusal(name, "must be true or false; got " + value);
    }
    if (!names.contains(name)) {
      throw refusal(name, "has no effect on this route; remove it");
    }
  }

  private static Optional<String> find(List<String> known, String given) {
    return known.stream().filter(given::equalsIgnoreCase).findFirst();
  }

  private static ApiException refusal(String name, String why) {
    return ApiException.badRequest("the header " + name + " " + why);
  }
}
