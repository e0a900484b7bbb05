package io.mq.ctl.cluster.config;

import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * The container that one node runs: a service of a compose file, or one replica of it.
 *
 * @param names by which the others reach it; the first is its host name
 * @param hosts further lines of its {@code /etc/hosts}
 * @param usesReady whether the field {@code ready} or the client says when it is ready. Otherwise
 *     it is ready while it runs and passes its health check
 * @param usesDns whether it has a name server at 127.0.0.11. Otherwise, all names are in its {@code
 *     /etc/hosts}
 */
public record Container(
    String service,
    List<String> names,
    List<String> hosts,
    Image image,
    Program program,
    List<Mount> mounts,
    List<Port> ports,
    List<Dependency> dependencies,
    Optional<HealthCheck> health,
    boolean usesReady,
    boolean usesDns,
    Role role,
    Data data) {

  /** The field {@code containers}, which only mqctl writes. */
  static final Field.Syntax<List<Container>> SYNTAX =
      Syntaxes.written(
          Syntaxes.listOf(Container::read), all -> all.stream().map(Json::fields).toList());

  /** What a service is there for. Nodes are numbered in this order. */
  public enum Role {
    /** Faults act on it. */
    TARGET,
    /** No fault acts on it, and it may end with exit code 0. */
    SPARED,
    /** It is spared, and is not ready before it has ended with exit code 0. */
    JOB,
    /** It is spared, and the tests run in it. */
    TESTS
  }

  /** Where a service keeps its data, which decides whether a power loss can be simulated. */
  public enum Data {
    IN_OWN_VOLUMES,
    /** The file says that it has no data. */
    NONE,
    /** It has no volume, so it may write to the container's own files. */
    UNKNOWN,
    /** It can write to a volume that another container has, too. */
    SHARED,
    /** It has no volume, and no fault of the disk is aimed at it. */
    UNKNOWN_AND_LEFT_ALONE;

    /** Returns true if it may lie in the container's own files, which a new container lacks. */
    public boolean isUnknown() {
      return this == UNKNOWN || this == UNKNOWN_AND_LEFT_ALONE;
    }
  }

  /**
   * An image by its id, so that a tag may move while the cluster exists.
   *
   * @param engine the program that has it: podman or docker
   * @param context from which it was built, if the compose file builds it
   */
  public record Image(String engine, String id, Optional<String> context) {}

  /**
   * What runs in the container, with the defaults of its image applied.
   *
   * @param environment as {@code NAME=value}
   * @param user empty for root
   * @param restart {@code no}, {@code always}, {@code on-failure} or {@code on-failure:N}
   * @param sysctls of its network, as {@code name=value}
   * @param options further options of {@code podman create}
   * @param stopMillis how long it may take to stop, if the file says so
   * @param changesHostName whether a new container gets another one, because the file gives none
   */
  public record Program(
      List<String> command,
      List<String> environment,
      String folder,
      String user,
      String stopSignal,
      String restart,
      List<String> sysctls,
      List<String> options,
      Optional<Long> stopMillis,
      boolean changesHostName) {}

  /**
   * A file or folder of the cluster's own that appears in the container.
   *
   * @param source the name of a volume, the path of the user's file or folder, or the text
   * @param access of a text, if the file gives one
   * @param isPrivate whether it is a writable folder of this container alone. It then lies in the
   *     node's data folder, where faults of the disk act on it
   */
  public record Mount(
      Kind kind,
      String source,
      String target,
      boolean isReadOnly,
      boolean isPrivate,
      Optional<Access> access) {

    /** Creates a mount whose files have the usual owner and mode. */
    public Mount(Kind kind, String source, String target, boolean isReadOnly, boolean isPrivate) {
      this(kind, source, target, isReadOnly, isPrivate, Optional.empty());
    }

    /** What a mount holds at first. */
    public enum Kind {
      /** What the image has at the target. */
      VOLUME,
      /** A copy of the user's file or folder, which itself is never mounted. */
      COPY,
      TEXT
    }
  }

  /** The owner and the mode of a file. */
  public record Access(int uid, int gid, int mode) {}

  /** A TCP port that the compose file publishes under a fixed number. */
  public record Port(int published, int target) {}

  /** A service that starts earlier. If it is optional, its failure does not hold the other up. */
  public record Dependency(String service, boolean mustBeReady, boolean isOptional) {}

  /** A command that says whether the container works. */
  public record HealthCheck(
      List<String> command,
      long intervalMillis,
      long timeoutMillis,
      int retries,
      long startPeriodMillis) {}

  public boolean isSpared() {
    return role != Role.TARGET;
  }

  /** Returns the same container as one whose data no fault of the disk needs to reach. */
  public Container withoutData() {
    return new Container(
        service,
        names,
        hosts,
        image,
        program,
        mounts,
        ports,
        dependencies,
        health,
        usesReady,
        usesDns,
        role,
        data == Data.UNKNOWN ? Data.UNKNOWN_AND_LEFT_ALONE : Data.NONE);
  }

  /** Returns why faults of the disk would miss the data of a container that they may hit. */
  public static Optional<String> diskRefusal(List<Container> all) {
    return all.stream()
        .filter(each -> !each.isSpared())
        .flatMap(each -> each.diskRefusal().stream())
        .findFirst();
  }

  /** Returns why faults of the disk would miss this container's data. */
  public Optional<String> diskRefusal() {
    String remedy =
        "; name the folder of its own data in x-mq.data.%s, or write [] there if it has none"
            .formatted(service);
    return switch (data) {
      case IN_OWN_VOLUMES, NONE, UNKNOWN_AND_LEFT_ALONE -> Optional.empty();
      case UNKNOWN ->
          Optional.of(service + " has no volume on which disk faults could act" + remedy);
      case SHARED ->
          Optional.of(
              service + " writes to a shared volume, on which disk faults cannot act" + remedy);
    };
  }

  private static Container read(ConfigValue value) throws ConfigException {
    try {
      return new JsonObject(value.plainFields()).as(Container.class);
    } catch (JsonException e) {
      throw new ConfigException(value.place() + e.getMessage());
    }
  }
}
