package io.mq.ctl.cluster.compose;

import io.mq.ctl.cluster.config.Container.Access;
import io.mq.ctl.cluster.config.Container.Data;
import io.mq.ctl.cluster.config.Container.Mount;
import io.mq.ctl.cluster.config.Container.Mount.Kind;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates volumes, bind mounts, configs and secrets, and finds where a service has its data. */
final class Mounts {

  private static final int TEXT_MODE = Integer.parseInt("444", 8);
  private static final int MAX_ID = 65_535;

  private final ConfigValue project;
  private final Tools tools;

  /** How many containers use each named volume and each path of this machine. */
  private final Map<String, Integer> users = new HashMap<>();

  Mounts(ConfigValue project, List<Service> services, Tools tools) throws ConfigException {
    this.project = project;
    this.tools = tools;
    for (Service service : services) {
      List<String> sources = new ArrayList<>();
      for (ConfigValue volume : Values.list(service.keys(), "volumes")) {
        sources.add(Values.text(volume, "source", ""));
      }
      int replicas = service.replicas();
      sources.stream().distinct().forEach(source -> users.merge(source, replicas, Integer::sum));
    }
  }

  /** Returns a path in a container, without a slash at its end. */
  static String target(ConfigValue value) throws ConfigException {
    if (!value.scalar().matches("/[^:,]+")
        || Path.of(value.scalar()).normalize().getNameCount() == 0) {
      throw value.wrong("expected an absolute path other than /, without colons and commas");
    }
    return Path.of(value.scalar()).normalize().toString();
  }

  /** A copy of a socket, a device or a file of the kernel would not be what the service wants. */
  static boolean isCopyable(Path source) {
    Path real;
    try {
      real = source.toRealPath();
    } catch (IOException e) {
      real = source; // As with Docker, the container gets an empty folder.
    }
    boolean isSpecial =
        Files.exists(real) && !Files.isDirectory(real) && !Files.isRegularFile(real);
    return !isSpecial && !real.toString().matches("/|/(var/)?run|/dev|/(proc|sys)(/.*)?|.*\\.sock");
  }

  /** Returns the mounts of a service, with a volume for each folder of its image or of x-mq. */
  List<Mount> of(Service service, Images.Found image, List<String> data) throws ConfigException {
    Map<String, Mount> byTarget = new LinkedHashMap<>();
    for (ConfigValue volume : Values.list(service.keys(), "volumes")) {
      String target = target(volume.field("target").orElse(volume));
      if (!Values.text(volume, "type", "").equals("tmpfs")) {
        byTarget.put(target, mount(volume, target));
      }
    }
    for (String kind : List.of("configs", "secrets")) {
      for (ConfigValue use : Values.list(service.keys(), kind)) {
        Mount file = file(kind, use);
        byTarget.put(file.target(), file);
      }
    }
    List<String> inMemory = tmpfs(service).stream().map(each -> each.split(":", 2)[0]).toList();
    for (String folder : Values.object(image.config(), "Volumes").fields().keySet()) {
      String target = Path.of("/", folder).normalize().toString();
      if (!inMemory.contains(target)) {
        byTarget.putIfAbsent(target, anonymous(target));
      }
    }
    for (String folder : data) {
      String target = Path.of(folder).normalize().toString();
      if (inMemory.stream().anyMatch(Path.of(target)::startsWith)) {
        throw new ConfigException(
            "x-mq.data.%s: %s is in a tmpfs, which keeps no data; remove one of them"
                .formatted(service.name(), folder));
      }
      if (holder(List.copyOf(byTarget.values()), target).isEmpty()) {
        byTarget.put(target, anonymous(target));
      }
    }
    return List.copyOf(byTarget.values());
  }

  /** Returns the folders in memory, each with its options after a colon. */
  static List<String> tmpfs(Service service) throws ConfigException {
    List<String> folders = new ArrayList<>(Values.texts(service.keys(), "tmpfs"));
    for (ConfigValue volume : Values.list(service.keys(), "volumes")) {
      if (Values.text(volume, "type", "").equals("tmpfs")) {
        ConfigValue given = Values.object(volume, "tmpfs");
        List<String> options =
            new ArrayList<>(List.of(Values.isTrue(volume, "read_only") ? "ro" : "rw"));
        Values.texts(given, "size").forEach(size -> options.add("size=" + size));
        mode(given).ifPresent(mode -> options.add("mode=" + Integer.toOctalString(mode)));
        folders.add(Values.text(volume, "target", "") + ":" + String.join(",", options));
      }
    }
    return folders;
  }

  private Mount mount(ConfigValue volume, String target) throws ConfigException {
    String source = Values.text(volume, "source", "");
    if (source.isEmpty()) {
      return anonymous(target);
    }
    Kind kind = Values.text(volume, "type", "").equals("bind") ? Kind.COPY : Kind.VOLUME;
    boolean isReadOnly = Values.isTrue(volume, "read_only");
    boolean isPrivate = !isReadOnly && users.get(source) == 1 && isFolder(kind, source);
    return new Mount(kind, source, target, isReadOnly, isPrivate);
  }

  private static boolean isFolder(Kind kind, String source) {
    return kind == Kind.VOLUME || (kind == Kind.COPY && !Files.isRegularFile(Path.of(source)));
  }

  private static Mount anonymous(String target) {
    return new Mount(Kind.VOLUME, target, target, false, true);
  }

  private Mount file(String kind, ConfigValue use) throws ConfigException {
    String name = Values.text(use, "source", "");
    String target =
        Path.of(kind.equals("secrets") ? "/run/secrets" : "/")
            .resolve(Values.text(use, "target", name))
            .toString();
    ConfigValue source = Values.object(Values.object(project, kind), name);
    String file = Values.text(source, "file", "");
    if (!file.isEmpty()) {
      if (!Files.exists(Path.of(file))) {
        throw new ConfigException(source.place() + file + " does not exist");
      }
      return new Mount(Kind.COPY, file, target, true, false);
    }
    String variable = Values.text(source, "environment", "");
    Optional<String> text =
        variable.isEmpty()
            ? Optional.of(Values.text(source, "content", ""))
            : tools.variable(variable);
    if (text.isEmpty()) {
      throw new ConfigException(source.place() + "set the environment variable " + variable);
    }
    return new Mount(Kind.TEXT, text.get(), target, true, false, access(use));
  }

  private static Optional<Access> access(ConfigValue use) throws ConfigException {
    if (Stream.of("uid", "gid", "mode").noneMatch(use.fields()::containsKey)) {
      return Optional.empty();
    }
    return Optional.of(new Access(id(use, "uid"), id(use, "gid"), mode(use).orElse(TEXT_MODE)));
  }

  private static int id(ConfigValue use, String key) throws ConfigException {
    String id = Values.text(use, key, "0");
    if (!id.matches("[0-9]{1,5}") || Integer.parseInt(id) > MAX_ID) {
      throw use.field(key).orElseThrow().wrong("expected a number from 0 to " + MAX_ID);
    }
    return Integer.parseInt(id);
  }

  /** Depending on its version, Docker Compose prints a mode as 0555 or as 365. */
  private static Optional<Integer> mode(ConfigValue parent) throws ConfigException {
    Optional<ConfigValue> mode = parent.field("mode");
    if (mode.isPresent() && !mode.get().scalar().matches("0[0-7]{0,4}|[1-9][0-9]{0,3}")) {
      throw mode.get().wrong("expected a mode such as 0440");
    }
    return mode.isEmpty() ? Optional.empty() : Optional.of(Integer.decode(mode.get().scalar()));
  }

  /** Returns the innermost mount that holds a folder. */
  private static Optional<Mount> holder(List<Mount> mounts, String folder) {
    return mounts.stream()
        .filter(mount -> Path.of(folder).normalize().startsWith(mount.target()))
        .max(Comparator.comparingInt(mount -> mount.target().length()));
  }

  /**
   * Returns where a service keeps its data.
   *
   * @param declared the folders that x-mq names for it; without them, any writable folder counts
   */
  static Data data(List<Mount> mounts, Optional<List<String>> declared) {
    Stream<Mount> candidates =
        declared.isPresent()
            ? declared.get().stream().flatMap(folder -> holder(mounts, folder).stream())
            : mounts.stream()
                .filter(mount -> !mount.isReadOnly() && isFolder(mount.kind(), mount.source()));
    List<Mount> holders = candidates.toList();
    if (holders.isEmpty()) {
      return declared.isPresent() ? Data.NONE : Data.UNKNOWN;
    }
    if (declared.isEmpty() && holders.stream().anyMatch(Mount::isPrivate)) {
      // A folder of the user's that several services mount has scripts or settings, even without
      // :ro. If a service does write there, the supervisor names the files.
      holders = holders.stream().filter(mount -> mount.kind() == Kind.VOLUME).toList();
    }
    return holders.stream().allMatch(Mount::isPrivate) ? Data.IN_OWN_VOLUMES : Data.SHARED;
  }
}
