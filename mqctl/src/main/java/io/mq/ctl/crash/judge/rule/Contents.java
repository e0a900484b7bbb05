package io.mq.ctl.crash.judge.rule;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Folder.Entry;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compares the files of states. An instance finds those that a run has changed by what they hold.
 */
public final class Contents {
  private final Map<Long, List<Entry>> bySize = new HashMap<>();

  public Contents(Folder first, Folder state) {
    for (String path : Trees.differingPaths(first, state)) {
      Trees.find(state, path)
          .filter(it -> size(it.inode()) > 0)
          .ifPresent(
              it -> bySize.computeIfAbsent(size(it.inode()), _ -> new ArrayList<>()).add(it));
    }
  }

  /** Returns a new or changed file with the same contents, unless those are empty. */
  Optional<String> holding(Inode file) {
    return holding(file, _ -> true);
  }

  Optional<String> holding(Inode file, Predicate<String> counts) {
    List<Entry> alike =
        bySize.getOrDefault(size(file), List.of()).stream()
            .filter(it -> counts.test(it.path()))
            .toList();
    return alike.stream()
        .filter(it -> it.inode().equals(file))
        .findFirst()
        .or(() -> alike.stream().filter(it -> isSame(it.inode(), file)).findFirst())
        .map(Entry::path);
  }

  public static boolean startsWith(Inode file, Inode start) {
    return size(file) >= size(start)
        && contents(file) instanceof Bytes bytes
        && bytes.resize(size(start)).equals(contents(start));
  }

  /** Returns the regular file or symbolic link at a path. */
  public static Optional<Inode> file(Folder folder, String path) {
    return Trees.find(folder, path)
        .map(Entry::inode)
        .filter(inode -> !(inode instanceof Inode.Directory));
  }

  public static boolean hasData(Folder folder, String path) {
    return file(folder, path).filter(it -> size(it) > 0).isPresent();
  }

  public static long size(Inode inode) {
    return switch (inode) {
      case Inode.File file -> file.bytes().size();
      case Inode.Unread file -> file.size();
      case Inode.Symlink link -> link.target().length();
      case Inode.Directory _ -> 0;
    };
  }

  public static boolean isSame(Optional<Inode> one, Optional<Inode> other) {
    return (one.isPresent() && other.isPresent())
        ? isSame(one.get(), other.get())
        : one.equals(other);
  }

  /** Compares the contents, and not the permissions. */
  public static boolean isSame(Inode one, Inode other) {
    return one.equals(other) || (size(one) == size(other) && contents(one).equals(contents(other)));
  }

  public static Object contents(Inode inode) {
    try {
      return switch (inode) {
        case Inode.File file -> file.bytes();
        case Inode.Unread file -> file.source().read(file);
        case Inode.Symlink _, Inode.Directory _ -> inode;
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
