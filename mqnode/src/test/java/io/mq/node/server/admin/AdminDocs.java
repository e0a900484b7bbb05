package io.mq.node.server.admin;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What the manual's OpenAPI file says about the admin API. */
final class AdminDocs {

  private static final Path FOLDER = Path.of("../docs/reference");

  private final JsonObject openApi;

  AdminDocs() throws IOException, ConfigException {
    String text = Files.readString(FOLDER.resolve("admin-api.yaml"));
    openApi = Json.parse(Json.write(ConfigValue.parse(text, false, "it is empty").plainFields()));
  }

  Set<String> routesOfOpenApi() throws IOException {
    Set<String> routes = new TreeSet<>();
    JsonObject paths = openApi.object("paths");
    for (String path : paths.fields().keySet()) {
      for (String method : paths.object(path).fields().keySet()) {
        routes.add(method.toUpperCase(Locale.ROOT) + " " + path);
      }
    }
    return routes;
  }

  Set<String> fields(String schema) throws IOException {
    return schema(schema).object("properties").fields().keySet();
  }

  Set<String> effects() throws IOException {
    return Set.copyOf(schema("Fault").object("properties").object("effect").texts("enum"));
  }

  private JsonObject schema(String name) throws IOException {
    return openApi.object("components").object("schemas").object(name);
  }

  /** Returns the fields of a request and its response that the file does not have. */
  List<String> undescribed(String method, String target, String body, HttpResponse<String> response)
      throws IOException {
    JsonObject operation =
        openApi
            .object("paths")
            .object(target.split("\\?", 2)[0])
            .object(method.toLowerCase(Locale.ROOT));
    List<String> missing = new ArrayList<>();
    if (body != null) {
      compare(Json.parse(body).fields(), content(operation.object("requestBody")), missing);
    }
    JsonObject described = operation.object("responses").object("" + response.statusCode());
    compare(Json.parse(response.body()).fields(), content(described), missing);
    return missing;
  }

  private static JsonObject content(JsonObject message) throws IOException {
    return message.object("content").object("application/json").object("schema");
  }

  private void compare(Object value, JsonObject schema, List<String> missing) throws IOException {
    if (schema.has("$ref")) {
      compare(value, schema(schema.text("$ref").replaceFirst(".*/", "")), missing);
    } else if (schema.has("oneOf")) {
      compare(value, schema.objects("oneOf").getFirst(), missing);
    } else if (value instanceof List<?> list) {
      for (Object element : list) {
        compare(element, schema.object("items"), missing);
      }
    } else if (value instanceof Map<?, ?> fields) {
      for (Map.Entry<?, ?> field : fields.entrySet()) {
        String name = field.getKey().toString();
        if (schema.has("additionalProperties")) {
          compare(field.getValue(), schema.object("additionalProperties"), missing);
        } else if (schema.object("properties").has(name)) {
          compare(field.getValue(), schema.object("properties").object(name), missing);
        } else {
          missing.add(name);
        }
      }
    }
  }
}
