package io.mq.ctl.cluster.compose;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Decides for every key of a compose file whether it is accepted. An unknown key is refused. */
final class Keys {

  private static final Set<String> TRANSLATED =
      words(
          """
          build cap_add cap_drop command configs container_name depends_on deploy entrypoint
          environment expose extra_hosts group_add healthcheck hostname image init links networks
          ports pull_policy read_only restart scale secrets security_opt shm_size stdin_open
          stop_grace_period stop_signal sysctls tmpfs tty user volumes working_dir\
          """);

  /** These change nothing for a service that has no route to the world and no operator. */
  private static final Set<String> HARMLESS =
      words(
          """
          annotations attach develop dns dns_opt dns_search env_file label_file labels logging
          platform profiles\
          """);

  /** The sandbox has no control groups, and cannot raise a limit. */
  private static final Set<String> LIMITS =
      words(
          """
          blkio_config cpu_count cpu_percent cpu_period cpu_quota cpu_shares cpus cpuset mem_limit
          mem_reservation mem_swappiness memswap_limit oom_kill_disable oom_score_adj pids_limit
          ulimits\
          """);

  private static final Set<String> ESCAPES =
      words(
          """
          cgroup cgroup_parent device_cgroup_rules devices external_links gpus ipc network_mode pid
          privileged runtime use_api_socket userns_mode uts\
          """);

  /** With these values, such a key asks for what a container has anyway. */
  private static final Set<String> DEFAULTS = words("false bridge default private shareable");

  /** Docker's default capabilities, and those that reach no further than the node. */
  private static final Set<String> CAPABILITIES =
      words(
          """
          AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID IPC_LOCK KILL MKNOD NET_ADMIN
          NET_BIND_SERVICE NET_BROADCAST NET_RAW SETFCAP SETGID SETPCAP SETUID SYS_CHROOT SYS_NICE
          SYS_RESOURCE\
          """);

  private final List<String> escaping = new ArrayList<>();
  private final List<String> unsupported = new ArrayList<>();
  private final List<String> limits = new ArrayList<>();
  private final List<String> ignored = new ArrayList<>();
  private final Set<String> emptied = new TreeSet<>();
  private final ConfigValue project;

  private Keys(ConfigValue project) {
    this.project = project;
  }

  private static Set<String> words(String text) {
    return Set.of(text.split("\\s+"));
  }

  /** Refuses a project with all of its keys that cannot be honoured, so that one step is enough. */
  static void check(ConfigValue project, List<Service> services, Consumer<String> warnings)
      throws ConfigException {
    Keys keys = new Keys(project);
    keys.allow(project, "configs name networks secrets services version volumes");
    boolean isOfServices = keys.unsupported.isEmpty();
    List<String> refused = new ArrayList<>();
    for (Service service : services) {
      int before = keys.escaping.size() + keys.unsupported.size();
      keys.service(service.keys());
      if (keys.escaping.size() + keys.unsupported.size() > before) {
        refused.add(service.name());
      }
    }
    List<String> problems = new ArrayList<>();
    if (!keys.escaping.isEmpty()) {
      problems.add(joined(keys.escaping) + " would reach outside the sandbox");
    }
    if (!keys.unsupported.isEmpty()) {
      problems.add("mqctl does not support " + joined(keys.unsupported));
    }
    if (!problems.isEmpty()) {
      throw new ConfigException(
          String.join(", and ", problems)
              + (isOfServices && refused.size() < services.size()
                  ? "; to run the other services, add --without " + String.join(",", refused)
                  : "; remove that from the file"));
    }
    warn(warnings, "limits do not apply in the sandbox: %s.", keys.limits);
    warn(warnings, "these have no effect in the sandbox: %s.", keys.ignored);
    warn(
        warnings,
        "these volumes are empty ones of the cluster, and yours stay untouched: %s.",
        keys.emptied);
  }

  private static void warn(Consumer<String> warnings, String sentence, Collection<String> keys) {
    if (!keys.isEmpty()) {
      warnings.accept(sentence.formatted(joined(keys)));
    }
  }

  private static String joined(Collection<String> keys) {
    return String.join(", ", new LinkedHashSet<>(keys));
  }

  private void service(ConfigValue service) throws ConfigException {
    for (Map.Entry<String, ConfigValue> field : service.fields().entrySet()) {
      String key = field.getKey();
      ConfigValue value = field.getValue();
      if (key.equals(Extension.KEY)) {
        throw new ConfigException(value.place() + "x-mq belongs at the top level of the file");
      } else if (LIMITS.contains(key)) {
        limits.add(value.path());
      } else if (ESCAPES.contains(key)) {
        if (!DEFAULTS.contains(String.valueOf(value.value()))) {
          (key.equals("network_mode") && !"host".equals(value.value()) ? unsupported : escaping)
              .add(value.path());
        }
      } else if (!TRANSLATED.contains(key) && !HARMLESS.contains(key) && !key.startsWith("x-")) {
        unsupported.add(value.path());
      }
    }
    nested(service);
    volumes(service);
    files(service, "configs");
    files(service, "secrets");
    network(service);
    escapesUnless(
        service,
        "cap_add",
        name -> CAPABILITIES.contains(name.toUpperCase(Locale.ROOT).replace("CAP_", "")));
    escapesUnless(service, "security_opt", option -> option.matches("(no-new-privileges|label).*"));
    for (Map.Entry<String, ConfigValue> sysctl :
        Values.object(service, "sysctls").fields().entrySet()) {
      if (!sysctl.getKey().matches("net(\\.[\\w-]+)+")) {
        unsupported.add(sysctl.getValue().path());
      }
    }
  }

  private void nested(ConfigValue service) throws ConfigException {
    allow(
        Values.object(service, "build"),
        """
        additional_contexts args cache_from cache_to context dockerfile dockerfile_inline labels
        network no_cache platforms pull tags target\
        """);
    ConfigValue deploy = Values.object(service, "deploy");
    allow(
        deploy,
        """
        endpoint_mode labels mode placement replicas resources restart_policy rollback_config
        update_config\
        """);
    for (ConfigValue resources : Values.object(deploy, "resources").fields().values()) {
      limits.add(resources.path());
      resources.field("devices").ifPresent(devices -> escaping.add(devices.path()));
    }
    ignore(Values.object(deploy, "restart_policy"), "delay", "window");
  }

  private void network(ConfigValue service) throws ConfigException {
    // A node's address is that of the sandbox, so a fixed one cannot be honoured.
    for (ConfigValue network : Values.object(service, "networks").fields().values()) {
      if (network.value() != null) {
        allow(network, "aliases gw_priority priority");
      }
    }
    for (ConfigValue port : Values.list(service, "ports")) {
      String protocol = Values.text(port, "protocol", "tcp");
      if (!protocol.equals("tcp")) {
        ignored.add("%s (%s)".formatted(port.path(), protocol));
      }
    }
    for (ConfigValue host : Values.list(service, "extra_hosts")) {
      if (host.scalar().endsWith("host-gateway")) {
        ignored.add(host.path() + " (host-gateway)");
      }
    }
  }

  private void volumes(ConfigValue service) throws ConfigException {
    for (ConfigValue volume : Values.list(service, "volumes")) {
      String source = Values.text(volume, "source", "");
      allow(Values.object(volume, "volume"), "labels");
      switch (Values.text(volume, "type", "")) {
        case "tmpfs" -> {}
        case "bind" -> requireCopyable(volume, source);
        case "volume" -> {
          ConfigValue declared = Values.object(Values.object(project, "volumes"), source);
          allow(declared, "driver driver_opts external labels name");
          if (Values.isTrue(declared, "external")
              || declared.field("driver_opts").isPresent()
              || !Values.text(declared, "driver", "local").equals("local")) {
            emptied.add(source);
          }
        }
        case String other -> unsupported.add(volume.path() + " (" + other + ")");
      }
    }
  }

  private void files(ConfigValue service, String kind) throws ConfigException {
    for (ConfigValue use : Values.list(service, kind)) {
      ConfigValue declared =
          Values.object(Values.object(project, kind), Values.text(use, "source", ""));
      allow(declared, "content environment file labels name");
      for (String file : Values.texts(declared, "file")) {
        requireCopyable(declared, file);
        ignore(use, "uid", "gid", "mode"); // Docker Compose, too, mounts a file as it is.
      }
    }
  }

  private void requireCopyable(ConfigValue place, String source) {
    if (!Mounts.isCopyable(Path.of(source))) {
      escaping.add("%s (%s)".formatted(place.path(), source));
    }
  }

  private void ignore(ConfigValue object, String... keys) throws ConfigException {
    for (String key : keys) {
      object.field(key).ifPresent(value -> ignored.add(value.path()));
    }
  }

  private void escapesUnless(ConfigValue service, String key, Predicate<String> isSafe)
      throws ConfigException {
    for (String value : Values.texts(service, key)) {
      if (!isSafe.test(value)) {
        escaping.add("%s.%s (%s)".formatted(service.path(), key, value));
      }
    }
  }

  private void allow(ConfigValue object, String allowed) throws ConfigException {
    object
        .fields()
        .forEach((key, value) -> {
          if (!words(allowed).contains(key) && !key.startsWith("x-")) {
            unsupported.add(value.path());
          }
        });
  }
}
