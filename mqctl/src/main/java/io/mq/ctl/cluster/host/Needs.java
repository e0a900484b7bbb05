package io.mq.ctl.cluster.host;

import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.cluster.config.OtherProgram;
import io.mq.ctl.cluster.state.NodeUser;
import io.mq.ctl.os.disk.Supervisor;
import io.mq.ctl.os.disk.Supervisor.Job;
import io.mq.ctl.os.sandbox.Obstacle;
import io.mq.ctl.os.sandbox.UserNamespace;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the field {@code needs} of a cluster file: programs, files and modules of Python. */
public final class Needs {

  private static final String IMPORT = "import ";
  private static final long IMPORT_MILLIS = 60_000;

  /** How a user gets the ids that containers need. */
  public static final String RANGE_REMEDY =
      "install uidmap and util-linux 2.38 or later, and run sudo usermod --add-subuids"
          + " 100000-165535 --add-subgids 100000-165535 $USER";

  /** The check builds a small sandbox, which a search need not repeat for each cluster. */
  private static volatile boolean allowsSandbox;

  private Needs() {}

  /** Rejects a program that lacks a program or file. Quick enough for each start of a node. */
  static void requireFiles(OtherProgram program, Map<String, String> environment) {
    Map<String, String> needs = new LinkedHashMap<>(program.needs());
    NodeUser.of(program).ifPresent(_ -> needs.putAll(NodeUser.NEEDS));
    needs.keySet().removeIf(name -> name.startsWith(IMPORT));
    List<String> path = List.of(environment.getOrDefault("PATH", "").split(":"));
    needs.forEach((name, advice) -> {
      boolean isInstalled =
          name.contains("/")
              ? Files.exists(Path.of(name))
              : path.stream().anyMatch(folder -> Files.isExecutable(Path.of(folder, name)));
      if (!isInstalled) {
        String problem = name.contains("/") ? " does not exist; " : " is not installed; ";
        throw ClusterException.failed(name + problem + advice + ".");
      }
    });
  }

  /** Rejects a program whose Python cannot import a module, wherever that may be installed. */
  public static void requireModules(OtherProgram program) {
    program
        .needs()
        .forEach((name, advice) -> {
          if (name.startsWith(IMPORT)
              && !canImport(program, name.substring(IMPORT.length()).strip())) {
            throw ClusterException.failed(
                python(program) + " cannot " + name + "; " + advice + ".");
          }
        });
  }

  /** Returns the Python of the client, else that of the nodes: a machine may have several. */
  private static String python(OtherProgram program) {
    return Stream.of(program.client(), program.command())
        .flatMap(words -> words.stream().limit(1))
        .filter(word -> word.matches("(.*/)?(python|pypy)[0-9.]*"))
        .findFirst()
        .orElse("python3");
  }

  private static boolean canImport(OtherProgram program, String module) {
    // The first entry of the path is the current folder, which the client will not see.
    String script =
        "import importlib, sys; sys.path = [p for p in sys.path if p];"
            + " importlib.import_module(sys.argv[1])";
    ProcessBuilder builder = new ProcessBuilder(python(program), "-c", script, module);
    builder.environment().putAll(program.env());
    try {
      return new ExternalCommand(builder).run(IMPORT_MILLIS).isSuccess();
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Checks that the containers of a program, if it has any, can have users of their own.
   *
   * @throws ClusterException naming the remedy
   */
  static void requireIds(OtherProgram program) {
    if (!program.description().get(Fields.CONTAINERS).isEmpty() && !UserNamespace.hasRange()) {
      throw ClusterException.failed("containers need a range of user ids; " + RANGE_REMEDY + ".");
    }
  }

  /**
   * Checks that this system can run a sandbox.
   *
   * @throws ClusterException naming the cause and the remedy
   */
  public static void requireSandbox() {
    Optional<Obstacle> obstacle = allowsSandbox ? Optional.empty() : Obstacle.find();
    if (obstacle.isPresent()) {
      throw ClusterException.failed(obstacle.get().cause() + "; " + obstacle.get().remedy() + ".");
    }
    allowsSandbox = true;
  }

  /**
   * Checks that this system can supervise nodes for some jobs.
   *
   * @throws ClusterException naming what it lacks
   */
  public static void requireSupervisor(Set<Job> jobs) {
    Optional<String> lack = jobs.isEmpty() ? Optional.empty() : Supervisor.missing(jobs);
    if (lack.isPresent()) {
      throw ClusterException.failed(
          lack.get()
              + (jobs.contains(Job.CLOCK) ? "." : "; bit-flip and truncate work on any system."));
    }
  }
}
