package io.mq.ctl.cluster.bench;

import io.mq.shared.client.MqSession;
import io.mq.shared.client.Outcome;
import java.util.Collections;
import java.util.List;

/** Sends the requests of a benchmark to a cluster. */
public final class BenchClient implements BenchRun.Client {

  private final BenchPlan plan;
  private final MqSession session;
  private final List<String> messages;

  /** Creates a client. */
  public BenchClient(BenchPlan plan, MqSession session) {
    this.plan = plan;
    this.session = session;
    this.messages = Collections.nCopies(plan.batch(), "x".repeat(plan.sizeBytes()));
  }

  @Override
  public Outcome<Integer> send() throws InterruptedException {
    boolean single = plan.batch() == 1;
    String topic = plan.topic();
    Outcome<Integer> outcome =
        switch (plan.operation()) {
          case PUT ->
              (single ? session.put(topic, messages.getFirst()) : session.putAll(topic, messages))
                  .map(_ -> plan.batch());
          case GET ->
              single
                  ? session.get(topic).map(_ -> 1)
                  : session.getAll(topic, plan.batch()).map(List::size);
        };
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    return outcome;
  }
}
