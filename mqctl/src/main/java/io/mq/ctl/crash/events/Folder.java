package io.mq.ctl.crash.events;

import io.mq.ctl.crash.events.Inode.Directory;
import io.mq.ctl.crash.events.Inode.Directory.Child;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An immutable tree of files, which is safe to share between threads. Inodes have small numbers
 * that are never used twice. An inode may be without a name, before it gets one or after it has
 * lost its last, and is then no part of the tree.
 */
public final class Folder {

  public static final int ROOT = 0;

  /** Stands for no inode. */
  public static final int NONE = -1;

  /** A path relative to the root. Entries with the same number are hard links of one file. */
  public record Entry(String path, int number, Inode inode) {}

  /** A path that differs between two folders. The side on which it does not exist is null. */
  public record Change(String path, Entry before, Entry after) {}

  /** The user and the group of an inode. Like its times, they are no part of a state's identity. */
  public record Owner(int uid, int gid) {}

  private record Link(int directory, String name) {}

  private record Node(Inode inode, List<Link> links) {}

  private final Trie<Node> nodes;
  private final Trie<Times> times;
  private final Trie<Owner> owners;

  private Folder(Trie<Node> nodes, Trie<Times> times, Trie<Owner> owners) {
    this.owners = owners;
    this.nodes = nodes;
    this.times = times;
  }

  public static Folder empty() {
    return new Folder(null, null, null).with(ROOT, new Directory(0755));
  }

  /** Returns a hash of all paths and what they hold, whatever the numbers of the inodes. */
  public long identity() {
    return inode(ROOT).hash();
  }

  /** Returns the inode with this number, or null. */
  public Inode inode(int number) {
    Node node = Trie.get(nodes, number);
    return node == null ? null : node.inode();
  }

  /** Returns a number above those of all inodes. */
  public int nextNumber() {
    return 1 + Collections.max(Trie.keys(nodes)).intValue();
  }

  /** Returns the times of an inode, if they are known. */
  public Optional<Times> times(int number) {
    return Optional.ofNullable(Trie.get(times, number));
  }

  public Folder withTimes(int number, Times known) {
    return new Folder(nodes, Trie.put(times, number, known), owners);
  }

  public Optional<Owner> owner(int number) {
    return Optional.ofNullable(Trie.get(owners, number));
  }

  public Folder withOwner(int number, Optional<Owner> known) {
    return known.map(it -> new Folder(nodes, times, Trie.put(owners, number, it))).orElse(this);
  }

  /** Returns the contents of a regular file. */
  public Bytes bytes(int number) {
    return ((Inode.File) inode(number)).bytes();
  }

  /** Returns the inode that a name in a directory stands for, or {@link #NONE}. */
  public int lookUp(int directory, String name) {
    Child child = ((Directory) inode(directory)).child(name);
    return child == null ? NONE : child.number();
  }

  /** Returns all paths of an inode: none if it is no part of the tree, and "" for the root. */
  public List<String> paths(int number) {
    if (number == ROOT) {
      return List.of("");
    }
    List<String> paths = new ArrayList<>();
    for (Link link : Trie.get(nodes, number).links()) {
      for (String parent : paths(link.directory())) {
        paths.add(parent.isEmpty() ? link.name() : parent + "/" + link.name());
      }
    }
    return List.copyOf(paths);
  }

  /** Returns the first path of an inode as calls show it, with "." for the root. */
  public Optional<String> shownPath(int number) {
    return paths(number).stream().findFirst().map(path -> path.isEmpty() ? "." : path);
  }

  public boolean hasName(int number) {
    return !Trie.get(nodes, number).links().isEmpty();
  }

  /** Returns an inode and all directories above any of its names. */
  public List<Integer> withParents(int number) {
    List<Integer> inodes = new ArrayList<>(List.of(number));
    Trie.get(nodes, number).links().forEach(link -> inodes.addAll(withParents(link.directory())));
    return inodes;
  }

  /** Adds an inode, or replaces it under all its names. */
  public Folder with(int number, Inode inode) {
    Node old = Trie.get(nodes, number);
    List<Link> links = old == null ? List.of() : old.links();
    Folder result = new Folder(Trie.put(nodes, number, new Node(inode, links)), times, owners);
    for (Link link : links) {
      result = result.withChild(link, new Child(link.name(), number, inode));
    }
    return result;
  }

  public Folder withBytes(int number, Bytes bytes) {
    Inode.File file = (Inode.File) inode(number);
    return file.bytes().equals(bytes) ? this : with(number, new Inode.File(bytes, file.mode()));
  }

  /** Lets a name stand for an inode that has been added, or removes it with {@link #NONE}. */
  public Folder link(int directory, String name, int number) {
    int old = lookUp(directory, name);
    if (old == number) {
      return this;
    }
    Link link = new Link(directory, name);
    Folder result = withLink(old, link, false).withLink(number, link, true);
    return result.withChild(link, number == NONE ? null : new Child(name, number, inode(number)));
  }

  /** Returns the folder as a running program sees it after a call. */
  public Folder after(Call call) {
    return switch (call) {
      case Call.Write write ->
          withBytes(write.inode(), bytes(write.inode()).write(write.offset(), write.bytes()));
      case Call.Resize resize ->
          withBytes(resize.inode(), bytes(resize.inode()).resize(resize.size()));
      case Call.Remap remap -> withBytes(remap.inode(), remap.result());
      case Call.Chmod chmod -> withMode(chmod.inode(), chmod.mode());
      case Call.Names names -> {
        Folder result = this;
        for (Call.Name name : names.changes()) {
          result = result.link(name.directory(), name.name(), name.inode());
        }
        yield result;
      }
      case Call.Sync _, Call.Print _, Call.Failed _ -> this;
    };
  }

  /** Returns everything below the root, each directory before what it holds. */
  public List<Entry> entries() {
    return Trees.below(new Entry("", ROOT, inode(ROOT))).stream()
        .skip(1)
        .sorted(Comparator.comparing(Entry::path))
        .toList();
  }

  public int mode(int number) {
    return switch (inode(number)) {
      case Inode.File file -> file.mode();
      case Directory directory -> directory.mode();
      case Inode.Unread file -> file.mode();
      case Inode.Symlink _ -> 0777;
    };
  }

  public Folder withMode(int number, int mode) {
    return switch (inode(number)) {
      case Inode.File file -> with(number, new Inode.File(file.bytes(), mode));
      case Directory directory -> with(number, directory.withMode(mode));
      case Inode.Unread _ -> throw new IllegalStateException("not read: inode " + number);
      case Inode.Symlink _ -> this;
    };
  }

  private Folder withChild(Link link, Child child) {
    Directory directory = (Directory) inode(link.directory());
    return with(link.directory(), directory.with(link.name(), child));
  }

  private Folder withLink(int number, Link link, boolean isPresent) {
    if (number == NONE) {
      return this;
    }
    Node node = Trie.get(nodes, number);
    List<Link> links = new ArrayList<>(node.links());
    links.remove(link);
    if (isPresent) {
      links.add(link);
    }
    return new Folder(
        Trie.put(nodes, number, new Node(node.inode(), List.copyOf(links))), times, owners);
  }
}
