package io.mq.ctl.cluster.compose;

import io.mq.ctl.cluster.host.ChildProcess;
import io.mq.ctl.cluster.host.TemporaryFolder;
import io.mq.ctl.cluster.state.NodeLog;
import io.mq.ctl.support.ClusterException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Finds and runs Docker Compose, podman and docker. */
public final class Tools {

  /** For commands that only look something up. */
  static final Duration SHORT = Duration.ofMinutes(1);

  private static final int MAX_OUTPUT_BYTES = 4 << 20;
  private static final int ERROR_LINES = 12;

  /** A program that is missing, and how to get it. */
  public record Missing(String what, String remedy) {}

  /** How a command ended. */
  record Result(boolean isSuccess, String output, String errors) {

    /** Returns the end of what it printed, indented for an error message. */
    String lastLines() {
      List<String> lines = (output + "\n" + errors).lines().filter(l -> !l.isBlank()).toList();
      return "\n  "
          + String.join(
              "\n  ", lines.subList(Math.max(0, lines.size() - ERROR_LINES), lines.size()));
    }
  }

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
        .filter(
            words -> {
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
    return run(command, builder -> await(builder.start(), limit));
  }

  /**
   * Runs a command that changes the user's store of images, and must not be cut off: it gets no
   * Ctrl-C, and has no pipe that could break. Closing the folder ends it in order.
   */
  Result runIn(TemporaryFolder folder, Duration limit, List<String> command) {
    return run(
        command,
        builder -> {
          // Without this variable, rootless podman would look for its own state in TMPDIR.
          if (variable("XDG_RUNTIME_DIR").isPresent()
              || "root".equals(System.getProperty("user.name"))) {
            builder.environment().put("TMPDIR", folder.path().toString());
          }
          Path log = folder.path().resolve("output");
          Process process =
              builder
                  .command(ChildProcess.inNewSession(builder.command()))
                  .redirectErrorStream(true)
                  .redirectOutput(log.toFile())
                  .start();
          return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)
              ? new Result(
                  process.exitValue() == 0,
                  String.join("\n", new NodeLog(log).tail(0, 2 * ERROR_LINES)),
                  "")
              : timedOut(limit);
        });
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

  private interface Execution {
    Result of(ProcessBuilder builder) throws IOException, InterruptedException;
  }

  private Result run(List<String> words, Execution execution) {
    Optional<Path> program = find(words.getFirst());
    if (program.isEmpty()) {
      return new Result(false, "", words.getFirst() + " is not installed");
    }
    List<String> command = new ArrayList<>(words);
    command.set(0, program.get().toString());
    ProcessBuilder builder = new ProcessBuilder(command).redirectInput(new File("/dev/null"));
    builder.environment().clear();
    builder.environment().putAll(environment);
    try {
      return execution.of(builder);
    } catch (IOException e) {
      return new Result(false, "", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ClusterException.failed("interrupted while " + words.getFirst() + " ran.");
    }
  }

  private static Result timedOut(Duration limit) {
    return new Result(false, "", "timed out after " + limit.toMinutes() + "m");
  }

  private static Result await(Process process, Duration limit) throws InterruptedException {
    try {
      Tail output = new Tail(process.getInputStream());
      Tail errors = new Tail(process.getErrorStream());
      return process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)
          ? new Result(process.exitValue() == 0, output.text(), errors.text())
          : timedOut(limit);
    } finally {
      process.destroy();
    }
  }

  /** Keeps the end of a stream. */
  private static final class Tail {
    private final Thread reader;
    private volatile byte[] last = new byte[0];

    Tail(InputStream in) {
      reader = Thread.ofPlatform().daemon().name("tool-output").start(() -> read(in));
    }

    private void read(InputStream in) {
      try (in) {
        for (byte[] part = in.readNBytes(MAX_OUTPUT_BYTES);
            part.length > 0;
            part = in.readNBytes(MAX_OUTPUT_BYTES)) {
          last = part;
        }
      } catch (IOException e) {
        // The process was ended, which its caller reports.
      }
    }

    String text() throws InterruptedException {
      var _ = reader.join(SHORT);
      return new String(last, StandardCharsets.UTF_8);
    }
  }
}
