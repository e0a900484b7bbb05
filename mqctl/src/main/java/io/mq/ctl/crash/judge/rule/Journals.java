package io.mq.ctl.crash.judge.rule;

import static io.mq.ctl.crash.judge.rule.Contents.file;
import static io.mq.ctl.crash.judge.rule.Contents.hasData;
import static io.mq.ctl.crash.judge.rule.Contents.isSame;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.judge.model.FileHistory;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The files from which a program might repair one that it changes in place: those that it has
 * synced beforehand, and those that hold a page of it meanwhile. They only ever cause a doubt.
 */
public final class Journals {

  private static final long MAX_SEARCHED_BYTES = 64 << 20;

  private final FileHistory history;
  private final Folder first;
  private final Folder last;

  /** For each path, the first sync after a write. */
  private final Map<String, Integer> syncs = new HashMap<>();

  private final Map<String, List<String>> byFile = new ConcurrentHashMap<>();

  public Journals(FileHistory history) {
    this.history = history;
    first = history.at(0);
    last = history.at(history.end());
    Set<String> written = new HashSet<>();
    for (int i = 0; i < history.end(); i++) {
      if (history.call(i) instanceof Call.OnBytes write) {
        written.add(write.path());
      } else if (history.call(i) instanceof Call.Sync sync && written.contains(sync.path())) {
        syncs.putIfAbsent(sync.path(), i);
      }
    }
  }

  /** Between two commits, a database is neither old nor new, and its journal is gone. */
  Optional<String> of(String path, Folder state) {
    return byFile.computeIfAbsent(path, this::find).stream()
        .filter(it ->
            hasData(state, path)
                || (hasData(state, it) && !isSame(file(state, it), file(first, it))))
        .findFirst();
  }

  private List<String> find(String path) {
    List<Integer> changes = history.changesOf(path);
    if (changes.isEmpty() || history.call(changes.getFirst()) instanceof Call.Names) {
      return List.of();
    }
    return history.paths().stream()
        .filter(other -> !other.equals(path) && !isSavedItself(other))
        .filter(
            other -> isSyncedAhead(other, changes) || holdsPage(other, path, changes.getFirst()))
        .toList();
  }

  /** A draft that is renamed, or a file that is written from scratch, is just other data. */
  private boolean isSavedItself(String path) {
    return history.changesOf(path).stream().anyMatch(history::isRename)
        || (hasData(first, path)
            && hasData(last, path)
            && history.call(history.changesOf(path).getFirst()) instanceof Call.Resize);
  }

  private boolean isSyncedAhead(String journal, List<Integer> changes) {
    int sync = syncs.getOrDefault(journal, Integer.MAX_VALUE);
    return hasData(last, journal)
        ? sync < changes.getFirst()
        : changes.stream().anyMatch(i -> i > sync && i < history.changesOf(journal).getLast());
  }

  /** A whole copy of the file is a backup or a draft, and no journal. */
  private boolean holdsPage(String journal, String path, int point) {
    List<Integer> changes = history.changesOf(journal);
    if (changes.getLast() <= point
        || (changes.getFirst() >= point && hasData(last, journal))
        || !(file(history.at(point), journal).orElse(null) instanceof Inode.File(Bytes held, _))
        || !(file(first, path).orElse(null) instanceof Inode.File(Bytes old, _))
        || !(file(last, path).orElse(null) instanceof Inode.File(Bytes now, _))
        || held.equals(old)
        || held.equals(now)) {
      return false;
    }
    long page = now.pagesChangedFrom(old).stream().findFirst().orElse(0L);
    return held.size() > MAX_SEARCHED_BYTES
        || Stream.of(old, now)
            .map(version -> new String(version.copyOfPage(page), ISO_8859_1))
            .filter(text -> !text.isEmpty())
            .anyMatch(new String(held.toArray(), ISO_8859_1)::contains);
  }
}
