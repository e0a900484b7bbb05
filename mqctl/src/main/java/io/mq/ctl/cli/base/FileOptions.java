package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.ctl.support.ClusterException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that name a cluster file, or compose files. */
public final class FileOptions {

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Cluster file, compose file (repeatable), or the folder of a compose project")
  List<Path> files;

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "Also start the compose services of this profile (repeatable)")
  List<String> profiles;

  @Option(
      names = "--env-file",
      paramLabel = "FILE",
      description = "Variables for the compose files, instead of .env (repeatable)")
  List<Path> envFiles;

  @Option(
      names = "--without",
      paramLabel = "SERVICE",
      split = ",",
      description = "Leave out these compose services")
  List<String> without;

  /** Returns what the options name; empty without {@code -f}. */
  public Optional<ClusterSource> source() {
    if (files != null) {
      return Optional.of(
          new ClusterSource(given(files), given(profiles), given(envFiles), given(without)));
    }
    if (profiles != null || envFiles != null || without != null) {
      throw ClusterException.usage(
          "--profile, --env-file and --without need a compose file; add -f FILE.");
    }
    return Optional.empty();
  }

  /** Returns the first file, or null if there is none. */
  public Path first() {
    return source().map(ClusterSource::path).orElse(null);
  }

  private static <T> List<T> given(List<T> values) {
    return values == null ? List.of() : List.copyOf(values);
  }
}
