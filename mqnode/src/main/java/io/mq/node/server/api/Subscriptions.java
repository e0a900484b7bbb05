package io.mq.node.server.api;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.Result.Delivered;
import io.mq.node.replica.Answer;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.node.server.http.HttpResponse;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.wire.ErrorCode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * {@code GET /v1/topics/{topic}/subscribe}: streams leased messages as server-sent events. Pauses
 * while a client has too many of them that it has not acknowledged. Only the leader streams, and
 * only the leader gets acknowledgements. Thread-safe.
 */
final class Subscriptions {

  private static final int MAX_SUBSCRIBERS = 1_000;

  /** Comments sent at this interval detect closed connections, and show that the node is alive. */
  private static final long KEEP_ALIVE_MILLIS = 5_000;

  private static final byte[] COMMENT = ":\n\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] DATA = "data: ".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END = "\n\n".getBytes(StandardCharsets.US_ASCII);

  private static final Answer EMPTY =
      new Answer.Done(new Result.Refused(Result.Refusal.QUEUE_EMPTY));

  private final ReplicaPort replica;
  private final ReplicaClient client;
  private final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();

  Subscriptions(ReplicaPort replica, ReplicaClient client) {
    this.replica = replica;
    this.client = client;
  }

  /** Streams messages until the client disconnects or loses its right, or none can be leased. */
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

  /** Notes that leases have ended, which makes room for more messages. */
  void settled(String topic, Collection<Receipt> receipts) {
    for (Subscriber subscriber : subscribers) {
      if (subscriber.lease.topic().equals(topic)) {
        subscriber.settled(receipts);
      }
    }
  }

  private final class Subscriber {

    private final HttpRequest request;

    /** Leases as many messages as may be unacknowledged. */
    private final Command.Lease lease;

    /**
     * When the leases of unacknowledged messages expire, the earliest first. A receipt may come
     * back without its tag, so the keys have none.
     */
    private final Map<Receipt, Long> unacknowledged = new LinkedHashMap<>();

    private volatile CompletableFuture<Answer> next = new CompletableFuture<>();
    private volatile boolean disconnected;

    Subscriber(HttpRequest request, Command.Lease lease) {
      this.request = request;
      this.lease = lease;
    }

    void run(OutputStream out) throws IOException {
      try {
        send(out, List.of());
        boolean isOpen = true;
        while (isOpen && !disconnected) {
          int room = awaitRoom();
          if (room == 0) {
            send(out, List.of());
          } else {
            isOpen = sendNext(out, room);
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt(); // The node is stopping.
      }
    }

    private synchronized void disconnect() {
      disconnected = true;
      notifyAll();
      next.complete(EMPTY); // Takes no more messages.
    }

    synchronized void settled(Collection<Receipt> receipts) {
      receipts.forEach(receipt -> unacknowledged.remove(receipt.withTag(Receipt.NO_TAG)));
      notifyAll();
    }

    /** Returns how many messages may be sent; 0 if there is no room in time. */
    private synchronized int awaitRoom() throws InterruptedException {
      long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KEEP_ALIVE_MILLIS);
      while (true) {
        long now = System.nanoTime();
        long wakeUp = end;
        Iterator<Long> expiries = unacknowledged.values().iterator();
        while (expiries.hasNext()) {
          long expiry = expiries.next();
          if (expiry - now > 0) {
            wakeUp = expiry - end < 0 ? expiry : end;
            break;
          }
          expiries.remove();
        }
        int room = lease.max() - unacknowledged.size();
        if (room > 0 || end - now <= 0 || disconnected) {
          return room;
        }
        wait(TimeUnit.NANOSECONDS.toMillis(wakeUp - now) + 1);
      }
    }

    /** Waits for messages and sends them. Returns false if the stream must end. */
    private boolean sendNext(OutputStream out, int room) throws IOException {
      if (disconnected) {
        return false;
      }
      Command command = new Command.Lease(lease.topic(), room, lease.leaseMillis());
      next = replica.execute(command, ReplicaClient.memory(request), KEEP_ALIVE_MILLIS);
      if (disconnected) {
        next.complete(EMPTY);
      }
      Answer answer = next.join();
      if (answer instanceof Answer.Done(Result.Messages(List<Delivered> messages))) {
        expect(messages);
        send(out, messages);
      } else if (answer.equals(EMPTY)) {
        send(out, List.of());
      } else {
        return false;
      }
      request.memory().releaseAll();
      return true;
    }

    private synchronized void expect(List<Delivered> messages) {
      long expiry = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(lease.leaseMillis());
      messages.forEach(
          message -> unacknowledged.put(message.receipt().withTag(Receipt.NO_TAG), expiry));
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
