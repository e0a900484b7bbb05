import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.junit.Fault;
import io.mq.junit.MqCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** `mvn test` fails, because the order is charged twice. `IDEMPOTENT=1 mvn test` passes. */
@Timeout(120)
class OrdersTest {

  @RegisterExtension MqCluster shop = MqCluster.fromFile("cluster.yaml");

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Test
  void an_order_is_charged_once_although_a_reply_is_lost() throws Exception {
    placeOrder("first").get(); // Opens the connection between the two services.

    Future<String> order;
    try (Fault lostReplies = shop.block("n2", "n1")) {
      order = placeOrder("second");
      while (charges("second").equals("[]")) {
        Thread.sleep(50);
      }
      Thread.sleep(1000); // Longer than the order service waits for a reply.
    }

    assertEquals("{\"status\": \"paid\"}", order.get());
    assertEquals("[25]", charges("second"));
  }

  private Future<String> placeOrder(String id) {
    HttpRequest.Builder put =
        request("n1", "/orders/" + id).PUT(BodyPublishers.ofString("{\"amount\": 25}"));
    return http.sendAsync(put.build(), BodyHandlers.ofString()).thenApply(HttpResponse::body);
  }

  private String charges(String id) throws Exception {
    return http.send(request("n2", "/charges/" + id).build(), BodyHandlers.ofString()).body();
  }

  private HttpRequest.Builder request(String node, String path) {
    return HttpRequest.newBuilder(URI.create(shop.node(node).url() + path));
  }
}
