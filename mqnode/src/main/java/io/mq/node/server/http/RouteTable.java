package io.mq.node.server.http;

import static io.mq.node.server.http.Route.Admission.EXEMPT;
import static io.mq.node.server.http.Route.Method.GET;
import static io.mq.node.server.http.Route.Serving.JAVALIN;

import io.mq.shared.wire.ErrorCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** All routes of a port, and the rules by which a request finds one. Immutable. */
final class RouteTable {

  /** A route with the segments of its path. */
  private record Row(Route route, List<String> pattern) {}

  /** The route of a request, with the parameters in its path, still percent-encoded. */
  record Match(Route route, Map<String, String> parameters) {

    String parameter(String name) throws ApiException {
      return PercentEncoding.segment(parameters.get(name))
          .orElseThrow(() ->
              ApiException.badRequest(
                  "the " + name + " name in the path is not percent-encoded UTF-8"));
    }
  }

  private final List<Row> rows;

  RouteTable(List<Route> routes) {
    Set<String> seen = new HashSet<>();
    for (Route route : routes) {
      if (!seen.add(route.method() + route.path())) {
        throw new IllegalArgumentException("two routes " + route.method() + " " + route.path());
      }
    }
    rows = routes.stream().map(route -> new Row(route, segments(route.path()))).toList();
  }

  /** Returns the route for a request, or else a stand-in. */
  Match match(String method, String path) {
    return find(method, path).orElseGet(() -> missing(method, path));
  }

  /** Returns the first route for a request, if there is one. */
  Optional<Match> find(String method, String path) {
    List<String> segments = segments(path);
    for (Row row : rows) {
      if (row.route().method().name().equals(method) && matches(row.pattern(), segments)) {
        Map<String, String> parameters = new HashMap<>(2);
        for (int i = 0; i < segments.size(); i++) {
          String name = row.pattern().get(i);
          if (isParameter(name)) {
            parameters.put(name.substring(1, name.length() - 1), segments.get(i));
          }
        }
        return Optional.of(new Match(row.route(), parameters));
      }
    }
    return rows.stream()
        .map(Row::route)
        .filter(
            route -> route.path().equals(Route.OTHER_PATHS) && route.method().name().equals(method))
        .filter(route -> apiOf(path).orElse(route.api()).equals(route.api()))
        .findFirst()
        .map(route -> new Match(route, Map.of()));
  }

  /** Returns the API whose paths begin with the same segment. */
  private Optional<Route.Api> apiOf(String path) {
    String first = segments(path).getFirst();
    return rows.stream()
        .filter(row -> row.pattern().getFirst().equals(first))
        .map(row -> row.route().api())
        .findFirst();
  }

  /**
   * Returns a stand-in for a request without a route. It belongs to the API whose paths begin with
   * the same segment, so that the caller is authenticated first and gets that API's kind of error.
   */
  private Match missing(String method, String path) {
    Route.Api api = apiOf(path).orElse(ErrorResponses.OPEN_API);
    // HEAD never calls a handler. For most routes it says that they exist, which probes use.
    boolean exists =
        method.equals("HEAD")
            && find("GET", path)
                .filter(get -> !get.route().serving().equals(Route.Serving.HOT))
                .isPresent();
    Route.Handler handler =
        request ->
            exists
                ? CompletableFuture.completedFuture(HttpResponse.empty(200))
                : CompletableFuture.failedFuture(noRoute(request));
    return new Match(
        new Route(GET, "", api, 0, EXEMPT, JAVALIN, handler, Access.ANY_USER), Map.of());
  }

  private ApiException noRoute(HttpRequest request) {
    List<String> segments = segments(request.path());
    String allowed =
        rows.stream()
            .filter(row -> matches(row.pattern(), segments))
            .map(row -> row.route().method().name())
            .distinct()
            .collect(Collectors.joining(", "));
    // With a slash at the end, the method may be right and a name may be missing.
    if (allowed.isEmpty() || request.path().endsWith("/")) {
      return ApiException.noRoute(request);
    }
    request.setResponseHeader("Allow", allowed);
    return new ApiException(
        ErrorCode.METHOD_NOT_ALLOWED,
        request.path() + " does not support " + request.method() + "; use " + allowed);
  }

  /** Returns true for the result of {@link #missing}, which has no use for a body. */
  static boolean isStandIn(Route route) {
    return route.path().isEmpty();
  }

  /** Ignores one slash at the end. */
  private static List<String> segments(String path) {
    int start = path.startsWith("/") ? 1 : 0;
    int end = path.length() > 2 && path.endsWith("/") ? path.length() - 1 : path.length();
    return List.of(path.substring(start, end).split("/", -1));
  }

  private static boolean matches(List<String> pattern, List<String> segments) {
    if (pattern.size() != segments.size()) {
      return false;
    }
    for (int i = 0; i < pattern.size(); i++) {
      if (isParameter(pattern.get(i))
          ? segments.get(i).isEmpty()
          : !pattern.get(i).equals(segments.get(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isParameter(String segment) {
    return segment.startsWith("{");
  }
}
