package io.mq.shared.client;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP response.
 *
 * @param errorCode the header {@code Mq-Error}, if there is one
 * @param reason the header {@code Mq-Reason}, or an empty string
 * @param location the header {@code Location}, if there is one
 * @param entry the header {@code Mq-Entry}, if there is one
 */
public record HttpResponse(
    int status,
    Optional<String> errorCode,
    String reason,
    Optional<String> location,
    Optional<String> entry,
    String body)
    implements Reply {

  /** The field with which other programs answer, whatever the status. Strings cannot contain it. */
  private static final Pattern SUCCESS = Pattern.compile("\"success\"\\s*:\\s*(true|false)");

  /** Returns whether the body reports success or, if it does not say, whether the status does. */
  @Override
  public boolean isSuccess() {
    Matcher field = SUCCESS.matcher(body);
    return field.find() ? field.group(1).equals("true") : status / 100 == 2;
  }

  /**
   * Returns true if the body reports a failure, as nodes do and proxies in front of them do not.
   */
  @Override
  public boolean reportsFailure() {
    Matcher field = SUCCESS.matcher(body);
    return field.find() && field.group(1).equals("false");
  }

  @Override
  public boolean isForeign() {
    return !body.isEmpty() && !body.startsWith("{");
  }

  /** Parses the body as a JSON object. */
  @Override
  public JsonObject json() throws IOException {
    return Json.parse(body);
  }

  /** Returns the detail of an error, or an empty string. */
  @Override
  public String detail() {
    try {
      return json().text("detail", reason);
    } catch (IOException e) {
      return reason;
    }
  }
}
