package io.mq.ctl.cluster.state;

import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What mqctl knows about a cluster whose nodes are not its own processes. Their records hold the
 * addresses that they advertise.
 *
 * @param forTesting whether faults may be injected without asking
 * @param mappings how this machine reaches addresses that it cannot use directly
 */
public record Attachment(boolean forTesting, List<AddressMapping> mappings) {

  /** Copies the list. */
  public Attachment {
    mappings = List.copyOf(mappings);
  }

  /** Returns a copy with one more mapping. */
  public Attachment plus(AddressMapping mapping) {
    return new Attachment(
        forTesting, Stream.concat(mappings.stream(), Stream.of(mapping)).toList());
  }

  Map<String, Object> fields() {
    return Json.object(
        "forTesting", forTesting, "mappings", mappings.stream().map(Object::toString).toList());
  }

  static Attachment read(JsonObject json) throws JsonException {
    List<AddressMapping> mappings = new ArrayList<>();
    for (String text : json.texts("mappings")) {
      mappings.add(
          AddressMapping.parse(text)
              .orElseThrow(() -> json.wrong("mappings", "a list of HOST[:PORT]=HOST[:PORT]")));
    }
    return new Attachment(json.truth("forTesting", false), mappings);
  }
}
