package io.mq.ctl.os.sandbox.view;

import io.mq.ctl.os.linux.Descriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/** One mount namespace in which processes can run, and their changes. Not thread-safe. */
public final class View implements AutoCloseable {

  private final Layers layers;
  private final Changes changes;
  private final Optional<Descriptor> userNamespace;
  private final Optional<Descriptor> networkNamespace;
  private final Descriptor namespace;
  private final Descriptor root;
  private final Path namespaceName;
  private final ViewSpec spec;
  private final Map<Path, Descriptor> own = new HashMap<>();
  private boolean isLeft;

  /** Takes hold of the view of a thread, given its folder in {@code /proc}. */
  View(
      Path thread,
      ViewSpec spec,
      Layers layers,
      Optional<Descriptor> userNamespace,
      Inheritance inheritance,
      NetworkAccess network)
      throws IOException {
    this.layers = layers;
    this.userNamespace = userNamespace;
    this.spec = spec;
    root = Descriptor.open(thread.resolve("root"));
    inheritance.passTo(root.folder());
    changes = layers.changes();
    namespaceName = Files.readSymbolicLink(thread.resolve("ns/mnt"));
    namespace = Descriptor.open(thread.resolve("ns/mnt"));
    networkNamespace =
        network == NetworkAccess.OWN_LOOPBACK
            ? Optional.of(Descriptor.open(thread.resolve("ns/net")))
            : Optional.empty();
    for (Path folder : spec.own()) {
      own.put(folder, Descriptor.open(Path.of(thread + "/root" + folder)));
    }
  }

  /** Returns where this process finds one of the own folders, even if it has been renamed. */
  public Path reach(Path folder) {
    return own.get(folder).folder();
  }

  /** Returns the words before a command that run it in this view, in {@code /}. */
  public List<String> launcher() {
    if (isLeft) {
      throw new IllegalStateException("the view is closed");
    }
    List<String> words = new ArrayList<>(List.of("nsenter", "--mount=" + namespace.path()));
    networkNamespace.ifPresent(network -> words.add("--net=" + network.path()));
    userNamespace.ifPresent(
        user -> words.addAll(List.of("--user=" + user.path(), "--preserve-credentials")));
    words.add("--");
    return words;
  }

  /** Returns true if a process has left any trace outside the own folders. None may be running. */
  public boolean isTouched() throws IOException {
    return changes.exist();
  }

  /** Returns the files outside the own folders that differ from those of this machine. */
  public SortedSet<Path> changedFiles() throws IOException {
    return changes.files();
  }

  /** Returns its changes outside the own folders; empty if they are too large to be passed on. */
  public Optional<Inheritance> inheritance() throws IOException {
    SortedSet<Path> changed = changes.all();
    changed.removeIf(layers::holdsMount);
    return Inheritance.of(root.folder(), changed, spec);
  }

  /** Returns true if a process runs in it, given its folder in {@code /proc}. */
  public boolean holds(Path process) {
    try {
      return !isLeft && Files.readSymbolicLink(process.resolve("ns/mnt")).equals(namespaceName);
    } catch (IOException e) {
      return false; // It has ended, or belongs to another user.
    }
  }

  /** Returns true if no own folder has been renamed or replaced. */
  public boolean isIntact() throws IOException {
    return changes.intactFolders().size() == own.size();
  }

  /** Unmounts it, and returns where the own folders that are still in place are stored. */
  Map<Path, Path> leave() throws IOException {
    Map<Path, Path> stored = changes.intactFolders();
    unmount();
    return stored;
  }

  private void unmount() {
    if (!isLeft) {
      isLeft = true;
      own.values().forEach(Descriptor::close);
      root.close();
      namespace.close();
      networkNamespace.ifPresent(Descriptor::close);
    }
  }

  /** Discards all changes. */
  @Override
  public void close() {
    unmount();
    layers.delete();
  }
}
