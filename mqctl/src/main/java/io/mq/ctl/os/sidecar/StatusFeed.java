package io.mq.ctl.os.sidecar;

import io.mq.ctl.support.Threads;
import io.mq.shared.json.Json;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Tells runs what the nodes answer, as lines of {@link News} on one connection. A storm looks at
 * the nodes a hundred times a second, and as many requests through HTTP would cost more than the
 * nodes do. A follower sends the admin token, and from then on its {@link Wish wishes}.
 */
public final class StatusFeed implements Closeable {

  /** What a follower may send, as its {@link #code}. */
  public enum Wish {
    /** One line with the states of Raft that it lacks, from the time in the next 8 bytes on. */
    STATES('s'),
    /** That the nodes are asked often for a while. */
    OFTEN('o'),
    /** Lines with the latest answers for a while, because it waits for what the nodes say next. */
    ANSWERS('a');

    public final byte code;

    Wish(char code) {
      this.code = (byte) code;
    }

    private static Wish of(byte code) throws IOException {
      for (Wish wish : values()) {
        if (wish.code == code) {
          return wish;
        }
      }
      throw new IOException("no wish has the code " + code);
    }
  }

  /**
   * The latest answer of a node.
   *
   * @param askedNanos since the epoch
   * @param status empty if the request has failed
   */
  public record Answer(long askedNanos, Optional<ProgramStatus> status) {}

  /**
   * One line.
   *
   * @param raft present if it answers {@link Wish#STATES}
   * @param answers by node; empty in such a line
   */
  public record News(Optional<RaftAnswers.Batch> raft, Map<String, Answer> answers) {}

  /** A new role or term is told at once; this is for how far the nodes have caught up. */
  private static final long ANSWERS_MILLIS = 40;

  /** After so long, the thread of a follower that has left ends. */
  private static final long IDLE_MILLIS = 5_000;

  private static final int TOKEN_MILLIS = 10_000;

  /** The connection of a further follower is closed. */
  private static final int MAX_FOLLOWERS = 64;

  private final byte[] token;
  private final Pace pace;
  private final RaftAnswers raft;
  private final Supplier<Map<String, Answer>> answers;
  private final ServerSocket server;
  private final Set<Socket> followers = ConcurrentHashMap.newKeySet();

  StatusFeed(String token, Pace pace, RaftAnswers raft, Supplier<Map<String, Answer>> answers)
      throws IOException {
    this.token = token.getBytes(StandardCharsets.UTF_8);
    this.pace = pace;
    this.raft = raft;
    this.answers = answers;
    server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    Threads.daemon("feed", this::accept);
  }

  /** Returns its port on the loopback address. */
  int port() {
    return server.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket follower = server.accept();
        if (followers.size() < MAX_FOLLOWERS) {
          followers.add(follower);
          Threads.daemon("feed", () -> listen(follower));
        } else {
          follower.close();
        }
      }
    } catch (IOException e) {
      // It is closed.
    }
  }

  private void listen(Socket follower) {
    try (follower) {
      follower.setTcpNoDelay(true);
      follower.setSoTimeout(TOKEN_MILLIS);
      DataInputStream in = new DataInputStream(new BufferedInputStream(follower.getInputStream()));
      if (!MessageDigest.isEqual(token, in.readNBytes(token.length))) {
        return;
      }
      follower.setSoTimeout(0);
      Threads.daemon("feed", () -> tellAnswers(follower));
      long next = 0;
      while (true) {
        switch (Wish.of(in.readByte())) {
          case STATES -> {
            RaftAnswers.Batch batch = raft.since(next, in.readLong());
            next = batch.next();
            tell(follower, new News(Optional.of(batch), Map.of()));
          }
          case OFTEN -> pace.wishOften();
          case ANSWERS -> pace.noteAwaited();
        }
      }
    } catch (IOException e) {
      // The follower has ended.
    } finally {
      followers.remove(follower);
    }
  }

  private void tellAnswers(Socket follower) {
    try {
      while (!follower.isClosed()) {
        if (pace.isAwaited()) {
          long told = pace.turns();
          tell(follower, new News(Optional.empty(), answers.get()));
          pace.pause(() -> pace.turns() > told ? 0 : ANSWERS_MILLIS);
        } else {
          pace.pause(() -> pace.isAwaited() ? 0 : IDLE_MILLIS);
        }
      }
    } catch (IOException | InterruptedException e) {
      // The follower has ended.
    }
  }

  /** A follower that does not read holds up only its own threads. */
  private static void tell(Socket follower, News news) throws IOException {
    byte[] line = (Json.write(Json.fields(news)) + "\n").getBytes(StandardCharsets.UTF_8);
    OutputStream out = follower.getOutputStream();
    synchronized (follower) {
      out.write(line);
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket follower : followers) {
      follower.close();
    }
  }
}
