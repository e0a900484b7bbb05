package io.mq.node.server.api;

import io.mq.node.server.http.Access;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.http.Route;
import io.mq.shared.json.Json;
import io.mq.shared.wire.Version;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;

/** Serves {@code openapi.yaml}, the description of {@code /v1} and the RRMQ API, as JSON. */
final class OpenApi {

  private OpenApi() {}

  /** Returns the route of the description. Any node answers it. */
  static Route route(int maxBodyBytes) {
    Route.Handler handler = Route.Handler.blocking(_ -> HttpResponse.json(200, json(maxBodyBytes)));
    return Route.exempt(
        Route.Method.GET, "/v1/openapi.json", Route.Serving.JAVALIN, Access.ANY_USER, handler);
  }

  private static String json(int maxBodyBytes) throws IOException {
    String text;
    try (InputStream in = OpenApi.class.getResourceAsStream("openapi.yaml")) {
      text =
          new String(in.readAllBytes(), StandardCharsets.UTF_8)
              .replace("${version}", Version.current())
              .replace("${maxBodyBytes}", Integer.toString(maxBodyBytes));
    }
    // The file shares its parts through aliases, which Jackson's parser does not resolve.
    LoaderOptions options = new LoaderOptions();
    options.setMaxAliasesForCollections(Integer.MAX_VALUE);
    Map<String, Object> document = new Yaml(options).load(text);
    document.remove("x-shared");
    return Json.writePretty(document);
  }
}
