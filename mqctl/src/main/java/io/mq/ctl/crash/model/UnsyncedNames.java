package io.mq.ctl.crash.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The changes of names, sizes and modes that can be lost out of order, the oldest first.
 *
 * @param onBtrfs those that no sync of one of their inodes or directories has covered
 * @param underPosix the changes of names that no sync of one of their directories has covered
 */
record UnsyncedNames(List<Change> onBtrfs, List<Change> underPosix) {

  static final UnsyncedNames NONE = new UnsyncedNames(List.of(), List.of());

  /** Older changes count as written, as they are after a commit in the background. */
  private static final int MAX_CHANGES = 64;

  /**
   * A call that goes through the journal.
   *
   * @param inodes those that it changes, names or takes a name from
   * @param before what its names stood for
   * @param created the inode that gets its first name
   */
  record Change(
      int call,
      List<Integer> inodes,
      List<Call.Name> before,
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
      boolean movesDirectory =
          before.size() > 1
              && inodes.stream().anyMatch(n -> folder.inode(n) instanceof Inode.Directory);
      OptionalInt created =
          before.size() == 1 && !folder.hasName(inodes.getLast())
              ? OptionalInt.of(inodes.getLast())
              : OptionalInt.empty();
      return new Change(index, inodes, before, movesDirectory, created);
    }

    boolean isIn(int directory) {
      return before.stream().anyMatch(name -> name.directory() == directory);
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
        append(onBtrfs, change), canBeLostAlone ? append(underPosix, change) : underPosix);
  }

  /** btrfs logs the inode with its names, its new parents, and all that those depend on. */
  UnsyncedNames afterSync(int inode, Folder folder) {
    Set<Integer> needed = new HashSet<>(folder.withParents(inode));
    Set<String> slots = new HashSet<>();
    List<Change> left = new ArrayList<>();
    for (Change change : onBtrfs.reversed()) {
      if (change.isIn(inode)
          || change.inodes().contains(inode)
          || change.created().stream().anyMatch(needed::contains)
          || (!slots.isEmpty() && !Collections.disjoint(slots, change.slots()))) {
        needed.addAll(change.inodes());
        change.before().forEach(name -> needed.add(name.directory()));
        slots.addAll(change.slots());
      } else {
        left.add(change);
      }
    }
    return new UnsyncedNames(
        left.reversed(), underPosix.stream().filter(change -> !change.isIn(inode)).toList());
  }

  /** Returns the last call that is among the changes before a sync, but not after it, or -1. */
  static int lastLogged(List<Change> before, List<Change> after) {
    return before.stream().filter(each -> !after.contains(each)).mapToInt(Change::call).max().orElse(-1);
  }

  private static List<Change> append(List<Change> changes, Change change) {
    int first = Math.max(0, changes.size() + 1 - MAX_CHANGES);
    List<Change> longer = new ArrayList<>(changes.subList(first, changes.size()));
    longer.add(change);
    return longer;
  }
}
