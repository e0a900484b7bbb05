package io.mq.node.server.http;

import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a route takes and returns. Parameters, headers and schemas are JSON in the terms of OpenAPI.
 *
 * @param id names the route in generated clients
 * @param body schemas by media type; empty if the route reads no body
 * @param status of a successful response
 * @param response schemas by media type
 * @param responseHeaders of a successful response, by name
 * @param errors beyond those that any route may return
 */
public record Description(
    String id,
    String summary,
    List<Map<String, Object>> parameters,
    Map<String, Object> body,
    boolean needsBody,
    int status,
    Map<String, Object> response,
    Map<String, Object> responseHeaders,
    List<ErrorCode> errors) {
  /** Describes a route without parameters and bodies. */
  public static Description of(String id, int status, String summary) {
    return new Description(
        id, summary, List.of(), Map.of(), false, status, Map.of(), Map.of(), List.of());
  }

  /** Returns a copy with one more parameter. */
  public Description with(Map<String, Object> parameter) {
    List<Map<String, Object>> more =
        Stream.concat(parameters.stream(), Stream.of(parameter)).toList();
    return new Description(
        id, summary, more, body, needsBody, status, response, responseHeaders, errors);
  }

  /** Returns a copy with a request body. */
  public Description reads(Map<String, Object> schemas, boolean isRequired) {
    return new Description(
        id, summary, parameters, schemas, isRequired, status, response, responseHeaders, errors);
  }

  /** Returns a copy with a response body. */
  public Description returns(Map<String, Object> schemas) {
    return new Description(
        id, summary, parameters, body, needsBody, status, schemas, responseHeaders, errors);
  }

  /** Returns a copy with one more header of the response. */
  public Description sets(String header, String meaning) {
    Map<String, Object> more = new LinkedHashMap<>(responseHeaders);
    more.put(header, Json.object("description", meaning, "schema", Map.of("type", "string")));
    return new Description(
        id, summary, parameters, body, needsBody, status, response, more, errors);
  }

  /** Returns a copy with more errors. */
  public Description failsWith(ErrorCode... codes) {
    List<ErrorCode> more = Stream.concat(errors.stream(), Stream.of(codes)).toList();
    return new Description(
        id, summary, parameters, body, needsBody, status, response, responseHeaders, more);
  }

  /** Returns the names of the parameters in the query string. */
  public List<String> queryParameters() {
    return parameters.stream()
        .filter(each -> "query".equals(each.get("in")))
        .map(each -> (String) each.get("name"))
        .toList();
  }
}
