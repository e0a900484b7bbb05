package io.mq.ctl.cluster.state;

import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Field;
import io.mq.ctl.cluster.config.Fields;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.config.NodeSnapshots;
import io.mq.shared.config.NodeTiming;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Embeds the description of a cluster in {@code cluster.json}. Its fields stand in one object, as
 * they do in a cluster file, so a new field needs no change here.
 *
 * <p>The exceptions are those that released versions saved under other names. They stay there,
 * because other programs read them, and so do those versions after a rollback.
 */
final class SavedDescription {

  private static final List<Field<?>> UNDER_OTHER_NAMES =
      List.of(
          Fields.TIMING,
          Fields.SNAPSHOTS,
          Fields.HEAP,
          Fields.JVM_OPTIONS,
          Fields.SHARED_PORT,
          Fields.HOST_NAMES,
          Fields.SQS_CREDENTIALS,
          Fields.USERS);

  private SavedDescription() {}

  /** Adds the fields with other names to {@code json}, and returns the object with the rest. */
  static Map<String, Object> write(NodeSetup setup, Map<String, Object> json) {
    Description description = setup.description();
    description.find(Fields.TIMING).ifPresent(timing -> json.put("timing", timing.fields()));
    description.find(Fields.SNAPSHOTS).ifPresent(limits -> json.put("snapshots", limits.fields()));
    description.find(Fields.HEAP).ifPresent(heap -> json.put("heap", heap));
    json.put("jvmOptions", description.get(Fields.JVM_OPTIONS));
    Map<String, Object> nested =
        Json.object(
            "hasFixedPort",
            setup.hasFixedPort(),
            "hostNames",
            setup.hostNames(),
            "environment",
            setup.environment());
    setup.sqsCredentials().ifPresent(pair -> nested.put("sqsCredentials", pair));
    setup.users().ifPresent(file -> nested.put("users", file));
    json.put("setup", nested);
    return description.without(UNDER_OTHER_NAMES::contains).fields();
  }

  /**
   * Reads what this or any earlier version saved.
   *
   * @param rest the name of the object with the fields that have their own names
   */
  static NodeSetup read(JsonObject json, String rest) throws IOException {
    Description description =
        (json.has(rest) ? parse(json.object(rest)) : Description.DEFAULT)
            .withOptional(Fields.TIMING, json.optional("timing", NodeTiming.class))
            .withOptional(Fields.SNAPSHOTS, json.optional("snapshots", NodeSnapshots.class))
            .withOptional(Fields.HEAP, Optional.ofNullable(json.text("heap", null)))
            .with(Fields.JVM_OPTIONS, List.copyOf(json.texts("jvmOptions")));
    if (!json.has("setup")) {
      return new NodeSetup(description, Map.of());
    }
    JsonObject nested = json.object("setup");
    if (nested.truth("hasFixedPort", false)) {
      description = description.with(Fields.SHARED_PORT, (int) json.number("sharedPort", 0));
    }
    Map<String, String> environment = new TreeMap<>();
    JsonObject variables = nested.object("environment");
    for (String name : variables.fields().keySet()) {
      environment.put(name, variables.text(name));
    }
    return new NodeSetup(
        description
            .with(Fields.HOST_NAMES, List.copyOf(nested.texts("hostNames")))
            .withOptional(
                Fields.SQS_CREDENTIALS, Optional.ofNullable(nested.text("sqsCredentials", null)))
            .with(Fields.USERS, Optional.ofNullable(nested.text("users", null))),
        environment);
  }

  private static Description parse(JsonObject json) throws IOException {
    try {
      return Description.readSaved(ConfigValue.parse(Json.write(json.fields()), true, ""));
    } catch (ConfigException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
