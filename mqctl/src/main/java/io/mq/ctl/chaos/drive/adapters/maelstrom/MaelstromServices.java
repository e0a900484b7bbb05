package io.mq.ctl.chaos.drive.adapters.maelstrom;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The services that Maelstrom offers to nodes: {@code lin-kv} is linearizable. {@code seq-kv} is
 * sequentially consistent: a client may read an old state, but never one older than before. {@code
 * lww-kv} has replicas that exchange their last writes now and then. {@code lin-tso} returns
 * increasing numbers. Thread-safe.
 */
final class MaelstromServices {

  static final List<String> NAMES = List.of("lin-kv", "seq-kv", "lww-kv", "lin-tso");

  private static final int MAX_VERSIONS = 32;

  /** A written value, which may be null, with the time that decides between replicas. */
  private record Entry(Object value, long time) {}

  private final Random random;
  private final Map<Object, Entry> linear = new HashMap<>();

  /** For each key of the sequential store, its values by the version that wrote them. */
  private final Map<Object, NavigableMap<Long, Entry>> sequential = new HashMap<>();

  private long lastVersion;
  private final Map<String, Long> seenVersions = new HashMap<>();
  private final List<Map<Object, Entry>> replicas = List.of(new HashMap<>(), new HashMap<>());
  private long writes;
  private long timestamps;

  MaelstromServices(long seed) {
    random = new Random(seed);
  }

  /** Executes a request and returns the body of the answer. */
  synchronized Map<String, Object> handle(String service, String client, JsonObject request) {
    return switch (service) {
      case "lin-kv" -> apply(request, linear);
      case "seq-kv" -> sequential(client, request);
      case "lww-kv" -> lastWriteWins(request);
      case "lin-tso" -> Map.of("type", "ts_ok", "ts", timestamps++);
      default -> throw new IllegalArgumentException(service);
    };
  }

  private Map<String, Object> apply(JsonObject request, Map<Object, Entry> store) {
    Object key = request.fields().get("key");
    return execute(request, store.get(key), entry -> store.put(key, entry));
  }

  /**
   * Tries a request on any version since the client's last. Only if it would change that version
   * does it move to the latest, so writing a value again does not bring a client up to date.
   */
  private Map<String, Object> sequential(String client, JsonObject request) {
    NavigableMap<Long, Entry> versions =
        sequential.computeIfAbsent(request.fields().get("key"), _ -> new TreeMap<>());
    long oldest = Math.max(lastVersion - MAX_VERSIONS + 1, seenVersions.getOrDefault(client, 0L));
    long seen = random.nextLong(oldest, lastVersion + 1);
    Entry old = at(versions, seen);
    List<Entry> tried = new ArrayList<>();
    Map<String, Object> answer = execute(request, old, tried::add);
    if (tried.stream().anyMatch(it -> old == null || !Objects.equals(old.value(), it.value()))) {
      Entry latest = at(versions, lastVersion);
      seen = ++lastVersion;
      answer = execute(request, latest, entry -> versions.put(lastVersion, entry));
      if (versions.size() > MAX_VERSIONS) {
        versions.pollFirstEntry();
      }
    }
    seenVersions.put(client, seen);
    return answer;
  }

  private static Entry at(NavigableMap<Long, Entry> versions, long version) {
    Map.Entry<Long, Entry> found = versions.floorEntry(version);
    return found == null ? null : found.getValue();
  }

  private Map<String, Object> lastWriteWins(JsonObject request) {
    Object key = request.fields().get("key");
    Entry gossip = anyReplica().get(key);
    if (gossip != null) {
      anyReplica().merge(key, gossip, (a, b) -> a.time() >= b.time() ? a : b);
    }
    return apply(request, anyReplica());
  }

  private Map<Object, Entry> anyReplica() {
    return replicas.get(random.nextInt(replicas.size()));
  }

  /** Executes a request on the entry of its key, which is null if there is none. */
  private Map<String, Object> execute(JsonObject request, Entry found, Consumer<Entry> store) {
    String type = request.text("type", "");
    return switch (type) {
      case "read" ->
          found == null
              ? error(20, "key does not exist")
              : Json.object("type", "read_ok", "value", found.value());
      case "write" -> write(request.fields().get("value"), store, "write_ok");
      case "cas" -> {
        if (found == null && !request.truth("create_if_not_exists", false)) {
          yield error(20, "key does not exist");
        }
        Object from = request.fields().get("from");
        yield found == null || Objects.equals(found.value(), from)
            ? write(request.fields().get("to"), store, "cas_ok")
            : error(
                22, "current value " + Json.write(found.value()) + " is not " + Json.write(from));
      }
      default -> error(10, "not supported: " + type);
    };
  }

  private Map<String, Object> write(Object value, Consumer<Entry> store, String type) {
    store.accept(new Entry(value, ++writes));
    return Map.of("type", type);
  }

  private static Map<String, Object> error(int code, String text) {
    return Map.of("type", "error", "code", code, "text", text);
  }
}
