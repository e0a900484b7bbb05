package io.mq.ctl.os.sidecar;

import io.mq.shared.check.raft.RaftState;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Reads the object {@code raft} of one answer to {@code status}. It leaves out what it cannot use.
 */
final class RaftFields {

  static final String OBJECT = "raft";

  /** A longer hash is replaced by a digest of this length, and a longer role is cut. */
  private static final int MAX_CHARS = 32;

  /** A commit index may also tell how far a node has caught up, but no hash belongs to it. */
  private static final List<String> APPLIED = List.of("applied", "last_applied", "lastApplied");

  private static final Pattern NOT_OF_ROLE = Pattern.compile("[^a-z0-9]+");
  private static final Pattern WORD = Pattern.compile("[!-~]+");

  private final JsonObject status;
  private final Map<?, ?> raft;
  private final List<String> nodes;
  private final Map<String, String> problems = new TreeMap<>();

  /** Takes an answer, and the names of all nodes. */
  RaftFields(JsonObject status, List<String> nodes) {
    this.status = status;
    this.nodes = nodes;
    Object object = status.fields().get(OBJECT);
    this.raft = object instanceof Map<?, ?> map ? map : Map.of();
    if (status.has(OBJECT) && !(object instanceof Map)) {
      refuse(OBJECT, "an object", object);
    }
    Object term = status.fields().get("term");
    if (term != null && !term.equals("") && index(term).isEmpty()) {
      refuse("term", "a whole number", term);
    }
  }

  RaftState state(String node, String process, long askedNanos, long nanos) {
    String role = status.text("role", "").toLowerCase(Locale.ROOT);
    role = NOT_OF_ROLE.matcher(role).replaceAll("-");
    return new RaftState(
        node,
        process,
        askedNanos,
        nanos,
        role.substring(0, Math.min(role.length(), MAX_CHARS)),
        index(status.fields().get("term")).orElse(RaftState.UNKNOWN),
        applied(),
        number("commit"),
        number("last_index"),
        number("last_term"),
        vote(),
        Optional.ofNullable(raft.get("hash")).map(RaftFields::hash),
        isStored());
  }

  /** Returns a sentence for each field that {@link #state} could not use, by the field's name. */
  Map<String, String> problems() {
    return problems;
  }

  private long applied() {
    for (String name : APPLIED) {
      Optional<Long> index = index(status.fields().get(name));
      if (index.isPresent()) {
        return index.get();
      }
    }
    return RaftState.UNKNOWN;
  }

  private long number(String name) {
    Object value = raft.get(name);
    Optional<Long> number = index(value);
    if (value != null && number.isEmpty()) {
      refuse(OBJECT + "." + name, "a whole number", value);
    }
    return number.orElse(RaftState.UNKNOWN);
  }

  /** Libraries that count from 0 report -1 for "none yet". */
  private static Optional<Long> index(Object value) {
    return WatchedNode.wholeNumber(value).map(it -> Math.max(it, RaftState.UNKNOWN));
  }

  /**
   * Any other word may be how a library writes "no vote", and its first vote would seem a change.
   */
  private Optional<String> vote() {
    Object value = raft.get("voted_for");
    if (value == null || value.equals("")) {
      return raft.containsKey("voted_for") ? Optional.of(RaftState.NO_VOTE) : Optional.empty();
    }
    if (value instanceof String name && nodes.contains(name)) {
      return Optional.of(name);
    }
    refuse(
        OBJECT + ".voted_for",
        "the name of a node, such as \"" + nodes.getFirst() + "\", or null",
        value);
    return Optional.empty();
  }

  private boolean isStored() {
    Object value = raft.get("stored");
    if (value != null && !(value instanceof Boolean)) {
      refuse(OBJECT + ".stored", "true or false", value);
    }
    return Boolean.TRUE.equals(value);
  }

  private static String hash(Object value) {
    String text = value instanceof String word ? word : Json.write(sorted(value));
    return text.length() <= MAX_CHARS && WORD.matcher(text).matches()
        ? text
        : UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString().replace("-", "");
  }

  /** The order of an object's fields means nothing, and may differ between two nodes. */
  private static Object sorted(Object value) {
    if (value instanceof Map<?, ?> map) {
      Map<String, Object> fields = new TreeMap<>();
      map.forEach((name, each) -> fields.put(name.toString(), sorted(each)));
      return fields;
    }
    return value instanceof List<?> list ? list.stream().map(RaftFields::sorted).toList() : value;
  }

  private void refuse(String field, String expected, Object value) {
    problems.put(
        field,
        "The status field %s was ignored, because it was %s; send %s."
            .formatted(field, JsonObject.describe(value), expected));
  }
}
