package io.mq.shared.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.mq.shared.client.Outcome.Done;
import io.mq.shared.client.Outcome.Refused;
import io.mq.shared.client.Outcome.Unknown;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

@Execution(CONCURRENT)
class MqClientIT {

  private static final String SESSION_7 = "{\"session\":7,\"idleMillis\":300000}";
  private static final String SESSION_8 = "{\"session\":8,\"idleMillis\":300000}";
  private static final String SUCCESS = "{\"success\":true}";

  private static final ClientSettings PATIENT = within(60_000, 60_000);

  private final List<AutoCloseable> open = new ArrayList<>();

  /** The first request of a process may take longer than the client waits when it closes. */
  @BeforeAll
  static void loadClasses() {
    try (FakeNode node = new FakeNode().answers(201, SESSION_7).answers(201, SUCCESS);
        MqClient client = new MqClient(List.of(node.url()), PATIENT)) {
      assertEquals(new Done<>(true), client.session().put("t", "a"));
    }
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private FakeNode node() {
    FakeNode node = new FakeNode();
    open.add(node);
    return node;
  }

  private MqSession session(ClientSettings settings, String... urls) {
    MqClient client = new MqClient(List.of(urls), settings);
    open.add(client);
    return client.session();
  }

  private static ClientSettings within(int tryMillis, int deadlineMillis) {
    return ClientSettings.DEFAULT
        .withTryTimeoutMillis(tryMillis)
        .withDeadlineMillis(deadlineMillis);
  }

  private static String deadUrl() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "http://127.0.0.1:" + socket.getLocalPort();
    }
  }

  @Test
  void requests_share_a_session_and_have_increasing_sequence_numbers() {
    FakeNode leader = node().answers(201, SESSION_7).answers(201, SUCCESS).answers(201, SUCCESS);
    MqSession session = session(PATIENT, leader.url());

    assertEquals(new Done<>(true), session.put("t", "a"));
    assertEquals(new Done<>(true), session.put("t", "b"));

    assertEquals(
        List.of("POST /v1/sessions", "PUT /message 7/1", "PUT /message 7/2"), leader.asked);
  }

  @Test
  void a_running_client_takes_a_new_token() {
    FakeNode leader = node().answers(201, SESSION_7).answers(201, SUCCESS).answers(201, SUCCESS);
    MqClient client =
        new MqClient(
            List.of(leader.url()), PATIENT.withCredentials(Credentials.NONE.withToken("a")));
    open.add(client);
    MqSession session = client.session();
    session.put("t", "m");

    client.setToken("b\n");
    session.put("t", "m");

    assertEquals(List.of("Bearer a", "Bearer a", "Bearer b"), leader.authorizations);
  }

  @Test
  void a_proxy_that_has_lost_its_route_does_not_turn_a_lease_into_a_get() {
    FakeNode node =
        node()
            .answers(201, SESSION_7)
            .answers(404, "<h1>No route</h1>")
            .answersError(404, "QUEUE_EMPTY");

    session(PATIENT, node.url()).lease("t", 1, 5_000);

    String lease = "POST /v1/topics/t/messages/lease?max=1&leaseMillis=5000 7/1";
    assertEquals(List.of("POST /v1/sessions", lease, lease), node.asked);
  }

  @Test
  void an_interrupt_ends_the_wait_for_messages() throws Exception {
    FakeNode leader = node().answers(201, SESSION_7).keepsSilent();
    MqSession session = session(within(30_000, 30_000), leader.url());
    Thread waiting = Thread.ofPlatform().start(() -> session.lease("t", 1, 1_000, 30_000));
    while (leader.asked.size() < 2) {
      Thread.sleep(1);
    }

    waiting.interrupt();

    assertTrue(waiting.join(Duration.ofSeconds(25)), "the wait goes on");
  }

  @Test
  void requests_confirm_earlier_responses_and_close_ends_the_session() {
    FakeNode leader =
        node().answers(201, SESSION_7).answers(201, SUCCESS).answersError(404, "QUEUE_EMPTY");
    MqClient client = new MqClient(List.of(leader.url()), PATIENT);
    MqSession session = client.session();
    session.put("t", "a");
    session.get("t");

    client.close();

    assertEquals(List.of("0", "1"), leader.confirmed);
    assertEquals("DELETE /v1/sessions/7", leader.asked.getLast());
  }

  @Test
  void given_the_node_fails_while_a_lease_waits_then_the_next_one_waits_for_the_rest()
      throws IOException {
    FakeNode first = node().answers(201, SESSION_7).keepsSilent();
    FakeNode second =
        node().answers(200, "{\"messages\":[{\"id\":1,\"receipt\":\"1-1\",\"message\":\"a\"}]}");
    MqSession session = session(within(3_000, 60_000), first.url(), second.url());

    var leased = session.lease("t", 1, 5_000, 3_000);

    assertEquals(new Done<>(List.of(new MqSession.LeasedMessage("1-1", "a"))), leased);
    String path = "POST /v1/topics/t/messages/lease?max=1&leaseMillis=5000";
    assertEquals("POST /v1/sessions", first.asked.getFirst());
    assertTrue(first.asked.getLast().startsWith(path + "&waitMillis="), first.asked.toString());
    // The wait was over when the first node had not responded in time.
    assertEquals(List.of(path + " 7/1"), second.asked);
  }

  @Test
  void given_a_long_wait_then_it_takes_several_requests_until_there_is_a_message() {
    FakeNode node =
        node()
            .answers(201, SESSION_7)
            .answersError(404, "QUEUE_EMPTY")
            .answers(200, "{\"messages\":[{\"id\":1,\"receipt\":\"1-1\",\"message\":\"a\"}]}");
    MqSession session = session(PATIENT, node.url());

    var leased = session.lease("t", 1, 5_000, 3_600_000);

    assertEquals(new Done<>(List.of(new MqSession.LeasedMessage("1-1", "a"))), leased);
    assertTrue(node.asked.getLast().endsWith(" 7/2"), node.asked.toString());
  }

  @Test
  void the_session_continues_after_an_unknown_outcome() {
    FakeNode node = node().answers(201, SESSION_7).answers(201, SUCCESS).keepsSilent();
    MqSession session = session(within(60_000, 60_000), node.url());
    assertEquals(new Done<>(true), session.put("t", "a"));
    session.setDeadlineMillis(2_000);
    assertInstanceOf(Unknown.class, session.put("t", "b"));
    node.answers(201, SUCCESS);
    session.setDeadlineMillis(60_000);

    assertEquals(new Done<>(true), session.put("t", "c"));

    assertEquals("PUT /message 7/3", node.asked.getLast());
    assertEquals("2", node.confirmed.getLast());
  }

  @Test
  void redirects_are_followed_and_the_leader_is_remembered() {
    FakeNode leader = node().answers(201, SESSION_7).answers(201, SUCCESS);
    FakeNode follower = node().redirectsTo(leader, "/v1/sessions");
    MqSession session = session(PATIENT, follower.url(), leader.url());

    assertEquals(new Done<>(true), session.put("t", "a"));

    assertEquals(List.of("POST /v1/sessions"), follower.asked);
    assertEquals(List.of("POST /v1/sessions", "PUT /message 7/1"), leader.asked);
  }

  @Test
  void retries_use_the_same_sequence_number() {
    FakeNode node =
        node()
            .answers(201, SESSION_7)
            .answersError(503, "NO_LEADER")
            .answersError(503, "BUSY")
            .answers(201, SUCCESS);
    MqSession session = session(PATIENT, node.url());

    assertEquals(new Done<>(true), session.put("t", "a"));

    assertEquals(
        List.of("POST /v1/sessions", "PUT /message 7/1", "PUT /message 7/1", "PUT /message 7/1"),
        node.asked);
  }

  @Test
  void a_timed_out_request_is_retried_on_another_node() {
    FakeNode paused = node().answers(201, SESSION_7).keepsSilent();
    FakeNode other = node().answers(201, SUCCESS);
    MqSession session = session(within(3_000, 60_000), paused.url(), other.url());

    assertEquals(new Done<>(true), session.put("t", "a"));

    assertEquals(List.of("POST /v1/sessions", "PUT /message 7/1"), paused.asked);
    assertEquals(List.of("PUT /message 7/1"), other.asked);
  }

  @Test
  void redirects_to_a_node_that_timed_out_are_ignored() {
    FakeNode paused = node().answers(201, SESSION_7).keepsSilent();
    FakeNode follower =
        node()
            .redirectsTo(paused, "/message")
            .redirectsTo(paused, "/message")
            .answers(201, SUCCESS);
    MqSession session = session(within(3_000, 60_000), paused.url(), follower.url());

    assertEquals(new Done<>(true), session.put("t", "a"));

    assertEquals(
        List.of("PUT /message 7/1", "PUT /message 7/1", "PUT /message 7/1"), follower.asked);
  }

  @Test
  void without_a_response_the_outcome_is_unknown() {
    FakeNode node = node().answers(201, SESSION_7);
    for (int i = 0; i < 20; i++) {
      node.keepsSilent();
    }
    MqSession session = session(within(1_000, 3_000), node.url());

    assertInstanceOf(Unknown.class, session.put("t", "a"));
  }

  @Test
  void refusals_after_an_unknown_outcome_do_not_settle_it() {
    FakeNode node = node().answers(201, SESSION_7).answersError(504, "OUTCOME_UNKNOWN");
    for (int i = 0; i < 2_000; i++) {
      node.answersError(503, "NO_LEADER");
    }
    MqSession session = session(within(3_000, 3_000), node.url());

    assertInstanceOf(Unknown.class, session.put("t", "a"));
  }

  @Test
  void without_a_reachable_node_the_request_is_refused() throws IOException {
    MqSession session = session(within(3_000, 3_000), deadUrl());

    Refused<?> refused = assertInstanceOf(Refused.class, session.put("t", "a"));

    assertEquals(ErrorCode.NO_LEADER, refused.code());
    assertTrue(refused.detail().contains("connection refused"), refused.detail());
  }

  @Test
  void the_last_refusal_is_reported_on_timeout() {
    FakeNode node = node().answers(201, SESSION_7);
    for (int i = 0; i < 2_000; i++) {
      node.answersError(507, "QUEUES_FULL");
    }
    MqSession session = session(within(3_000, 3_000), node.url());

    Refused<?> refused = assertInstanceOf(Refused.class, session.put("t", "a"));

    assertEquals(ErrorCode.QUEUES_FULL, refused.code());
    assertTrue(node.asked.size() > 3, "it was asked again: " + node.asked);
  }

  @Test
  void a_dead_node_is_skipped() throws IOException {
    FakeNode leader = node().answers(201, SESSION_7).answers(201, SUCCESS);
    MqSession session = session(PATIENT, deadUrl(), leader.url());

    assertEquals(new Done<>(true), session.put("t", "a"));
  }

  @Test
  void new_urls_replace_the_old_ones() {
    FakeNode gone = node().answers(201, SESSION_7).answers(201, SUCCESS);
    FakeNode fresh = node().answers(201, SUCCESS);
    MqClient client = new MqClient(List.of(gone.url()), PATIENT);
    open.add(client);
    MqSession session = client.session();
    assertEquals(new Done<>(true), session.put("t", "a"));

    client.setUrls(List.of(fresh.url()));

    assertEquals(new Done<>(true), session.put("t", "b"));
    assertEquals(List.of("PUT /message 7/2"), fresh.asked);
  }

  @Test
  void an_expired_session_is_replaced() {
    FakeNode node =
        node()
            .answers(201, SESSION_7)
            .answersError(410, "SESSION_UNKNOWN")
            .answers(201, SESSION_8)
            .answers(201, SUCCESS);
    MqSession session = session(PATIENT, node.url());

    assertEquals(new Done<>(true), session.put("t", "a"));

    assertEquals("PUT /message 8/1", node.asked.getLast());
  }

  @Test
  void an_expired_session_after_an_unknown_outcome_stays_unknown() {
    FakeNode node =
        node()
            .answers(201, SESSION_7)
            .answersError(504, "OUTCOME_UNKNOWN")
            .answersError(410, "SESSION_UNKNOWN");
    MqSession session = session(PATIENT, node.url());

    assertInstanceOf(Unknown.class, session.put("t", "a"));
    assertEquals(3, node.asked.size());
  }

  @Test
  void after_a_restore_only_the_puts_that_a_new_session_stored_are_done() {
    long before = (1L << 53) - 2;
    long after = before + 1;
    FakeNode leader =
        node()
            .answers(201, "{\"session\":" + before + "}")
            .answersError(504, "OUTCOME_UNKNOWN")
            .answersError(410, "SESSION_UNKNOWN")
            .answersError(410, "SESSION_UNKNOWN")
            .answers(201, "{\"session\":" + after + "}")
            .answers(201, SUCCESS);
    MqSession session = session(PATIENT, leader.url());

    assertInstanceOf(Unknown.class, session.putAsync("t", "a").join());
    assertEquals(new Done<>(true), session.putAsync("t", "b").join());

    assertEquals(
        List.of(
            "PUT /message " + before + "/2", "POST /v1/sessions", "PUT /message " + after + "/1"),
        leader.asked.subList(3, 6));
  }

  @Test
  void sessions_that_keep_expiring_end_in_a_timeout() {
    FakeNode node = node();
    for (int i = 0; i < 20_000; i++) {
      node.answers(201, SESSION_7).answersError(410, "SESSION_UNKNOWN");
    }
    MqSession session = session(within(100, 200), node.url());

    Outcome<?> outcome = session.put("t", "a");

    // The time may end between two attempts, or during one.
    assertTrue(outcome instanceof Refused || outcome instanceof Unknown, outcome.toString());
  }

  @Test
  void a_response_of_the_queue_also_settles_earlier_attempts() {
    FakeNode node =
        node()
            .answers(201, SESSION_7)
            .answersError(504, "OUTCOME_UNKNOWN")
            .answersError(404, "QUEUE_EMPTY");
    MqSession session = session(PATIENT, node.url());

    Refused<?> refused = assertInstanceOf(Refused.class, session.get("t"));

    assertEquals(ErrorCode.QUEUE_EMPTY, refused.code());
  }

  @Test
  void without_sessions_a_put_is_not_retried() {
    FakeNode plain = node().isOtherProgram().keepsSilent();
    // The only attempt lasts until the deadline. A retry would begin after three seconds.
    MqSession session = session(within(3_000, 8_000), plain.url());

    assertInstanceOf(Unknown.class, session.put("t", "a"));

    assertEquals(List.of("POST /v1/sessions", "GET /status", "PUT /message"), plain.asked);
  }

  @Test
  void without_error_codes_the_http_status_decides() {
    FakeNode plain =
        node()
            .isOtherProgram()
            .answers(409, "{\"success\":false}")
            .answers(404, "{\"success\":false}")
            .answers(404, "{\"success\":false}");
    MqSession session = session(PATIENT, plain.url());

    assertEquals(ErrorCode.TOPIC_EXISTS, refusal(session.createTopic("t")));
    assertEquals(ErrorCode.TOPIC_UNKNOWN, refusal(session.put("t", "a")));
    assertEquals(ErrorCode.QUEUE_EMPTY, refusal(session.get("t")));
  }

  @Test
  void the_body_decides_if_a_program_answers_with_any_status() {
    FakeNode plain =
        node()
            .isOtherProgram()
            .answers(200, "{\"success\": false}")
            .answers(500, "{\"success\": true}")
            .answers(400, "{\"success\": false}");
    MqSession session = session(PATIENT, plain.url());

    assertEquals(ErrorCode.BAD_REQUEST, refusal(session.put("t", "a")));
    assertEquals(new Done<>(true), session.put("t", "b"));
    assertEquals(ErrorCode.QUEUE_EMPTY, refusal(session.get("t")));
  }

  @Test
  void redirects_can_be_disabled() {
    FakeNode leader = node();
    FakeNode follower = node().redirectsTo(leader, "/v1/sessions");
    MqSession session = session(PATIENT.withoutRedirects(), follower.url());

    assertEquals(ErrorCode.NOT_LEADER, refusal(session.put("t", "a")));
    assertEquals(List.of(), leader.asked);
  }

  @Test
  void topics_are_percent_encoded() {
    FakeNode node =
        node().answers(201, SESSION_7).answers(200, "{\"success\":true,\"message\":\"hello\"}");
    MqSession session = session(PATIENT, node.url());

    assertEquals(new Done<>("hello"), session.get("a/b c"));

    assertEquals("GET /message/a%2Fb%20c 7/1", node.asked.getLast());
  }

  @Test
  void a_batch_of_text_and_bytes_is_returned_in_order() {
    FakeNode node =
        node()
            .answers(201, SESSION_7)
            .answers(
                200,
                "{\"messages\":[{\"id\":1,\"message\":\"a\"},{\"id\":2,\"messageBase64\":\"Yg==\"}]}");
    MqSession session = session(PATIENT, node.url());

    assertEquals(new Done<>(List.of("a", "b")), session.getAll("t", 2));
  }

  private static ErrorCode refusal(Outcome<?> outcome) {
    return assertInstanceOf(Refused.class, outcome).code();
  }

  @Test
  void the_leader_is_found_by_status_if_nodes_do_not_redirect() {
    FakeNode old = node().answers(200, "{\"role\":\"Leader\",\"term\":1}");
    FakeNode follower = node().answers(200, "{\"role\":\"Follower\",\"term\":2}");
    FakeNode leader =
        node()
            .answers(200, "{\"role\":\"Leader\",\"term\":2}")
            .answers(501, "what?")
            .answers(201, SUCCESS);
    MqSession session = session(PATIENT.askingForLeader(), old.url(), follower.url(), leader.url());

    assertEquals(new Done<>(true), session.put("t", "a"));

    assertEquals(List.of("GET /status", "POST /v1/sessions", "PUT /message"), leader.asked);
    assertEquals(List.of("GET /status"), old.asked);
    assertEquals(List.of("GET /status"), follower.asked);
  }

  @Test
  void without_a_leader_in_status_nothing_is_sent() {
    FakeNode follower = node();
    MqSession session = session(within(50, 200).askingForLeader(), follower.url());

    assertEquals(ErrorCode.NO_LEADER, refusal(session.put("t", "a")));
    assertTrue(follower.asked.stream().allMatch("GET /status"::equals), follower.asked.toString());
  }

  @Test
  void no_answer_of_a_proxy_is_reported_as_empty_or_refused() {
    for (int status : new int[] {408, 429, 500, 502, 503, 504, 520}) {
      FakeNode proxy = node().answers(status, "<html>no upstream</html>").answers(status, "");
      MqSession session = new MqClient(List.of(proxy.url()), PATIENT).withoutSession();

      assertInstanceOf(Unknown.class, session.get("t"), "get, " + status);
      assertInstanceOf(Unknown.class, session.put("t", "a"), "put, " + status);
      assertEquals(2, proxy.asked.size(), "nothing was sent twice");
    }
  }

  @Test
  void in_a_session_a_get_is_retried_after_a_bad_gateway() {
    FakeNode proxy =
        node()
            .answers(201, SESSION_7)
            .answers(502, "{\"success\":false}")
            .answers(200, "{\"success\":true,\"message\":\"a\"}");

    assertEquals(new Done<>("a"), session(PATIENT, proxy.url()).get("t"));
    assertEquals(proxy.asked.get(1), proxy.asked.get(2));
  }

  @Test
  void pages_of_a_proxy_neither_settle_an_unknown_outcome_nor_acknowledge_a_put() {
    FakeNode proxy =
        node()
            .answers(201, SESSION_7)
            .answers(502, "")
            .answers(404, "no route")
            .answers(403, "blocked")
            .answers(200, "<html>Log in</html>");
    MqSession session = session(PATIENT, proxy.url());

    assertInstanceOf(Unknown.class, session.get("t"));
    assertInstanceOf(Unknown.class, session.put("t", "a"));
  }

  @Test
  void texts_that_would_arrive_changed_are_not_sent() {
    FakeNode node = node();
    MqSession session = session(PATIENT, node.url());
    String halfOfAPair = String.valueOf(Character.MIN_SURROGATE);

    for (String topic : List.of("", ".", "..", halfOfAPair)) {
      assertEquals(ErrorCode.BAD_REQUEST, refusal(session.createTopic(topic)));
      assertEquals(ErrorCode.BAD_REQUEST, refusal(session.purge(topic)));
      assertEquals(ErrorCode.BAD_REQUEST, refusal(session.topic(topic)));
    }
    assertEquals(ErrorCode.BAD_REQUEST, refusal(session.put("t", halfOfAPair)));
    assertEquals(List.of(), node.asked);
  }

  @Test
  void the_host_that_a_gateway_names_is_not_called() {
    FakeNode login = node();
    FakeNode leader = node().answers(201, SESSION_7).answers(201, SUCCESS);
    MqSession session = session(PATIENT, node().redirectsAsGatewayTo(login).url(), leader.url());

    assertEquals(new Done<>(true), session.put("t", "a"));
    assertEquals(List.of(), login.asked);
  }

  @Test
  void a_proxy_that_asks_for_a_login_is_named() {
    FakeNode proxy = node().answers(201, SESSION_7).answers(407, "");

    Outcome<Boolean> put = session(PATIENT, proxy.url()).put("t", "a");

    assertEquals(ErrorCode.UNAUTHORIZED, refusal(put));
    assertTrue(put.toString().contains("asks for a login (status 407)"), put.toString());
  }

  @Test
  void a_url_may_end_with_a_slash() {
    FakeNode node = node().answers(201, SESSION_7).answers(201, SUCCESS);

    assertEquals(new Done<>(true), session(PATIENT, node.url() + "/").put("t", "a"));
    assertEquals(List.of("POST /v1/sessions", "PUT /message 7/1"), node.asked);
  }
}
