package io.mq.node.server.sqs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.ClientApi;
import io.mq.node.server.api.FakeReplica;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.http.RequestObserver;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.wire.Formats;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client port has three APIs, and the clients of each understand only its errors. */
final class UnlistedHostTest {

  private static String call(String... lines) throws IOException {
    try (SqsApi sqs = new SqsApi(FakeReplica.alone(1_000));
        ClientApi api =
            new ClientApi(
                ListeningPort.bind("127.0.0.1", 0),
                Set.of(),
                Authenticator.OPEN,
                new QueueReplica(Formats.NEWEST),
                NodeLimits.DEFAULT,
                64 << 20,
                _ -> Optional.empty(),
                FakeReplica.alone(0),
                sqs::routes,
                RequestObserver.NONE,
                _ -> {});
        HttpCaller http = new HttpCaller(api.port())) {
      return http.callRaw(4_000, lines);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "POST / | X-Amz-Target: AmazonSQS.ListQueues | \"__type\"",
        "POST / | Accept: */* | <Code>AccessDenied",
        "GET /000000000000/a%20b | Accept: */* | <Code>AccessDenied",
        "GET /topic | Accept: */* | {\"success\":false,",
        "GET /message/a | Accept: */* | {\"success\":false,",
        "GET /v1/topics | Accept: */* | \"code\":\"SITE_REFUSED\""
      })
  void an_unlisted_host_name_is_refused_in_the_format_of_the_api(
      String request, String header, String format) throws Exception {
    String response =
        call(request + " HTTP/1.1", "Host: queue.example", header, "Connection: close");

    assertTrue(response.startsWith("HTTP/1.1 403"), response);
    assertTrue(response.contains(format) && response.contains("host_names"), response);
  }
}
