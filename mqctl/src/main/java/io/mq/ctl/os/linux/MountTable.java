package io.mq.ctl.os.linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The mounts of this process at one moment.
 *
 * @param visible those that it can reach and that no other covers, each before those below it
 * @param points the mount points of all, also of the others
 */
public record MountTable(List<Mount> visible, List<Path> points) {

  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /**
   * One mount.
   *
   * @param device names its file system, also on Btrfs, where {@code stat} does not
   */
  public record Mount(Path point, String device, String type, List<String> options) {

    public boolean isReadOnly() {
      return options.contains("ro");
    }
  }

  public static MountTable read() throws IOException {
    List<Mount> visible = new ArrayList<>();
    List<Path> points = new ArrayList<>();
    for (String line : lines("/proc/self/mountinfo")) {
      // id parent device root point options [tags] - type source options
      List<String> fields = List.of(line.split(" ", -1));
      String name = ESCAPE.matcher(fields.get(4)).replaceAll(code -> unescaped(code.group(1)));
      Path point = RawPaths.absolute(name.getBytes(StandardCharsets.ISO_8859_1));
      points.add(point);
      if (idOfMountAt(point).equals(Optional.of(fields.getFirst()))) {
        String type = fields.get(fields.indexOf("-") + 1);
        visible.add(new Mount(point, fields.get(2), type, List.of(fields.get(5).split(",", -1))));
      }
    }
    visible.sort(Comparator.comparing(Mount::point));
    if (visible.isEmpty() || visible.getFirst().point().getNameCount() > 0) {
      throw new IOException("/ is not a mount point");
    }
    return new MountTable(List.copyOf(visible), List.copyOf(points));
  }

  private static String unescaped(String octal) {
    return Matcher.quoteReplacement(Character.toString(Integer.parseInt(octal, 8)));
  }

  private static List<String> lines(String file) throws IOException {
    return List.of(Files.readString(Path.of(file), StandardCharsets.ISO_8859_1).split("\n"));
  }

  /** Returns the id of the mount to which a path leads; empty if it leads nowhere. */
  public static Optional<String> idOfMountAt(Path path) throws IOException {
    int file = Linux.open(path, Linux.O_PATH);
    if (file < 0) {
      return Optional.empty();
    }
    try {
      return lines("/proc/self/fdinfo/" + file).stream()
          .filter(line -> line.startsWith("mnt_id:"))
          .map(line -> line.substring(line.indexOf(':') + 1).strip())
          .findFirst();
    } finally {
      Linux.call("close", file);
    }
  }

  /** Returns the mount that holds an absolute path without links, which need not exist. */
  public Mount holding(Path path) {
    return visible.reversed().stream()
        .filter(mount -> path.startsWith(mount.point()))
        .findFirst()
        .orElseThrow();
  }

  public boolean isPoint(Path path) {
    return holding(path).point().equals(path);
  }

  public boolean hasMountBelow(Path folder) {
    return points.stream().anyMatch(point -> point.startsWith(folder) && !point.equals(folder));
  }
}
