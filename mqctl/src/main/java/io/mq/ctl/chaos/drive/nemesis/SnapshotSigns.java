package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.faults.Sight;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Notices snapshots by what the nodes write to their logs. That only aims faults and counts
 * situations, so a line that is misread cannot change a verdict. For one thread.
 */
final class SnapshotSigns {

  private static final int MAX_BYTES = 1 << 16;
  private static final Pattern MENTION = Pattern.compile("(?i)snapshot|compact");
  private static final Pattern INSTALL = Pattern.compile("(?i)install|receiv");
  private static final Pattern OTHER =
      Pattern.compile("(?i)fail|error|cannot|send|sent|restor|load|count|config");

  private final Supplier<Map<NodeId, Path>> files;
  private final Sights sights;
  private final Map<Path, Long> offsets = new HashMap<>();
  private final Set<NodeId> takers = new HashSet<>();
  private boolean hasSeenAny;

  SnapshotSigns(Supplier<Map<NodeId, Path>> files, Sights sights) {
    this.files = files;
    this.sights = sights;
    files.get().values().forEach(file -> offsets.put(file, file.toFile().length()));
  }

  /** Returns the nodes that have taken a snapshot since the last call. */
  Set<NodeId> takeTakers() {
    files.get().forEach((node, file) -> newLines(file).forEach(line -> take(node, line)));
    Set<NodeId> all = Set.copyOf(takers);
    takers.clear();
    return all;
  }

  /** Returns true if this system has been seen to log its snapshots. */
  boolean hasSeenAny() {
    return hasSeenAny;
  }

  private void take(NodeId node, String line) {
    if (!MENTION.matcher(line).find() || OTHER.matcher(line).find()) {
      return;
    }
    hasSeenAny = true;
    if (INSTALL.matcher(line).find()) {
      sights.add(Sight.INSTALLED_SNAPSHOT);
    } else {
      takers.add(node);
    }
  }

  private List<String> newLines(Path file) {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      long end = in.length();
      long start = Math.clamp(offsets.getOrDefault(file, 0L), Math.max(0, end - MAX_BYTES), end);
      byte[] bytes = new byte[(int) (end - start)];
      in.seek(start);
      in.readFully(bytes);
      String text = new String(bytes, StandardCharsets.ISO_8859_1);
      int whole = text.lastIndexOf('\n') + 1;
      offsets.put(file, start + whole);
      return text.substring(0, whole).lines().toList();
    } catch (IOException e) {
      return List.of(); // The node has no log yet, or is just beginning a new one.
    }
  }
}
