package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Container.Image;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.state.AssertionFolder;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.cluster.state.ProgramState;
import io.mq.ctl.os.sandbox.SandboxConfig;
import io.mq.ctl.os.sandbox.UserNamespace;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ExternalCommand;
import io.mq.ctl.support.NodeNames;
import io.mq.ctl.support.Resources;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/**
 * The nodes of a cluster that comes from a compose file. Each runs {@code container.sh}, which runs
 * podman. Nothing of the user's is mounted: the images and the bind-mounted files are copied into
 * the cluster's folder, and go with it.
 *
 * <pre>
 * containers/container.sh   the script
 * containers/images/        podman's store of the images, which the nodes only read
 * containers/ID.image       the name of an image in that store, once it is loaded
 * containers/store          a link to a folder that has the last two instead; see {@link SharedImages}
 * containers/shared/        the mounts that are not private to a node
 * n1/container/             settings.sh, hosts, resolv.conf, and podman's store with the container's own files
 * n1/data/volumes/          the private mounts, on which faults of the disk act
 * </pre>
 */
public record Containers(ClusterFolder folder, ClusterState state) {

  private static final String SCRIPT = "container.sh";
  private static final String FIND_NEW_FILE =
      "find \"$0\" -type f -size +0 -newer \"$0/.container-created\" -print -quit | grep -q ^";
  private static final long LOAD_MILLIS = 3_600_000;
  private static final long STOP_MILLIS = 10_000;
  private static final int LOG_LINES = 8;

  /** Returns the container of a node; empty if the cluster does not come from a compose file. */
  public static Optional<Container> of(ClusterState state, NodeId node) {
    List<Container> all = state.description().get(Fields.CONTAINERS);
    return node.equals(NodeId.CLIENT) || node.number() > all.size()
        ? Optional.empty()
        : Optional.of(all.get(node.number() - 1));
  }

  /** Returns the names of a node on the network. Its own, such as n2, yields to the file's. */
  static List<String> names(ClusterState state, NodeId node) {
    List<String> names = new ArrayList<>(of(state, node).orElseThrow().names());
    if (where(state, each -> each.names().contains(node.toString()), true).isEmpty()) {
      names.add(node.toString());
    }
    return names;
  }

  /** Returns the nodes on which the faults of a chaos run act, and which its clients use. */
  public static List<NodeId> targets(ClusterState state) {
    return where(state, Container::isSpared, false);
  }

  /** Returns the node in whose container tests run, if they run in one. */
  public static Optional<NodeId> ofTests(ClusterState state) {
    return where(state, each -> each.role() == Container.Role.TESTS, true).stream().findFirst();
  }

  /** Returns the name by which users know a node: that of its service or replica, if it has one. */
  public static String nameOf(ClusterState state, NodeId node) {
    if (of(state, node).isEmpty()) {
      return hostName(state, node);
    }
    String service = of(state, node).orElseThrow().service();
    List<NodeId> replicas = where(state, each -> each.service().equals(service), true);
    return replicas.size() > 1 ? service + "-" + (replicas.indexOf(node) + 1) : service;
  }

  /** Returns the {@link #nameOf names} of a cluster's nodes; none if its state cannot be read. */
  public static NodeNames names(ClusterFolder folder) {
    Map<String, String> names = new HashMap<>();
    try {
      folder
          .read()
          .ifPresent(
              state -> state.nodeIds().forEach(id -> names.put(id.toString(), nameOf(state, id))));
    } catch (ClusterException e) {
      // The message that needs the names is more important.
    }
    return new NodeNames(names);
  }

  /** Returns the host name that a cluster file gives a node, unless it is also that of another. */
  private static String hostName(ClusterState state, NodeId node) {
    return state
        .program()
        .map(ProgramState::program)
        .flatMap(program ->
            Optional.of(program.names(node).getFirst())
                .filter(name ->
                    state.nodeIds().stream().filter(id -> program.names(id).contains(name)).count()
                        == 1))
        .orElse(node.toString());
  }

  /** From now on, a service that exits with 0 is down, and no longer a job that is done. */
  public static void endStartUp(ClusterFolder folder, ClusterState state) {
    if (!state.description().get(Fields.CONTAINERS).isEmpty()) {
      ClusterFolder.writePrivately(new Containers(folder, state).common().resolve("started"), "");
    }
  }

  /** Lets the next start of a node create a new container. Its volumes stay. */
  public static void recreate(ClusterFolder folder, ClusterState state, NodeId node) {
    Path own = new Containers(folder, state).own(node);
    ClusterFolder.writePrivately(own.resolve("recreate"), "");
    if (of(state, node).orElseThrow().program().changesHostName()) {
      // Docker takes the twelve hexadecimal digits from the id of the container.
      ClusterFolder.writePrivately(
          own.resolve(SandboxConfig.HOST_NAME),
          UUID.randomUUID().toString().replaceFirst(".*-", ""));
    }
  }

  /** Returns how long Compose would wait for a node to stop; empty if that is no container. */
  public static Optional<Long> stopMillis(ClusterState state, NodeId node) {
    return of(state, node).map(container -> container.program().stopMillis().orElse(STOP_MILLIS));
  }

  /** Returns true if all services that depend on a node say {@code required: false}. */
  public static boolean isOptional(ClusterState state, NodeId node) {
    String service = of(state, node).map(Container::service).orElse("");
    List<Container.Dependency> uses =
        state.description().get(Fields.CONTAINERS).stream()
            .flatMap(each -> each.dependencies().stream())
            .filter(each -> each.service().equals(service))
            .toList();
    return !uses.isEmpty() && uses.stream().allMatch(Container.Dependency::isOptional);
  }

  /** Returns true if a node is an optional job that has failed, and so counts as done. */
  public static boolean wasGivenUp(ClusterFolder folder, ClusterState state, NodeId node) {
    return Files.exists(new Containers(folder, state).own(node).resolve("given-up"));
  }

  /** Returns true if a node is a container to which its script has not passed a stop signal. */
  public static boolean lacksSignal(ClusterFolder folder, ClusterState state, NodeId node) {
    return of(state, node).isPresent()
        && !Files.exists(new Containers(folder, state).own(node).resolve("signalled"));
  }

  /**
   * Replaces the name of a service or container with its nodes, such as {@code n1,n2}. Knows each
   * name that a message may show, so that the commands in it work.
   */
  public static String selector(ClusterState state, String word) {
    List<NodeId> named = where(state, each -> each.names().contains(word), true);
    if (named.isEmpty() && !word.equals("follower")) { // That word has always chosen by the role.
      named = state.nodeIds().stream().filter(id -> nameOf(state, id).equals(word)).toList();
    }
    return named.isEmpty() || NodeId.parse(word).filter(state.nodeIds()::contains).isPresent()
        ? word
        : NodeNames.join(",", named);
  }

  /**
   * Returns true if a container has volumes for its data, but has never put a byte there. Its data
   * may then lie beside them, where a power loss is no more than a kill.
   */
  public static boolean hasUnusedVolumes(ClusterFolder folder, ClusterState state, NodeId node) {
    if (of(state, node).filter(each -> each.data() == Container.Data.IN_OWN_VOLUMES).isEmpty()) {
      return false;
    }
    // Only root of the sandbox can read the files of all users.
    String volumes = new Containers(folder, state).volumes(node).toString();
    return UserNamespace.failure(
            Inside.onClients(folder, state, List.of("/bin/sh", "-c", FIND_NEW_FILE, volumes)))
        .isPresent();
  }

  /** Returns true if a container was a job, and has ended with exit code 0. */
  public static boolean isCompleted(ClusterFolder folder, ClusterState state, NodeId node) {
    return Files.exists(new Containers(folder, state).volumes(node).resolve(".completed"));
  }

  private static List<NodeId> where(ClusterState state, Predicate<Container> test, boolean wanted) {
    return state.nodeIds().stream()
        .filter(node -> of(state, node).filter(test).isPresent() == wanted)
        .toList();
  }

  /** Returns the nodes that must be ready before a node starts for the first time. */
  public static List<NodeRecord> awaitedBy(ClusterState state, NodeRecord node) {
    return dependencies(state, node, true);
  }

  /** Returns nodes in an order in which each comes after those that it depends on. */
  public static List<NodeRecord> inStartOrder(ClusterState state, List<NodeRecord> nodes) {
    List<NodeRecord> left = new ArrayList<>(nodes);
    List<NodeRecord> ordered = new ArrayList<>();
    while (!left.isEmpty()) {
      // Nodes that wait for nothing go first, because the others may wait for a quorum of them.
      List<NodeRecord> free =
          left.stream()
              .filter(node -> dependencies(state, node, false).stream().noneMatch(left::contains))
              .toList();
      NodeRecord next =
          free.stream()
              .filter(node -> awaitedBy(state, node).isEmpty())
              .findFirst()
              .orElse(free.isEmpty() ? left.getFirst() : free.getFirst());
      left.remove(next);
      ordered.add(next);
    }
    return ordered;
  }

  private static List<NodeRecord> dependencies(
      ClusterState state, NodeRecord node, boolean onlyAwaited) {
    List<String> services =
        of(state, node.id()).stream()
            .flatMap(container -> container.dependencies().stream())
            .filter(dependency -> dependency.mustBeReady() || !onlyAwaited)
            .map(Container.Dependency::service)
            .toList();
    return where(state, other -> services.contains(other.service()), true).stream()
        .map(state::node)
        .toList();
  }

  Path common() {
    return folder.path().toAbsolutePath().resolve("containers");
  }

  Path own(NodeId node) {
    return folder.nodeFolder(node).toAbsolutePath().resolve("container");
  }

  /** Returns the file that exists from the end of a node's container until its next start. */
  Path stopped(NodeId node) {
    return own(node).resolve("stopped");
  }

  Path volumes(NodeId node) {
    return folder.dataFolder(node).toAbsolutePath().resolve("volumes");
  }

  /** Returns the folders for assertions that a container sees: its own, and that of its tests. */
  List<AssertionFolder> assertions(NodeId node) {
    AssertionFolder own = AssertionFolder.of(folder, state.program().orElseThrow().program(), node);
    return ofTests(state).equals(Optional.of(node))
        ? List.of(own, AssertionFolder.ofTests(folder))
        : List.of(own);
  }

  /** Returns true for the process that runs the container of a node, and passes signals to it. */
  static boolean isScript(ProcessHandle process) {
    List<String> words = List.of(process.info().arguments().orElse(new String[0]));
    return words.size() == 3 && words.getFirst().endsWith("/" + SCRIPT);
  }

  Path loaded(Image image) {
    return store().resolve(image.id() + ".image");
  }

  /** Returns the folder of the images: the cluster's own, or that of {@link SharedImages}. */
  Path store() {
    try {
      return Files.readSymbolicLink(storeLink());
    } catch (IOException e) {
      return common();
    }
  }

  Path storeLink() {
    return common().resolve("store");
  }

  private List<String> script(String action, Path path, List<String> more) {
    List<String> words =
        new ArrayList<>(
            List.of("bash", common().resolve(SCRIPT).toString(), action, path.toString()));
    words.addAll(more);
    return words;
  }

  /** Returns the command of a node. */
  List<String> command(NodeId node) {
    return script("run", own(node), List.of());
  }

  /**
   * Returns the command line that takes a command from a node into its container, if it has one.
   */
  List<String> enter(NodeId node, List<String> command) {
    return of(state, node).isPresent() ? script("exec", own(node), command) : command;
  }

  /** Returns a command that succeeds while a container runs and is healthy. */
  List<String> readyProbe(NodeId node) {
    String file = own(node).resolve("ready").toString();
    return List.of("flock", "--shared", "--nonblock", "--conflict-exit-code=0", file, "false");
  }

  /** Writes the settings of a node's container, and fills its mounts. */
  void prepare(NodeId node) {
    try {
      new ContainerSettings(this, state, node).write();
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot prepare the container of " + nameOf(state, node) + ": " + e + ".");
    }
  }

  /**
   * Writes the script, and copies an image unless the cluster has it. The sandbox must be running.
   *
   * @param environment that of mqctl, with which podman and docker find the user's images
   */
  void install(Container container, Map<String, String> environment) {
    try {
      ClusterFolder.writePrivately(
          common().resolve(SCRIPT), Resources.text(Containers.class, SCRIPT));
      Lock lock = Files.isSymbolicLink(storeLink()) ? SharedImages.LOADING : new ReentrantLock();
      lock.lockInterruptibly();
      try {
        if (!Files.exists(loaded(container.image()))) {
          load(container, environment);
        }
      } finally {
        lock.unlock();
      }
    } catch (IOException e) {
      throw ClusterException.failed(
          "cannot copy the image of %s: %s.".formatted(container.service(), e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ClusterException.failed("interrupted while an image was copied.");
    }
  }

  /** The image is loaded inside the sandbox, so that its files get the ids that they have there. */
  private void load(Container container, Map<String, String> environment) throws IOException {
    Image image = container.image();
    Path log = common().resolve("load.log");
    ClusterFolder.writePrivately(log, "");
    List<String> load = script("load", loaded(image), List.of());
    ProcessBuilder save = new ProcessBuilder("env", image.engine(), "image", "save", image.id());
    save.environment().clear();
    save.environment().putAll(environment);
    ExternalCommand pipeline =
        new ExternalCommand(
            save.redirectError(Redirect.appendTo(log.toFile())),
            new ProcessBuilder(Inside.onClients(folder, state, load))
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log.toFile())));
    if (!pipeline.run(LOAD_MILLIS).isSuccess()) {
      Files.deleteIfExists(loaded(image));
      throw ClusterException.failed(
          "cannot copy the image of %s from %s:\n  %s"
              .formatted(
                  container.service(),
                  image.engine(),
                  String.join("\n  ", new NodeLog(log).tail(0, LOG_LINES))));
    }
  }
}
