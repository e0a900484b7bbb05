package io.mq.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a client does decides the outcome of an operation, and so the verdict. */
@Timeout(120)
class ClientPoolTest {

  private static final String CONNECT =
      """
      {"type":"connect","id":1,"connection":1,
       "node":{"name":"n1","host":"localhost","port":1,"url":"","published":{}}}
      """;
  private static final String PERFORM =
      """
      {"type":"perform","id":2,"connection":1,"request":{"type":"cas","key":"k","from":1,"to":2}}
      """;

  private final BlockingQueue<Map<String, Object>> answers = new LinkedBlockingQueue<>();

  private ClientPool performing(Client client) throws InterruptedException {
    ClientPool pool =
        new ClientPool(node -> client, answer -> answers.add(Json.parse(Json.write(answer))));
    pool.accept(Json.parse(CONNECT));
    assertEquals(1L, answers.take().get("in_reply_to"));
    pool.accept(Json.parse(PERFORM));
    return pool;
  }

  private void assertOutcome(String field, Object expected, Client client) throws Exception {
    ClientPool pool = performing(client);
    assertEquals(Map.of("in_reply_to", 2L, field, expected), answers.take());
    pool.close();
  }

  @Test
  void an_exception_is_an_unknown_outcome_unless_it_is_a_refusal() throws Exception {
    assertOutcome("value", List.of("n1", 2L), r -> List.of(r.node().name(), r.get("to")));
    assertOutcome("refused", "another value", request -> raise(new Refused("another value")));
    assertOutcome("unknown", "java.io.IOException: reset", r -> raise(new IOException("reset")));
  }

  private static Object raise(Exception e) throws Exception {
    throw e;
  }

  @Test
  void a_result_that_could_be_misread_fails_the_run_and_is_never_an_acknowledgement()
      throws Exception {
    Map<String, Client> mistakes =
        Map.of(
            "throw Refused", request -> false,
            "got a java.util.concurrent.CompletableFuture", request -> new CompletableFuture<>(),
            "has no field \"value\"", request -> request.get("value"));
    for (Map.Entry<String, Client> mistake : mistakes.entrySet()) {
      ClientPool pool = performing(mistake.getValue());

      assertTrue(answers.take().containsKey("unknown"));
      String message = assertThrows(MqException.class, pool::close).getMessage();
      assertTrue(message.contains(mistake.getKey()), message);
    }
  }

  @Test
  void after_a_timeout_the_call_is_interrupted_and_the_client_is_closed() throws Exception {
    CountDownLatch called = new CountDownLatch(1);
    CountDownLatch closed = new CountDownLatch(1);
    class Hanging implements Client, AutoCloseable {
      @Override
      public Object perform(Request request) throws InterruptedException {
        called.countDown();
        new CountDownLatch(1).await();
        return null;
      }

      @Override
      public void close() {
        closed.countDown();
      }
    }
    try (ClientPool pool = performing(new Hanging())) {
      called.await();

      pool.accept(Json.parse("{\"type\":\"disconnect\",\"connection\":1}"));

      assertEquals("java.lang.InterruptedException", answers.take().get("unknown"));
      closed.await();
    }
  }
}
