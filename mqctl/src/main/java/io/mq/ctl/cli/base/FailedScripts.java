package io.mq.ctl.cli.base;

import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.events.Timeline;
import io.mq.ctl.cluster.explain.Digest;
import io.mq.ctl.cluster.explain.EventText;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.support.LocalFiles;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Keeps the timelines and the logs of the temporary clusters of the last failed scripts. */
record FailedScripts(Path parent) {

  static final int MAX_KEPT = 10;

  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS", Locale.ROOT);

  /** Returns the new folder. */
  Path keep(Cluster cluster) throws IOException {
    Path folder = parent.resolve(NAME.format(LocalDateTime.now(ZoneOffset.UTC)));
    Files.createDirectories(folder);
    Files.setPosixFilePermissions(folder, LocalFiles.PRIVATE_FOLDER);
    Vocabulary words = Vocabulary.of(cluster.state());
    for (NodeId node : cluster.state().nodeIds()) {
      var _ = cluster.log(node).copy(0, folder.resolve(words.name(node.toString()) + ".log"));
    }
    EventText lines = new EventText(words);
    StringBuilder text = new StringBuilder();
    try (Timeline timeline = cluster.timeline()) {
      Timeline.Past past = timeline.read();
      past.events().stream()
          .filter(new Digest(words)::shows)
          .forEach(event -> text.append(lines.margin(event) + lines.text(event) + "\n"));
      past.gaps().forEach(gap -> text.append(words.renamer().in(gap)).append('\n'));
    }
    ClusterFolder.writePrivately(folder.resolve("events.txt"), text.toString());
    dropOldest();
    return folder;
  }

  /** Deletes only what {@link #keep} has written. */
  private void dropOldest() throws IOException {
    for (Path old : list(parent, "\\d{8}-\\d{6}-\\d{3}").stream().skip(MAX_KEPT).toList()) {
      if (Files.isDirectory(old, LinkOption.NOFOLLOW_LINKS)) {
        for (Path file : list(old, "events\\.txt|.*\\.log")) {
          Files.deleteIfExists(file);
        }
        var _ = old.toFile().delete(); // It stays if the user has added files.
      }
    }
  }

  private static List<Path> list(Path folder, String names) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(path -> path.getFileName().toString().matches(names))
          .sorted(Comparator.reverseOrder())
          .toList();
    }
  }
}
