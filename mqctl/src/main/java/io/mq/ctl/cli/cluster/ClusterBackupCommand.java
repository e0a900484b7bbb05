package io.mq.ctl.cli.cluster;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cli.base.TimeSpan;
import io.mq.ctl.cluster.backup.Backup;
import io.mq.ctl.cluster.backup.OfflineBackup;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.backup.BackupSummary;
import io.mq.shared.json.Json;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mqctl cluster backup}. */
@Command(
    name = "backup",
    description = {
      "Save all topics and messages of a cluster",
      "",
      "The file contains everything that was acknowledged before the backup began and",
      "not taken. Leased messages are saved as waiting; sessions are not saved. Later",
      "versions of mq can read the file. Restore it with mqctl cluster up --from FILE."
    },
    footer = {"  mqctl cluster backup orders.backup", "  mqctl cluster up --from orders.backup"})
final class ClusterBackupCommand extends BaseCommand {

  @Parameters(paramLabel = "FILE", description = "File to write")
  Path file;

  @Option(names = "--force", description = "Replace the file if it exists")
  boolean force;

  @Option(
      names = "--offline",
      description = "Read the files of the stopped nodes; exit code 5 if messages may be missing")
  boolean offline;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "How long to look for a leader and retry (default: 60s)")
  TimeSpan timeout = TimeSpan.parse("60s");

  @Override
  protected ExitCode run() {
    if (Files.isDirectory(file)) {
      throw ClusterException.usage(file + " is a folder; expected a file.");
    }
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw ClusterException.usage(file + " is a device or pipe; expected a file.");
    }
    if (!force && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw ClusterException.usage(file + " exists; use --force to replace it.");
    }
    if (!offline) {
      print(Backup.save(cluster(), file, timeout.millis(), progress()), Map.of());
      return ExitCode.OK;
    }
    OfflineBackup saved = OfflineBackup.save(cluster(), file);
    saved.findings().forEach(finding -> warn(finding + "."));
    print(
        saved.summary(), Json.object("complete", saved.isComplete(), "findings", saved.findings()));
    return saved.isComplete() ? ExitCode.OK : ExitCode.UNDECIDED;
  }

  private void print(BackupSummary saved, Map<String, Object> moreFields) {
    if (isTable()) {
      note("Saved " + describe(saved) + " in " + file + ".");
      return;
    }
    Map<String, Object> record = new LinkedHashMap<>();
    record.put("file", file.toString());
    record.put("created_at", saved.createdAt());
    record.put("topics", saved.topics());
    record.put("messages", saved.messages());
    record.put("message_bytes", saved.messageBytes());
    record.putAll(moreFields);
    printer().record(record);
  }

  /** Returns a summary such as "2 messages in 1 topic". */
  static String describe(BackupSummary backup) {
    return count(backup.messages(), "message") + " in " + count(backup.topics(), "topic");
  }
}
