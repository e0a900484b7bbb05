package io.mq.node.server.api;

import io.mq.node.queue.command.Command;
import io.mq.node.server.http.ApiException;
import io.mq.node.server.http.HttpRequest;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Pipelining;

/** The numbers of a lease, which a request has in its query and a batch in an operation. */
@FunctionalInterface
interface LeaseFields {

  /** Returns the value of a field, or {@code absent} if it is missing. */
  long number(String name, long min, long max, long absent) throws ApiException, JsonException;

  static LeaseFields of(HttpRequest request) {
    return (name, min, max, absent) -> Requests.number(request, name, min, max, absent);
  }

  static LeaseFields of(JsonObject json) {
    return (name, min, max, absent) -> json.has(name) ? json.number(name, min, max) : absent;
  }

  default int max() throws ApiException, JsonException {
    return (int) number("max", 1, Requests.MAX_TAKEN_MESSAGES, 1);
  }

  default Command.Lease lease(String topic) throws ApiException, JsonException {
    long millis =
        number(
            "leaseMillis",
            V1Routes.MIN_LEASE_MILLIS,
            V1Routes.MAX_LEASE_MILLIS,
            Command.Lease.OF_TOPIC);
    int bytes = (int) number("aheadBytes", 1, Pipelining.MAX_BYTES, 0);
    int perGroup = (int) number("perGroup", 1, Pipelining.MAX_MESSAGES, 0);
    if (bytes == 0) {
      if (perGroup > 0) {
        throw ApiException.badRequest("perGroup requires aheadBytes");
      }
      return new Command.Lease(topic, max(), millis);
    }
    int max = (int) number("max", 1, Pipelining.MAX_MESSAGES, 1);
    return new Command.Lease(topic, max, millis)
        .with(new Command.Ahead(bytes, perGroup == 0 ? max : perGroup));
  }

  /** Reads the field {@code handling} of an extension, which may be null. */
  static Command.Handling handling(String word) throws ApiException {
    if (word == null) {
      return Command.Handling.UNREPORTED;
    }
    return switch (word) {
      case "started" -> Command.Handling.STARTED;
      case "failed" -> Command.Handling.FAILED;
      default -> throw ApiException.badRequest("handling must be started or failed; got " + word);
    };
  }
}
