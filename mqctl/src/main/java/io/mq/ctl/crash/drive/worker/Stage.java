package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.crash.drive.record.Setting;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Folder.Entry;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Outside;
import io.mq.ctl.crash.judge.model.FileHistory;
import io.mq.ctl.crash.plan.Places;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.os.disk.Blocks;
import io.mq.ctl.os.linux.MountTable;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.FolderProcesses;
import io.mq.ctl.os.process.TemporaryFolder;
import io.mq.ctl.os.sandbox.UserNamespace;
import io.mq.ctl.os.sandbox.view.Inheritance;
import io.mq.ctl.os.sandbox.view.NetworkAccess;
import io.mq.ctl.os.sandbox.view.View;
import io.mq.ctl.os.sandbox.view.ViewSpec;
import io.mq.ctl.os.sandbox.view.Views;
import io.mq.ctl.os.trace.Requirements;
import io.mq.ctl.support.ClusterException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The temporary folder of a test, and what its processes see of this machine. It is thread-safe
 * after the last call of {@link #adapt}.
 */
public final class Stage implements AutoCloseable {

  /** The working directory may lie in a tested folder, and be missing from a state. */
  private static final String ENTER =
      "cd -P \"$1\" 2>/dev/null || cd -P \"$2\" || exit 125; shift 2; exec \"$@\"";

  /** These name folders in which programs write without being told to. */
  private static final List<String> VARIABLES =
      List.of("HOME", "TMPDIR", "XDG_RUNTIME_DIR", "XDG_CACHE_HOME", "XDG_STATE_HOME");

  /** In a folder with more entries, looking at each for every state takes too long. */
  private static final int MANY_ENTRIES = 200;

  private final Places places;
  private final NetworkAccess network;
  private final Map<String, String> environment;
  private final TemporaryFolder folder;
  private final MountTable mounts;
  private final Views views;
  private final Set<Path> sources = new HashSet<>();
  private final Map<String, Blocks> blocks = new HashMap<>();
  private ViewSpec spec;
  private boolean isLarge;
  private Optional<View> ofSetup = Optional.empty();
  private Inheritance inheritance = Inheritance.NONE;

  private Stage(
      Places places, NetworkAccess network, Map<String, String> environment, TemporaryFolder folder)
      throws IOException {
    this.places = places;
    this.network = network;
    this.environment = environment;
    this.folder = folder;
    mounts = MountTable.read();
    List<Path> own = Stream.concat(roots().folders().stream(), Stream.of(scratch())).toList();
    spec = new ViewSpec(own, Map.of(), places.writable(), usualFolders(), Set.of(), Set.of());
    views = startViews();
  }

  /**
   * Creates the temporary folder.
   *
   * @throws ClusterException if this machine cannot keep the user's files from being changed
   */
  public static Stage open(Places places, boolean allowsNetwork, Map<String, String> environment)
      throws IOException {
    Requirements.missingFor("crash tests")
        .ifPresent(missing -> {
          throw ClusterException.failed(missing + ".");
        });
    String variable = environment.getOrDefault("TMPDIR", "");
    Path parent = Path.of(variable.isEmpty() ? System.getProperty("java.io.tmpdir") : variable);
    if (!Files.isDirectory(parent) || places.roots().contains(parent.toRealPath())) {
      throw ClusterException.usage(
          "the temporary folder %s must exist, and lie outside %s; set TMPDIR to one that does."
              .formatted(parent, places.text()));
    }
    TemporaryFolder folder = TemporaryFolder.create(parent.toRealPath(), "mq-crash-");
    try {
      return new Stage(
          places,
          allowsNetwork ? NetworkAccess.MACHINE : NetworkAccess.OWN_LOOPBACK,
          environment,
          folder);
    } catch (IOException e) {
      folder.close();
      throw refusal(e);
    }
  }

  private static ClusterException refusal(IOException cause) {
    return ClusterException.failed(
        ("cannot keep the test from changing your files (%s); it needs namespaces and"
                + " overlays, and mqctl doctor says how to allow namespaces.")
            .formatted(cause.getMessage()));
  }

  private Set<Path> usualFolders() throws IOException {
    List<String> names = new ArrayList<>(List.of("/tmp", "/var/tmp", "/dev/shm"));
    names.add(System.getProperty("user.dir"));
    VARIABLES.forEach(variable -> names.add(environment.getOrDefault(variable, "")));
    Set<Path> folders = new HashSet<>();
    for (String name : names) {
      if (name.startsWith("/") && new File(name).isDirectory()) {
        folders.add(Path.of(name).toRealPath());
      }
    }
    return folders;
  }

  /** Root needs a user namespace too if it lacks the right to mount, as in a container. */
  private Views startViews() throws IOException {
    List<String> unshare = List.of("--mount", "--propagation=private");
    if (UserNamespace.isRoot()) {
      try {
        return startViews(new UserNamespace(List.of("unshare")).command(unshare), "root");
      } catch (IOException e) {
        // The next attempt says why, if it fails too.
      }
    }
    return startViews(UserNamespace.ofCurrentUser().command(unshare), "user");
  }

  private Views startViews(List<String> launcher, String name) throws IOException {
    return new Views(
        subfolder(name), ChildProcess.inNewSession(launcher), environment, mounts, network);
  }

  public Roots roots() {
    return places.roots();
  }

  /** Returns where processes find the files that mqctl gives them. They see no others there. */
  public Path scratch() {
    return folder.path();
  }

  /** Leaves out the files of this test, such as the input, whose names differ each time. */
  public Set<Path> withoutOwn(Set<Path> files) {
    return files.stream().filter(file -> !file.startsWith(scratch())).collect(Collectors.toSet());
  }

  ViewSpec spec() {
    return spec;
  }

  /** Notes what the tested folders hold before the command. */
  public void expect(Folder start) {
    List<Entry> entries = start.entries();
    isLarge |=
        entries.size() > MANY_ENTRIES
            || entries.stream().anyMatch(entry -> entry.inode() instanceof Inode.Unread);
  }

  /** Returns true if a copy of the tested folders is worth keeping and watching. */
  public boolean isLarge() {
    return isLarge;
  }

  boolean isInMemory() throws IOException {
    return views.isInMemory();
  }

  /** Takes over the view of the setup, unless its changes are too large for the later ones. */
  boolean inheritFrom(View view) throws IOException {
    Optional<Inheritance> changes = view.inheritance();
    inheritance = changes.orElse(Inheritance.NONE);
    ofSetup = changes.map(_ -> view);
    return changes.isPresent();
  }

  /** Returns a mount inside the tested folders on which a run has changed something. */
  public Optional<Path> innerMountOf(CallLog log) {
    if (roots().folders().stream().noneMatch(mounts::hasMountBelow)) {
      return Optional.empty();
    }
    return new FileHistory(log, Map.of())
        .paths().stream()
            .map(path -> mounts.holding(roots().base().resolve(path)).point())
            .filter(point -> roots().contains(point) && !roots().folders().contains(point))
            .findFirst();
  }

  /** Opens a view, and closes an earlier one, whose tested folders it takes over if it can. */
  View view(ViewSpec wanted, Optional<View> earlier) {
    try {
      return views.open(wanted, earlier, inheritance);
    } catch (IOException e) {
      throw refusal(e);
    }
  }

  /** Returns where a command is recorded, given the folders in its view. */
  Setting setting(Roots reached) {
    return new Setting(reached, mounts, places.writable(), Set.copyOf(sources), blocks);
  }

  /** Notes the holes and the reserved space of a file that the setup has changed. */
  void noteBlocks(String path, Path copy) throws IOException {
    Path original = roots().base().resolve(path);
    // The pages of zeros in the original were holes in its copy.
    Blocks all = Files.isRegularFile(original) ? Blocks.of(original) : new Blocks();
    all.remove(Files.size(copy), Long.MAX_VALUE);
    all.addAll(Blocks.of(copy));
    blocks.put(path, all);
  }

  /** Prepares for what a run has tried outside. Returns true if the next one will get further. */
  public boolean adapt(Outside outside) throws IOException {
    ViewSpec before = spec;
    if (outside.obstacle().isPresent()) {
      Outside.Obstacle obstacle = outside.obstacle().get();
      spec = spec.allowing(obstacle.names(), obstacle.crossesMounts(), mounts);
    }
    boolean hasNewSources = sources.addAll(outside.missedSources());
    return hasNewSources || !spec.equals(before);
  }

  /** Creates a folder for the files of one job. */
  Path subfolder(String name) throws IOException {
    return Files.createDirectory(folder.path().resolve(name));
  }

  /** Returns a process without input that runs in a view. */
  ProcessBuilder process(View view, List<String> command) {
    String data = places.data().getFirst().toString();
    List<String> words = new ArrayList<>(view.launcher());
    words.addAll(List.of("/bin/sh", "-c", ENTER, "sh", System.getProperty("user.dir"), data));
    words.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(words).redirectInput(new File("/dev/null"));
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.environment().putAll(FolderProcesses.mark(folder.path()));
    builder.environment().put("MQ_DATA", data);
    return builder;
  }

  static List<String> shell(String line) {
    return List.of("/bin/sh", "-c", line);
  }

  @Override
  public void close() {
    ofSetup.ifPresent(View::close);
    views.close();
    folder.close();
  }
}
