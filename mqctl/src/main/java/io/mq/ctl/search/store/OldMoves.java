package io.mq.ctl.search.store;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.search.model.Layout;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts the moves that releases up to 0.12.0 have saved. Those had a {@code form}, from which
 * their kind of fault and its settings followed.
 */
final class OldMoves {

  private OldMoves() {}

  /** Converts all moves in some JSON. They lie in many parts of the state. */
  static void convertAll(Object json, Layout layout) throws JsonException {
    if (json instanceof List<?> list) {
      for (Object each : list) {
        convertAll(each, layout);
      }
    } else if (json instanceof Map<?, ?> map) {
      convertAll(new ArrayList<>(map.values()), layout);
      if (map.containsKey("form") && map.containsKey("outage")) {
        convert(new JsonObject(Map.of("move", map)).object("move"), layout.targetCount() > 1);
      }
    }
  }

  /** Converts one move. A node without peers can only be cut off from its clients. */
  static void convert(JsonObject move, boolean hasPeers) throws JsonException {
    Outage outage = move.as(FirstFormat.Named.class).outage();
    String form = move.text("form");
    boolean isCell = form.equals("WHOLE") || form.equals("LONG");
    Map<String, Object> settings = new TreeMap<>();
    String kind = outage.word();
    if (move.has("storm")) {
      kind = StormFault.KIND.name();
    } else if (outage.endsInSilence()) {
      settings.put("tells", isCell ? "clients" : "all");
    } else if (!isCell && outage == Outage.CUT_OFF && hasPeers) {
      kind = "isolate";
    } else if (!isCell && outage == Outage.RESTART && !move.has("aim")) {
      kind = "terminate";
    }
    if (form.equals("PARTIAL")) {
      settings.put("drop", "some");
    }
    move.fields()
        .putAll(Map.of("kind", kind, "settings", settings, "isProlonged", form.equals("LONG")));
  }
}
