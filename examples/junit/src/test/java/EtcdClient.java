import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.junit.Client;
import io.mq.junit.Node;
import io.mq.junit.Refused;
import io.mq.junit.Request;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A client of one node, for etcd's JSON API. Your project would use its client library here. */
record EtcdClient(Node node, boolean serializable) implements Client {

  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Pattern VALUE = Pattern.compile("\"value\":\"([^\"]*)\"");

  @Override
  public Object perform(Request request) throws Exception {
    switch (request.type()) {
      case "read" -> {
        return get(request.key());
      }
      case "write" -> put(request.key(), request.get("value"));
      case "cas" -> compareAndSet(request.key(), request.get("from"), request.get("to"));
      default -> throw new AssertionError("unexpected request " + request);
    }
    return null;
  }

  /** Returns null if the key does not exist. */
  String get(String key) throws Exception {
    String range = "{\"key\":\"%s\",\"serializable\":%s}".formatted(encode(key), serializable);
    Matcher value = VALUE.matcher(post("range", range));
    return value.find() ? new String(Base64.getDecoder().decode(value.group(1)), UTF_8) : null;
  }

  void put(String key, Object value) throws Exception {
    post("put", pair(key, value));
  }

  void compareAndSet(String key, Object from, Object to) throws Exception {
    String transaction =
        """
        {"compare":[{"target":"VALUE","key":"%s","value":"%s"}],"success":[{"request_put":%s}]}
        """
            .formatted(encode(key), encode(from), pair(key, to));
    if (!post("txn", transaction).contains("\"succeeded\":true")) {
      throw new Refused("another value");
    }
  }

  private String post(String operation, String json) throws Exception {
    URI uri = URI.create(node.url() + "/v3/kv/" + operation);
    HttpRequest request = HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(json)).build();
    try {
      HttpResponse<String> response = HTTP.send(request, BodyHandlers.ofString());
      if (response.statusCode() != 200) {
        throw new IOException(response.body()); // A write that timed out may still be applied.
      }
      return response.body();
    } catch (ConnectException e) {
      throw new Refused("cannot connect"); // The request was never sent.
    }
  }

  private static String pair(String key, Object value) {
    return "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(encode(key), encode(value));
  }

  private static String encode(Object value) {
    return Base64.getEncoder().encodeToString(value.toString().getBytes(UTF_8));
  }
}
