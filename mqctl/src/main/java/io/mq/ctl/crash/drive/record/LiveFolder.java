package io.mq.ctl.crash.drive.record;

import static io.mq.ctl.os.disk.Loss.PAGE;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Times;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.plan.Roots;
import io.mq.ctl.os.disk.Blocks;
import io.mq.ctl.os.disk.PinnedFile;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Mapping;
import io.mq.ctl.os.trace.Caller.Target;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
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

    final Blocks blocks = new Blocks();

    private String lastPath = "(unnamed file)";
    private FileTime lastWrite;

    /** Where the space ends that was reserved for the file, if that is beyond its size. */
    private long reservedEnd;

    private Node(int number, PinnedFile pin) {
      this.number = number;
      this.pin = pin;
    }

    void reserve(long from, long to) {
      blocks.add(from, to);
      reservedEnd = Math.max(reservedEnd, to);
    }
  }

  private final Roots roots;
  private final Surroundings surroundings;
  private final Optional<SeparateJournals> journals;
  private final Map<Object, Integer> numbers;
  private final Map<Integer, Node> nodes = new HashMap<>();
  private final List<Call> calls = new ArrayList<>();
  private Folder initial;
  private Folder now;
  private int nextNumber;
  private int filledBy = Folder.NONE;
  private long written;
  private long printed;
  private long adoptedBytes;
  private int adoptedEntries;

  LiveFolder(Roots roots, Surroundings surroundings, Folder similar) throws IOException {
    this.roots = roots;
    this.surroundings = surroundings;
    journals =
        surroundings.testedDevices().size() > 1
            ? Optional.of(new SeparateJournals(this::deviceOf))
            : Optional.empty();
    Optional<Map<Object, Integer>> known = FolderMatch.of(roots, similar, true);
    FolderReader reader = known.isPresent() ? null : new FolderReader(roots, similar, false);
    numbers = known.orElseGet(() -> reader.numbers());
    initial = known.isPresent() ? similar : reader.folder();
    nextNumber = initial.nextNumber();
    now = initial;
  }

  CallLog log() {
    return new CallLog(initial, calls);
  }

  private String deviceOf(int inode) {
    return surroundings.deviceOf(roots.base().resolve(path(nodes.get(inode))).normalize());
  }

  boolean journalsOverlap() {
    return journals.filter(SeparateJournals::overlap).isPresent();
  }

  /** Logs a sync of the file system that holds a tested folder. */
  void syncedFileSystem() throws IOException {
    journals.ifPresent(SeparateJournals::noteSyncOfOne);
    add(Call.Sync.all());
  }

  int callCount() {
    return calls.size();
  }

  Call call(int index) {
    return calls.get(index);
  }

  void add(Call call) throws IOException {
    Limits.require(calls.size() + 1L, Limits.CALLS, "the command made", "calls");
    calls.add(call);
    journals.ifPresent(each -> each.note(call));
    now = now.after(call);
  }

  /** Returns the inode of a file or directory, if it is tested or followed. */
  Optional<Node> find(Target file) throws IOException {
    return find(file, false);
  }

  /** Returns the inode of a file that is about to change, if it is tested or followed. */
  Optional<Node> findChanged(Target file) throws IOException {
    return find(file, true);
  }

  private Optional<Node> find(Target file, boolean willChange) throws IOException {
    if (isKnown(file.key())) {
      return Optional.of(pin(numbers.get(file.key()), file.path()));
    }
    Path path = Surroundings.pathOf(file.path());
    BasicFileAttributes real = Files.readAttributes(file.path(), BasicFileAttributes.class);
    // A file that was opened with O_TMPFILE has had no name yet.
    boolean isInside = surroundings.isTested(path) && real.isRegularFile();
    if (!isInside && !surroundings.follows(path)) {
      if (willChange) {
        surroundings.noteWrite(file.key(), path);
      }
      return Optional.empty();
    }
    Node node = pin(adopt(file.path(), real), file.path());
    if (!path.toString().endsWith(" (deleted)")) {
      node.lastPath = path.equals(roots.base()) ? "." : roots.base().relativize(path).toString();
    }
    return Optional.of(node);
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
    int number = identify(path);
    if (number != Folder.NONE && !(now.inode(number) instanceof Inode.Symlink)) {
      pin(number, path).lastPath = path(directory, name);
    }
    return number;
  }

  private int identify(Path path) throws IOException {
    BasicFileAttributes real;
    try {
      real = FolderReader.attributes(path);
    } catch (NoSuchFileException e) {
      return Folder.NONE;
    }
    if (real.isOther()) {
      return Folder.NONE;
    }
    Integer known = numbers.get(real.fileKey());
    // A link cannot be kept open, so its real number may have been another link's.
    boolean isSame =
        real.isSymbolicLink()
            ? known != null && now.inode(known).equals(FolderReader.withoutContents(path, real))
            : isKnown(real.fileKey());
    return isSame ? known : adopt(path, real);
  }

  /** Looks a name up before it changes. The log learns the entries outside only when it must. */
  void prepareChange(Node directory, String name) throws IOException {
    // Keeps an inode open that may lose its last name.
    int number = lookUp(directory, name);
    if (!isInTree(directory.number)) {
      linkFromStart(directory.number, name, number);
    }
  }

  private boolean isInTree(int number) {
    return !now.paths(number).isEmpty();
  }

  private void linkFromStart(int directory, String name, int number) {
    if (number != Folder.NONE && now.lookUp(directory, name) == Folder.NONE) {
      initial = initial.link(directory, name, number);
      now = now.link(directory, name, number);
    }
  }

  /** Logs a change of names. A directory that comes from outside brings all that is in it. */
  void changed(Call.Names call) throws IOException {
    for (Call.Name change : call.changes()) {
      if (change.inode() != Folder.NONE
          && now.inode(change.inode()) instanceof Inode.Directory
          && isInTree(change.directory())
          && !isInTree(change.inode())) {
        adoptEntries(change.inode(), nodes.get(change.inode()).pin.path(), 1);
      }
    }
    add(call);
  }

  private void adoptEntries(int directory, Path path, int depth) throws IOException {
    Limits.require(depth, Limits.FOLDER_DEPTH, "a folder that was moved in has", "levels");
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(path)) {
      for (Path entry : entries) {
        Limits.require(++adoptedEntries, Limits.FOLDER_ENTRIES, "the command moved in", "entries");
        int number = identify(entry);
        linkFromStart(directory, FolderReader.text(entry.getFileName()), number);
        if (number != Folder.NONE && now.inode(number) instanceof Inode.Directory) {
          adoptEntries(number, entry, depth + 1);
        }
      }
    }
  }

  /** Returns what a name stands for according to the log. */
  int logged(Node directory, String name) {
    return now.lookUp(directory.number, name);
  }

  /** Returns true for a file or directory that has a number. */
  private boolean isKnown(Object key) {
    return numbers.containsKey(key) && !(now.inode(numbers.get(key)) instanceof Inode.Symlink);
  }

  /** Gives a number to an inode that is new or comes from outside. It counts as synced. */
  private int adopt(Path path, BasicFileAttributes real) throws IOException {
    Inode inode = FolderReader.withoutContents(path, real);
    if (inode instanceof Inode.File file && real.size() > 0) {
      adoptedBytes += real.size();
      Limits.require(adoptedBytes, Limits.FOLDER_BYTES, "the command moved in", "bytes");
      Limits.requireMemory(adoptedBytes);
      surroundings.noteAdopted(real.fileKey());
      inode = new Inode.File(FolderReader.contents(path), file.mode());
    }
    int number = nextNumber++;
    numbers.put(real.fileKey(), number);
    initial =
        initial
            .with(number, inode)
            .withTimes(number, FolderReader.times(inode, real))
            .withOwner(number, FolderReader.owner(path));
    now = now.with(number, inode);
    return number;
  }

  private Node pin(int number, Path path) throws IOException {
    Node node = nodes.get(number);
    if (node == null) {
      node = new Node(number, new PinnedFile(path));
      nodes.put(number, node);
      if (now.inode(number) instanceof Inode.Unread unread) {
        adoptedBytes += unread.size();
        Limits.requireMemory(adoptedBytes);
        Bytes contents = FolderReader.contents(node.pin.path());
        initial = Originals.withContents(initial, number, contents);
        now = Originals.withContents(now, number, contents);
      }
      if (now.inode(number) instanceof Inode.File file) {
        node.blocks.addAll(surroundings.blocksAtStart(initial.paths(number), file.bytes().size()));
        long pageEnd = Math.ceilDiv(file.bytes().size(), PAGE) * PAGE;
        long beyond = node.blocks.room(pageEnd, Long.MAX_VALUE);
        node.reservedEnd = beyond > 0 ? pageEnd + beyond : 0;
      }
    }
    return node;
  }

  String path(Node node) {
    node.lastPath = now.shownPath(node.number).orElse(node.lastPath);
    return node.lastPath;
  }

  String path(Node directory, String name) {
    String parent = path(directory);
    return parent.equals(".") ? name : parent + "/" + name;
  }

  /**
   * Returns how many bytes of a write need no new block. That an append fits into the file's last
   * block is luck, so it may be the call that finds the disk full. Other files then keep their
   * luck.
   */
  int room(Node file, long offset, long length) {
    int room = (int) file.blocks.room(offset, Math.min(length, Integer.MAX_VALUE));
    boolean mayBeUnlucky = room == length && (filledBy == Folder.NONE || filledBy == file.number);
    return mayBeUnlucky
        ? Math.clamp(Math.max(bytes(file).size(), file.reservedEnd) - offset, 0, room)
        : room;
  }

  /** Takes the file or directory whose call has found the disk full. */
  void noteFull(Node node) {
    filledBy = node.number;
  }

  /** Logs a write that has returned. */
  void wrote(Node file, long offset, long length) throws IOException {
    requireRoom(offset, length);
    addWrite(file, offset, file.pin.read(offset, (int) length), false);
  }

  void requireRoom(long offset, long length) throws IOException {
    written += length;
    Limits.require(offset + length, Limits.FOLDER_BYTES, "a file grew to", "bytes");
    Limits.require(written, Limits.WRITTEN_BYTES, "the command wrote", "bytes");
    Limits.requireMemory(written);
  }

  private void addWrite(Node file, long offset, byte[] bytes, boolean isStore) throws IOException {
    int room = room(file, offset, bytes.length);
    file.lastWrite = FileTime.from(Instant.now());
    add(new Call.Write(file.number, path(file), offset, bytes, room, isStore));
    file.blocks.add(offset, offset + bytes.length);
  }

  /** Returns what a file holds according to the log. */
  Bytes bytes(Node file) {
    return now.bytes(file.number);
  }

  /** Logs a call that has not run, and changes the real file as it would have. */
  void remapped(Node file, Call.Remap remap) throws IOException {
    file.pin.resize(remap.result().size());
    for (long page : remap.result().pagesChangedFrom(bytes(file))) {
      file.pin.write(page * PAGE, remap.result().copyOfPage(page));
    }
    file.lastWrite = FileTime.from(Instant.now());
    add(remap);
  }

  void printed(PinnedFile output, long offset, long length) throws IOException {
    printed += length;
    Limits.require(printed, Limits.OUTPUT_BYTES, "the command printed", "bytes");
    add(new Call.Print(output.read(offset, (int) length)));
  }

  /** Logs the size of a file, if it has changed. */
  void followSize(Node file, boolean needsSpace) throws IOException {
    long size = file.pin.size();
    long before = now.bytes(file.number).size();
    if (size != before) {
      requireRoom(size, 0);
      file.lastWrite = FileTime.from(Instant.now());
      add(new Call.Resize(file.number, path(file), size, needsSpace));
      if (size < before) {
        file.blocks.remove(size, Long.MAX_VALUE);
        file.reservedEnd = 0;
      }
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
    if (FolderMatch.of(roots, now, false).isPresent()) {
      return;
    }
    List<Folder.Change> changes = Trees.differences(now, FolderReader.read(roots, now));
    if (!changes.isEmpty()) {
      throw new IOException(
          changes.getFirst().path() + " was changed in a way that mqctl cannot see");
    }
  }

  /** Returns the number of the inode at a path, if it has one. */
  Optional<Integer> numberAt(Path path) {
    try {
      return Optional.ofNullable(numbers.get(FolderReader.attributes(path).fileKey()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Notes when the inodes that calls have touched were modified. No process may be left. */
  void noteTimes() throws IOException {
    for (Node node : nodes.values()) {
      FileTime modified = Files.getLastModifiedTime(node.pin.path());
      FileTime lastWrite = node.lastWrite == null ? modified : node.lastWrite;
      Times times = initial.times(node.number).orElseThrow();
      if (initial.paths(node.number).isEmpty()) {
        initial = initial.withOwner(node.number, FolderReader.owner(node.pin.path()));
      }
      initial =
          initial.withTimes(
              node.number, times.endingWith(now.inode(node.number), lastWrite, modified));
    }
  }

  @Override
  public void close() {
    nodes.values().forEach(node -> node.pin.close());
  }
}
