package io.mq.ctl.chaos.nemesis;

import io.mq.ctl.chaos.nemesis.FaultKind.Fault;
import io.mq.ctl.chaos.nemesis.FaultKind.Injected;
import io.mq.ctl.chaos.schedule.PlannedFault;
import io.mq.ctl.fault.FaultPlan;
import io.mq.ctl.fault.Partition;
import io.mq.ctl.fault.Shape;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.fault.Direction;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.Block;
import io.mq.shared.fault.FaultJson;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.MessageType;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Faults that the system injects on request: see {@link SystemUnderTest#inject}. */
final class LinkFaults {

  /** The setting that restricts a network fault to some types of messages. */
  static final String MESSAGES = "messages";

  private static final long LEASE_MILLIS = SystemUnderTest.LEASE_MILLIS;

  private LinkFaults() {}

  static Injected partition(PlannedFault plan, Target target) {
    Partition partition = Partition.parse(plan.nodes(), target.all(), target::select);
    return target.inject(
        partition.plan(LEASE_MILLIS),
        partition.groups().getFirst(),
        "separated (" + partition.describe() + ")");
  }

  static Injected cut(Shape shape, PlannedFault plan, Target target) {
    List<NodeId> nodes = target.select(plan.nodes());
    FaultPlan cut =
        FaultPlan.ofLinks(
            new Block(),
            shape.links(nodes, target.all(), target.random()),
            FaultPlan.Options.lease(LEASE_MILLIS));
    return target.inject(cut, nodes, shape.effect());
  }

  /** A node can send but not receive, or receive but not send (lesson 8). */
  static Fault oneWay(PlannedFault plan) {
    boolean in = plan.choice("direction", "in", "out").equals("in");
    List<MessageType> types = messages(plan);
    FaultSpec block =
        FaultSpec.network(new Block(), LEASE_MILLIS)
            .with(in ? Direction.IN : Direction.OUT)
            .only(types);
    String lost = types.isEmpty() ? "nothing" : "no " + plan.settings().get(MESSAGES);
    return target -> inject(block, plan, target, (in ? "receives " : "sends ") + lost);
  }

  /**
   * Reads any effect. The settings of the fault are the effect's parameters as in JSON, and for
   * network effects {@code direction}, {@code peers} and {@code messages}.
   */
  static Fault effect(Effect.Type type, PlannedFault plan) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("effect", type.toString());
    plan.settings().forEach((name, value) -> fields.put(name, jsonValue(name, value)));
    fields.put("leaseMillis", LEASE_MILLIS);
    FaultSpec spec;
    try {
      spec = FaultJson.spec(new JsonObject(fields));
    } catch (IllegalArgumentException e) {
      throw ClusterException.usage(plan.describe() + ": " + e.getMessage() + ".");
    }
    return target -> {
      FaultSpec seeded = spec.effect().isRandom() ? spec.seeded(target.random().nextLong()) : spec;
      return inject(seeded, plan, target, spec.effect().describe());
    };
  }

  private static Injected inject(FaultSpec spec, PlannedFault plan, Target target, String detail) {
    List<NodeId> nodes = target.select(plan.nodes());
    return target.inject(FaultPlan.of(spec, nodes, target.all()), nodes, detail);
  }

  private static Object jsonValue(String name, String value) {
    if (name.equals("peers") || name.equals(MESSAGES)) {
      return words(value);
    }
    if (value.matches("-?[0-9]{1,18}")) {
      return Long.parseLong(value);
    }
    return value.matches("-?[0-9]+\\.[0-9]+") ? (Object) Double.parseDouble(value) : value;
  }

  static List<MessageType> messages(PlannedFault plan) {
    return words(plan.settings().getOrDefault(MESSAGES, "")).stream()
        .map(MessageType::new)
        .toList();
  }

  private static List<String> words(String setting) {
    return Pattern.compile("[\\s,]+")
        .splitAsStream(setting)
        .filter(word -> !word.isEmpty())
        .toList();
  }
}
