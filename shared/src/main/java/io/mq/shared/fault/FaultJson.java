package io.mq.shared.fault;

import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The JSON form of faults. A node is asked for {@code
 * {"faults":[{"effect":"delay","delayMillis":200,"peers":["n2"]}]}} and answers the same with
 * {@code id} and {@code remainingMillis}. Readers throw {@link IllegalArgumentException} for
 * invalid faults and {@link IOException} for invalid JSON.
 */
public final class FaultJson {

  private static final String FAULTS = "faults";
  private static final String EFFECT = "effect";
  private static final String DIRECTION = "direction";
  private static final String PEERS = "peers";
  private static final String MESSAGES = "messages";
  private static final String PORT = "port";
  private static final String SEED = "seed";
  private static final String LEASE = "leaseMillis";
  private static final String ID = "id";
  private static final String RENEW = "renew";
  private static final String REMAINING = "remainingMillis";

  /** Beside the list, by id, because the reader of a fault rejects unknown fields. */
  private static final String EVIDENCE = "evidence";

  private FaultJson() {}

  /** Reads one fault. The parameters of the effect are fields beside the others. */
  public static FaultSpec spec(JsonObject json) {
    return spec(new FaultFields(json));
  }

  private static FaultSpec spec(FaultFields fields) {
    String name = fields.text(EFFECT);
    Effect effect = Effect.Type.read(name, fields);
    Long seed = fields.optionalNumber(SEED);
    boolean network = effect instanceof NetworkEffect;
    FaultSpec spec =
        new FaultSpec(
            effect,
            network ? Direction.of(fields.text(DIRECTION)) : Direction.BOTH,
            network ? peers(fields.texts(PEERS)) : new TreeSet<>(),
            network ? messages(fields.texts(MESSAGES)) : new TreeSet<>(),
            network ? port(fields.optionalNumber(PORT)) : 0,
            seed == null ? OptionalLong.empty() : OptionalLong.of(seed),
            fields.number(LEASE, FaultSpec.DEFAULT_LEASE_MILLIS));
    fields.rejectUnread(EFFECT + " " + name);
    return spec;
  }

  private static SortedSet<NodeId> peers(List<String> names) {
    TreeSet<NodeId> peers = new TreeSet<>();
    for (String name : nonEmpty(PEERS, names)) {
      peers.add(
          NodeId.parseHost(name)
              .orElseThrow(() ->
                  new IllegalArgumentException("peers must be nodes such as n2; got " + name)));
    }
    return peers;
  }

  private static int port(Long number) {
    if (number == null) {
      return 0;
    }
    FaultFields.checkRange(PORT, number, 1, FaultSpec.MAX_PORT);
    return number.intValue();
  }

  private static SortedSet<MessageType> messages(List<String> names) {
    TreeSet<MessageType> types = new TreeSet<>();
    nonEmpty(MESSAGES, names).forEach(name -> types.add(new MessageType(name)));
    return types;
  }

  private static List<String> nonEmpty(String field, List<String> list) {
    if (list != null && list.isEmpty()) {
      throw new IllegalArgumentException(
          field + " must not be empty; omit the field to select all");
    }
    return list == null ? List.of() : list;
  }

  /** Returns the fields of one fault. */
  public static Map<String, Object> json(FaultSpec spec) {
    Map<String, Object> json = Json.object(EFFECT, spec.effect().type().toString());
    json.putAll(spec.effect().parameters());
    if (spec.effect() instanceof NetworkEffect) {
      json.put(DIRECTION, spec.direction().toString());
      if (!spec.peers().isEmpty()) {
        json.put(PEERS, spec.peers().stream().map(NodeId::toString).toList());
      }
      if (!spec.messages().isEmpty()) {
        json.put(MESSAGES, spec.messages().stream().map(MessageType::toString).toList());
      }
      if (spec.port() != 0) {
        json.put(PORT, spec.port());
      }
    }
    if (spec.effect().isRandom() && spec.seed().isPresent()) {
      json.put(SEED, spec.seed().getAsLong());
    }
    json.put(LEASE, spec.leaseMillis());
    return json;
  }

  /** Writes the request that injects these faults. */
  public static String request(List<FaultSpec> specs) {
    return Json.write(Map.of(FAULTS, specs.stream().map(FaultJson::json).toList()));
  }

  /** Reads the output of {@link #request}, which may only select messages of mqnode. */
  public static List<FaultSpec> readRequest(String body) throws IOException {
    JsonObject json = Json.parse(body);
    if (!(json.fields().get(FAULTS) instanceof List<?> faults) || faults.isEmpty()) {
      throw new IllegalArgumentException("faults must be a list of at least one fault");
    }
    List<FaultSpec> specs = new ArrayList<>();
    for (Object fault : faults) {
      if (!(fault instanceof Map<?, ?> fields)) {
        throw new IllegalArgumentException("a fault must be a JSON object; got " + fault);
      }
      Map<String, Object> named = new LinkedHashMap<>();
      fields.forEach((name, value) -> named.put(name.toString(), value));
      FaultSpec spec = spec(new JsonObject(named));
      spec.messages().forEach(type -> MessageType.ofMqnode(type.name()));
      specs.add(spec);
    }
    return specs;
  }

  /** Extends the leases of these faults. */
  public record Renewal(List<String> ids, long leaseMillis) {

    /**
     * Copies the list.
     *
     * @throws IllegalArgumentException if it is empty or the lease is out of range
     */
    public Renewal {
      FaultFields.checkRange(LEASE, leaseMillis, 1, FaultSpec.MAX_LEASE_MILLIS);
      ids = List.copyOf(ids);
      if (ids.isEmpty()) {
        throw new IllegalArgumentException(RENEW + " must name at least one fault");
      }
    }
  }

  /** Writes the request that renews leases. */
  public static String renewal(Renewal renewal) {
    return Json.write(Json.object(RENEW, renewal.ids(), LEASE, renewal.leaseMillis()));
  }

  /** Reads the output of {@link #renewal}. */
  public static Renewal readRenewal(String body) throws IOException {
    FaultFields fields = new FaultFields(Json.parse(body));
    List<String> ids = fields.texts(RENEW);
    long leaseMillis = fields.number(LEASE);
    fields.rejectUnread("a renewal");
    return new Renewal(ids == null ? List.of() : ids, leaseMillis);
  }

  /** Writes the response of a node that has these faults or has cleared them. */
  public static String answer(List<FaultView> views) {
    List<Map<String, Object>> list = new ArrayList<>();
    Map<String, Object> evidence = new LinkedHashMap<>();
    for (FaultView view : views) {
      Map<String, Object> json = Json.object(ID, view.id());
      json.putAll(json(view.spec()));
      json.put(REMAINING, view.remainingMillis());
      list.add(json);
      view.evidence().ifPresent(known -> evidence.put(view.id(), known.fields()));
    }
    return Json.write(
        evidence.isEmpty() ? Map.of(FAULTS, list) : Json.object(FAULTS, list, EVIDENCE, evidence));
  }

  /**
   * Reads the output of {@link #answer}.
   *
   * @throws IOException if it is anything else
   */
  public static List<FaultView> readAnswer(JsonObject json) throws IOException {
    List<FaultView> views = new ArrayList<>();
    try {
      for (JsonObject each : json.objects(FAULTS)) {
        FaultFields fields = new FaultFields(each);
        String id = fields.text(ID);
        long remainingMillis = fields.number(REMAINING);
        Optional<FaultEvidence> evidence =
            json.has(EVIDENCE) && json.object(EVIDENCE).has(id)
                ? Optional.of(json.object(EVIDENCE).object(id).as(FaultEvidence.class))
                : Optional.empty();
        views.add(new FaultView(id, spec(fields), remainingMillis, evidence));
      }
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    return views;
  }
}
