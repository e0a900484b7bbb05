package io.mq.junit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/** The installed program mqctl. */
final class Mqctl {

  private static final int MAX_OUTPUT_BYTES = 64 << 20;

  private static final String HOW_TO_GET =
      "Use mqctl/bin/mqctl in a checkout of mq; its first start builds it, with a JDK 25 and Maven."
          + " Put its folder on the PATH, or name the program in the environment variable MQCTL or"
          + " the system property mqctl.";

  private final Path program;
  private final Map<String, String> environment = new HashMap<>(System.getenv());

  /**
   * Finds the program.
   *
   * @param variables added to the environment of this JVM
   * @throws MqException if it is not installed
   */
  Mqctl(Map<String, String> variables) {
    environment.putAll(variables);
    String named = System.getProperty("mqctl", environment.getOrDefault("MQCTL", ""));
    if (!named.isEmpty() && !isProgram(Path.of(named))) {
      throw new MqException("cannot run mqctl: " + named + " is not a program. " + HOW_TO_GET);
    }
    program =
        (named.isEmpty() ? onPath("mqctl") : Optional.of(Path.of(named).toAbsolutePath()))
            .orElseThrow(() ->
                new MqException("mq-junit needs mqctl, which is not on the PATH. " + HOW_TO_GET));
  }

  private Optional<Path> onPath(String name) {
    return Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator))
        .map(folder -> Path.of(folder, name).toAbsolutePath())
        .filter(Mqctl::isProgram)
        .findFirst();
  }

  private static boolean isProgram(Path file) {
    return Files.isRegularFile(file) && Files.isExecutable(file);
  }

  /** Starts mqctl so that it can still clean up if the process group of this JVM is killed. */
  Process startDetached(List<String> words) {
    return start(onPath("setsid").map(Path::toString).stream().toList(), words);
  }

  private Process start(List<String> prefix, List<String> words) {
    List<String> command = new ArrayList<>(prefix);
    command.add(program.toString());
    command.addAll(words);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    try {
      return builder.start();
    } catch (IOException e) {
      throw new MqException("cannot run " + program + ": " + e.getMessage(), e);
    }
  }

  /**
   * Runs a command on a cluster, and returns its standard output.
   *
   * @throws MqException unless its exit code is 0
   */
  String run(String cluster, List<String> words) {
    String command = "mqctl " + String.join(" ", words);
    Process process =
        start(List.of(), Stream.concat(Stream.of("--cluster", cluster), words.stream()).toList());
    try {
      process.getOutputStream().close();
      Future<String> err = read(process.getErrorStream(), process);
      String out = read(process.getInputStream(), process).get();
      String errors = err.get();
      if (process.waitFor() != 0) {
        throw new MqException(
            "%s ended with exit code %d:\n%s%s"
                .formatted(command, process.exitValue(), out, errors));
      }
      return out;
    } catch (IOException | ExecutionException e) {
      throw new MqException(command + " failed: " + e.getMessage(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MqException("interrupted while waiting for " + command + ".", e);
    } finally {
      process.destroy();
    }
  }

  /** Reads on another thread, because a thread that waits for a pipe cannot be interrupted. */
  private static Future<String> read(InputStream in, Process process) {
    FutureTask<String> text =
        new FutureTask<>(() -> {
          byte[] bytes = in.readNBytes(MAX_OUTPUT_BYTES);
          if (bytes.length == MAX_OUTPUT_BYTES) {
            process.destroy();
            throw new IOException("its output has 64 MiB or more");
          }
          return new String(bytes, StandardCharsets.UTF_8);
        });
    Session.daemon("mqctl output", text).start();
    return text;
  }
}
