package io.mq.ctl.crash.run;

import io.mq.ctl.cluster.host.FolderProcesses;
import io.mq.ctl.cluster.host.TemporaryFolder;
import io.mq.ctl.sandbox.UserNamespace;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.trace.Requirements;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The temporary folder of a test, and the way to show a part of it in place of the user's. */
final class Stage implements AutoCloseable {

  /** The working directory is entered again, because it may lie in the folder that was covered. */
  private static final String COVER =
      """
      mount -n --bind "$1" "$2" || exit 125
      cd -P "$3" 2>/dev/null || cd -P "$2" || exit 125
      shift 3
      exec "$@"
      """;

  /** A user who is not root needs capabilities to mount, which the command must not inherit. */
  private static final List<String> DROP_CAPABILITIES =
      List.of("setpriv", "--ambient-caps=-all", "--inh-caps=-all", "--");

  private final Path data;
  private final Map<String, String> environment;
  private final TemporaryFolder folder;
  private boolean needsUserNamespace = !UserNamespace.isRoot();

  private Stage(Path data, Map<String, String> environment, TemporaryFolder folder) {
    this.data = data;
    this.environment = environment;
    this.folder = folder;
  }

  /**
   * Creates the temporary folder.
   *
   * @throws ClusterException if this machine cannot cover the user's folder
   */
  static Stage open(Path data, Map<String, String> environment) throws IOException {
    Requirements.missingFor("crash tests")
        .ifPresent(
            missing -> {
              throw ClusterException.failed(missing + ".");
            });
    String variable = environment.getOrDefault("TMPDIR", "");
    Path parent = Path.of(variable.isEmpty() ? System.getProperty("java.io.tmpdir") : variable);
    if (!Files.isDirectory(parent) || parent.toRealPath().startsWith(data)) {
      throw ClusterException.usage(
          "the temporary folder %s must exist, and lie outside %s; set TMPDIR to one that does."
              .formatted(parent, data));
    }
    Stage stage =
        new Stage(data, environment, TemporaryFolder.create(parent.toRealPath(), "mq-crash-"));
    Optional<String> failure = stage.tryToCover();
    if (failure.isPresent() && !stage.needsUserNamespace) {
      stage.needsUserNamespace = true;
      failure = stage.tryToCover();
    }
    if (failure.isPresent()) {
      stage.close();
      throw ClusterException.failed(
          "cannot cover %s in a mount namespace (%s); mqctl doctor says how to allow namespaces."
              .formatted(data, failure.get()));
    }
    return stage;
  }

  private Optional<String> tryToCover() {
    return UserNamespace.failure(covering(folder.path(), List.of("true")));
  }

  Path data() {
    return data;
  }

  /** Creates a folder for the files of one job. */
  Path subfolder(String name) throws IOException {
    return Files.createDirectory(folder.path().resolve(name));
  }

  /** Returns a process without input that sees {@code state} at the path of the user's folder. */
  ProcessBuilder process(Path state, List<String> command) {
    ProcessBuilder builder =
        new ProcessBuilder(covering(state, command)).redirectInput(new File("/dev/null"));
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.environment().putAll(FolderProcesses.mark(folder.path()));
    builder.environment().put("MQ_DATA", data.toString());
    return builder;
  }

  static List<String> shell(String line) {
    return List.of("/bin/sh", "-c", line);
  }

  private List<String> covering(Path state, List<String> command) {
    List<String> words =
        new ArrayList<>(
            needsUserNamespace ? UserNamespace.ofCurrentUser().launcher() : List.of("unshare"));
    words.addAll(List.of("--mount", "--propagation=private", "/bin/sh", "-c", COVER, "sh"));
    words.addAll(List.of(state.toString(), data.toString(), System.getProperty("user.dir")));
    words.addAll(needsUserNamespace ? DROP_CAPABILITIES : List.of());
    words.addAll(command);
    return words;
  }

  @Override
  public void close() {
    folder.close();
  }
}
