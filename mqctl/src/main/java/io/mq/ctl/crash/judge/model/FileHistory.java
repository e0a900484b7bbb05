package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Trees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What one run does to each file, and what that says about the file. */
public final class FileHistory {

  /**
   * The folder before each call, and after the last. To keep each version of each page would take
   * much memory, so writes show only from the next change of a name or a size, the next read, the
   * first change of a further path, or the end.
   */
  private final List<Folder> folders = new ArrayList<>();

  private final List<Call> calls;
  private final Map<Integer, Integer> reads;

  /**
   * The positions of the calls that change what a path holds, and of those on the bytes of an
   * inode.
   */
  private final SortedMap<String, List<Integer>> byPath = new TreeMap<>();

  private final Map<Integer, List<Integer>> byInode = new HashMap<>();

  /** Takes a run, with the first call after each inode was opened for reading. */
  public FileHistory(CallLog log, Map<Integer, Integer> reads) {
    this.calls = log.calls();
    this.reads = reads;
    folders.add(log.initial());
    Folder now = log.initial();
    Set<Integer> readPoints = new HashSet<>(reads.values());
    for (int i = 0; i < calls.size(); i++) {
      Folder before = now;
      now = now.after(calls.get(i));
      boolean isKept =
          calls.get(i) instanceof Call.Names
              || calls.get(i) instanceof Call.Resize
              || readPoints.contains(i + 1)
              || i + 1 == calls.size();
      folders.add(isKept ? now : folders.get(i));
      for (String path : Trees.differingPaths(before, now)) {
        if (!byPath.containsKey(path)) {
          folders.set(i, before);
        }
        byPath.computeIfAbsent(path, _ -> new ArrayList<>()).add(i);
      }
      int inode =
          switch (calls.get(i)) {
            case Call.OnBytes write -> write.inode();
            case Call.Sync sync -> sync.inode();
            default -> Folder.NONE;
          };
      byInode.computeIfAbsent(inode, _ -> new ArrayList<>()).add(i);
    }
  }

  /** Returns the paths that change, if only for a while. */
  public Set<String> paths() {
    return byPath.keySet();
  }

  public List<Integer> changesOf(String path) {
    return byPath.getOrDefault(path, List.of());
  }

  public int end() {
    return calls.size();
  }

  public Call call(int index) {
    return calls.get(index);
  }

  public Folder at(int point) {
    return folders.get(point);
  }

  /** Returns the calls that write or sync the file which has a path in the end. */
  private List<Integer> writesOf(String path) {
    return Trees.find(folders.getLast(), path)
        .map(it -> byInode.get(it.number()))
        .orElse(List.of());
  }

  /** Returns when the file that has a path at the start is first opened for reading. */
  public Optional<Integer> readOf(String path) {
    return Trees.find(folders.getFirst(), path).map(it -> reads.get(it.number()));
  }

  /** Returns the kinds of calls on a file, which are the same for all files of one loop. */
  public List<String> treatmentOf(String path) {
    return Stream.concat(changesOf(path).stream(), writesOf(path).stream())
        .sorted()
        .map(i -> calls.get(i).name())
        .distinct()
        .toList();
  }

  /**
   * Returns true if the program overwrites a file without a look at it, as one does with scratch
   * paper.
   */
  public boolean isOverwrittenUnread(String path) {
    return changesOf(path).stream()
        .limit(1)
        .anyMatch(i ->
            calls.get(i) instanceof Call.Resize
                && readOf(path).filter(read -> read <= i).isEmpty());
  }

  public boolean isRename(int index) {
    return calls.get(index) instanceof Call.Names names && names.changes().size() > 1;
  }

  /** Returns the inodes whose bytes a range of calls changes. */
  public List<Integer> writtenIn(int from, int to) {
    return calls.subList(from, to).stream()
        .flatMap(call -> call instanceof Call.OnBytes it ? Stream.of(it.inode()) : Stream.empty())
        .distinct()
        .toList();
  }

  public boolean isRead(int inode) {
    return reads.containsKey(inode);
  }
}
