package io.mq.node.main;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.mq.node.raft.Rules;
import io.mq.node.replica.link.LinkEvents;
import io.mq.node.replica.link.Links;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.shared.config.ConfigException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import picocli.CommandLine;

/**
 * One life of an mqnode in this JVM, with its real ports and files. Signals are imitated at the
 * node's edges: a paused node blocks when it would send, print or serve a client. A killed node
 * sends and prints nothing more, and then closes its ports and files. Thread-safe.
 */
public final class EmbeddedNode {

  /** Grants only the votes that {@code mqctl elect} and a transfer of leadership ask for. */
  private static final Rules ELECTIONS_ON_REQUEST =
      new Rules() {
        @Override
        public boolean refusesForLiveLeader(boolean hearsLeader, boolean transfer) {
          return !transfer;
        }
      };

  private final Path log;
  private final LinkTap tap = new LinkTap();
  private final AtomicBoolean isEnding = new AtomicBoolean();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
  private volatile boolean isKilled;
  private volatile Node node;

  private EmbeddedNode(Path log) {
    this.log = log;
  }

  /**
   * Starts a node as the command {@code mqnode} does. If that fails, the node has ended, and its
   * log says why.
   *
   * @param electsOnlyOnRequest whether not even a lost connection to the leader causes an election
   */
  public static EmbeddedNode start(
      List<String> arguments,
      Map<String, String> variables,
      Path log,
      boolean electsOnlyOnRequest) {
    EmbeddedNode life = new EmbeddedNode(log);
    Rules rules = electsOnlyOnRequest ? ELECTIONS_ON_REQUEST : Rules.SOUND;
    CommandLine command = MqNode.commandLine(variables::get, life.new Parts(rules));
    command.parseArgs(arguments.toArray(String[]::new));
    try {
      life.node = command.<MqNode>getCommand().start();
      var _ = life.node.failure().thenAccept(life::fail);
    } catch (IOException | ConfigException e) {
      life.append("mqnode: " + e.getMessage());
      life.isEnding.set(true);
      life.ended.complete(true);
    }
    return life;
  }

  public LinkTap tap() {
    return tap;
  }

  public boolean isAlive() {
    return !ended.isDone();
  }

  public boolean isPaused() {
    return !resumed.isDone();
  }

  public synchronized void pause() {
    if (!isPaused() && !isKilled) {
      resumed = new CompletableFuture<>();
    }
  }

  public synchronized void resume() {
    resumed.complete(null);
  }

  /** Begins an orderly stop, in which a leader hands over first. */
  public void terminate() {
    end(() -> node.stop());
  }

  public synchronized void kill() {
    isKilled = true;
    resume();
    end(() -> node.stop(0));
  }

  /** Returns false on timeout. A killed node gets longer, because it still answers its clients. */
  public boolean awaitEnd(long timeoutMillis) {
    long millis = isKilled ? Duration.ofMinutes(2).toMillis() : timeoutMillis;
    return ended.copy().completeOnTimeout(false, millis, TimeUnit.MILLISECONDS).join();
  }

  private void fail(String reason) {
    append("mqnode: " + reason);
    kill();
  }

  private interface Stop {
    void run() throws IOException, InterruptedException;
  }

  private void end(Stop stop) {
    if (isEnding.compareAndSet(false, true)) {
      Thread.ofPlatform()
          .daemon()
          .name("stop")
          .start(() -> {
            try {
              stop.run();
              ended.complete(true);
            } catch (IOException | InterruptedException | RuntimeException e) {
              ended.completeExceptionally(e);
            }
          });
    }
  }

  /** Waits for the end of a pause, and returns false if the node has been killed. */
  private boolean runs() {
    resumed.join();
    return !isKilled;
  }

  private void append(String line) {
    try {
      Files.writeString(log, line + "\n", CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final class Parts extends NodeParts {
    private final Rules rules;

    Parts(Rules rules) {
      this.rules = rules;
    }

    @Override
    Rules rules() {
      return rules;
    }

    @Override
    Duration tlsPoll() {
      return Duration.ofMillis(200);
    }

    @Override
    void print(String line) {
      if (runs()) {
        append(line);
      }
    }

    @Override
    void halt() {
      throw new UnsupportedOperationException("a power loss needs a process of its own");
    }

    @Override
    LinkEvents incoming(LinkEvents replica) {
      return tap.before(replica);
    }

    @Override
    Links links(Links links) {
      tap.sendThrough(links);
      return (to, message) -> {
        if (runs()) {
          links.send(to, message);
        }
      };
    }

    @Override
    ReplicaPort replica(ReplicaPort replica) {
      return (ReplicaPort)
          Proxy.newProxyInstance(
              ReplicaPort.class.getClassLoader(),
              new Class<?>[] {ReplicaPort.class},
              (_, method, arguments) -> {
                resumed.join();
                return method.invoke(replica, arguments);
              });
    }
  }
}
