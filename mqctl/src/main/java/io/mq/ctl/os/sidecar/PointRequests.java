package io.mq.ctl.os.sidecar;

import io.mq.ctl.os.point.Points;
import io.mq.ctl.os.point.Trap;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The requests of mqctl about points. They concern all nodes, whichever one their path names. */
final class PointRequests implements AutoCloseable {

  private static final long MAX_WAIT_MILLIS = 1_000;

  private final Points points;
  private final ScheduledExecutorService leases =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name("traps").factory());

  PointRequests(Points points) {
    this.points = points;
    var _ =
        leases.scheduleWithFixedDelay(
            () -> points.expire(System.nanoTime()), 1, 1, TimeUnit.SECONDS);
  }

  Map<String, Object> answer(JsonObject request) throws IOException, InterruptedException {
    String type = request.text("type");
    return Json.fields(
        switch (type) {
          case "count" -> {
            points.count();
            yield points.report();
          }
          case "report" -> points.report();
          case "arm" -> points.arm(request.object("trap").as(Trap.Spec.class)).state();
          default -> ofTrap(type, request);
        });
  }

  private Trap.State ofTrap(String type, JsonObject request)
      throws IOException, InterruptedException {
    long id = request.number("id");
    Optional<Trap> trap = points.find(id);
    if (trap.isEmpty()) {
      return new Trap.State(id, Optional.empty(), true);
    }
    return switch (type) {
      case "await" -> trap.get().await(MAX_WAIT_MILLIS);
      case "disarm" -> trap.get().disarm();
      case "release" -> trap.get().release(Trap.Release.valueOf(request.text("how")));
      default -> throw request.wrong("type", "a request about points");
    };
  }

  @Override
  public void close() {
    leases.shutdownNow();
  }
}
