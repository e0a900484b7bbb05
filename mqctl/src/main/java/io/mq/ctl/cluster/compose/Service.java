package io.mq.ctl.cluster.compose;

import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.Container.Dependency;
import io.mq.ctl.cluster.config.Container.HealthCheck;
import io.mq.ctl.cluster.config.Container.Port;
import io.mq.ctl.cluster.config.Container.Program;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A service of a compose file. Its keys override the settings of its image as with Docker. */
record Service(String name, ConfigValue keys) {

  private static final int MAX_PORT = 65_535;
  private static final long DEFAULT_HEALTH_MILLIS = 30_000;
  private static final int DEFAULT_RETRIES = 3;
  private static final String DEFAULT_PATH =
      "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  /** The keys that are options of {@code podman create} with the same values. */
  private static final List<List<String>> OPTIONS =
      List.of(
          List.of("cap_drop", "--cap-drop"),
          List.of("cap_add", "--cap-add"),
          List.of("group_add", "--group-add"),
          List.of("init", "--init"),
          List.of("read_only", "--read-only"),
          List.of("stdin_open", "--interactive"),
          List.of("tty", "--tty"));

  int replicas() throws ConfigException {
    Optional<ConfigValue> count = Values.object(keys, "deploy").field("replicas");
    count = count.isPresent() ? count : keys.field("scale");
    return count.isPresent() ? count.get().number(0, ClusterFile.MAX_NODES) : 1;
  }

  /**
   * Returns the names of a replica, which are counted from 1. Its host name is the first. A name
   * that the file does not spell out yields to one that it does.
   */
  List<String> names(String project, int replica, List<Service> all) throws ConfigException {
    List<String> taken = new ArrayList<>();
    for (Service other : all) {
      taken.addAll(other.equals(this) ? List.of() : other.givenNames(all));
    }
    List<String> given = givenNames(all);
    List<String> names = new ArrayList<>(Values.texts(keys, "hostname"));
    if (!names.stream().allMatch(Service::isHostName)) {
      throw keys.field("hostname")
          .orElseThrow()
          .wrong("expected a host name of at most 64 characters");
    }
    String numbered = name + "-" + replica;
    if (replicas() > 1 && !taken.contains(numbered)) {
      names.add(numbered);
    }
    names.addAll(given);
    if (!taken.contains(project + "-" + numbered)) {
      names.add(project + "-" + numbered);
    }
    if (!isHostName(names.getFirst())) {
      // Like Docker's, this host name is twelve hexadecimal digits.
      names.addFirst("%012x".formatted(Integer.toUnsignedLong(numbered.hashCode())));
    }
    return names.stream().distinct().toList();
  }

  /** Docker also knows each name with that of a network after it, such as db.shop_default. */
  List<String> withNetworks(List<String> names, ConfigValue project) throws ConfigException {
    List<String> all = new ArrayList<>(names);
    Set<String> own = Values.object(keys, "networks").fields().keySet();
    for (String network : own.isEmpty() ? Set.of("default") : own) {
      String domain =
          Values.text(
              Values.object(Values.object(project, "networks"), network),
              "name",
              Values.text(project, "name", "mq") + "_" + network);
      names.stream()
          .map(it -> it + "." + domain)
          .filter(it -> it.matches("[^\\s#]+"))
          .forEach(all::add);
    }
    return all.stream().distinct().toList();
  }

  /**
   * Returns what {@code docker compose run} makes of it: a container with its image, variables and
   * mounts, but without its ports and names. That one only waits, so that tests can run in it.
   */
  Service forTests() throws ConfigException {
    Map<String, ConfigValue> fields = new LinkedHashMap<>(keys.fields());
    fields
        .keySet()
        .removeAll(
            List.of(
                "command",
                "container_name",
                "deploy",
                "hostname",
                "networks",
                "ports",
                "restart",
                "scale"));
    // The init of podman is in every container that asks for it, even if its image has no sleep.
    fields.putAll(
        ConfigValue.parse(
                "{entrypoint: [/run/podman-init, -P], init: true, healthcheck: {disable: true}}",
                false,
                "")
            .fields());
    return new Service(name + "-run", new ConfigValue(keys.path(), keys.line(), fields, ""));
  }

  private List<String> givenNames(List<Service> all) throws ConfigException {
    List<String> names = new ArrayList<>(List.of(name));
    names.addAll(Values.texts(keys, "container_name"));
    ConfigValue networks = Values.object(keys, "networks");
    for (String network : networks.fields().keySet()) {
      names.addAll(Values.texts(Values.object(networks, network), "aliases"));
    }
    for (Service other : all) {
      Values.texts(other.keys(), "links").stream()
          .filter(link -> link.startsWith(name + ":"))
          .forEach(link -> names.add(link.substring(name.length() + 1)));
    }
    for (String each : names) {
      if (!each.matches("[^\\s#]+")) {
        throw new ConfigException(keys.place() + "\"" + each + "\" cannot be a host name");
      }
    }
    return names;
  }

  /** Returns true for a name that Linux takes as that of a machine. */
  static boolean isHostName(String name) {
    return name.matches("\\w[\\w.-]{0,63}");
  }

  /** Returns true if it is a name server itself, which leaves no port 53 for another one. */
  boolean servesDns(Images.Found image) throws ConfigException {
    List<String> ports = new ArrayList<>(Values.texts(keys, "expose"));
    for (ConfigValue port : Values.list(keys, "ports")) {
      ports.addAll(Values.texts(port, "target"));
    }
    ports.addAll(Values.object(image.config(), "ExposedPorts").fields().keySet());
    return ports.stream().anyMatch(port -> port.matches("53(/.*)?"));
  }

  /** Returns {@code extra_hosts} as lines of a hosts file. */
  List<String> hosts() throws ConfigException {
    List<String> lines = new ArrayList<>();
    for (ConfigValue entry : Values.list(keys, "extra_hosts")) {
      String[] parts = entry.scalar().split("[=:]", 2);
      // The name of Docker's host stays unknown, because the sandbox has no route to it.
      if (parts.length == 2 && !parts[1].equals("host-gateway")) {
        lines.add(parts[1].replaceAll("^\\[(.*)]$", "$1") + " " + parts[0]);
      }
    }
    return lines;
  }

  /** Returns the entries of {@code ports}; those for which any free port will do publish 0. */
  List<Port> tcpPorts() throws ConfigException {
    List<Port> ports = new ArrayList<>();
    for (ConfigValue port : Values.list(keys, "ports")) {
      if (Values.text(port, "protocol", "tcp").equals("tcp")) {
        ports.add(
            new Port(
                firstPort(Values.texts(port, "published").stream()).orElse(0),
                port.field("target").orElse(port).number(1, MAX_PORT)));
      }
    }
    return ports.stream().distinct().toList();
  }

  /** Returns the value of <code>{port}</code>: the first that it publishes, or else exposes. */
  Optional<Integer> mainPort(Images.Found image) throws ConfigException {
    List<String> ports = new ArrayList<>();
    tcpPorts().forEach(port -> ports.add(Integer.toString(port.target())));
    ports.addAll(Values.texts(keys, "expose"));
    ports.addAll(Values.object(image.config(), "ExposedPorts").fields().keySet());
    return firstPort(ports.stream());
  }

  private static Optional<Integer> firstPort(Stream<String> portsAndRanges) {
    return portsAndRanges
        .filter(text -> text.matches("[0-9]{1,5}(-[0-9]+)?(/tcp)?"))
        .map(text -> Integer.valueOf(text.split("[-/]", 2)[0]))
        .filter(port -> port >= 1 && port <= MAX_PORT)
        .findFirst();
  }

  /** Returns the condition of each service in {@code depends_on}. */
  Map<String, String> conditions() throws ConfigException {
    Map<String, String> conditions = new LinkedHashMap<>();
    for (Map.Entry<String, ConfigValue> each :
        Values.object(keys, "depends_on").fields().entrySet()) {
      conditions.put(each.getKey(), Values.text(each.getValue(), "condition", "service_started"));
    }
    return conditions;
  }

  List<Dependency> dependencies() throws ConfigException {
    List<Dependency> all = new ArrayList<>();
    for (Map.Entry<String, String> each : conditions().entrySet()) {
      all.add(
          new Dependency(
              each.getKey(),
              !each.getValue().equals("service_started"),
              canDoWithout(each.getKey())));
    }
    return all;
  }

  boolean canDoWithout(String other) throws ConfigException {
    return Values.text(Values.object(Values.object(keys, "depends_on"), other), "required", "")
        .equals("false");
  }

  Program program(Images.Found image) throws ConfigException {
    ConfigValue config = image.config();
    Map<String, String> variables = new LinkedHashMap<>();
    Stream.of(
            List.of(DEFAULT_PATH),
            Values.texts(config, "Env"),
            Values.assignments(keys, "environment"))
        .flatMap(List::stream)
        .forEach(assignment -> variables.put(assignment.split("=", 2)[0], assignment));
    // A variable that has no value here or around Compose is unset, even if the image sets it.
    Values.object(keys, "environment").fields().entrySet().stream()
        .filter(each -> each.getValue().value() == null)
        .forEach(each -> variables.remove(each.getKey()));
    return new Program(
        command(config),
        List.copyOf(variables.values()),
        Values.text(keys, "working_dir", Values.text(config, "WorkingDir", "/")),
        Values.text(keys, "user", Values.text(config, "User", "")),
        Values.text(keys, "stop_signal", Values.text(config, "StopSignal", "SIGTERM")),
        restart(),
        Values.assignments(keys, "sysctls"),
        options(),
        stopMillis(),
        keys.field("hostname").isEmpty());
  }

  private Optional<Long> stopMillis() throws ConfigException {
    String key = "stop_grace_period";
    return keys.field(key).isEmpty() ? Optional.empty() : Optional.of(Values.millis(keys, key));
  }

  private List<String> command(ConfigValue config) throws ConfigException {
    List<String> entrypoint = Values.texts(keys, "entrypoint");
    List<String> arguments = Values.texts(keys, "command");
    if (entrypoint.isEmpty() && arguments.isEmpty()) {
      arguments = Values.texts(config, "Cmd");
    }
    if (keys.field("entrypoint").isEmpty()) {
      entrypoint = Values.texts(config, "Entrypoint");
    }
    List<String> command =
        Stream.concat(entrypoint.stream(), arguments.stream()).dropWhile(String::isEmpty).toList();
    if (command.isEmpty()) {
      throw new ConfigException(keys.place() + "its image has no command; set command");
    }
    return command;
  }

  private String restart() throws ConfigException {
    ConfigValue deploy = Values.object(keys, "deploy");
    String policy = Values.text(keys, "restart", "no");
    if (deploy.field("restart_policy").isPresent()) {
      ConfigValue given = Values.object(deploy, "restart_policy");
      policy = Values.text(given, "condition", "any");
      if (policy.equals("on-failure") && given.field("max_attempts").isPresent()) {
        policy += ":" + Values.text(given, "max_attempts", "");
      }
    }
    return switch (policy) {
      case "no", "none", "false" -> "no";
      case "always", "any", "unless-stopped" -> "always";
      // For Docker, a limit of 0 is none.
      case String endless when endless.matches("on-failure:0+") -> "on-failure";
      case String limited when limited.matches("on-failure(:[0-9]{1,9})?") -> limited;
      default ->
          throw keys.field("restart")
              .orElse(deploy)
              .wrong("expected no, always, unless-stopped or on-failure");
    };
  }

  private List<String> options() throws ConfigException {
    List<String> options = new ArrayList<>();
    for (List<String> option : OPTIONS) {
      Values.texts(keys, option.getFirst()).forEach(v -> options.add(option.getLast() + "=" + v));
    }
    List<String> inMemory = Mounts.tmpfs(this);
    String shared = Values.text(keys, "shm_size", "64m");
    if (Values.isTrue(keys, "read_only")) {
      // Podman would keep /tmp and /run writable. Told not to, some versions also lock /dev/shm.
      options.add("--read-only-tmpfs=false");
      if (inMemory.stream().noneMatch(folder -> folder.matches("/dev/shm(:.*)?"))) {
        inMemory.add("/dev/shm:size=" + shared);
      }
    } else if (keys.field("shm_size").isPresent()) {
      options.add("--shm-size=" + shared);
    }
    // Podman would fill a tmpfs from the image.
    inMemory.forEach(folder ->
        options.add("--tmpfs=" + folder + (folder.contains(":") ? "," : ":") + "notmpcopyup"));
    if (Values.texts(keys, "security_opt").stream()
        .anyMatch(option -> option.matches("no-new-privileges([:=]true)?"))) {
      options.add("--security-opt=no-new-privileges");
    }
    return options;
  }

  Optional<HealthCheck> health(Images.Found image) throws ConfigException {
    ConfigValue own = Values.object(keys, "healthcheck");
    ConfigValue inherited = image.healthCheck();
    List<String> test = Values.texts(own, "test");
    test = test.isEmpty() ? Values.texts(inherited, "Test") : test;
    if (test.size() < 2 || Values.isTrue(own, "disable") || test.getFirst().equals("NONE")) {
      return Optional.empty();
    }
    List<String> words = test.subList(1, test.size());
    Optional<ConfigValue> retries =
        own.field("retries").isPresent() ? own.field("retries") : inherited.field("Retries");
    int count = retries.isPresent() ? retries.get().number(0, Integer.MAX_VALUE) : 0;
    return Optional.of(
        new HealthCheck(
            test.getFirst().equals("CMD-SHELL")
                ? List.of("/bin/sh", "-c", String.join(" ", words))
                : List.copyOf(words),
            millis(
                Values.millis(own, "interval"), inherited.field("Interval"), DEFAULT_HEALTH_MILLIS),
            millis(
                Values.millis(own, "timeout"), inherited.field("Timeout"), DEFAULT_HEALTH_MILLIS),
            count == 0 ? DEFAULT_RETRIES : count,
            millis(Values.millis(own, "start_period"), inherited.field("StartPeriod"), 0)));
  }

  private static long millis(long own, Optional<ConfigValue> inheritedNanos, long otherwise) {
    return own > 0
        ? own
        : inheritedNanos
            .flatMap(ConfigValue::wholeNumber)
            .map(TimeUnit.NANOSECONDS::toMillis)
            .filter(millis -> millis > 0)
            .orElse(otherwise);
  }
}
