package io.mq.ctl.crash.judge.rule;

import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Folder.Entry;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trees;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds files as a program does that opens them: through symbolic links.
 *
 * @param base the absolute path from which the paths of a state start
 */
public record Links(String base) {

  /** As in Linux. */
  private static final int MAX_LINKS = 40;

  /** Returns the regular file to which a path leads, or else the link that lies there. */
  public Optional<Inode> file(Folder folder, String path) {
    return follow(folder, path)
        .map(Entry::inode)
        .filter(inode -> !(inode instanceof Inode.Directory))
        .or(() -> Contents.file(folder, path));
  }

  /** Returns the paths by which a link leads to files. There are none for other entries. */
  public List<String> pathsThrough(Folder folder, String link) {
    return Contents.file(folder, link)
        .filter(Inode.Symlink.class::isInstance)
        .flatMap(_ -> follow(folder, link))
        .stream()
        .flatMap(top -> Trees.below(new Entry(link, top.number(), top.inode())).stream())
        .filter(entry -> !(entry.inode() instanceof Inode.Directory))
        .map(Entry::path)
        .toList();
  }

  /** Returns nothing if the path ends nowhere, or outside the tested folders. */
  private Optional<Entry> follow(Folder folder, String path) {
    Optional<Entry> direct = Trees.find(folder, path);
    if (direct.filter(it -> !(it.inode() instanceof Inode.Symlink)).isPresent()) {
      return direct;
    }
    Deque<String> ahead = new ArrayDeque<>(parts(base + "/" + path));
    List<String> at = new ArrayList<>();
    for (int links = 0; !ahead.isEmpty() && links <= MAX_LINKS; ) {
      String name = ahead.removeFirst();
      if (name.equals("..")) {
        at.subList(Math.max(0, at.size() - 1), at.size()).clear();
        continue;
      }
      at.add(name);
      if (find(folder, at).map(Entry::inode).orElse(null) instanceof Inode.Symlink(String target)) {
        links++;
        at.subList(target.startsWith("/") ? 0 : at.size() - 1, at.size()).clear();
        parts(target).reversed().forEach(ahead::addFirst);
      }
    }
    return ahead.isEmpty() ? find(folder, at) : Optional.empty();
  }

  private Optional<Entry> find(Folder folder, List<String> absolute) {
    String path = "/" + String.join("/", absolute);
    String prefix = base.endsWith("/") ? base : base + "/";
    return path.startsWith(prefix)
        ? Trees.find(folder, path.substring(prefix.length()))
        : Optional.empty();
  }

  private static List<String> parts(String path) {
    return Stream.of(path.split("/", -1))
        .filter(part -> !part.isEmpty() && !part.equals("."))
        .toList();
  }
}
