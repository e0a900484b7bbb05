package io.mq.ctl.cli.chaos;

import io.mq.ctl.support.finding.AcceptedFindings;
import io.mq.shared.config.ConfigException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option {@code --accept} of the commands whose findings a team can accept. */
final class AcceptOption {

  @Option(
      names = "--accept",
      paramLabel = "FILE",
      description = "Findings that do not fail the job (default: mq-accepted.yaml, if it exists)")
  Path path;

  /**
   * Reads the entries of {@code search} or {@code crash}.
   *
   * @throws ConfigException if the file has a mistake, or was named and is missing
   */
  AcceptedFindings read(String command) throws ConfigException {
    if (path == null && !Files.exists(AcceptedFindings.DEFAULT_FILE, LinkOption.NOFOLLOW_LINKS)) {
      return AcceptedFindings.none(command);
    }
    return AcceptedFindings.read(path == null ? AcceptedFindings.DEFAULT_FILE : path, command);
  }
}
