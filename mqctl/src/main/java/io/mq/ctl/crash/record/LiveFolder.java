package io.mq.ctl.crash.record;

import static io.mq.ctl.disk.Loss.PAGE;

import io.mq.ctl.crash.model.Bytes;
import io.mq.ctl.crash.model.Call;
import io.mq.ctl.crash.model.CallLog;
import io.mq.ctl.crash.model.Failure;
import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.model.Inode;
import io.mq.ctl.disk.PinnedFile;
import io.mq.ctl.trace.Caller;
import io.mq.ctl.trace.Caller.Mapping;
import io.mq.ctl.trace.Caller.Target;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The real folder of a running command, beside the log and the model that follow it. */
final class LiveFolder implements AutoCloseable {

  private static final int CHUNK_BYTES = 64 * PAGE;

  /** An inode that a call has touched. It stays open, so that no new file gets its real number. */
  static final class Node {
    final int number;
    final PinnedFile pin;

    /** The pages that have a block, and so can be written on a full disk. */
    final BitSet allocated = new BitSet();

    private String lastPath = "(unnamed file)";

    private Node(int number, PinnedFile pin) {
      this.number = number;
      this.pin = pin;
    }
  }

  private final Path root;
  private final Path shownAt;
  private final Map<Object, Integer> numbers;
  private final Map<Integer, Node> nodes = new HashMap<>();
  private final List<Call> calls = new ArrayList<>();
  private final Map<Failure.Errno, Integer> failable = new EnumMap<>(Failure.Errno.class);
  private Folder initial;
  private Folder now;
  private int nextNumber;
  private long written;
  private long printed;

  LiveFolder(Path root, Path shownAt, Folder similar) throws IOException {
    this.root = root;
    this.shownAt = shownAt;
    FolderReader reader = new FolderReader(root, similar);
    numbers = reader.numbers();
    nextNumber = numbers.size();
    initial = reader.folder();
    now = initial;
  }

  CallLog log() {
    return new CallLog(initial, calls);
  }

  int callCount() {
    return calls.size();
  }

  /** Returns how many of the calls so far could have failed with an error. */
  int failable(Failure.Errno errno) {
    return failable.getOrDefault(errno, 0);
  }

  void add(Call call) throws IOException {
    Limits.require(calls.size() + 1L, Limits.CALLS, "the command made", "calls");
    calls.add(call);
    now = now.after(call);
    Failure.Errno errno = Failure.errnoOf(call);
    if (errno != null) {
      failable.merge(errno, 1, Integer::sum);
    }
  }

  /** Returns the inode of a file or directory, if it belongs to the folder. */
  Optional<Node> find(Target file) throws IOException {
    if (!isKnown(file.key())) {
      // A file that was opened with O_TMPFILE has had no name yet.
      boolean isInside =
          Files.isSymbolicLink(file.path())
              && Files.readSymbolicLink(file.path()).startsWith(shownAt)
              && Files.isRegularFile(file.path());
      if (!isInside) {
        return Optional.empty();
      }
      register(file.key(), new Inode.File(Bytes.EMPTY, FolderReader.mode(file.path())));
    }
    return Optional.of(pin(numbers.get(file.key()), file.path()));
  }

  /** Returns the inode behind a mapping. Its device tells nothing on Btrfs and overlayfs. */
  Optional<Node> find(Mapping mapping, Iterable<Node> mapped) throws IOException {
    for (Node node : mapped) {
      if (Files.getAttribute(node.pin.path(), "unix:ino").equals(mapping.inode())) {
        return Optional.of(node);
      }
    }
    return Optional.empty();
  }

  /** Returns the directory that holds a name, if it belongs to the folder. */
  Optional<Node> parentOf(Path name) throws IOException {
    String last = name.getFileName().toString();
    if (last.equals(".") || last.equals("..") || !Files.isDirectory(name.getParent())) {
      return Optional.empty();
    }
    Optional<Target> parent = Caller.target(name.getParent());
    return parent.isEmpty() ? Optional.empty() : find(parent.get());
  }

  /** Returns what a name really stands for now, and takes note of an inode that is new. */
  int lookUp(Node directory, String name) throws IOException {
    Path path = directory.pin.path().resolve(name);
    BasicFileAttributes real;
    try {
      real = FolderReader.attributes(path);
    } catch (NoSuchFileException e) {
      return Folder.NONE;
    }
    if (real.isOther()) {
      return Folder.NONE;
    }
    if (real.isSymbolicLink()) {
      // A link cannot be kept open, so its real number may have been another link's.
      Inode link = FolderReader.withoutContents(path, real);
      Integer known = numbers.get(real.fileKey());
      return known != null && now.inode(known).equals(link)
          ? known
          : register(real.fileKey(), link);
    }
    if (!isKnown(real.fileKey())) {
      register(real.fileKey(), FolderReader.withoutContents(path, real));
    }
    Node node = pin(numbers.get(real.fileKey()), path);
    node.lastPath = path(directory, name);
    return node.number;
  }

  /** Returns what a name stands for according to the log. */
  int logged(Node directory, String name) {
    return now.lookUp(directory.number, name);
  }

  /** Returns true for a file or directory that has a number. */
  private boolean isKnown(Object key) {
    return numbers.containsKey(key) && !(now.inode(numbers.get(key)) instanceof Inode.Symlink);
  }

  private int register(Object key, Inode inode) {
    int number = nextNumber++;
    numbers.put(key, number);
    initial = initial.with(number, inode);
    now = now.with(number, inode);
    return number;
  }

  private Node pin(int number, Path path) throws IOException {
    Node node = nodes.get(number);
    if (node == null) {
      node = new Node(number, new PinnedFile(path));
      nodes.put(number, node);
      if (now.inode(number) instanceof Inode.File file) {
        node.allocated.set(0, pages(file.bytes().size()));
      }
    }
    return node;
  }

  String path(Node node) {
    List<String> paths = now.paths(node.number);
    if (!paths.isEmpty()) {
      node.lastPath = paths.getFirst().isEmpty() ? "." : paths.getFirst();
    }
    return node.lastPath;
  }

  String path(Node directory, String name) {
    return directory.number == Folder.ROOT ? name : path(directory) + "/" + name;
  }

  /** Returns how many bytes of a write need no new block. */
  int room(Node file, long offset, long length) {
    long end = (long) file.allocated.nextClearBit(pages(offset + 1) - 1) * PAGE;
    return Math.clamp(end - offset, 0, (int) Math.min(length, Integer.MAX_VALUE));
  }

  static int pages(long bytes) {
    return (int) Math.ceilDiv(Math.min(bytes, Limits.FOLDER_BYTES), PAGE);
  }

  /** Logs a write that has returned. */
  void wrote(Node file, long offset, long length) throws IOException {
    requireRoom(offset, length);
    addWrite(file, offset, file.pin.read(offset, (int) length), false);
  }

  private void requireRoom(long offset, long length) throws IOException {
    written += length;
    Limits.require(offset + length, Limits.FOLDER_BYTES, "a file grew to", "bytes");
    Limits.require(written, Limits.WRITTEN_BYTES, "the command wrote", "bytes");
    Limits.requireMemory(written);
  }

  private void addWrite(Node file, long offset, byte[] bytes, boolean isStore) throws IOException {
    int room = room(file, offset, bytes.length);
    add(new Call.Write(file.number, path(file), offset, bytes, room, isStore));
    file.allocated.set((int) (offset / PAGE), pages(offset + bytes.length));
  }

  void printed(PinnedFile output, long offset, long length) throws IOException {
    printed += length;
    Limits.require(printed, Limits.OUTPUT_BYTES, "the command printed", "bytes");
    add(new Call.Print(output.read(offset, (int) length)));
  }

  /** Logs the size of a file, if it has changed. */
  void followSize(Node file) throws IOException {
    long size = file.pin.size();
    long before = now.bytes(file.number).size();
    if (size != before) {
      requireRoom(size, 0);
      add(new Call.Resize(file.number, path(file), size));
      file.allocated.clear(pages(size), Math.max(pages(size), pages(before)));
    }
  }

  /** Logs the permissions of a file or directory, if they have changed. */
  void followMode(Node node) throws IOException {
    Call chmod = new Call.Chmod(node.number, path(node), FolderReader.mode(node.pin.path()));
    if (now.after(chmod).inode(node.number).hash() != now.inode(node.number).hash()) {
      add(chmod);
    }
  }

  /** Logs each page of a file that differs from the log. */
  void followPages(Node file, boolean isStore) throws IOException {
    Bytes logged = now.bytes(file.number);
    for (long start = 0; start < logged.size(); start += CHUNK_BYTES) {
      byte[] chunk = file.pin.read(start, (int) Math.min(CHUNK_BYTES, logged.size() - start));
      for (int at = 0; at < chunk.length; at += PAGE) {
        int length = Math.min(PAGE, chunk.length - at);
        if (!logged.page((start + at) / PAGE).equals(ByteBuffer.wrap(chunk, at, length))) {
          requireRoom(start + at, length);
          addWrite(file, start + at, Arrays.copyOfRange(chunk, at, at + length), isStore);
        }
      }
    }
  }

  /** Throws unless the replayed log gives the real folder. No process may be left. */
  void requireExact() throws IOException {
    List<Folder.Change> changes = new FolderReader(root, now).folder().changesFrom(now);
    for (Folder.Change change : changes) {
      if (change.before() == null
          || change.after() == null
          || change.before().inode().hash() != change.after().inode().hash()) {
        throw new IOException(change.path() + " was changed in a way that mqctl cannot see");
      }
    }
  }

  @Override
  public void close() {
    nodes.values().forEach(node -> node.pin.close());
  }
}
