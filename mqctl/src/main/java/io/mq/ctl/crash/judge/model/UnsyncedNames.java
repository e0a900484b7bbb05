package io.mq.ctl.crash.judge.model;

import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Trie;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The changes of names, sizes and modes that can be lost out of order, the oldest first.
 *
 * @param onBtrfs those, or those parts of renames, that no sync has logged
 * @param covered the removals of names that logged files have taken since. Until the directory is
 *     synced, the removal itself is not logged, so the old file returns if the new one moves on.
 * @param syncedAt for each inode, the point after its last sync
 * @param underPosix the changes of names that no sync of one of their directories has covered
 */
record UnsyncedNames(
    List<Change> onBtrfs, List<Change> covered, Trie<Integer> syncedAt, List<Change> underPosix) {

  static final UnsyncedNames NONE = new UnsyncedNames(List.of(), List.of(), null, List.of());

  /** Older changes count as written, as they are after a commit in the background. */
  private static final int MAX_CHANGES = 64;

  /**
   * A call that goes through the journal, or a part of a rename.
   *
   * @param inodes those that it changes, names or takes a name from
   * @param before what its names stood for
   * @param created the inode that gets its first name
   */
  record Change(
      int call,
      List<Integer> inodes,
      List<Call.Name> before,
      List<Call.Name> after,
      boolean movesDirectory,
      OptionalInt created) {

    static Change of(Call call, int index, Folder folder) {
      List<Integer> inodes = new ArrayList<>();
      List<Call.Name> before = new ArrayList<>();
      switch (call) {
        case Call.Resize resize -> inodes.add(resize.inode());
        case Call.Remap remap -> inodes.add(remap.inode());
        case Call.Chmod chmod -> inodes.add(chmod.inode());
        case Call.Names names -> {
          for (Call.Name name : names.changes()) {
            int old = folder.lookUp(name.directory(), name.name());
            before.add(new Call.Name(name.directory(), name.name(), old));
            Stream.of(old, name.inode()).filter(n -> n != Folder.NONE).forEach(inodes::add);
          }
        }
        default -> throw new IllegalArgumentException("not in the journal: " + call.text());
      }
      List<Call.Name> after = call instanceof Call.Names names ? names.changes() : List.of();
      boolean movesDirectory =
          before.size() > 1
              && inodes.stream().anyMatch(n -> folder.inode(n) instanceof Inode.Directory);
      OptionalInt created =
          before.size() == 1 && !folder.hasName(inodes.getLast())
              ? OptionalInt.of(inodes.getLast())
              : OptionalInt.empty();
      return new Change(index, inodes, before, after, movesDirectory, created);
    }

    boolean isIn(int directory) {
      return before.stream().anyMatch(name -> name.directory() == directory);
    }

    private boolean names(Set<Integer> some) {
      return after.stream().anyMatch(name -> some.contains(name.inode()));
    }

    /** Returns the part of a file's rename that takes its old name from it. */
    private Optional<Change> removalOfSource() {
      return isRenameOfFile() ? removalOf(before.getFirst()) : Optional.empty();
    }

    /** Returns the part of a file's rename that takes the name from another file. */
    private Optional<Change> removalOfTarget() {
      return isRenameOfFile() ? removalOf(before.getLast()) : Optional.empty();
    }

    /** Returns a file's rename as if its target had been removed just before. */
    private Change ontoFreeName() {
      Call.Name target = after.getLast();
      Call.Name free = new Call.Name(target.directory(), target.name(), Folder.NONE);
      List<Call.Name> earlier = List.of(before.getFirst(), free);
      return new Change(call, List.of(target.inode()), earlier, after, false, created);
    }

    private boolean isRemoval() {
      return after.size() == 1 && after.getFirst().inode() == Folder.NONE;
    }

    boolean isRenameOfFile() {
      return after.size() == 2 && after.getFirst().inode() == Folder.NONE && !movesDirectory;
    }

    private Optional<Change> removalOf(Call.Name old) {
      Call.Name none = new Call.Name(old.directory(), old.name(), Folder.NONE);
      Change removal =
          new Change(
              call, List.of(old.inode()), List.of(old), List.of(none), false, OptionalInt.empty());
      return old.inode() == Folder.NONE ? Optional.empty() : Optional.of(removal);
    }

    /** Moves of directories depend on each other: out of order, they could form a circle. */
    private List<String> slots() {
      Stream<String> slots = before.stream().map(name -> name.directory() + "/" + name.name());
      return Stream.concat(slots, movesDirectory ? Stream.of("/") : Stream.empty()).toList();
    }
  }

  UnsyncedNames with(Change change) {
    boolean canBeLostAlone = !change.before().isEmpty() && !change.movesDirectory();
    return new UnsyncedNames(
        append(onBtrfs, change),
        covered,
        syncedAt,
        canBeLostAlone ? append(underPosix, change) : underPosix);
  }

  /**
   * btrfs logs the inode with its names, its new parents, and the files that had those names. For a
   * directory, it logs the names that its new entries have, but not those that they had elsewhere.
   */
  UnsyncedNames afterSync(int inode, int index, Folder folder) {
    Set<Integer> needed = new HashSet<>(folder.withParents(inode));
    Set<Integer> entries = newEntries(inode, folder);
    Trie<Integer> synced = Trie.put(syncedAt, inode, index + 1);
    Set<String> taken = new HashSet<>();
    List<Change> left = new ArrayList<>();
    List<Change> hidden = new ArrayList<>(covered);
    for (Change change : onBtrfs.reversed()) {
      if (concerns(change, inode)
          || change.names(entries)
          || change.created().stream().anyMatch(needed::contains)
          || makesRoom(change, taken)) {
        Optional<Change> rest =
            change.removalOfSource().filter(it -> !concerns(it, inode) && !makesRoom(it, taken));
        rest.ifPresent(left::add);
        (change.isRemoval() && makesRoom(change, taken)
                ? Optional.of(change)
                : change.removalOfTarget())
            .ifPresent(hidden::add);
        needed.addAll(change.inodes());
        change.before().forEach(name -> needed.add(name.directory()));
        change.slots().stream().skip(rest.isPresent() ? 1 : 0).forEach(taken::add);
      } else if (change.removalOfTarget().isPresent()
          && lastSync(change.before().getLast(), synced)
              > lastSync(change.before().getFirst(), synced)) {
        // What is in the log already is removed from it at once, but the new file is not added.
        left.addAll(List.of(change.ontoFreeName(), change.removalOfTarget().get()));
      } else {
        left.add(change);
      }
    }
    hidden.removeIf(change -> concerns(change, inode));
    List<Change> uncovered = hidden.stream().filter(change -> isFree(change, folder)).toList();
    hidden.removeAll(uncovered);
    left.addAll(uncovered);
    List<Change> unsynced = underPosix.stream().filter(change -> !change.isIn(inode)).toList();
    return new UnsyncedNames(latest(left.reversed()), latest(hidden), synced, unsynced);
  }

  private Set<Integer> newEntries(int directory, Folder folder) {
    return onBtrfs.stream()
        .flatMap(change -> change.after().stream())
        .filter(name -> name.directory() == directory && name.inode() != Folder.NONE)
        .filter(name -> folder.lookUp(directory, name.name()) == name.inode())
        .map(Call.Name::inode)
        .collect(Collectors.toSet());
  }

  /** The sync of a file that a rename has replaced says nothing about the one that replaced it. */
  private static boolean concerns(Change change, int inode) {
    return change.isIn(inode)
        || (change.isRenameOfFile()
            ? change.names(Set.of(inode))
            : change.inodes().contains(inode));
  }

  /** Returns true if a logged name is free only through this change, even if all before is lost. */
  private boolean makesRoom(Change change, Set<String> taken) {
    List<String> slots = change.slots();
    if (taken.isEmpty() || Collections.disjoint(taken, slots)) {
      return false;
    } else if (!change.isRenameOfFile() && !change.isRemoval()) {
      return slots.size() > 1;
    }
    return taken.contains(slots.getFirst())
        && onBtrfs.stream()
            .noneMatch(other ->
                other.call() < change.call() && other.after().contains(change.before().getFirst()));
  }

  private static int lastSync(Call.Name name, Trie<Integer> synced) {
    return Stream.of(name.directory(), name.inode())
        .mapToInt(inode -> Objects.requireNonNullElse(Trie.get(synced, inode), 0))
        .max()
        .orElseThrow();
  }

  private static boolean isFree(Change removal, Folder folder) {
    Call.Name name = removal.after().getFirst();
    return folder.lookUp(name.directory(), name.name()) == Folder.NONE;
  }

  /** Returns the last call that a sync has logged, given what it has left, or -1. */
  int lastLoggedBefore(UnsyncedNames next) {
    return onBtrfs.reversed().stream()
        .filter(change -> !next.onBtrfs().contains(change))
        .filter(
            change -> !change.isRenameOfFile() || !next.onBtrfs().contains(change.ontoFreeName()))
        .mapToInt(Change::call)
        .findFirst()
        .orElse(-1);
  }

  private static List<Change> append(List<Change> changes, Change change) {
    return latest(Stream.concat(changes.stream(), Stream.of(change)).toList());
  }

  private static List<Change> latest(List<Change> changes) {
    return changes.stream()
        .sorted(Comparator.comparingInt(Change::call))
        .skip(Math.max(0, changes.size() - MAX_CHANGES))
        .toList();
  }
}
