import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ShopTest {
  private final HttpClient http = HttpClient.newHttpClient();
  private final long order = System.nanoTime();

  private String ask(String method, String path) throws Exception {
    return http.send(
            HttpRequest.newBuilder(URI.create(System.getenv("SHOP") + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  @BeforeEach
  void order() throws Exception {
    assertEquals("1", ask("POST", "/orders/" + order));
  }

  @AfterEach
  void cancel() throws Exception {
    assertEquals("1", ask("DELETE", "/orders/" + order));
  }

  @Test
  void is_charged_once_and_shipped() throws Exception {
    String parcels = "";
    for (int i = 0; i < 4 && !parcels.equals("1"); i++) {
      parcels = ask("GET", "/parcels/" + order);
    }
    String last = parcels;
    assertAll(
        () -> assertEquals("1", last), () -> assertEquals("1", ask("GET", "/charges/" + order)));
  }
}
