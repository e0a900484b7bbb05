package io.mq.ctl.crash.events;

import java.io.IOException;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** What a name in a {@link Folder} stands for. A mode is the permission bits. */
public sealed interface Inode {

  /** Returns a hash of the contents, which for a directory includes all that is below it. */
  long hash();

  record File(Bytes bytes, int mode) implements Inode {
    @Override
    public long hash() {
      return Hashes.mix(bytes.hash(), mode);
    }
  }

  /**
   * A regular file that no call has touched, and whose contents are therefore not in memory.
   *
   * @param origin the path of the real file that has them
   */
  record Unread(String origin, long size, int mode, FileTime modified, Source source)
      implements Inode {

    /** Answers when the judge asks for the contents. */
    public interface Source {
      Bytes read(Unread file) throws IOException;
    }

    @Override
    public long hash() {
      return Hashes.mix(Hashes.mix(Hashes.of(origin), size), Hashes.mix(modified.hashCode(), mode));
    }
  }

  record Symlink(String target) implements Inode {
    @Override
    public long hash() {
      return Hashes.mix(Hashes.of(target), -1);
    }
  }

  /** A directory. It starts empty, and gets its entries through {@link Folder#link}. */
  final class Directory implements Inode {

    record Child(String name, int number, Inode inode) {
      static long hashOf(Child child) {
        return child == null ? 0 : Hashes.mix(Hashes.of(child.name), child.inode.hash());
      }
    }

    private static final int BUCKETS = 4096;

    private final int mode;
    private final Trie<List<Child>> children;
    private final long sum;

    public Directory(int mode) {
      this(mode, null, 0);
    }

    private Directory(int mode, Trie<List<Child>> children, long sum) {
      this.mode = mode;
      this.children = children;
      this.sum = sum;
    }

    public int mode() {
      return mode;
    }

    @Override
    public long hash() {
      return Hashes.mix(sum, -2L - mode);
    }

    /** Counts its entries. */
    public int size() {
      return Trie.keys(children).stream().mapToInt(key -> Trie.get(children, key).size()).sum();
    }

    public boolean isEmpty() {
      return children == null;
    }

    /** Returns an entry, or null. */
    Child child(String name) {
      return find(Trie.get(children, bucket(name)), name);
    }

    /** Returns a copy with an entry, or without it if the child is null. */
    Directory with(String name, Child child) {
      Child old = child(name);
      List<Child> bucket = new ArrayList<>(orEmpty(Trie.get(children, bucket(name))));
      bucket.remove(old);
      if (child != null) {
        bucket.add(child);
      }
      return new Directory(
          mode,
          Trie.put(children, bucket(name), bucket.isEmpty() ? null : List.copyOf(bucket)),
          sum + Child.hashOf(child) - Child.hashOf(old));
    }

    /** Reports at least the entries that differ from another directory's, which may be null. */
    void compare(Directory before, BiConsumer<Child, Child> oldAndNew) {
      Trie.compare(
          before == null ? null : before.children,
          children,
          (_, old, now) -> {
            orEmpty(now).forEach(child -> oldAndNew.accept(find(old, child.name()), child));
            orEmpty(old).stream()
                .filter(child -> find(now, child.name()) == null)
                .forEach(child -> oldAndNew.accept(child, null));
          });
    }

    private static Child find(List<Child> bucket, String name) {
      for (Child child : orEmpty(bucket)) {
        if (child.name().equals(name)) {
          return child;
        }
      }
      return null;
    }

    private static List<Child> orEmpty(List<Child> bucket) {
      return bucket == null ? List.of() : bucket;
    }

    private static long bucket(String name) {
      return Math.floorMod(Hashes.of(name), BUCKETS);
    }

    Directory withMode(int newMode) {
      return new Directory(newMode, children, sum);
    }
  }
}
