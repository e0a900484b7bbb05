package io.mq.ctl.os.disk;

import java.util.Collection;
import java.util.List;

/** The file systems whose behaviour in a crash is modelled, each with its default options. */
public enum FileSystemKind {
  EXT4("ext4"),
  XFS("XFS"),
  BTRFS("btrfs");

  private final String label;

  FileSystemKind(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  /** Returns words such as "ext4, XFS or btrfs". An empty collection stands for bare POSIX. */
  public static String describe(Collection<FileSystemKind> kinds) {
    List<String> labels = kinds.stream().sorted().map(FileSystemKind::label).toList();
    return switch (labels.size()) {
      case 0 -> "a file system that promises no more than POSIX";
      case 1 -> labels.getFirst();
      default ->
          String.join(", ", labels.subList(0, labels.size() - 1)) + " or " + labels.getLast();
    };
  }
}
