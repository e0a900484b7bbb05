package io.mq.ctl.os.sandbox.view;

import static io.mq.ctl.os.linux.MountCalls.MS_BIND;
import static io.mq.ctl.os.linux.MountCalls.MS_PRIVATE;
import static io.mq.ctl.os.linux.MountCalls.MS_REC;
import static io.mq.ctl.os.linux.MountCalls.MS_UNBINDABLE;

import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.linux.MountCalls;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The process that mounts views. It runs where it may do so, reads requests from its input, and
 * ends with that. Each answer is {@link #DONE} and a word, or else what has failed.
 */
final class ViewServer {

  static final String DONE = "done ";

  /** The folder that holds the layers of all views. */
  static final String LAYERS = "layers";

  private static final long CLONE_NEWNS = 0x20000;
  private static final Path ROOT = Path.of("/");

  private final DataInputStream in = new DataInputStream(System.in);
  private final DataOutputStream out = new DataOutputStream(System.out);

  /** Where the tree is put together. */
  private final Path stage;

  private final Path layers;
  private final NetworkAccess network;
  private OverlayMode mode;

  private ViewServer(Path folder, NetworkAccess network) throws IOException {
    this.network = network;
    stage = Files.createDirectories(folder.resolve("mnt"));
    layers = Files.createDirectories(folder.resolve(LAYERS));
  }

  /** Takes the folder for its files, and the {@link NetworkAccess} of all views. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    new ViewServer(Path.of(arguments[0]), NetworkAccess.valueOf(arguments[1])).serve();
  }

  private void serve() throws IOException, InterruptedException {
    try {
      enterNetwork(); // If it fails now, mqctl can still try a user namespace.
    } catch (IOException e) {
      answer(e.getMessage());
      return;
    }
    Optional<OverlayMode> possible = tryOverlay();
    // The folder may lie on an overlay itself, as in Docker, or on a network.
    if (possible.isEmpty() && MountCalls.mount("tmpfs", layers, 0, "mode=700") == 0) {
      possible = tryOverlay();
    }
    if (possible.isEmpty()) {
      answer("Linux allows no overlay, neither in " + layers.getParent() + " nor in memory");
      return;
    }
    mode = possible.get();
    answer(DONE + mode);
    try {
      while (true) {
        List<MountStep> steps = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
          steps.add(MountStep.read(in));
        }
        Thread.ofPlatform().start(() -> offer(steps)).join();
      }
    } catch (EOFException e) {
      // mqctl has ended.
    }
  }

  private void enterNetwork() throws IOException {
    if (network == NetworkAccess.OWN_LOOPBACK) {
      Loopback.enter();
    }
  }

  private Optional<OverlayMode> tryOverlay() throws IOException {
    for (OverlayMode each : OverlayMode.values()) {
      Path trial = Files.createDirectories(layers.resolve("trial-" + each));
      Path lower = Files.createDirectories(trial.resolve("lower"));
      Path upper = Files.createDirectories(trial.resolve(MountStep.UPPER));
      Path work = Files.createDirectories(trial.resolve(MountStep.WORK));
      if (each.makeOpaque(trial)
          && MountCalls.overlay(lower, lower, upper, work, 0, each.options()) == 0) {
        return Optional.of(each);
      }
    }
    return Optional.empty();
  }

  /** Builds a view in this thread, and stays until mqctl has taken hold of it. */
  private void offer(List<MountStep> steps) {
    String result;
    try {
      result = DONE + Files.readSymbolicLink(Path.of("/proc/thread-self"));
      build(steps);
    } catch (IOException | RuntimeException e) {
      result = String.valueOf(e.getMessage());
    }
    try {
      answer(result);
      var _ = in.read();
    } catch (IOException e) {
      // mqctl has ended, which the next read shows.
    }
  }

  private void answer(String text) throws IOException {
    out.writeUTF(text);
    out.flush();
  }

  private void build(List<MountStep> steps) throws IOException {
    Linux.require("unshare", CLONE_NEWNS);
    enterNetwork();
    for (MountStep step : steps) {
      mount(step);
      if (step.target().equals(ROOT)) {
        // The stage lies in a folder that is mounted in it, and must not be copied along.
        require("mount", stage, MountCalls.mount(stage, stage, MS_UNBINDABLE));
      }
    }
    require("mount", stage, MountCalls.mount(stage, stage, MS_PRIVATE));
    MountCalls.pivotRoot(stage);
  }

  private void mount(MountStep step) throws IOException {
    Path path = step.target();
    switch (step.action()) {
      case OVERLAY -> require("mount an overlay on", path, overlay(step));
      case OVERLAY_OR_READ_ONLY -> {
        if (overlay(step) < 0) {
          bindReadOnly(path);
        }
      }
      case READ_ONLY -> bindReadOnly(path);
      case HIDDEN -> hide(path);
      case WRITABLE -> require("mount", path, bind(step.source(), path));
      case ALIAS -> {
        require("mount", stage, MountCalls.mount(stage, stage, MS_PRIVATE));
        require("mount", path, bind(staged(step.source()), path));
      }
    }
  }

  private int overlay(MountStep step) throws IOException {
    Path upper = step.source().resolve(MountStep.UPPER);
    Path work = step.source().resolve(MountStep.WORK);
    // With xino, the files of layers on two file systems have one device and keep their numbers.
    // Linux logs each use of it, so only the overlays with the own folders get it.
    boolean needsXino =
        step.action() == MountStep.Action.OVERLAY
            && !Files.getAttribute(upper, "unix:dev")
                .equals(Files.getAttribute(step.target(), "unix:dev"));
    String options = mode.options() + (needsXino ? ",xino=on" : "");
    return MountCalls.overlay(
        staged(step.target()), step.target(), upper, work, step.flags(), options);
  }

  private void bindReadOnly(Path path) throws IOException {
    int result = bind(path, path);
    if (result == 0 || (result != -Linux.ENOENT && Files.exists(path))) {
      require("mount", path, result);
      require("write-protect", path, MountCalls.makeReadOnly(staged(path)));
    }
  }

  private void hide(Path path) throws IOException {
    int result = bind(Path.of("/dev/null"), path);
    if (result != -Linux.ENOENT) {
      require("hide", path, result);
    }
  }

  private int bind(Path source, Path path) {
    return MountCalls.mount(source, staged(path), MS_BIND | MS_REC);
  }

  private Path staged(Path path) {
    return stage.resolve(ROOT.relativize(path));
  }

  private static void require(String action, Path path, int result) throws IOException {
    if (result < 0) {
      String hint = result == -Linux.ENOSYS ? ", which needs Linux 5.12" : "";
      throw new IOException(
          "Linux refuses to " + action + " " + path + hint + ": errno " + -result);
    }
  }
}
