package io.mq.node.server.http;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonLimits;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import java.util.Objects;

/** Parses request bodies within limits, and counts their values against the memory of transfers. */
public final class RequestJson {

  private RequestJson() {}

  /**
   * Parses the body of a request.
   *
   * @throws ApiException TOO_LARGE if it exceeds a limit or can never fit, BUSY if memory is low,
   *     UNSUPPORTED_MEDIA_TYPE if it is compressed
   * @throws JsonException if it is no JSON object
   */
  public static JsonObject parse(HttpRequest request, int maxValues)
      throws ApiException, JsonException {
    try {
      return Json.parse(
          request.body(), new JsonLimits(maxValues, request.memory()::reserveForRequest));
    } catch (JsonException e) {
      if (e.kind() == JsonException.Kind.INVALID) {
        requireNoCompression(request);
        throw e;
      }
      boolean isTooLarge = e.kind() == JsonException.Kind.TOO_LARGE;
      throw new ApiException(isTooLarge ? ErrorCode.TOO_LARGE : ErrorCode.BUSY, e.getMessage());
    }
  }

  /** Programs also put labels such as {@code utf-8} into the header, which explain no error. */
  private static void requireNoCompression(HttpRequest request) throws ApiException {
    String label = Objects.requireNonNullElse(request.header("Content-Encoding"), "");
    if (label.matches("(?i).*\\b(gzip|deflate|compress|br|zstd|lz4|snappy)\\b.*")) {
      request.setResponseHeader("Accept-Encoding", "identity");
      throw new ApiException(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE,
          "Content-Encoding " + label + " is not supported for JSON; send it uncompressed");
    }
  }
}
