package io.mq.ctl.os.sidecar;

import io.mq.ctl.support.Threads;
import io.mq.shared.client.Credentials;
import io.mq.shared.client.Dialer;
import io.mq.shared.client.Http;
import io.mq.shared.client.HttpRequest;
import io.mq.shared.client.HttpResponse;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A node that runs another program. Polls its status and records changes as events. Thread-safe.
 */
final class WatchedNode implements AutoCloseable {

  private static final long POLL_MILLIS = 200;

  /** Often enough to see a term that lasts only for one round of votes. */
  private static final long QUICK_POLL_MILLIS = 20;

  /** Quick polls throughout would cost a search on two cores a part of its elections. */
  private static final long CALM_POLL_MILLIS = 60;

  private static final long STEADY_POLL_MILLIS = 2_000;
  private static final int CONNECT_TIMEOUT_MILLIS = 300;
  private static final long TIMEOUT_MILLIS = 700;

  /** Includes the start of the program. */
  private static final long CLIENT_TIMEOUT_MILLIS = 3_000;

  private static final int MAX_EVENTS = 500;

  /** The names under which programs tell how far they have caught up; the first one counts. */
  private static final List<String> POSITIONS =
      List.of("applied", "last_applied", "lastApplied", "commit_index", "commitIndex");

  /**
   * What a node says about itself.
   *
   * @param role in upper case
   * @param term 0 if the program has none
   * @param hasUnreadTerm whether it has sent something else than a whole number as its term
   * @param applied how many changes it has applied, if it reports that
   */
  record Status(String role, long term, boolean hasUnreadTerm, Optional<Long> applied) {}

  /** A status that a probe has found, and the node's process when that probe began. */
  private record Polled(Status status, Optional<ProcessHandle> process) {}

  /**
   * The result of the latest request for the node's status, by the polling thread or by mqctl.
   *
   * @param askedNanos when the request began, since the epoch
   * @param status empty if the request has failed
   */
  record Latest(long askedNanos, Optional<Status> status) {}

  /** Asks a node for its status. */
  private interface Probe {
    JsonObject ask() throws IOException;
  }

  private final SidecarConfig.Node node;
  private final Optional<Path> folder;
  private final boolean probesByCommand;
  private final Probe probe;
  private final Runnable onClose;
  private final RaftAnswers raftAnswers;
  private final Pace pace;
  private final AtomicLong failures = new AtomicLong();

  /** Whether the poller should ask at once, to confirm what may be over in a moment. */
  private volatile boolean isUrgent;

  private final Thread thread;
  private final Deque<NodeEvent> events = new ArrayDeque<>();

  /** Event ids start from the time, so that they keep growing after a restart of the sidecar. */
  private long lastId = System.currentTimeMillis() * 1_000;

  private volatile Optional<Polled> polled = Optional.empty();
  private volatile String problem = "not ready";
  private volatile boolean sendsRaft;
  private volatile boolean sendsTerms;
  private volatile Latest latest = new Latest(0, Optional.empty());

  /** The {@link #incarnation} after the latest answer; empty after a failure. */
  private volatile Optional<String> lastProcess = Optional.empty();

  /**
   * Starts to poll a node: with the probes of its cluster file, or else through the client program,
   * or else with the RRMQ API.
   */
  WatchedNode(
      SidecarConfig.Node node,
      Optional<ClientProgram> client,
      Hosts hosts,
      RaftAnswers raftAnswers,
      Pace pace) {
    this.pace = pace;
    this.raftAnswers = raftAnswers;
    this.node = node;
    this.folder = Optional.ofNullable(node.folder()).map(Path::of);
    this.probesByCommand = node.probes().filter(NodeProbes::hasCommand).isPresent();
    if (client.isPresent() && node.probes().isEmpty()) {
      probe =
          () ->
              client
                  .get()
                  .request(node.id().toString(), Map.of("type", "status"), CLIENT_TIMEOUT_MILLIS);
      onClose = client.get()::close;
    } else {
      Dialer dialer = (host, port) -> hosts.route(node.id(), host, port);
      Http http = new Http(CONNECT_TIMEOUT_MILLIS, 1, Credentials.NONE, dialer);
      probe =
          node.probes().isPresent()
              ? () -> new JsonObject(Map.of("role", node.probes().get().role(http, hosts)))
              : () -> ask(node, http);
      onClose = http::close;
    }
    // Probes open sockets; see Hosts.route.
    this.thread = Threads.daemon("poll " + node.id(), this::pollRepeatedly);
  }

  private static JsonObject ask(SidecarConfig.Node node, Http http) throws IOException {
    HttpResponse answer =
        http.send(node.clientUrl(), HttpRequest.of("GET", "/status"), TIMEOUT_MILLIS);
    if (!answer.isSuccess()) {
      throw new IOException("its /status answered " + answer.status());
    }
    return answer.json();
  }

  private Status ask() throws IOException {
    Instant asked = Instant.now();
    Optional<String> before = sendsTerms ? lastProcess.or(this::incarnation) : Optional.empty();
    try {
      JsonObject answer = probe.ask();
      Status status = status(answer);
      sendsRaft |= answer.has(RaftFields.OBJECT);
      sendsTerms |= sendsRaft || status.term() > 0 || status.hasUnreadTerm();
      boolean needsConfirmation = false;
      if (sendsTerms) {
        Optional<String> after = incarnation();
        lastProcess = after;
        // An answer that may be that of either of two processes is like no other.
        String process =
            after.isPresent() && after.equals(before)
                ? after.get()
                : "?" + RaftAnswers.epochNanos(asked);
        needsConfirmation = raftAnswers.add(node.id().toString(), process, asked, answer);
      }
      note(asked, Optional.of(status), needsConfirmation);
      return status;
    } catch (IOException e) {
      failures.incrementAndGet();
      lastProcess = Optional.empty();
      note(asked, Optional.empty(), false);
      throw e;
    }
  }

  private void note(Instant asked, Optional<Status> status, boolean needsConfirmation) {
    Optional<String> role = latest.status().map(Status::role);
    latest = new Latest(RaftAnswers.epochNanos(asked), status);
    if (needsConfirmation) {
      isUrgent = true;
    }
    if (needsConfirmation || !role.equals(status.map(Status::role))) {
      pace.noteTurn();
    }
  }

  Latest latest() {
    return latest;
  }

  /**
   * Returns a text that changes whenever the server may have restarted. A script or a container can
   * restart it under the same pid, so each request that has failed counts as a restart, too.
   */
  private Optional<String> incarnation() {
    return pid().map(pid -> pid + "." + failures.get());
  }

  static Status status(JsonObject json) throws IOException {
    if (json.text("type", "").equals("error")) {
      throw new IOException(json.text("text", "the client program knows no status"));
    }
    Optional<Long> applied = Optional.empty();
    for (String name : POSITIONS) {
      if (applied.isEmpty() && json.fields().get(name) instanceof Long number) {
        applied = Optional.of(number);
      }
    }
    Object given = json.fields().get("term");
    Optional<Long> term = given == null || given.equals("") ? Optional.of(0L) : wholeNumber(given);
    return new Status(
        json.text("role").toUpperCase(Locale.ROOT), term.orElse(0L), term.isEmpty(), applied);
  }

  /** Takes text, too, because that is how JSON often carries numbers of 64 bits. */
  static Optional<Long> wholeNumber(Object value) {
    if (value instanceof Long number) {
      return Optional.of(number);
    }
    try {
      return Optional.ofNullable(value)
          .map(it -> new BigDecimal(it.toString().strip()).longValueExact());
    } catch (NumberFormatException | ArithmeticException e) {
      return Optional.empty();
    }
  }

  NodeId id() {
    return node.id();
  }

  /**
   * Returns the current status.
   *
   * @throws IOException if the node does not answer
   */
  Status status() throws IOException {
    if (!probesByCommand) {
      return ask();
    }
    // A command may take longer than mqctl waits for a status, so only the poller runs it. A node
    // can restart between two polls, and its old process says nothing about the new one.
    Polled last = polled.orElseThrow(() -> new IOException(problem));
    if (!last.process().equals(process())) {
      throw new IOException("not ready: it has stopped or restarted since the last probe");
    }
    return last.status();
  }

  /**
   * Returns false if polls of a ready node can show no new role, and no request depends on them.
   * Each costs the node a connection, and a server such as PostgreSQL a process.
   */
  private boolean hasNews() {
    return probesByCommand || node.probes().filter(it -> it.leader().isEmpty()).isEmpty();
  }

  /** Returns the process that was started for the node; empty if that has ended. */
  private Optional<ProcessHandle> process() {
    return pid().flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)));
  }

  private Optional<String> pid() {
    return folder.flatMap(Sockets::startedPid);
  }

  private void pollRepeatedly() throws InterruptedException {
    Optional<Status> last = Optional.empty();
    while (true) {
      last = poll(last);
      boolean hasAnswered = last.isPresent();
      pace.pause(() -> pauseMillis(hasAnswered));
      isUrgent = false;
    }
  }

  /** Asks the node, and records an event if its status differs from the last one. */
  private Optional<Status> poll(Optional<Status> last) {
    Optional<ProcessHandle> process = probesByCommand ? process() : Optional.empty();
    Optional<Status> status = Optional.empty();
    try {
      Status now = ask();
      // Leaves out how far the node has caught up, or each write would be a change of status.
      status =
          Optional.of(new Status(now.role(), now.term(), now.hasUnreadTerm(), Optional.empty()));
    } catch (IOException e) {
      problem = e.getMessage(); // It is down, paused or starting.
    }
    polled = status.map(found -> new Polled(found, process));
    if (status.isPresent() && !status.equals(last)) {
      String role = status.get().role().toLowerCase(Locale.ROOT);
      long term = status.get().term();
      String remark = status.get().hasUnreadTerm() ? ", with a term that is no whole number" : "";
      addEvent("role", term > 0 ? role + " in term " + term : role + remark, status);
    }
    return status;
  }

  private long pauseMillis(boolean hasAnswered) {
    if (isUrgent) {
      return 0;
    }
    if (pace.isAwaited() && !probesByCommand) {
      return QUICK_POLL_MILLIS;
    }
    if (sendsRaft && pace.isOften()) {
      // The first answer of a node that is back shows what it has remembered.
      return hasAnswered && pace.isCalm() ? CALM_POLL_MILLIS : QUICK_POLL_MILLIS;
    }
    return hasAnswered && !hasNews() ? STEADY_POLL_MILLIS : POLL_MILLIS;
  }

  synchronized void addEvent(String type, String text, Optional<Status> status) {
    lastId++;
    if (events.size() == MAX_EVENTS) {
      events.removeFirst();
    }
    events.addLast(
        new NodeEvent(
            lastId,
            Instant.now().toString(),
            node.id().toString(),
            type,
            text,
            status.map(Status::role).orElse(null),
            status.map(Status::term).orElse(null),
            null,
            null));
    notifyAll();
  }

  /** Returns the events after {@code id}; waits until there is at least one. */
  synchronized List<NodeEvent> eventsAfter(long id, long timeoutMillis)
      throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (lastId <= id || events.isEmpty()) {
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        break;
      }
      wait(left);
    }
    return events.stream().filter(event -> event.id() > id).toList();
  }

  synchronized long lastEventId() {
    return lastId;
  }

  @Override
  public void close() {
    thread.interrupt();
    onClose.run();
  }
}
