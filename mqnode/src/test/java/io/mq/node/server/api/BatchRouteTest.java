package io.mq.node.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Command;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.ErrorCode;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@code POST /v1/batch}, as a client in any language sees it. */
final class BatchRouteTest {

  private static final String PUT = "{'op':'put','topic':'a','messages':['m']}";

  private ApiFixture node;

  private void start(int maxInFlight, int timeoutMillis) throws Exception {
    node = new ApiFixture(new NodeLimits(1 << 20, maxInFlight, timeoutMillis), 4 << 20);
    node.replica.execute(new Command.CreateTopic("a")).join();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private HttpResponse<String> call(List<String> operations) throws Exception {
    String body = "{'operations':[" + String.join(",", operations) + "]}";
    return node.http.call("POST", "/v1/batch", body.replace('\'', '"'));
  }

  private List<JsonObject> results(String... operations) throws Exception {
    HttpResponse<String> response = call(List.of(operations));
    assertEquals(200, response.statusCode(), response.body());
    return Json.parse(response.body()).objects("results");
  }

  private static List<String> codes(List<JsonObject> results) {
    return results.stream().map(each -> each.text("code", "" + each.number("status", 0))).toList();
  }

  @Test
  void each_operation_has_its_own_outcome() throws Exception {
    start(1000, 120_000);

    List<JsonObject> results =
        results(
            "{'op':'put','topic':'a','messages':['m','n'],'session':7,'sequence':3,'confirmed':2}",
            "{'op':'put','topic':'none','messages':['m']}",
            "{'op':'put','topic':'a','messages':['m'],'delay':5}",
            "{'op':'put','topic':'a','messages':['m'],'session':7}",
            "{'op':'put','topic':'" + "t".repeat(250) + "','messages':['m']}",
            "{'op':'purge','topic':'a'}",
            "{'op':'take','topic':'a','waitMillis':5}",
            "{'op':'take','topic':'a','max':257}",
            "{'op':'take','topic':'a'}",
            "{'op':'lease','topic':'a','max':5,'leaseMillis':1000}",
            "{'op':'take','topic':'a'}",
            "{'op':'extend','topic':'a','receipts':['1-1'],'leaseMillis':0}",
            "{'op':'acknowledge','topic':'a','receipts':['1-1']}",
            "{'op':'return','topic':'a','receipts':['1-1']}");

    assertEquals(
        "201 TOPIC_UNKNOWN BAD_REQUEST BAD_REQUEST TOO_LARGE BAD_REQUEST BAD_REQUEST BAD_REQUEST"
            + " 200 200 QUEUE_EMPTY 200 200 RECEIPT_STALE",
        String.join(" ", codes(results)));
    assertEquals(2, results.getFirst().number("count"));
    assertEquals("m", results.get(8).objects("messages").getFirst().text("message"));
    assertEquals("1-1", results.get(9).objects("messages").getFirst().text("receipt"));
    assertEquals(List.of("1-1"), results.get(12).texts("honoured"));
    Command.InSession first = (Command.InSession) node.replica.commands.get(1);
    assertEquals(
        List.of(7L, 3L, 2L), List.of(first.session(), first.sequence(), first.confirmed()));
  }

  @Test
  void a_request_has_1_to_256_operations() throws Exception {
    start(1000, 120_000);

    assertEquals(400, call(List.of()).statusCode());
    assertEquals(413, call(Collections.nCopies(257, PUT)).statusCode());
    assertEquals(1, node.replica.commands.size());
    assertEquals(200, call(Collections.nCopies(256, PUT)).statusCode());
    assertEquals(257, node.replica.commands.size());
  }

  @Test
  void an_operation_with_a_part_that_would_have_no_effect_fails_alone() throws Exception {
    start(1000, 120_000);

    List<JsonObject> results =
        results(
            "{'op':'take','topic':'a','leaseMillis':1000}",
            "{'op':'take','topic':'a','confirmed':1}",
            "{'op':'put','topic':'a','messages':[{'message':'m','deduplicationId':'1'}]}",
            "{'op':'put','topic':'none','messages':[{'message':'m','group':'g'}]}",
            PUT);

    assertEquals(
        "BAD_REQUEST BAD_REQUEST BAD_REQUEST TOPIC_UNKNOWN 201", String.join(" ", codes(results)));
  }

  @Test
  void each_operation_counts_as_a_request_in_flight() throws Exception {
    start(2, 120_000);

    assertEquals(List.of("201", "201", "BUSY"), codes(results(PUT, PUT, PUT)));
    assertEquals(List.of("201", "201"), codes(results(PUT, PUT)));
  }

  @Test
  void operations_without_an_answer_in_time_are_unknown() throws Exception {
    start(1000, 100);
    node.replica.fallSilent();

    List<JsonObject> results = results(PUT, "{}");

    assertEquals(List.of("OUTCOME_UNKNOWN", "BAD_REQUEST"), codes(results));
    assertEquals(false, results.getFirst().truth("definite", true));
  }

  @Test
  void a_follower_redirects_the_whole_request() throws Exception {
    start(1000, 120_000);
    node.replica.failWith(ErrorCode.NOT_LEADER, new NodeId(2));

    HttpResponse<String> response = call(List.of(PUT, "{}", PUT));

    assertEquals(307, response.statusCode());
    assertEquals(List.of("http://leader:8001/v1/batch"), response.headers().allValues("Location"));
  }

  @Test
  void a_large_message_comes_last() throws Exception {
    start(1000, 120_000);
    String large = "x".repeat(100_000);
    results("{'op':'put','topic':'a','messages':['" + large + "','small']}");
    String take = "{'op':'take','topic':'a'}";

    List<JsonObject> results = results(take, take, PUT);

    assertEquals(List.of(2L, 1L, 0L), results.stream().map(it -> it.number("index", -1)).toList());
    assertTrue(results.getLast().objects("messages").getFirst().text("message").equals(large));
  }
}
