package io.mq.ctl.cluster.compose;

import io.mq.ctl.cluster.config.Container.Image;
import io.mq.ctl.os.process.TemporaryFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ExternalCommand.Result;
import io.mq.shared.config.ConfigException;
import io.mq.shared.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds the images of services: with podman, else with Docker, else in their registry. A built
 * image gets no tag, and an image that exists is never pulled again, so no tag of the user's ever
 * moves.
 */
record Images(Tools tools, Consumer<String> progress) {

  private static final String PODMAN = "podman";
  private static final String DOCKER = "docker";
  private static final Duration LONG = Duration.ofMinutes(60);

  /** An image, and what {@code image inspect} prints about it. */
  record Found(Image image, ConfigValue details) {

    ConfigValue config() throws ConfigException {
      return Values.object(details, "Config");
    }

    /** Podman and Docker print it in different places. */
    ConfigValue healthCheck() throws ConfigException {
      return details.field("Healthcheck").orElse(Values.object(config(), "Healthcheck"));
    }
  }

  /** Returns the image of each service. A service may name the image that another one builds. */
  Map<String, Found> of(List<Service> services) throws ConfigException {
    Map<String, Found> found = new HashMap<>();
    Map<String, Found> byName = new HashMap<>();
    Map<Object, Found> byBuild = new HashMap<>();
    for (Service service : services) {
      Optional<ConfigValue> build = service.keys().field("build");
      if (build.isPresent()) {
        Object settings = build.get().plainFields();
        if (!byBuild.containsKey(settings)) {
          byBuild.put(settings, build(service.name(), build.get()));
        }
        found.put(service.name(), byBuild.get(settings));
        byName.put(Values.text(service.keys(), "image", ""), byBuild.get(settings));
      }
    }
    for (Service service : services) {
      String name = Values.text(service.keys(), "image", "");
      if (!byName.containsKey(name)) {
        byName.put(name, find(name, service.keys()));
      }
      found.putIfAbsent(service.name(), byName.get(name));
    }
    return found;
  }

  private Found find(String name, ConfigValue service) throws ConfigException {
    if (!name.matches("\\w[\\w.:/@-]*")) {
      throw service.field("image").orElse(service).wrong("expected the name of an image");
    }
    for (String engine : List.of(PODMAN, DOCKER)) {
      Optional<Found> found = inspect(engine, name);
      if (found.isPresent()) {
        return found.get();
      }
    }
    String missing = "neither podman nor Docker has the image " + name;
    if (Values.text(service, "pull_policy", "").equals("never")) {
      throw ClusterException.failed(missing + ", and pull_policy is never; build or pull it.");
    }
    progress.accept("Pulling " + name + ".");
    Result pull;
    try (TemporaryFolder folder = tools.newFolder()) {
      pull = tools.runIn(folder, LONG, List.of(PODMAN, "pull", "--quiet", withRegistry(name)));
    } catch (IOException e) {
      throw ClusterException.failed("cannot pull %s: %s.".formatted(name, e.getMessage()));
    }
    return (pull.isSuccess() ? inspect(PODMAN, withRegistry(name)) : Optional.<Found>empty())
        .orElseThrow(() ->
            ClusterException.failed(
                missing + ", and podman cannot pull it:" + Tools.lastLines(pull)));
  }

  /** A compose file means Docker Hub by a short name, where podman would ask or refuse. */
  private static String withRegistry(String name) {
    return name.matches("([^/]*[.:][^/]*|localhost)/.*") ? name : "docker.io/" + name;
  }

  private Optional<Found> inspect(String engine, String name) throws ConfigException {
    Result result = tools.run(Tools.SHORT, List.of(engine, "image", "inspect", name));
    if (!result.isSuccess()) {
      return Optional.empty();
    }
    ConfigValue root = ConfigValue.parse("{\"" + engine + "\":" + result.output() + "}", true, "");
    for (ConfigValue details : Values.list(root, engine)) {
      String id = Values.text(details, "Id", "").replace("sha256:", "");
      if (id.matches("[0-9a-f]{64}")) {
        return Optional.of(new Found(new Image(engine, id, Optional.empty()), details));
      }
    }
    return Optional.empty();
  }

  /** Docker builds what podman cannot, such as an image whose base only Docker has. */
  private Found build(String service, ConfigValue build) throws ConfigException {
    progress.accept("Building the image of " + service + ".");
    try (TemporaryFolder folder = tools.newFolder()) {
      Path id = folder.path().resolve("id");
      List<String> options = options(build, id, folder.path().resolve("Dockerfile"));
      Result podman = tools.runIn(folder, LONG, concat(podmanBuild(build, folder.path()), options));
      boolean isBuilt =
          podman.isSuccess()
              || tools.runIn(folder, LONG, concat(List.of(DOCKER, "build"), options)).isSuccess();
      Optional<Found> built =
          isBuilt
              ? inspect(podman.isSuccess() ? PODMAN : DOCKER, Files.readString(id).strip())
              : Optional.empty();
      Optional<String> context = Optional.of(Values.text(build, "context", "."));
      return built
          .map(it ->
              new Found(new Image(it.image().engine(), it.image().id(), context), it.details()))
          .orElseThrow(() ->
              ClusterException.failed(
                  "podman cannot build the image of " + service + ":" + Tools.lastLines(podman)));
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot build the image of %s: %s.".formatted(service, e.getMessage()));
    }
  }

  private static List<String> concat(List<String> command, List<String> options) {
    return Stream.concat(command.stream(), options.stream()).toList();
  }

  private static List<String> podmanBuild(ConfigValue build, Path folder)
      throws ConfigException, IOException {
    // Only Docker's format has a HEALTHCHECK.
    List<String> words = new ArrayList<>(List.of(PODMAN, "build", "--layers", "--format=docker"));
    if (Files.exists(Path.of("/sys/fs/cgroup/unified"))) {
      words.add("--isolation=chroot"); // crun refuses a machine with both versions of cgroups.
    }
    Path context = Path.of(Values.text(build, "context", "."));
    if (context.isAbsolute() && Files.isDirectory(context)) {
      Path dockerfile = context.resolve(Values.text(build, "dockerfile", "Dockerfile"));
      words.add(
          "--ignorefile="
              + Files.writeString(
                  folder.resolve("ignore"), BuildContext.ignoreRules(context, dockerfile)));
    }
    return words;
  }

  private static List<String> options(ConfigValue build, Path id, Path inline)
      throws ConfigException, IOException {
    List<String> options = new ArrayList<>(List.of("--force-rm", "--iidfile=" + id));
    String context = Values.text(build, "context", ".");
    String file = Values.text(build, "dockerfile", "Dockerfile");
    if (build.field("dockerfile_inline").isPresent()) {
      options.add(
          "--file=" + Files.writeString(inline, Values.text(build, "dockerfile_inline", "")));
    } else if (!file.equals("Dockerfile")) {
      options.add("--file=" + (context.startsWith("/") ? Path.of(context).resolve(file) : file));
    }
    Values.texts(build, "target").forEach(stage -> options.add("--target=" + stage));
    Values.texts(build, "network").forEach(mode -> options.add("--network=" + mode));
    Values.assignments(build, "args").forEach(each -> options.add("--build-arg=" + each));
    Values.assignments(build, "additional_contexts")
        .forEach(each -> options.add("--build-context=" + each));
    if (Values.isTrue(build, "no_cache")) {
      options.add("--no-cache");
    }
    options.add(context);
    return options;
  }
}
