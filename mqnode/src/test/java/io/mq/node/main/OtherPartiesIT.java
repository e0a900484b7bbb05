package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.api.HttpCaller;
import io.mq.shared.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an operator does to a topic does not stall its subscribers or its publishers. */
final class OtherPartiesIT {

  /** A comment comes every five seconds, and the leases here last for an hour. */
  private static final int MAX_COMMENTS = 12;

  @TempDir private static Path folder;
  private static TestCluster cluster;
  private static HttpCaller http;

  @BeforeAll
  static void start() throws IOException {
    cluster = new TestCluster(folder, 1);
    cluster.startAll();
    http = cluster.client(cluster.awaitLeader());
  }

  @AfterAll
  static void stop() throws IOException {
    http.close();
    cluster.close();
  }

  private static String answer(String method, String path, String body) throws Exception {
    return http.answer(
        method, "/v1/topics/" + path, body.replace('\'', '"'), "Content-Type", "application/json");
  }

  private static void done(String method, String path, String body) throws Exception {
    String answer = answer(method, path, body);
    assertTrue(answer.startsWith("20"), answer);
  }

  private static String nextMessage(BufferedReader events) throws IOException {
    int comments = 0;
    for (String line = events.readLine(); line != null; line = events.readLine()) {
      if (line.startsWith("data: ")) {
        return Json.parse(line.substring("data: ".length())).text("message");
      }
      comments += line.isEmpty() ? 0 : 1;
      assertTrue(comments < MAX_COMMENTS, "the stream stands still");
    }
    throw new AssertionError("the stream has ended");
  }

  @Test
  void a_purge_through_any_api_frees_all_places_of_a_subscriber() throws Exception {
    done("PUT", "jobs", "{'leaseMillis':3600000}");
    done("POST", "jobs/messages", "{'messages':['1','2']}");
    try (BufferedReader events = http.stream("/v1/topics/jobs/subscribe?max=2", "Accept", "*/*")) {
      assertEquals("12", nextMessage(events) + nextMessage(events));

      done("DELETE", "jobs/messages", "");
      done("POST", "jobs/messages", "{'messages':['3','4']}");
      assertEquals("34", nextMessage(events) + nextMessage(events));

      assertEquals(200, http.call("GET", "/?Action=PurgeQueue&QueueUrl=jobs", null).statusCode());
      done("POST", "jobs/messages", "{'messages':['5']}");
      assertEquals("5", nextMessage(events));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a | 'ordered':true          | 'group':'g'           | DELETE | ``
          b | 'ordered':true          | 'group':'g'           | PATCH  | {'source':'jobs-b'}
          c | 'deduplication':'by_id' | 'deduplicationId':'1' | DELETE | ``
          d | 'deduplication':'by_id' | 'deduplicationId':'1' | PATCH  | {'deduplication':'off'}
          """)
  void an_option_stays_welcome_when_its_only_subscriber_leaves(
      String source, String setting, String option, String method, String change) throws Exception {
    String put = "{'messages':[{'message':'m'," + option + "}]}";
    done("PUT", source, "");
    done("PUT", "jobs-" + source, "");
    String before = answer("POST", source + "/messages", put);
    assertTrue(before.contains("would have no effect"), before);

    done("PUT", "copy-" + source, "{'source':'" + source + "'," + setting + "}");
    done(method, "copy-" + source, change);

    done("POST", source + "/messages", put);
  }
}
