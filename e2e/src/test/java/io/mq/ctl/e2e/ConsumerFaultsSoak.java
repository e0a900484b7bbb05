package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.ConsumerSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.MqConsumer;
import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two consumer loops work while the leader is killed, paused and cut off. */
class ConsumerFaultsSoak {

  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  private static final ClientSettings PATIENT = ClientSettings.DEFAULT.withDeadlineMillis(120_000);

  private final Map<String, Integer> deliveries = new ConcurrentHashMap<>();
  private final AtomicInteger put = new AtomicInteger();
  private volatile boolean isOver;

  /** No lease ends within the test, so no message may come twice. */
  @Test
  void every_message_is_handled_once() throws IOException {
    Tool mqctl = CLUSTER.take();
    mqctl.run("topic create jobs").done();
    ConsumerSettings settings = ConsumerSettings.DEFAULT.withLeaseMillis(3_600_000);
    try (MqClient one = new MqClient(mqctl.clientUrls("default"), PATIENT);
        MqClient other = new MqClient(mqctl.clientUrls("default"), PATIENT)) {
      MqConsumer.Handler count = message -> deliveries.merge(message.text(), 1, Integer::sum);
      one.consume("jobs", settings, count);
      other.consume("jobs", settings.withThreads(4), count);
      CompletableFuture<Void> producer =
          CompletableFuture.runAsync(() -> produce(one.session()), Thread::startVirtualThread);
      try {
        for (String step :
            List.of("kill-leader", "start all", "pause leader", "resume all", "isolate leader")) {
          int before = deliveries.size();
          waitFor("progress before " + step).until(() -> deliveries.size() > before + 500);
          mqctl.run(step).done();
        }
        waitFor("the old leader to say why it steps down")
            .until(() ->
                Stream.of("n1", "n2", "n3")
                    .anyMatch(node ->
                        mqctl
                            .run("logs " + node)
                            .done()
                            .contains("stepped down: no majority has answered")));
        mqctl.run("heal").done();
      } finally {
        isOver = true;
      }
      producer.join();
      waitFor("an empty topic")
          .until(() ->
              one.session()
                  .topic("jobs")
                  .map(MqSession.TopicInfo::bytes)
                  .equals(new Outcome.Done<>(0L)));
    }
    assertEquals(put.get(), deliveries.size());
    assertEquals(Set.of(1), Set.copyOf(deliveries.values()));
  }

  private void produce(MqSession session) {
    while (!isOver) {
      List<String> some = Stream.generate(() -> "m" + put.incrementAndGet()).limit(50).toList();
      assertEquals(new Outcome.Done<>(true), session.putAll("jobs", some));
    }
  }
}
