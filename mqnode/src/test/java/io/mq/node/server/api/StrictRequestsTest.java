package io.mq.node.server.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.server.http.Route;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A {@code /v1} request that changes anything is refused if a part of it would have no effect. */
final class StrictRequestsTest {

  private static ApiFixture node;

  @BeforeAll
  static void start() throws Exception {
    node = new ApiFixture();
    answer("PUT /v1/topics/a", "");
    answer("PUT /v1/topics/fifo", "{'ordered':true,'deduplication':'by_id','delayMillis':5}");
    answer("PUT /v1/topics/brief", "{'timeToLiveMillis':500}");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void forgetCommands() {
    node.replica.commands.clear();
  }

  private static String answer(String call, String body) throws Exception {
    String[] words = call.split(" +", 2);
    return node.http.answer(
        words[0], words[1], body.replace('\'', '"'), "Content-Type", "application/json");
  }

  private static void assertRefused(String answer, String detail) {
    assertTrue(answer.startsWith("400 ") && answer.contains(detail), detail + ": " + answer);
    assertEquals(List.of(), node.replica.commands);
  }

  @Test
  void every_change_refuses_an_unknown_parameter_an_unknown_field_and_a_trailing_slash()
      throws Exception {
    List<String> changes =
        node.api.routes().stream()
            .filter(route -> route.path().startsWith("/v1/"))
            .filter(it -> it.method() != Route.Method.GET || it.path().endsWith("/subscribe"))
            .map(route -> route.method() + " " + route.path())
            .map(call -> call.replace("{topic}", "a").replace("{session}", "1"))
            .toList();

    assertTrue(changes.contains("DELETE /v1/topics/a/messages"), changes.toString());
    for (String call : changes) {
      String required = call.endsWith("/extend") ? "?leaseMillis=1" : "";
      assertRefused(answer(call + "?unheard=1", ""), "unknown parameter unheard");
      assertRefused(answer(call + required, "{'unheard':1}"), "unheard");
      assertRefused(answer(call + "/", ""), "ends with a slash");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          DELETE | a/messages | {'receipts':['1-1']} | takes no body
          POST | a/messages/take?leaseMillis=500 | `` | unknown parameter leaseMillis
          POST | a/messages/take?max=1&max=2 | `` | max is repeated
          POST | a/messages/lease?lease_ms=500 | `` | expected one of max, leaseMillis,
          POST | a/messages/lease?perGroup=1 | `` | perGroup requires aheadBytes
          POST | a/messages/lease | {'max':3} | belong in the query string
          POST | a/messages/redrive?to=%E9 | `` | percent-encoding
          POST | a/messages/redrive?to=none | `` | none, which does not exist
          POST | a/messages/redrive?to=a | `` | a itself
          POST | a/messages | {'messages':['m'],'delayMillis':9} | unknown field delayMillis
          POST | a/messages | {'messages':[{'message':'','delay':9}]} | did you mean delayMillis?
          POST | a/messages | {'messages':[{'message':'','groupId':'g'}]} | did you mean group?
          POST | a/messages | {'messages':[{'message':'','messageBase64':''}]} | either message
          POST | a/messages | {'messages':[{'message':'','group':'g'}]} | is not ordered
          POST | a/messages | {'messages':[{'message':'','deduplicationId':'1'}]} | not deduplicate
          POST | fifo/messages | {'messages':[{'message':'','group':'g','delayMillis':9}]} | order
          POST | fifo/messages | {'messages':[{'message':'','group':'g','delayMillis':0}]} | order
          POST | fifo/messages | {'messages':[{'message':'','deduplicationId':''}]} | not be empty
          POST | brief/messages | {'messages':[{'message':'','delayMillis':500}]} | would expire
          PATCH | brief | {'delayMillis':500} | would expire
          PATCH | fifo | {'timeToLiveMillis':5} | would expire
          PUT | b | {'max_messages':1} | did you mean maxMessages?
          PUT | b | {'soruce':'a'} | did you mean source?
          PUT | b | durable | JSON
          PUT | b | {'deadLetterTopic':'b'} | b itself
          PUT | b | {'deadLetterTopic':'none'} | none, which does not exist
          PUT | b | {'dropsOldest':true} | requires maxMessages or maxBytes
          PUT | b | {'deadLettersKeepAge':true} | requires timeToLiveMillis
          PUT | b | {'source':'a','publishesOnly':true} | would drop the copies
          PATCH | a | {'source':'none'} | none, which does not exist
          PATCH | fifo | {'acceptsExpired':true} | no effect on an ordered topic
          """)
  void the_refusal_names_the_part(String method, String path, String body, String detail)
      throws Exception {
    assertRefused(answer(method + " /v1/topics/" + path, body), detail);
  }

  @Test
  void a_wish_for_text_is_refused_where_it_would_still_get_a_binary_message() throws Exception {
    assertRefused(
        node.http.answer("POST", "/v1/topics/a/messages/take", "", "Mq-Only-Text", "1"),
        "Mq-Only-Text must be true or false; got 1");
    assertRefused(
        node.http.answer("POST", "/v1/topics/a/messages/lease", "", "Mq-Only-Text", "true"),
        "Mq-Only-Text has no effect");
  }

  @Test
  void a_parameter_in_the_path_purges_nothing() throws Exception {
    String answer = answer("DELETE /v1/topics/a/messages;id=1", "");

    assertTrue(answer.startsWith("4"), answer);
    assertEquals(List.of(), node.replica.commands);
  }

  @Test
  void the_headers_of_a_session_are_refused_where_they_would_not_make_a_retry_safe()
      throws Exception {
    assertRefused(
        node.http.answer("POST", "/v1/batch", "{}", "Mq-Session", "1", "Mq-Sequence", "1"),
        "Mq-Session has no effect");
    assertRefused(
        node.http.answer("POST", "/v1/topics/a/messages", "m", "Mq-Confirmed", "1"),
        "Mq-Confirmed requires Mq-Session");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          DELETE /v1/topics/a/messages | { }
          DELETE /v1/topics/a/messages | null
          POST /v1/topics/a/messages | {'messages':[{'message':'','group':null}]}
          POST /v1/topics/fifo/messages | {'messages':[{'message':'','group':'g'}]}
          POST /v1/topics/brief/messages | {'messages':[{'message':'','delayMillis':499}]}
          GET /v1/topics/a/?_=123 | ``
          PUT /message?x=1 | {'topic':'a','message':'m','mine':1}
          """)
  void empty_parts_reads_and_the_routes_of_rrmq_are_served(String call, String body)
      throws Exception {
    String answer = answer(call, body);

    assertTrue(answer.startsWith("20"), answer);
  }
}
