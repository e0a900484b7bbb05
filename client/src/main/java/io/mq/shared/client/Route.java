package io.mq.shared.client;

import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** What the calls of one client know about its cluster, and the way there. Pure and thread-safe. */
final class Route {

  /** For so long, a redirect to a node that could not be reached is taken to lead nowhere. */
  private static final long UNREACHED_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** After this time, a client that has asked for forwarding tries the leader's address again. */
  private static final long FORWARDING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Unreached(String url, long time) {}

  final ClientSettings settings;
  final Link link;

  final SessionPool sessions = new SessionPool();

  /** Gets the end of each attempt; null if there is no listener. */
  volatile Consumer<AttemptReport> listener;

  private final AtomicReference<String> leader = new AtomicReference<>();
  private final AtomicInteger next = new AtomicInteger();
  private volatile List<String> urls;
  private volatile boolean hasOpenedSession;
  private volatile boolean isOtherProgram;
  private volatile Unreached unreached = new Unreached("", 0);
  private volatile long forwardedUntil = Long.MIN_VALUE;

  Route(List<String> urls, ClientSettings settings) {
    this.settings = settings;
    this.link = new Link(settings.tryTimeoutMillis());
    setUrls(urls);
  }

  void setUrls(List<String> newUrls) {
    if (newUrls.isEmpty()) {
      throw new IllegalArgumentException("a client needs the URL of at least one node");
    }
    urls = newUrls.stream().map(url -> url.replaceFirst("/+$", "")).toList();
  }

  List<String> urls() {
    return urls;
  }

  /** Returns true unless the settings have the default deadline, which yields to progress. */
  boolean hasStrictDeadline() {
    return settings.deadlineMillis() != ClientSettings.DEFAULT.deadlineMillis();
  }

  /** Returns the deadline of the settings, for a request that may first wait for messages. */
  Deadline deadline(long now, long waitMillis) {
    return new Deadline(now, settings.deadlineMillis(), waitMillis, hasStrictDeadline());
  }

  void openedSession() {
    hasOpenedSession = true;
  }

  /** Returns true if the URLs are known to lead to mq's own nodes, which name all their errors. */
  boolean leadsToMq() {
    return hasOpenedSession;
  }

  /** Takes a response to {@code GET /status}. Only mq's nodes report their membership. */
  void learnStatus(Reply status) {
    try {
      JsonObject json = status.json();
      if (json.has("role")) {
        isOtherProgram = !(json.has("membership") && json.has("applied"));
      }
    } catch (IOException e) {
      // It is the page of a proxy, which says nothing about the nodes.
    }
  }

  /** Returns true if a node has shown that it is another program with the RRMQ API. */
  boolean leadsToOtherProgram() {
    return isOtherProgram;
  }

  boolean knowsLeader() {
    return leader.get() != null;
  }

  /** Returns the leader if known, else one node after the other. */
  String target() {
    String known = leader.get();
    return known != null ? known : url(next.get());
  }

  void learnLeader(String url) {
    leader.set(url);
  }

  /** Notes that no request could be sent to a node. */
  void missed(String url, long now) {
    if (url.equals(leader.get())) {
      unreached = new Unreached(url, now);
    }
  }

  /** Returns true if that has just happened at this leader. */
  boolean hasMissed(String url, long now) {
    Unreached last = unreached;
    return last.url().equals(url) && now - last.time() < UNREACHED_NANOS;
  }

  void askForForwarding(long now) {
    forwardedUntil = now + FORWARDING_NANOS;
  }

  boolean asksForForwarding(long now) {
    return now < forwardedUntil;
  }

  /** Stops using a node that failed, and tries another one next. */
  void leave(String url) {
    leader.compareAndSet(url, null);
    int position = next.get();
    // If each call that failed there moved on by one, three of them would come back to that node.
    if (url(position).equals(url)) {
      next.compareAndSet(position, position + 1);
    }
  }

  private String url(int position) {
    List<String> known = urls;
    return known.get(Math.floorMod(position, known.size()));
  }
}
