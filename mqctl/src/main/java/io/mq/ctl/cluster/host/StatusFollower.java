package io.mq.ctl.cluster.host;

import io.mq.ctl.os.sidecar.RaftAnswers;
import io.mq.ctl.os.sidecar.StatusFeed;
import io.mq.ctl.os.sidecar.StatusFeed.Answer;
import io.mq.ctl.os.sidecar.StatusFeed.News;
import io.mq.ctl.os.sidecar.StatusFeed.Wish;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * mqctl's end of a {@link StatusFeed}: it keeps what has come until that is wanted. Thread-safe.
 */
public final class StatusFollower implements AutoCloseable {

  /** An older answer is no longer recent. */
  private static final long RECENT_NANOS = TimeUnit.MILLISECONDS.toNanos(120);

  private static final long ANSWERS_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(60);
  private static final long OFTEN_AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int TIMEOUT_MILLIS = 60_000;

  private final Socket socket = new Socket(Proxy.NO_PROXY);
  private final Map<Wish, Long> wishedNanos = new EnumMap<>(Wish.class);

  /** When each node was last started, stopped, paused or resumed, since the epoch. */
  private final Map<NodeId, Long> changedNanos = new HashMap<>();

  private Map<String, Answer> answers = Map.of();
  private Optional<RaftAnswers.Batch> states = Optional.empty();
  private boolean hasEnded;

  /** Connects to the feed at a port of the loopback address. */
  public StatusFollower(int port, String token) throws IOException {
    try {
      socket.setTcpNoDelay(true);
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
      socket.getOutputStream().write(token.getBytes(StandardCharsets.UTF_8));
      Thread.ofPlatform().daemon().name("status").start(this::read);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private void read() {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        add(Json.parse(line).as(News.class));
      }
    } catch (IOException e) {
      // The sidecar has ended, which the run reports, or this is closed.
    } finally {
      end();
    }
  }

  private synchronized void add(News news) {
    if (news.raft().isPresent()) {
      states = news.raft();
      notifyAll();
    } else {
      answers = news.answers();
    }
  }

  private synchronized void end() {
    hasEnded = true;
    notifyAll();
  }

  /**
   * Returns all states of Raft that the nodes have reported since the last call, if they were asked
   * for after some time. For one thread. An interrupt stays pending, since a run that it ends is
   * still judged.
   *
   * @param often whether the nodes should be asked often for a while
   * @return empty if the sidecar has ended or hangs
   */
  public synchronized Optional<RaftAnswers.Batch> takeStates(Instant since, boolean often) {
    if (often) {
      renew(Wish.OFTEN, OFTEN_AGAIN_NANOS);
    }
    states = Optional.empty();
    send(
        ByteBuffer.allocate(1 + Long.BYTES)
            .put(Wish.STATES.code)
            .putLong(RaftAnswers.epochNanos(since))
            .array());
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    boolean wasInterrupted = false;
    while (states.isEmpty() && !hasEnded) {
      try {
        TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
      } catch (InterruptedException e) {
        wasInterrupted = true;
      }
      if (states.isEmpty() && endNanos - System.nanoTime() <= 0) {
        close(); // A late line must not pass for the answer to the next call.
        hasEnded = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
    return states;
  }

  /**
   * Returns what a node has answered a moment ago; empty if it has not. The nodes are asked often
   * for as long as such calls come.
   */
  public synchronized Optional<Answer> recent(NodeId node) {
    renew(Wish.ANSWERS, ANSWERS_AGAIN_NANOS);
    long fromNanos =
        Math.max(
            RaftAnswers.epochNanos(Instant.now()) - RECENT_NANOS,
            changedNanos.getOrDefault(node, 0L));
    return Optional.ofNullable(answers.get(node.toString()))
        .filter(it -> it.askedNanos() >= fromNanos);
  }

  /** Notes that the processes of some nodes have changed, which outdates their answers. */
  public synchronized void outdate(Collection<NodeId> nodes) {
    long nanos = RaftAnswers.epochNanos(Instant.now());
    nodes.forEach(node -> changedNanos.put(node, nanos));
  }

  private void renew(Wish wish, long againNanos) {
    long now = System.nanoTime();
    if (now - wishedNanos.getOrDefault(wish, now - againNanos) >= againNanos) {
      wishedNanos.put(wish, now);
      send(new byte[] {wish.code});
    }
  }

  private void send(byte[] wish) {
    try {
      socket.getOutputStream().write(wish);
    } catch (IOException e) {
      // The reader notices that the sidecar has ended.
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // Nothing is lost with it.
    }
  }
}
