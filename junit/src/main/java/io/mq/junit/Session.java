package io.mq.junit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A process of {@code mqctl session}, which owns one cluster. It removes the cluster when its
 * standard input ends, and the operating system ends that input however this JVM ends. Thread-safe.
 */
final class Session {

  private static final long REMOVAL_SECONDS = 180;
  private static final int LOG_LINES = 20;

  private record Pending(
      CompletableFuture<Map<String, Object>> answer, Consumer<Map<String, Object>> clients) {}

  private final Process process;
  private final Writer input;
  private final Thread logger;
  private final AtomicLong lastId = new AtomicLong();
  private final Map<Object, Pending> pending = new ConcurrentHashMap<>();
  private final Deque<String> log = new ArrayDeque<>();
  private final CompletableFuture<String> ending = new CompletableFuture<>();
  private volatile boolean isOpen = true;

  /** Starts mqctl, without waiting for the cluster. */
  Session(Mqctl mqctl, List<String> words) {
    process = mqctl.startDetached(words);
    input = process.outputWriter(StandardCharsets.UTF_8);
    logger =
        daemon("mqctl log", () -> read(process.errorReader(StandardCharsets.UTF_8), this::log));
    logger.start();
    daemon("mqctl answers", this::readAnswers).start();
  }

  static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  boolean isOpen() {
    return isOpen;
  }

  /** Sends a request, and returns the answer. */
  Map<String, Object> ask(Map<String, Object> request) {
    return ask(request, message -> {});
  }

  /**
   * Sends a request, and returns the answer. An interrupt removes the cluster, because the test
   * could not know any more which faults are active.
   *
   * @param clients receives the messages that mqctl sends on behalf of this request
   * @throws MqException if mqctl refuses, or has ended
   */
  Map<String, Object> ask(Map<String, Object> request, Consumer<Map<String, Object>> clients) {
    Long id = lastId.incrementAndGet();
    CompletableFuture<Map<String, Object>> answer = new CompletableFuture<>();
    pending.put(id, new Pending(answer, clients));
    try {
      if (ending.isDone()) {
        throw new MqException(ending.get());
      }
      Map<String, Object> numbered = new HashMap<>(request);
      numbered.put("id", id);
      send(numbered);
      if (answer.get().get("error") instanceof String error) {
        throw new MqException(error);
      }
      return answer.get();
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
      throw new MqException("interrupted while waiting for mqctl; the cluster was removed.", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e); // The futures never fail.
    } finally {
      pending.remove(id);
    }
  }

  /** Sends a message. */
  void send(Map<String, Object> message) {
    String line = Json.write(message) + "\n";
    try {
      synchronized (input) {
        input.write(line);
        input.flush();
      }
    } catch (IOException e) {
      // mqctl has ended. All who wait for it get the reason when its output ends.
    }
  }

  private void readAnswers() {
    try {
      read(process.inputReader(StandardCharsets.UTF_8), this::receive);
      logger.join(TimeUnit.SECONDS.toMillis(REMOVAL_SECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      ending.complete(isOpen ? "mqctl has ended:\n" + lastLines() : "the cluster was removed.");
      pending.values().forEach(each -> each.answer().complete(Map.of("error", ending.join())));
    }
  }

  private static void read(BufferedReader lines, Consumer<String> consumer) {
    try (lines) {
      lines.lines().forEach(consumer);
    } catch (IOException | UncheckedIOException e) {
      // mqctl has ended.
    }
  }

  private void receive(String line) {
    Map<String, Object> message;
    try {
      message = Json.parse(line);
    } catch (IllegalArgumentException e) {
      log(line); // Options of its JVM, such as -verbose:gc, may print there, too.
      return;
    }
    Pending answered = pending.get(message.getOrDefault("in_reply_to", 0L));
    Pending served = pending.get(message.getOrDefault("run", 0L));
    if (answered != null) {
      answered.answer().complete(message);
    } else if (served != null) {
      served.clients().accept(message);
    }
  }

  private synchronized void log(String line) {
    System.err.println(line);
    log.addLast(line);
    if (log.size() > LOG_LINES) {
      log.removeFirst();
    }
  }

  private synchronized String lastLines() {
    return String.join("\n", log);
  }

  /**
   * Removes the cluster, and waits for that even if this thread is interrupted.
   *
   * @return why the cluster may still exist, or null
   */
  String close() {
    isOpen = false;
    try {
      input.close();
    } catch (IOException e) {
      // mqctl has ended.
    }
    Process ended =
        process.onExit().completeOnTimeout(null, REMOVAL_SECONDS, TimeUnit.SECONDS).join();
    if (ended == null) {
      return "mqctl has not ended within " + REMOVAL_SECONDS + " seconds.";
    }
    ending.join();
    return ended.exitValue() == 0
        ? null
        : "mqctl has ended with exit code " + ended.exitValue() + ":\n" + lastLines();
  }
}
