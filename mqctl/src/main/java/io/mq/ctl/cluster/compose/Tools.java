package io.mq.ctl.cluster.compose;

import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.os.process.ChildProcess;
import io.mq.ctl.os.process.FolderProcesses;
import io.mq.ctl.os.process.TemporaryFolder;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.ExternalCommand;
import io.mq.ctl.support.ExternalCommand.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Stream;

/** Finds and runs Docker Compose, podman and docker. */
public final class Tools {

  /** For commands that only look something up. */
  static final Duration SHORT = Duration.ofMinutes(1);

  private static final int ERROR_LINES = 12;

  /** A program that is missing, and how to get it. */
  public record Missing(String what, String remedy) {}

  private static final Missing COMPOSE =
      new Missing(
          "Docker Compose 2 or later",
          "install docker-compose from Debian 13 or conda-forge, or Docker's compose plugin");

  private final Map<String, String> environment;

  /** Uses the programs on the PATH of this environment. */
  public Tools(Map<String, String> environment) {
    this.environment = environment;
  }

  /** Returns the programs that a compose file needs and this machine lacks. */
  public List<Missing> missing() {
    List<Missing> missing = new ArrayList<>(missingToRun());
    if (findCompose().isEmpty()) {
      missing.add(COMPOSE);
    }
    return missing;
  }

  private List<Missing> missingToRun() {
    return Stream.of("podman", "crun")
        .filter(program -> find(program).isEmpty())
        .map(program -> new Missing(program, "run apt-get install podman crun uidmap catatonit"))
        .toList();
  }

  void requirePodman() {
    List<Missing> missing = missingToRun();
    if (!missing.isEmpty()) {
      throw needs(missing.getFirst());
    }
  }

  /** Returns the words that start Docker Compose. */
  List<String> compose() {
    return findCompose().orElseThrow(() -> needs(COMPOSE));
  }

  private static ClusterException needs(Missing missing) {
    return ClusterException.failed(
        "a compose file needs %s; %s.".formatted(missing.what(), missing.remedy()));
  }

  /**
   * Version 1 is no longer maintained, and leaves the short forms of a file as they are. Some
   * builds of later versions print no number.
   */
  private Optional<List<String>> findCompose() {
    return Stream.of(List.of("docker-compose"), List.of("docker", "compose"))
        .filter(words -> {
          Result version = run(SHORT, words, "version", "--short");
          return version.isSuccess() && !version.output().startsWith("1.");
        })
        .findFirst();
  }

  private Optional<Path> find(String program) {
    return Stream.of(environment.getOrDefault("PATH", "").split(":"))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, program))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name));
  }

  /** Runs a command to its end. A missing program and a timeout are failures like any other. */
  Result run(Duration limit, List<String> start, String... more) {
    List<String> command = new ArrayList<>(start);
    command.addAll(List.of(more));
    return run(command, limit, ExternalCommand::new);
  }

  /**
   * Runs a command that changes the user's store of images, and must not be cut off: it gets no
   * Ctrl-C, and has no pipe that could break. If it must end early, it is ended in order.
   */
  Result runIn(TemporaryFolder folder, Duration limit, List<String> command) {
    Path log = folder.path().resolve("output");
    Result result =
        run(
            command,
            limit,
            builder -> {
              // Without this variable, rootless podman would look for its own state in TMPDIR.
              if (variable("XDG_RUNTIME_DIR").isPresent()
                  || "root".equals(System.getProperty("user.name"))) {
                builder.environment().put("TMPDIR", folder.path().toString());
              }
              builder.command(ChildProcess.inNewSession(builder.command()));
              return new ExternalCommand(
                      builder.redirectErrorStream(true).redirectOutput(log.toFile()))
                  .beforeKill(() -> FolderProcesses.kill(folder.path()));
            });
    String output = String.join("\n", new NodeLog(log).tail(0, 2 * ERROR_LINES));
    return new Result(result.exitCode(), output, result.errors());
  }

  /** Returns the end of what a command printed, indented for an error message. */
  static String lastLines(Result result) {
    List<String> lines =
        (result.output() + "\n" + result.errors()).lines().filter(l -> !l.isBlank()).toList();
    return "\n  "
        + String.join("\n  ", lines.subList(Math.max(0, lines.size() - ERROR_LINES), lines.size()));
  }

  /** Returns a folder for {@link #runIn}. The layers of an image may not fit into {@code /tmp}. */
  TemporaryFolder newFolder() throws IOException {
    Path parent =
        Stream.concat(variable("TMPDIR").stream(), Stream.of("/var/tmp"))
            .map(Path::of)
            .filter(folder -> folder.isAbsolute() && Files.isWritable(folder))
            .findFirst()
            .orElse(Path.of(System.getProperty("java.io.tmpdir")));
    return TemporaryFolder.create(parent, "mqctl-build-");
  }

  private Result run(
      List<String> words, Duration limit, Function<ProcessBuilder, ExternalCommand> prepare) {
    Optional<Path> program = find(words.getFirst());
    if (program.isEmpty()) {
      return new Result(OptionalInt.empty(), "", words.getFirst() + " is not installed");
    }
    List<String> command = new ArrayList<>(words);
    command.set(0, program.get().toString());
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().clear();
    builder.environment().putAll(environment);
    try {
      Result ended = prepare.apply(builder).run(limit.toMillis());
      return ended.exitCode().isPresent()
          ? ended
          : new Result(ended.exitCode(), "", "timed out after " + limit.toMinutes() + "m");
    } catch (IOException e) {
      return new Result(OptionalInt.empty(), "", e.getMessage());
    }
  }
}
