package io.mq.ctl.os.sandbox.view;

import io.mq.ctl.os.linux.Descriptor;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.linux.MountTable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Opens views through a {@link ViewServer}, which ends with this process. Thread-safe. */
public final class Views implements AutoCloseable {

  private static final long TMPFS = 0x01021994;

  private final Path folder;
  private final MountTable mounts;
  private final NetworkAccess network;
  private final Process server;
  private final DataOutputStream requests;
  private final DataInputStream answers;
  private final Map<ViewSpec, ViewPlan> plans = new HashMap<>();
  private final AtomicLong opened = new AtomicLong();
  private final OverlayMode mode;
  private final Descriptor layers;
  private final Optional<Descriptor> userNamespace;

  /**
   * Starts the server.
   *
   * @param folder an empty one, for the changes
   * @param launcher the words before a command that give it mounts of its own, with the same pid
   * @throws IOException with the reason, if this machine allows no views
   */
  public Views(
      Path folder,
      List<String> launcher,
      Map<String, String> environment,
      MountTable mounts,
      NetworkAccess network)
      throws IOException {
    this.folder = folder;
    this.mounts = mounts;
    this.network = network;
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(launcher.stream(), command().stream()).toList())
            .directory(new File("/"))
            .redirectError(errors().toFile());
    builder.environment().putAll(environment);
    builder.environment().keySet().removeIf(name -> name.matches(".*JAVA_(TOOL_)?OPTIONS"));
    server = builder.start();
    requests = new DataOutputStream(server.getOutputStream());
    answers = new DataInputStream(server.getInputStream());
    mode = OverlayMode.valueOf(answer());
    Path proc = Path.of("/proc/" + server.pid());
    layers = Descriptor.open(Path.of(proc + "/root" + folder).resolve(ViewServer.LAYERS));
    Path user = proc.resolve("ns/user");
    userNamespace =
        Files.isSameFile(user, Path.of("/proc/self/ns/user"))
            ? Optional.empty()
            : Optional.of(Descriptor.open(user));
  }

  private List<String> command() {
    List<String> words = new ArrayList<>();
    words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // The server only mounts, and starts sooner without the optimizing compiler. With performance
    // data, it would leave a file in /tmp, under the name of the namespace's root user.
    words.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:-UsePerfData"));
    words.addAll(List.of("-Xmx64m", "-Xlog:disable", "--enable-native-access=ALL-UNNAMED"));
    List<String> classes =
        Stream.of(System.getProperty("java.class.path").split(":", -1))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .toList();
    words.addAll(List.of("-cp", String.join(":", classes), ViewServer.class.getName()));
    words.addAll(List.of(folder.toString(), network.name()));
    return words;
  }

  private Path errors() {
    return folder.resolve("views.err");
  }

  private String answer() throws IOException {
    String answer;
    try {
      answer = answers.readUTF();
    } catch (IOException e) {
      String errors = new String(Files.readAllBytes(errors()), StandardCharsets.UTF_8);
      throw new IOException(
          errors.strip().lines().findFirst().orElse("the process that mounts has ended"), e);
    }
    if (!answer.startsWith(ViewServer.DONE)) {
      throw new IOException(answer);
    }
    return answer.substring(ViewServer.DONE.length());
  }

  /** Returns true if the files of views lie on tmpfs. */
  public boolean isInMemory() throws IOException {
    return Linux.fileSystemType(layers.folder()) == TMPFS;
  }

  /**
   * Opens a view with no changes but those that it inherits.
   *
   * @param earlier a view that this call closes. Its own folders keep their contents if they can
   * @throws IOException with the reason, if Linux refuses a mount
   */
  public View open(ViewSpec spec, Optional<View> earlier, Inheritance inheritance)
      throws IOException {
    String name = Long.toString(opened.incrementAndGet());
    Path served = folder.resolve(ViewServer.LAYERS).resolve(name);
    Layers prepared;
    try {
      Map<Path, Path> kept = earlier.isPresent() ? earlier.get().leave() : Map.of();
      prepared = new Layers(plan(spec), mode, layers.path().resolve(name), served, kept);
    } finally {
      earlier.ifPresent(View::close);
    }
    synchronized (this) {
      requests.writeInt(prepared.steps().size());
      for (MountStep step : prepared.steps()) {
        step.write(requests);
      }
      requests.flush();
      try {
        return new View(
            Path.of("/proc", answer()), spec, prepared, userNamespace, inheritance, network);
      } finally {
        requests.write(0);
        requests.flush();
      }
    }
  }

  private synchronized ViewPlan plan(ViewSpec spec) throws IOException {
    if (!plans.containsKey(spec)) {
      plans.put(spec, new ViewPlan(spec, mounts, mode == OverlayMode.PRIVILEGED, network));
    }
    return plans.get(spec);
  }

  /** Ends the server. All views must be closed. */
  @Override
  public void close() {
    layers.close();
    userNamespace.ifPresent(Descriptor::close);
    server.destroyForcibly().onExit().join();
  }
}
