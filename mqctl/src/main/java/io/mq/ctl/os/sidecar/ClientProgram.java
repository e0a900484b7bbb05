package io.mq.ctl.os.sidecar;

import io.mq.ctl.support.Excerpt;
import io.mq.ctl.support.Threads;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A program that turns requests into calls of a system's client library. Reads and writes messages
 * in Maelstrom's protocol, one JSON object per line. Started by the first request, and again after
 * it has ended or failed to answer in time. Thread-safe; handles one request at a time.
 */
public final class ClientProgram implements AutoCloseable {

  /** A program that has to load a large library on a busy machine takes seconds. */
  private static final long START_MILLIS = 20_000;

  /** Begins the error of an operation whose answer has broken the protocol. That answer follows. */
  public static final String INVALID_ANSWER = "invalid answer: ";

  /**
   * A request that waits for its answer.
   *
   * @param invalid the latest line that the program has printed in place of a reply
   */
  private record Request(
      long id, CompletableFuture<JsonObject> answer, AtomicReference<String> invalid) {}

  private final String name;
  private final List<String> command;
  private final Map<String, Object> addresses;
  private final Consumer<String> errors;
  private final Map<String, String> variables = new LinkedHashMap<>();
  private volatile Hosts hosts = Hosts.THIS_MACHINE;
  private volatile Process process;
  private volatile List<?> supported = List.of();
  private long lastId;

  /** The last process whose output has ended. */
  private volatile Process silent;

  private volatile Request current;
  private volatile String lastError = "it printed no error";

  private ClientProgram(
      String name, List<String> command, Map<String, Object> addresses, Consumer<String> errors) {
    this.errors = errors;
    this.name = name;
    this.command = command;
    this.addresses = addresses;
  }

  /**
   * Creates a client with a name such as {@code c3}.
   *
   * @param errors receives each line of the program's standard error
   */
  public static ClientProgram of(
      String name, List<String> command, List<SidecarConfig.Node> nodes, Consumer<String> errors) {
    Map<String, Object> addresses = new LinkedHashMap<>();
    nodes.forEach(
        node -> addresses.put(node.id().toString(), node.clientUrl().replaceFirst("^.*//", "")));
    return new ClientProgram(name, command, addresses, errors);
  }

  /** Adds variables to the environment of the program. */
  public synchronized void addVariables(Map<String, String> more) {
    variables.putAll(more);
  }

  /**
   * Starts the program unless it runs, and waits until it is ready.
   *
   * @throws IOException if it does not start
   */
  public synchronized void start() throws IOException {
    if (process != null && process.isAlive()) {
      return;
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put(SidecarConfig.CLIENT_VARIABLE, name);
    builder.environment().putAll(variables);
    Process started = hosts.startProbe(builder);
    process = started;
    read(started.getInputStream(), this::receive, () -> ended(started));
    read(started.getErrorStream(), errors.andThen(line -> lastError = line), () -> {});
    List<String> ids = List.copyOf(addresses.keySet());
    Map<String, Object> init =
        Json.object("type", "init", "node_id", name, "node_ids", ids, "addresses", addresses);
    Object declared = exchange(name, init, START_MILLIS).fields().get("supports");
    supported = declared instanceof List<?> words ? words : List.of();
  }

  /** Returns true if the program has declared an optional part of the protocol. */
  public boolean supports(String word) {
    return supported.contains(word);
  }

  /**
   * Sends a request to a node. Starts the program first if necessary, which does not count for the
   * timeout.
   *
   * @return the body of the answer
   * @throws IOException if there is none, so that the outcome is unknown
   */
  public synchronized JsonObject request(String node, Map<String, Object> body, long timeoutMillis)
      throws IOException {
    start();
    return exchange(node, body, timeoutMillis);
  }

  private JsonObject exchange(String node, Map<String, Object> body, long timeoutMillis)
      throws IOException {
    Request request = new Request(++lastId, new CompletableFuture<>(), new AtomicReference<>(""));
    current = request;
    try {
      send(node, request.id(), body);
      if (process.equals(silent)) {
        ended(process);
      }
      return request.answer().get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      close();
      String invalid = request.invalid().get();
      throw new IOException(
          invalid.isEmpty()
              ? "no answer within " + timeoutMillis + " ms"
              : INVALID_ANSWER + invalid + " (no valid reply came within " + timeoutMillis + " ms)",
          e);
    } catch (ExecutionException e) {
      throw new IOException(e.getCause().getMessage(), e);
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException("interrupted").initCause(e);
    }
  }

  private void send(String node, long id, Map<String, Object> body) throws IOException {
    Map<String, Object> numbered = new LinkedHashMap<>(body);
    numbered.put("msg_id", id);
    Map<String, Object> message = Json.object("src", name, "dest", node, "body", numbered);
    try {
      OutputStream out = process.getOutputStream();
      out.write((Json.write(message) + "\n").getBytes(StandardCharsets.UTF_8));
      out.flush();
    } catch (IOException e) {
      throw new IOException("the client program has ended: " + lastError, e);
    }
  }

  private static void read(InputStream in, Consumer<String> consumer, Runnable atEnd) {
    // Not a virtual thread: one that waits for a pipe takes up one of at most 256 carriers.
    Threads.daemon(
        "client program",
        () -> {
          try (var lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
            lines.lines().forEach(consumer);
          } catch (IOException | UncheckedIOException e) {
            // The program has ended.
          }
          atEnd.run();
        });
  }

  private void receive(String line) {
    Request request = current;
    try {
      JsonObject body = Json.parse(line).object("body");
      long id = body.number("in_reply_to");
      if (request != null && id == request.id()) {
        request.answer().complete(body);
      }
    } catch (IOException e) {
      lastError = "it printed \"" + line + "\", which is not a reply";
      if (request != null && !line.isBlank()) {
        request.invalid().set(Excerpt.of(line));
      }
    }
  }

  /** Called when all that a program has printed was read: it may answer and end at once. */
  private void ended(Process ended) {
    silent = ended;
    Request request = current;
    if (request != null && ended.equals(process)) {
      request
          .answer()
          .completeExceptionally(new IOException("the client program has ended: " + lastError));
    }
  }

  /** Kills the program. The next request starts it again. */
  @Override
  public synchronized void close() {
    if (process != null) {
      process.destroyForcibly();
      process = null;
    }
  }

  /** Makes each process that is started from now on a probe of these hosts. */
  ClientProgram probing(Hosts probed) {
    hosts = probed;
    return this;
  }
}
