package io.mq.ctl.cluster.compose;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Container.Mount;
import io.mq.ctl.cluster.config.Container.Role;
import io.mq.ctl.cluster.config.Description;
import io.mq.ctl.cluster.config.Field;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.PublishedPort;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.json.Json;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Turns a resolved compose file into a cluster file with one node for each container. */
final class Translation {

  /** For the containers to start, before any health check. */
  private static final long START_MILLIS = 60_000;

  private static final long MAX_START_MILLIS = 3_600_000;

  private final ConfigValue project;
  private final Tools tools;
  private final Consumer<String> warnings;
  private final Consumer<String> progress;

  private final List<Service> services = new ArrayList<>();
  private final Map<String, Role> roles = new HashMap<>();
  private final Extension extension;

  private final List<Container> containers = new ArrayList<>();
  private final List<ClusterFile.Node> nodes = new ArrayList<>();
  private final Map<String, Object> perNode = new LinkedHashMap<>();
  private final List<String> published = new ArrayList<>();

  Translation(
      ConfigValue project,
      List<String> without,
      Tools tools,
      Consumer<String> warnings,
      Consumer<String> progress)
      throws ConfigException {
    this.project = project;
    this.tools = tools;
    this.warnings = warnings;
    this.progress = progress;
    Map<String, ConfigValue> all = Values.object(project, "services").fields();
    for (String name : without) {
      if (!all.containsKey(name)) {
        throw new ConfigException(
            "--without: expected one of the services %s; got \"%s\""
                .formatted(String.join(", ", all.keySet()), name));
      }
    }
    extension = Extension.read(project, all.keySet());
    for (Map.Entry<String, ConfigValue> each : all.entrySet()) {
      Service service = new Service(each.getKey(), each.getValue());
      if (service.replicas() > 0 && !without.contains(service.name())) {
        services.add(service);
        roles.put(service.name(), Role.TARGET);
      }
    }
    Keys.check(project, services, warnings);
    if (extension.run().isPresent()) {
      Service copy = new Service(extension.run().get(), all.get(extension.run().get())).forTests();
      if (all.containsKey(copy.name())) {
        throw new ConfigException(
            "x-mq.run: its container would be called "
                + copy.name()
                + ", as a service is; rename that");
      }
      Keys.check(project, List.of(copy), _ -> {});
      services.add(copy);
      roles.put(copy.name(), Role.TESTS);
    }
    if (extension.tests().filter(without::contains).isPresent()) {
      throw new ConfigException(
          "--without: the tests run in " + extension.tests().get() + "; keep it");
    }
  }

  /** Returns the cluster. Mistakes that need no image are reported before any is built. */
  ClusterFile cluster(Path folder) throws ConfigException {
    assignRoles();
    services.sort(
        Comparator.comparing((Service each) -> !isTarget(each)).thenComparing(Service::name));
    requireSize();
    placeNamesakes();
    Mounts mounts = new Mounts(project, services, tools);
    var _ = description(folder, _ -> {});
    tools.requirePodman();
    Map<String, Images.Found> images = new Images(tools, progress).of(services);
    for (Service service : services) {
      add(service, images.get(service.name()), mounts);
    }
    requireHealthChecks();
    requireDistinctPorts();
    warnOfNamesakes();
    Description description = description(folder, warnings);
    Optional<String> refusal = Container.diskRefusal(containers);
    if (refusal.isPresent() && description.get(Fields.DISK_FAULTS).isSupervised()) {
      throw new ConfigException("x-mq.disk_faults: " + refusal.get());
    }
    return new ClusterFile(description.with(Fields.CONTAINERS, List.copyOf(containers)), nodes);
  }

  private void assignRoles() throws ConfigException {
    extension.spared().forEach(name -> roles.replace(name, Role.SPARED));
    for (Service service : services) {
      service
          .conditions()
          .forEach((name, condition) -> {
            if (condition.equals("service_completed_successfully")) {
              roles.replace(name, Role.JOB);
            }
          });
    }
    extension.tests().ifPresent(name -> roles.replace(name, Role.TESTS));
  }

  private void requireSize() throws ConfigException {
    int count = 0;
    int ports = 0;
    for (Service service : services) {
      count += service.replicas();
      ports += service.replicas() * service.tcpPorts().size();
      if (ports > PublishedPort.MAX_ENTRIES) {
        throw new ConfigException(
            "services.%s.ports: with these, the file publishes more than %d ports; narrow the ranges"
                .formatted(service.name(), PublishedPort.MAX_ENTRIES));
      }
    }
    if (count < 1 || count > ClusterFile.MAX_NODES) {
      throw new ConfigException(
          "expected 1 to %d containers; got %d".formatted(ClusterFile.MAX_NODES, count));
    }
    if (!roles.containsValue(Role.TARGET)) {
      throw new ConfigException("every service is spared from faults; take one out of x-mq.spare");
    }
  }

  private void requireHealthChecks() throws ConfigException {
    for (Service service : services) {
      for (Container other : containers) {
        if (other.health().isEmpty()
            && !service.canDoWithout(other.service())
            && "service_healthy".equals(service.conditions().get(other.service()))) {
          throw new ConfigException(
              "%s waits until %s is healthy, but that has no healthcheck; add one"
                  .formatted(service.name(), other.service()));
        }
      }
    }
  }

  private void requireDistinctPorts() throws ConfigException {
    Set<Integer> taken = new HashSet<>();
    for (Container container : containers) {
      for (Container.Port port : container.ports()) {
        if (!taken.add(port.published())) {
          throw new ConfigException(
              "services.%s.ports: %d is published twice, and all ports share the loopback address"
                  .formatted(container.service(), port.published()));
        }
      }
    }
  }

  private void add(Service service, Images.Found image, Mounts all) throws ConfigException {
    Role role = roles.get(service.name());
    Optional<List<String>> data = Optional.ofNullable(extension.data().get(service.name()));
    List<Mount> mounts = all.of(service, image, data.orElse(List.of()));
    Optional<Container.HealthCheck> health = service.health(image);
    boolean usesReady =
        health.isEmpty()
            && role == Role.TARGET
            && (!service.tcpPorts().isEmpty()
                || Stream.of(Fields.READY, Fields.PORT, Fields.CLIENT)
                    .map(Field::name)
                    .anyMatch(extension.fields()::containsKey));
    boolean usesDns =
        !service.servesDns(image)
            && mounts.stream().noneMatch(mount -> mount.target().equals("/etc/resolv.conf"));
    // Only one replica can have a given port of this machine.
    List<Container.Port> fixed =
        service.tcpPorts().stream().filter(port -> port.published() > 0).toList();
    for (int replica = 1; replica <= service.replicas(); replica++) {
      List<String> names = service.names(Values.text(project, "name", "mq"), replica, services);
      containers.add(
          new Container(
              service.name(),
              service.withNetworks(names, project),
              service.hosts(),
              image.image(),
              service.program(image),
              mounts,
              replica == 1 ? fixed : List.of(),
              service.dependencies(),
              health,
              usesReady,
              usesDns,
              role,
              Mounts.data(mounts, data)));
      nodes.add(
          new ClusterFile.Node(
              ClusterFile.Node.ANY.ip(), service.mainPort(image), Optional.empty()));
      String node = "n" + nodes.size();
      perNode.put(node, Json.object("names", names.stream().filter(Service::isHostName).toList()));
      for (Container.Port port : service.tcpPorts()) {
        boolean isFixed = containers.getLast().ports().contains(port);
        published.add((isFixed ? port.published() + ":" : "") + node + ":" + port.target());
      }
    }
  }

  /**
   * Makes a service that is called n2 the second node, unless that mixes spared ones and others.
   */
  private void placeNamesakes() throws ConfigException {
    for (int index = 0, node = 1;
        index < services.size();
        node += services.get(index++).replicas()) {
      for (int other = 0; other < services.size(); other++) {
        Service namesake = services.get(other);
        Service present = services.get(index);
        if (namesake.name().equals("n" + node)
            && namesake.replicas() == present.replicas()
            && isTarget(namesake) == isTarget(present)) {
          Collections.swap(services, index, other);
        }
      }
    }
  }

  private boolean isTarget(Service service) {
    return roles.get(service.name()) == Role.TARGET;
  }

  private void warnOfNamesakes() {
    for (int node = 1; node <= containers.size(); node++) {
      String name = "n" + node;
      Container numbered = containers.get(node - 1);
      if (!numbered.names().contains(name)
          && containers.stream().anyMatch(other -> other.names().contains(name))) {
        warnings.accept(
            "in commands and schedules, %s is the node of %s; on the network, it is as in the file."
                .formatted(name, numbered.service()));
      }
    }
  }

  /** Returns how long Docker would wait for a container before it calls it unhealthy. */
  private long healthyMillis(Container container) {
    return container
        .health()
        .map(check ->
            check.startPeriodMillis()
                + check.retries() * Math.min(check.intervalMillis(), MAX_START_MILLIS))
        .orElse(0L);
  }

  /** Has the reader of cluster files validate the fields, so that they mean the same in both. */
  private Description description(Path folder, Consumer<String> report) throws ConfigException {
    Map<String, Object> fields = new LinkedHashMap<>();
    if (!extension.fields().containsKey(Fields.CLIENT.name())
        || extension.fields().containsKey(Fields.LEADER.name())) {
      fields.put(Fields.READY.name(), "{port}");
    }
    long startMillis = containers.stream().mapToLong(this::healthyMillis).max().orElse(0);
    if (startMillis > 0) {
      fields.put(
          Fields.START_TIMEOUT.name(),
          Math.min(MAX_START_MILLIS, START_MILLIS + startMillis) + "ms");
    }
    fields.putAll(extension.fields());
    fields.put("nodes", Math.max(1, nodes.size()));
    fields.put(Fields.COMMAND.name(), "podman");
    fields.put(Fields.SANDBOX.name(), true);
    fields.put(Fields.USER.name(), "root");
    fields.put(Fields.KEEPS_DATA.name(), true);
    fields.put(Fields.PER_NODE.name(), perNode);
    fields.put(Fields.PUBLISH.name(), published);
    try {
      return new ClusterFileReader(text -> report.accept(inExtension(text)))
          .parse(Json.write(fields), folder)
          .description();
    } catch (ConfigException e) {
      throw new ConfigException(inExtension(e.getMessage()));
    }
  }

  private static String inExtension(String message) {
    return message.replaceFirst("^line 1, field ", Extension.KEY + ".");
  }
}
