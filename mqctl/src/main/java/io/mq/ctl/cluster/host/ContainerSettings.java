package io.mq.ctl.cluster.host;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Container.Mount;
import io.mq.ctl.cluster.config.Container.Program;
import io.mq.ctl.cluster.state.AssertionFolder;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.os.sandbox.SandboxConfig;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/** Writes what {@code container.sh} reads about one node, and fills its mounts. */
final class ContainerSettings {

  private static final int MAX_NAME_CHARS = 40;
  private static final long MIN_INTERVAL_MILLIS = 500;

  private final Containers files;
  private final ClusterState state;
  private final NodeId node;
  private final Container container;
  private final Path shared;

  private final List<String> create = new ArrayList<>();
  private final List<String> sharedVolumes = new ArrayList<>();

  /** The owner, mode and path of each file that has its own. Only the sandbox has all the ids. */
  private final List<String> access = new ArrayList<>();

  private final StringBuilder text = new StringBuilder();

  ContainerSettings(Containers files, ClusterState state, NodeId node) {
    this.files = files;
    this.state = state;
    this.node = node;
    container = Containers.of(state, node).orElseThrow();
    shared = files.common().resolve("shared");
  }

  void write() throws IOException {
    Program program = container.program();
    Files.createDirectories(files.volumes(node));
    Path hosts = Files.createDirectories(files.own(node)).resolve("hosts");
    writeOnce(hosts, hosts());
    create.add("--volume=" + hosts + ":/etc/hosts");
    if (container.usesDns()) {
      Path resolver = files.own(node).resolve("resolv.conf");
      writeOnce(resolver, "nameserver " + SandboxConfig.NAME_SERVER + "\noptions ndots:0\n");
      create.add("--volume=" + resolver + ":/etc/resolv.conf");
    }
    Path renamed = files.own(node).resolve(SandboxConfig.HOST_NAME);
    String hostName =
        Files.exists(renamed) ? Files.readString(renamed) : container.names().getFirst();
    create.add("--hostname=" + hostName);
    create.add("--entrypoint=" + Json.write(program.command()));
    create.add("--workdir=" + program.folder());
    create.add("--user=" + program.user());
    create.addAll(program.options());
    List<String> variables = program.environment().stream().map(each -> "--env=" + each).toList();
    create.addAll(variables);
    for (Mount mount : container.mounts()) {
      add(mount);
    }
    List<AssertionFolder> assertions = files.assertions(node);
    assertions.forEach(each -> create.add("--volume=%1$s:%1$s".formatted(each.create().path())));
    assertions
        .getFirst()
        .variables()
        .forEach((name, path) -> create.add("--env=" + name + "=" + path));
    set("service", container.service());
    set("image", files.loaded(container.image()));
    set("volumes", files.volumes(node));
    set("shared", shared);
    set("workdir", program.folder());
    set("stop_signal", program.stopSignal());
    set("restart", program.restart());
    set(
        "ends",
        switch (container.role()) {
          case TARGET ->
              container.health().isEmpty() && container.ports().isEmpty() ? "early" : "never";
          case TESTS -> "never";
          case SPARED -> "may";
          case JOB -> "must";
        });
    set("optional", Containers.isOptional(state, node));
    set("interval", "1000");
    container.health().ifPresent(this::setHealth);
    setList("create", create);
    setList("shared_volumes", sharedVolumes);
    setList("access", access);
    setList("sysctls", program.sysctls());
    List<String> exec = new ArrayList<>(variables);
    exec.add("--env=HOSTNAME=" + hostName);
    exec.add("--cwd=" + program.folder());
    setList("exec_options", exec);
    ClusterFolder.writePrivately(files.own(node).resolve("settings.sh"), text.toString());
  }

  private void setHealth(Container.HealthCheck health) {
    setList("health", health.command());
    set("interval", Math.max(MIN_INTERVAL_MILLIS, health.intervalMillis()) / 1_000.0);
    set("timeout", health.timeoutMillis() / 1_000.0);
    set("retries", health.retries());
  }

  private String hosts() {
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
    lines.addAll(container.hosts());
    for (NodeRecord each : state.nodes()) {
      if (!container.usesDns()) {
        lines.add(each.ip() + " " + String.join(" ", Containers.names(state, each.id())));
      } else if (each.id().equals(node)) {
        lines.add(each.ip() + " " + container.names().getFirst());
      }
    }
    return String.join("\n", lines) + "\n";
  }

  /** Podman keeps a volume in {@code NAME/_data}, and private copies lie beside those. */
  private void add(Mount mount) throws IOException {
    String name = name(mount);
    Path place =
        mount.isPrivate()
            ? files.volumes(node).resolve(name).resolve("_data")
            : shared.resolve(name);
    String source = place.toString();
    String options = mount.isReadOnly() ? ":ro" : ":rw";
    switch (mount.kind()) {
      case VOLUME -> {
        source = mount.isPrivate() ? name : "shared-" + name;
        if (!mount.isPrivate() && !sharedVolumes.contains(source)) {
          Files.createDirectories(place);
          sharedVolumes.add(source);
        }
      }
      case COPY -> {
        FileCopy.once(Path.of(mount.source()), place);
        // With Docker, a user such as 1000 would own the files. Here they would belong to root.
        options += container.program().user().matches("(0|root)?(:.*)?") ? "" : ",U";
      }
      case TEXT -> {
        writeOnce(place, mount.source());
        mount
            .access()
            .ifPresent(given ->
                access.addAll(
                    List.of(
                        given.uid() + ":" + given.gid(),
                        Integer.toOctalString(given.mode()),
                        place.toString())));
      }
    }
    create.add("--volume=" + source + ":" + mount.target() + options);
  }

  /** Returns a file name that says what a mount is, and that only mounts of one source share. */
  private static String name(Mount mount) {
    if (mount.kind() == Mount.Kind.VOLUME && mount.source().matches("[A-Za-z0-9][\\w.-]{1,100}")) {
      return mount.source();
    }
    byte[] identity =
        (mount.kind() + mount.source() + mount.access().map(Object::toString).orElse(""))
            .getBytes(StandardCharsets.UTF_8);
    String hint =
        (mount.kind() == Mount.Kind.TEXT ? "text" : mount.source())
            .replaceAll("(?s).*/|[^A-Za-z0-9]", "");
    return hint.substring(0, Math.min(hint.length(), MAX_NAME_CHARS))
        + (hint.isEmpty() ? "" : "-")
        + UUID.nameUUIDFromBytes(identity).toString().substring(0, 8);
  }

  private static void writeOnce(Path file, String content) throws IOException {
    if (!Files.exists(file, NOFOLLOW_LINKS)) {
      ClusterFolder.writePrivately(file, content);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }
  }

  private void set(String name, Object value) {
    text.append(name).append('=').append(quoted(value.toString())).append('\n');
  }

  private void setList(String name, List<String> values) {
    String words = values.stream().map(ContainerSettings::quoted).collect(Collectors.joining("\n"));
    text.append(name).append("=(").append(words).append(")\n");
  }

  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
