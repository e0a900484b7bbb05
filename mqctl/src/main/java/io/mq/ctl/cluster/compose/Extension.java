package io.mq.ctl.cluster.compose;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The key {@code x-mq} of a compose file.
 *
 * @param spared the services on which no fault acts
 * @param tests the service in which the tests run
 * @param run the service of which the tests get a new container instead
 * @param data the folders in which services keep their data, for those that the file names
 * @param fields those of a cluster file
 */
record Extension(
    List<String> spared,
    Optional<String> tests,
    Optional<String> run,
    Map<String, List<String>> data,
    Map<String, Object> fields) {

  static final String KEY = "x-mq";

  private static final List<String> OWN = List.of("spare", "tests", "run", "data");

  /** The other fields of a cluster file say how nodes start, which the services do here. */
  private static final List<String> OF_CLUSTER_FILE =
      List.of(
          "port",
          "ready",
          "leader",
          "client",
          "leader_only",
          "setup",
          "workload",
          "converge",
          "start_timeout",
          "version",
          "needs",
          "disk_faults",
          "clock_faults",
          "fail_on_log",
          "name");

  static Extension read(ConfigValue project, Set<String> services) throws ConfigException {
    ConfigValue root = Values.object(project, KEY);
    for (Map.Entry<String, ConfigValue> field : root.fields().entrySet()) {
      if (!OWN.contains(field.getKey()) && !OF_CLUSTER_FILE.contains(field.getKey())) {
        throw new ConfigException(
            "%sunknown field; the fields are %s, %s"
                .formatted(
                    field.getValue().place(),
                    String.join(", ", OWN),
                    String.join(", ", OF_CLUSTER_FILE)));
      }
    }
    for (ConfigValue name : Values.list(root, "spare")) {
      requireService(name, name.scalar(), services);
    }
    Optional<String> tests = service(root, "tests", services);
    Optional<String> run = service(root, "run", services);
    if (tests.isPresent() && run.isPresent()) {
      throw new ConfigException("x-mq: tests and run both say where the tests run; remove one");
    }
    Map<String, List<String>> data = new HashMap<>();
    ConfigValue folders = Values.object(root, "data");
    for (Map.Entry<String, ConfigValue> service : folders.fields().entrySet()) {
      for (ConfigValue folder : Values.list(folders, service.getKey())) {
        Mounts.target(folder);
      }
      data.put(
          requireService(service.getValue(), service.getKey(), services),
          Values.texts(folders, service.getKey()));
    }
    Map<String, Object> fields = root.plainFields();
    fields.keySet().removeAll(OWN);
    return new Extension(Values.texts(root, "spare"), tests, run, data, fields);
  }

  private static Optional<String> service(ConfigValue root, String field, Set<String> services)
      throws ConfigException {
    Optional<ConfigValue> name = root.field(field);
    return name.isEmpty()
        ? Optional.empty()
        : Optional.of(requireService(name.get(), name.get().scalar(), services));
  }

  private static String requireService(ConfigValue place, String name, Set<String> services)
      throws ConfigException {
    if (!services.contains(name)) {
      throw new ConfigException(
          "%sexpected one of the services %s; got \"%s\""
              .formatted(place.place(), String.join(", ", services), name));
    }
    return name;
  }
}
