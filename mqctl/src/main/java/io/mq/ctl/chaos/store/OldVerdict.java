package io.mq.ctl.chaos.store;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;

/** Converts the {@code verdict.json} of an earlier release into today's form. */
final class OldVerdict {

  private OldVerdict() {}

  static JsonObject convert(JsonObject verdict) throws JsonException {
    if (!verdict.has("headline") && verdict.has("verdict")) {
      String reason = verdict.text("reason", "");
      verdict
          .fields()
          .put("headline", Json.object("title", verdict.text("verdict"), "detail", reason));
    }
    if (verdict.has("run")
        && verdict.object("run").has("rate")
        && !verdict.object("run").has("workload")) {
      // Release 0.1 had only queues, and kept the fields of the workload beside the others.
      JsonObject run = verdict.object("run");
      run.fields()
          .put(
              "workload",
              Json.object(
                  "kind", "queue",
                  "clients", run.number("clients"),
                  "ratePerSecond", run.number("rate"),
                  "topics", run.number("topics"),
                  "sessions", run.text("sessions"),
                  "timeoutMillis", 5_000L));
    }
    return verdict;
  }
}
