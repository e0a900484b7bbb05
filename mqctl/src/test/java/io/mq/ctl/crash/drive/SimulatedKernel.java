package io.mq.ctl.crash.drive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.CallLog;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Failure.Errno;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Outside;
import io.mq.ctl.crash.events.Recording;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A folder in memory that logs calls as the recorder does, and fails the one that is to fail. */
final class SimulatedKernel {

  /** Where the folder is said to lie. */
  static final Path BASE = Path.of("/data");

  private static final int PAGE = 4096;

  private final Optional<Failure> failure;
  private final int killAt;
  private final List<Call> calls = new ArrayList<>();
  private final Map<Integer, Integer> reads = new HashMap<>();
  private Folder initial;
  private Folder now;
  private int inodes;
  private int filledBy = Folder.NONE;
  private boolean hasFailed;
  private boolean isKilled;

  SimulatedKernel(Folder start, Intervention intervention) {
    initial = start;
    now = start;
    inodes = start.nextNumber();
    killAt = intervention.killAt();
    failure = intervention.failure();
  }

  /** Returns the folder on which a script starts. */
  static Folder folderOf(Script script) throws IOException {
    SimulatedKernel kernel = new SimulatedKernel(Folder.empty(), Intervention.NONE);
    for (Map.Entry<String, String> file : script.files.entrySet()) {
      kernel.put(
          file.getKey(), new Inode.File(Bytes.of(file.getValue().getBytes(ISO_8859_1)), 0644));
    }
    for (Map.Entry<String, String> link : script.links.entrySet()) {
      kernel.put(link.getKey(), symlink(link.getValue()));
    }
    return kernel.now;
  }

  /** A dollar sign stands for the path of the folder. */
  static Inode symlink(String target) {
    return new Inode.Symlink(target.replace("$", BASE.toString()));
  }

  private void put(String path, Inode inode) throws IOException {
    if (find(parent(path)) == Folder.NONE) {
      put(parent(path), new Inode.Directory(0755));
    }
    make("create", path, inode);
  }

  private static String parent(String path) {
    return path.contains("/") ? path.substring(0, path.lastIndexOf('/')) : ".";
  }

  /** Returns the inode at a path, through all links. */
  int find(String path) {
    if (path.equals(".")) {
      return Folder.ROOT;
    }
    int number = isDirectory(parent(path)) ? lookUp(name(path, Folder.NONE)) : Folder.NONE;
    if (number != Folder.NONE && now.inode(number) instanceof Inode.Symlink(String target)) {
      return find(BASE.relativize(BASE.resolve(path).resolveSibling(target)).toString());
    }
    return number;
  }

  private int lookUp(Call.Name name) {
    return now.lookUp(name.directory(), name.name());
  }

  private Call.Name name(String path, int inode) {
    return new Call.Name(find(parent(path)), path.substring(path.lastIndexOf('/') + 1), inode);
  }

  /** Returns what the last name of a path stands for, which may be a link or nothing. */
  private int entry(String path) throws IOException {
    require(isDirectory(parent(path)));
    return lookUp(name(path, Folder.NONE));
  }

  boolean isDirectory(String path) {
    int number = find(path);
    return number != Folder.NONE && now.inode(number) instanceof Inode.Directory;
  }

  private String pathOf(int inode) {
    return inode == Folder.ROOT ? "." : now.paths(inode).getFirst();
  }

  long size(int file) {
    return now.bytes(file).size();
  }

  String text(int file) {
    return new String(now.bytes(file).toArray(), ISO_8859_1);
  }

  int openForReading(String path) throws IOException {
    int number = find(path);
    require(number != Folder.NONE);
    reads.putIfAbsent(number, calls.size());
    return number;
  }

  void make(String verb, String path, Inode inode) throws IOException {
    require(entry(path) == Folder.NONE);
    initial = initial.with(inodes, inode);
    now = now.with(inodes, inode);
    change(verb + " " + path, name(path, inodes++));
  }

  void link(String from, String to) throws IOException {
    require(entry(from) != Folder.NONE && entry(to) == Folder.NONE);
    change("link " + to, name(to, entry(from)));
  }

  void rename(String from, String to) throws IOException {
    require(entry(from) != Folder.NONE && isDirectory(parent(to)));
    change("rename " + from + " to " + to, name(from, Folder.NONE), name(to, entry(from)));
  }

  void remove(String verb, String path) throws IOException {
    require(entry(path) != Folder.NONE);
    change(verb + " " + path, name(path, Folder.NONE));
  }

  private void change(String text, Call.Name... names) throws IOException {
    Call.Name last = names[names.length - 1];
    Call change =
        new Call.Names(text.split(" ", 2)[0], text, List.of(names), lookUp(last) == Folder.NONE);
    if (fails(change)) {
      fail(change, last.directory());
    }
    log(change);
  }

  void truncate(int file) throws IOException {
    if (size(file) > 0) {
      log(new Call.Resize(file, pathOf(file), 0, false));
    }
  }

  void sync(int inode) throws IOException {
    Call sync = Call.Sync.fsync(inode, pathOf(inode));
    if (fails(sync)) {
      fail(sync, inode);
    }
    log(sync);
  }

  void write(int file, long offset, byte[] bytes) throws IOException {
    int room = Math.clamp(Math.ceilDiv(size(file), PAGE) * PAGE - offset, 0, bytes.length);
    if (room == bytes.length && (filledBy == Folder.NONE || filledBy == file)) {
      room = Math.clamp(size(file) - offset, 0, bytes.length);
    }
    Call write = new Call.Write(file, pathOf(file), offset, bytes, room, false);
    if (fails(write)) {
      int fitting = hasFailed ? room : Failure.shortLength(offset, bytes.length, room);
      if (fitting > 0) {
        log(new Call.Write(file, pathOf(file), offset, Arrays.copyOf(bytes, fitting), room, false));
      }
      fail(write, file);
    }
    log(write);
  }

  private boolean fails(Call call) {
    return hasFailed
        ? lasts(Errno.ENOSPC) && failure.orElseThrow().alsoStops(call)
        : failure
            .filter(it -> it.matches(call))
            .filter(it -> calls.stream().filter(it::matches).count() >= it.earlier())
            .isPresent();
  }

  private boolean lasts(Errno errno) {
    return hasFailed && failure.filter(it -> it.lasts() && it.errno() == errno).isPresent();
  }

  private void fail(Call call, int inode) throws IOException {
    Errno errno = failure.orElseThrow().errno();
    log(new Call.Failed(call.name(), errno, inode, pathOf(inode), Failure.attemptOf(call)));
    filledBy = errno == Errno.ENOSPC && !hasFailed ? inode : filledBy;
    hasFailed = true;
    throw new IOException(call.text());
  }

  /** Nothing changes once the program is killed, or once the journal has failed. */
  void log(Call call) throws IOException {
    isKilled |= calls.size() >= killAt;
    require(!isKilled && (call instanceof Call.Print || !lasts(Errno.EIO)));
    calls.add(call);
    now = now.after(call);
  }

  private static void require(boolean condition) throws IOException {
    if (!condition) {
      throw new IOException("the call fails");
    }
  }

  Recording recording(int exitCode) {
    return new Recording(
        new CallLog(initial, calls),
        isKilled ? Recording.End.KILLED : Recording.End.EXITED,
        exitCode,
        hasFailed || isKilled,
        Optional.empty(),
        List.of(),
        false,
        reads,
        new Outside(false, Set.of(), Set.of(), Set.of(), Optional.empty()));
  }
}
