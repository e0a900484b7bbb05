package io.mq.ctl.crash.model;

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

    private final int mode;
    private final Trie<Child> children;
    private final long sum;

    public Directory(int mode) {
      this(mode, null, 0);
    }

    private Directory(int mode, Trie<Child> children, long sum) {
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

    Trie<Child> children() {
      return children;
    }

    Directory with(long slot, Child child) {
      long change = Child.hashOf(child) - Child.hashOf(Trie.get(children, slot));
      return new Directory(mode, Trie.put(children, slot, child), sum + change);
    }

    Directory withMode(int newMode) {
      return new Directory(newMode, children, sum);
    }
  }
}
