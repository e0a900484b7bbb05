package io.mq.node.server.api;

import io.mq.node.server.http.Access;
import io.mq.node.server.http.Description;
import io.mq.node.server.http.ErrorResponses;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Headers;
import io.mq.shared.wire.Version;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the OpenAPI 3.1 description of the routes that have a {@link Description}. Stateless. */
final class OpenApi {
  private static final List<ErrorCode> OF_ALL_ROUTES =
      List.of(
          ErrorCode.BAD_REQUEST,
          ErrorCode.UNAUTHORIZED,
          ErrorCode.FORBIDDEN,
          ErrorCode.SITE_REFUSED,
          ErrorCode.TOO_LARGE,
          ErrorCode.UNSUPPORTED_MEDIA_TYPE,
          ErrorCode.INTERNAL);

  /** Routes that count as in flight are those that need the leader. */
  private static final List<ErrorCode> OF_COUNTED_ROUTES =
      List.of(
          ErrorCode.NOT_LEADER,
          ErrorCode.NO_LEADER,
          ErrorCode.BUSY,
          ErrorCode.STOPPING,
          ErrorCode.OUTCOME_UNKNOWN);

  private static final Map<String, Object> SECURITY_SCHEMES =
      Json.object(
          "token",
          Json.object("type", "http", "scheme", "bearer", "description", "The secret of a user."),
          "signature",
          Json.object(
              "type",
              "http",
              "scheme",
              "AWS4-HMAC-SHA256",
              "description",
              "AWS Signature Version 4, with the name of a user as access key."),
          "certificate",
          Json.object(
              "type", "mutualTLS", "description", "Its common name is the name of a user."));

  private OpenApi() {}

  /** Returns the route that describes all routes of a table, itself too. Any node answers it. */
  static Route route(List<Route> table) {
    return new Route(
        Route.Method.GET,
        "/v1/openapi.json",
        ErrorResponses.OPEN_API,
        0,
        Route.Admission.EXEMPT,
        Route.Serving.JAVALIN,
        Route.Handler.blocking(_ -> HttpResponse.json(200, Json.writePretty(document(table)))),
        Optional.of(
            Description.of("describe", 200, "Show this description")
                .returns(Map.of("application/json", Map.of("type", "object")))),
        Access.ANY_USER);
  }

  private static Map<String, Object> document(List<Route> routes) {
    Map<String, Map<String, Object>> paths = new LinkedHashMap<>();
    for (Route route : routes) {
      route
          .description()
          .ifPresent(
              description ->
                  paths
                      .computeIfAbsent(route.path(), _ -> new LinkedHashMap<>())
                      .put(
                          route.method().name().toLowerCase(Locale.ROOT),
                          operation(route, description)));
    }
    return Json.object(
        "openapi",
        "3.1.0",
        "info",
        Json.object(
            "title",
            "mq",
            "version",
            Version.current(),
            "description",
            "A durable, replicated queue. Followers redirect to the leader with 307. A JSON body"
                + " has at most "
                + Requests.MAX_JSON_VALUES
                + " values. A method that a path does not have gets 405."),
        "servers",
        List.of(Map.of("url", "/")),
        "security",
        // The empty requirement is for nodes without users.
        Stream.concat(
                SECURITY_SCHEMES.keySet().stream().map(scheme -> Map.of(scheme, List.of())),
                Stream.of(Map.of()))
            .toList(),
        "paths",
        paths,
        "components",
        Json.object("schemas", Schemas.all(), "securitySchemes", SECURITY_SCHEMES));
  }

  private static Map<String, Object> operation(Route route, Description description) {
    boolean isV1 = route.api().equals(ErrorResponses.OPEN_API);
    Map<String, Object> operation =
        Json.object(
            "operationId",
            description.id(),
            "summary",
            description.summary(),
            "description",
            describe(route.access()),
            "tags",
            List.of(isV1 ? "v1" : "rrmq"),
            "parameters",
            description.parameters());
    if (!description.body().isEmpty()) {
      operation.put(
          "requestBody",
          Json.object(
              "description",
              "At most " + route.maxBodyBytes() + " bytes.",
              "required",
              description.needsBody(),
              "content",
              content(description.body())));
    }
    Map<String, Object> responses = new TreeMap<>();
    responses.put(
        Integer.toString(description.status()),
        Json.object(
            "description",
            "Success.",
            "headers",
            description.responseHeaders(),
            "content",
            content(description.response())));
    Map<String, Object> errorBody =
        isV1
            ? Map.of("application/problem+json", Schemas.ref("Problem"))
            : Schemas.json("RrmqOutcome");
    Stream.of(
            OF_ALL_ROUTES,
            route.admission() == Route.Admission.COUNTED ? OF_COUNTED_ROUTES : List.<ErrorCode>of(),
            description.errors())
        .flatMap(List::stream)
        .distinct()
        .collect(Collectors.groupingBy(ErrorCode::httpStatus))
        .forEach((status, codes) -> responses.put(status.toString(), error(codes, errorBody)));
    operation.put("responses", responses);
    return operation;
  }

  private static String describe(Access access) {
    return "On a node with users, needs "
        + switch (access) {
          case Access.Probe _ -> "no user.";
          case Access.AnyUser _ -> "any user.";
          case Access.AllRights _ -> "all rights on all topics.";
          case Access.OnTopic needed -> "the right " + needed.right().word() + " on the topic.";
          case Access.AnyRight _ -> "any right on the topic.";
        };
  }

  private static Map<String, Object> error(List<ErrorCode> codes, Map<String, Object> body) {
    Map<String, Object> headers =
        Json.object(Headers.ERROR, Map.of("schema", Schemas.text("The code of the error.")));
    if (codes.contains(ErrorCode.NOT_LEADER)) {
      headers.put("Location", Map.of("schema", Schemas.text("The same request at the leader.")));
      headers.put(Headers.LEADER, Map.of("schema", Schemas.text("The URL of the leader.")));
    } else if (codes.stream().anyMatch(code -> code.retryRule() == ErrorCode.RetryRule.ALWAYS)) {
      headers.put(
          "Retry-After", Map.of("schema", Schemas.count("Seconds until a retry may succeed.")));
    }
    return Json.object(
        "description",
        codes.stream().map(ErrorCode::name).collect(Collectors.joining(", ")),
        "headers",
        headers,
        "content",
        content(body));
  }

  private static Map<String, Object> content(Map<String, Object> schemas) {
    Map<String, Object> content = new LinkedHashMap<>();
    schemas.forEach((type, schema) -> content.put(type, Map.of("schema", schema)));
    return content;
  }
}
