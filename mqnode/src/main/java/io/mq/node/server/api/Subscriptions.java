package io.mq.node.server.api;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.Answer;
import io.mq.node.server.api.SubscriberLeases.Step;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * {@code GET /v1/topics/{topic}/subscribe}: streams leased messages as server-sent events. {@link
 * SubscriberLeases} decides how many, and when a stream ends. Only the leader streams, and only the
 * leader gets acknowledgements. Thread-safe.
 */
final class Subscriptions {

  private static final int MAX_SUBSCRIBERS = 1_000;

  /** Comments sent at this interval detect closed connections, and show that the node is alive. */
  private static final long KEEP_ALIVE_MILLIS = 5_000;

  /** How often a stream checks that the messages of its subscriber still exist. */
  private static final long CHECK_MILLIS = 1_000;

  private static final byte[] COMMENT = ":\n\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] FAREWELL =
      ": a lease has expired, and no receipt has come back since; subscribe again\n\n"
          .getBytes(StandardCharsets.US_ASCII);
  private static final byte[] DATA = "data: ".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END = "\n\n".getBytes(StandardCharsets.US_ASCII);

  private final ReplicaPort replica;
  private final ReplicaClient client;
  private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();

  Subscriptions(ReplicaPort replica, ReplicaClient client) {
    this.replica = replica;
    this.client = client;
  }

  /**
   * Streams messages until the client disconnects, hangs or loses its right, or none can be leased.
   */
  HttpResponse subscribe(HttpRequest request) throws ApiException {
    String topic = Requests.topic(request);
    // Answers with an error or a redirect if there is one, before the stream begins.
    Result.TopicInfo info = client.query(new Query.ShowTopic(topic), Result.TopicInfo.class);
    long asked = V1Routes.leaseMillis(request);
    long leaseMillis = asked == Command.Lease.OF_TOPIC ? info.settings().leaseMillis() : asked;
    Subscriber subscriber =
        new Subscriber(request, new Command.Lease(topic, Requests.max(request), leaseMillis));
    if (subscribers.size() >= MAX_SUBSCRIBERS) {
      throw new ApiException(
          ErrorCode.BUSY, "too many subscriptions; the limit is " + MAX_SUBSCRIBERS);
    }
    if (!request.tryWait()) {
      throw request.noRoomToWait();
    }
    subscribers.add(subscriber);
    request.whenEnded(() -> subscribers.remove(subscriber));
    var _ =
        request
            .startWaiting()
            .runAfterEither(request.transport().stopping(), subscriber::disconnect);
    return HttpResponse.events(subscriber::run);
  }

  /** Notes the result of a command that acknowledges, returns or extends leases. */
  void settled(Command.TopicCommand command, Result.ReceiptsChecked checked) {
    for (Subscriber subscriber : subscribers) {
      if (subscriber.lease.topic().equals(command.topic())) {
        subscriber.settled(command, checked);
      }
    }
  }

  private final class Subscriber {

    private final HttpRequest request;

    /** Leases as many messages as may be unacknowledged. */
    private final Command.Lease lease;

    /** Guarded by this subscriber. */
    private final SubscriberLeases leases;

    private volatile CompletableFuture<Answer> next = new CompletableFuture<>();
    private volatile boolean disconnected;
    private long nextCheckMillis = nowMillis() + CHECK_MILLIS;

    Subscriber(HttpRequest request, Command.Lease lease) {
      this.request = request;
      this.lease = lease;
      this.leases = new SubscriberLeases(lease.max(), lease.leaseMillis());
    }

    void run(OutputStream out) throws IOException {
      try {
        send(out, List.of());
        boolean isOpen = true;
        while (isOpen && !disconnected) {
          isOpen =
              switch (awaitStep()) {
                case Step.Lease step -> sendNext(out, step);
                case Step.Wait _ -> {
                  send(out, List.of());
                  // If not, the receipts that would make room go to another node.
                  yield replica.status().raft().role() == RoleName.LEADER;
                }
                case Step.End _ -> {
                  out.write(FAREWELL);
                  yield false;
                }
              };
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt(); // The node is stopping.
      }
    }

    private synchronized void disconnect() {
      disconnected = true;
      notifyAll();
      next.complete(LongPolling.EMPTY); // Takes no more messages.
    }

    synchronized void settled(Command.TopicCommand command, Result.ReceiptsChecked checked) {
      leases.settled(command, checked, nowMillis());
      notifyAll();
    }

    /** Returns a wait only if it has lasted so long that a comment is due. */
    private Step awaitStep() throws InterruptedException {
      long end = nowMillis() + KEEP_ALIVE_MILLIS;
      while (true) {
        if (nowMillis() >= nextCheckMillis) {
          freePlacesOfRemoved();
          nextCheckMillis = nowMillis() + CHECK_MILLIS;
        }
        synchronized (this) {
          long now = nowMillis();
          Step step = leases.next(now, KEEP_ALIVE_MILLIS);
          if (!(step instanceof Step.Wait(long millis)) || now >= end || disconnected) {
            return step;
          }
          wait(Math.min(CHECK_MILLIS, Math.min(millis, end - now)));
        }
      }
    }

    /**
     * A purge or the deletion of the topic, through any API, ends leases without a receipt. Both
     * remove all earlier messages, so the search ends at the first one that is still there.
     */
    private void freePlacesOfRemoved() {
      for (OptionalLong id = oldestId(); id.isPresent(); id = oldestId()) {
        if (!isRemoved(id.getAsLong())) {
          return;
        }
        synchronized (this) {
          leases.removed(id.getAsLong());
        }
      }
    }

    private synchronized OptionalLong oldestId() {
      return leases.oldestId();
    }

    private boolean isRemoved(long messageId) {
      Query find = new Query.FindDelivered(lease.topic(), messageId);
      try {
        return client.queryLocally(find, Result.Counted.class).messages() == 0;
      } catch (ApiException e) {
        // After any other failure, the next check asks again.
        return e.code() == ErrorCode.TOPIC_UNKNOWN;
      }
    }

    private static long nowMillis() {
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Waits for messages and sends them. Returns false if the stream must end. */
    private boolean sendNext(OutputStream out, Step.Lease step) throws IOException {
      if (disconnected) {
        return false;
      }
      Command command = new Command.Lease(lease.topic(), step.room(), lease.leaseMillis());
      next =
          replica.execute(
              command, ReplicaClient.memory(request), step.millis(), new CompletableFuture<>());
      if (disconnected) {
        next.complete(LongPolling.EMPTY);
      }
      Answer answer = next.join();
      if (answer instanceof Answer.Done(Result.Messages(List<Delivered> messages), _)) {
        expect(messages);
        send(out, messages);
      } else if (answer.equals(LongPolling.EMPTY)) {
        send(out, List.of());
      } else {
        return false;
      }
      request.memory().releaseAll();
      return true;
    }

    private synchronized void expect(List<Delivered> messages) {
      leases.delivered(messages, nowMillis());
    }

    /** Sends messages, or a comment if there are none. */
    private static void send(OutputStream out, List<Delivered> messages) throws IOException {
      if (messages.isEmpty()) {
        out.write(COMMENT);
      }
      for (Delivered message : messages) {
        out.write(DATA);
        Responses.writeLeased(out, message);
        out.write(END);
      }
      out.flush();
    }
  }
}
