package io.mq.ctl.cluster.state;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What mqctl knows about a cluster whose nodes are not its own processes. Their records hold the
 * addresses that they advertise.
 *
 * @param forTesting whether faults may be injected without asking
 * @param mappings how this machine reaches addresses that it cannot use directly
 * @param release empty unless the nodes are pods of the Helm chart
 */
public record Attachment(
    boolean forTesting, List<AddressMapping> mappings, Optional<HelmRelease> release) {

  /** Copies the list. */
  public Attachment {
    mappings = List.copyOf(mappings);
  }

  /** Describes a cluster of which only the endpoints are known. */
  public Attachment(boolean forTesting, List<AddressMapping> mappings) {
    this(forTesting, mappings, Optional.empty());
  }

  /** Returns a copy with one more mapping. */
  public Attachment plus(AddressMapping mapping) {
    return new Attachment(
        forTesting, Stream.concat(mappings.stream(), Stream.of(mapping)).toList(), release);
  }

  Map<String, Object> fields() {
    Map<String, Object> fields =
        Json.object(
            "forTesting", forTesting, "mappings", mappings.stream().map(Object::toString).toList());
    release.ifPresent(known -> fields.put("release", Json.fields(known)));
    return fields;
  }

  static Attachment read(JsonObject json) throws JsonException {
    List<AddressMapping> mappings = new ArrayList<>();
    for (String text : json.texts("mappings")) {
      mappings.add(
          AddressMapping.parse(text)
              .orElseThrow(() -> json.wrong("mappings", "a list of HOST[:PORT]=HOST[:PORT]")));
    }
    Optional<HelmRelease> release =
        json.has("release")
            ? Optional.of(HelmRelease.read(json.object("release")))
            : Optional.empty();
    return new Attachment(json.truth("forTesting", false), mappings, release);
  }
}
