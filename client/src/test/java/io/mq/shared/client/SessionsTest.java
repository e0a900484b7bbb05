package io.mq.shared.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which session of the cluster a call gets, and when it may do without. */
class SessionsTest {

  private static final String MQ =
      "{\"role\":\"Leader\",\"term\":1,\"membership\":\"voter\",\"applied\":3}";
  private static final Outcome<Boolean> DONE = new Outcome.Done<>(true);

  private final FakeNode node = new FakeNode();
  private final MqClient client =
      new MqClient(List.of(node.url()), new ClientSettings(60_000, 60_000, 60_000, true, 1, false));

  @AfterEach
  void close() {
    client.close();
    node.close();
  }

  private FakeNode opens(int id) {
    return node.answers(201, "{\"session\":" + id + ",\"format\":11}");
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 405, 501})
  void a_gateway_without_a_route_at_the_start_costs_no_session(int status) {
    node.answers(status, "no route")
        .answers(status, "no route")
        .answers(status, "{\"success\":false}")
        .answers(200, MQ);
    opens(7).answers(200, "{}");

    assertEquals(DONE, client.session().putAsync("t", "a").join());
    assertTrue(node.asked.getLast().endsWith(" 7/1"), node.asked.toString());
  }

  @Test
  void nor_does_it_turn_the_first_lease_into_a_get() {
    node.answers(404, "no route").answers(200, MQ).answersError(404, "NOT_FOUND");

    assertInstanceOf(Outcome.Refused.class, client.withoutSession().lease("t", 1, 5_000));
    assertFalse(node.asked.contains("GET /message/t"), node.asked.toString());
  }

  @Test
  void sessions_that_are_never_closed_share_one_in_the_cluster() {
    opens(7).answers(200, "{}").answers(200, "{}").answers(200, "{}");

    for (int request = 0; request < 3; request++) {
      assertEquals(DONE, client.session().put("t", "a"));
    }

    assertEquals("PUT /message 7/3", node.asked.getLast());
  }

  @Test
  void one_with_an_unknown_outcome_keeps_its_own_until_it_is_closed() {
    opens(7).answers(502, "").answers(403, "blocked");
    opens(8).answers(200, "{}").answers(200, "{}");
    MqSession unsure = client.session();

    assertInstanceOf(Outcome.Unknown.class, unsure.put("t", "a"));
    assertEquals(DONE, client.session().put("t", "b"));
    assertEquals("PUT /message 8/1", node.asked.getLast());

    unsure.close();
    assertInstanceOf(Outcome.Refused.class, unsure.put("t", "c"));
    assertInstanceOf(Outcome.Refused.class, unsure.putAsync("t", "c").join());
    assertEquals(DONE, client.session().put("t", "d"));
    assertEquals("PUT /message 7/2", node.asked.getLast());
  }
}
