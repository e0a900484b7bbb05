package io.mq.shared.client;

import static io.mq.shared.client.Timeline.MILLI;
import static io.mq.shared.client.Timeline.SECOND;

import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Query;
import io.mq.node.queue.command.Result;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.replica.LoneQueue;
import io.mq.node.server.api.SocketlessApi;
import io.mq.shared.json.Json;
import io.mq.shared.wire.ErrorCode;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Three nodes with one real queue, as clients see them from the far end of one link. */
final class SimulatedCluster {

  static final List<String> URLS = List.of("http://n1:1", "http://n2:1", "http://n3:1");

  private static final int PACKET_BYTES = 4_000;

  /** One direction of the link. The transfers on it take turns, as TCP's do. */
  final class Wire {
    private long freeAt;

    /** Calls {@code arrived} for each packet, with true for the last. */
    void carry(long bytes, BooleanSupplier isCut, Consumer<Boolean> arrived) {
      if (isCut.getAsBoolean()) {
        return;
      }
      long packet = Math.min(bytes, Math.max(PACKET_BYTES, scenario.bytesPerSecond() / 1_000));
      freeAt = Math.max(freeAt, time.now()) + packet * SECOND / scenario.bytesPerSecond();
      long sent = freeAt - time.now();
      time.after(sent + scenario.roundTrip() / 2, () -> arrived.accept(packet == bytes));
      if (packet < bytes) {
        time.after(sent, () -> carry(bytes - packet, isCut, arrived));
      }
    }
  }

  final Wire up = new Wire();
  final Wire down = new Wire();
  final LoneQueue queue;

  private final Timeline time;
  private final Scenario scenario;
  final SocketlessApi api;
  private String leader = URLS.getLast();
  private String failed = "";
  private boolean isHanging;
  private long electedAt;
  private long proxyFailsUntil;
  private long troubledUntil = -1;

  SimulatedCluster(Timeline time, Scenario scenario) {
    this.time = time;
    this.scenario = scenario;
    this.queue =
        new LoneQueue(
            scenario.isOld() ? Formats.IDENTITY : Formats.NEWEST,
            () -> time.now() / MILLI,
            task -> time.after(2 * MILLI, task));
    this.api = new SocketlessApi(queue);
    time.every(50 * MILLI, queue::tick);
  }

  /** Fails the leader, and lets the one that failed before it come back. */
  void failOver(boolean hangs) {
    failed = leader;
    isHanging = hangs;
    leader = URLS.get((URLS.indexOf(leader) + 1) % URLS.size());
    electedAt = time.now() + SECOND;
    troubledUntil = Math.max(troubledUntil, electedAt);
    queue.changeLeader();
  }

  void failProxy() {
    proxyFailsUntil = time.now() + 2 * SECOND;
    troubledUntil = Math.max(troubledUntil, proxyFailsUntil);
  }

  boolean hasServed(String url, long since) {
    return troubledUntil < since && !url.equals(failed);
  }

  boolean hasBatches() {
    return !scenario.has(Scenario.Trouble.NO_BATCHES);
  }

  boolean hangs(String url) {
    return url.equals(failed) && isHanging;
  }

  boolean isDead(String url) {
    return url.equals(failed) && !isHanging;
  }

  void serve(
      String url, HttpRequest request, BooleanSupplier isGone, Consumer<HttpResponse> client) {
    boolean leads = url.equals(leader) && time.now() >= electedAt;
    if (time.now() < proxyFailsUntil) {
      client.accept(
          new HttpResponse(
              404, Optional.empty(), "", Optional.empty(), Optional.empty(), "<h1>No route</h1>"));
    } else if (request.path().equals("/status")) {
      client.accept(
          SocketlessApi.success(
              Json.write(
                  Json.object(
                      "role", leads ? "Leader" : "Follower", "membership", "", "applied", 1))));
    } else if (leads) {
      api.serve(request, isGone, client);
    } else if (time.now() < electedAt) {
      client.accept(SocketlessApi.failure(ErrorCode.NO_LEADER));
    } else {
      client.accept(
          new HttpResponse(
              307, Optional.of("NOT_LEADER"), "", Optional.of(leader + "/"), Optional.empty(), ""));
    }
  }

  void createTopics(long room) {
    TreeMap<String, String> ordered = new TreeMap<>(Map.of("ordered", "" + scenario.isOrdered()));
    TopicSettings plain = TopicSettings.ofTexts(ordered);

    queue.apply(new Command.CreateTopic("dead"));
    queue.apply(
        new Command.CreateTopic(
            "t",
            new TopicSettings(
                0,
                0,
                plain.leaseMillis(),
                Optional.of(new TopicSettings.DeadLetters("dead", scenario.maxDeliveries()))
                    .filter(rule -> rule.afterDeliveries() > 0),
                new TopicSettings.Limits(room, 0, false),
                plain.ordered(),
                plain.deduplication(),
                false,
                Optional.empty(),
                false,
                false,
                0,
                plain.attributes())));
  }

  Result.TopicInfo topic(String name) {
    return (Result.TopicInfo) queue.query(new Query.ShowTopic(name));
  }
}
