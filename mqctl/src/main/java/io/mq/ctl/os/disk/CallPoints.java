package io.mq.ctl.os.disk;

import io.mq.ctl.os.point.Point;
import io.mq.ctl.os.point.Points;
import io.mq.ctl.os.point.StableText;
import io.mq.ctl.os.point.Trap;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Syscall;
import io.mq.ctl.os.trace.Tracer.Held;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Names the calls of one node, and offers them as points. A name has the call, the path with {@code
 * #} for numbers, and the previous call on that kind of file: {@code unlink #.seg after unlink}.
 * The previous call of the thread would be a worse context, since runtimes move work between
 * threads. Not thread-safe.
 */
final class CallPoints {

  private static final int MAX_REMEMBERED = 10_000;
  private static final int MAX_LINE_BYTES = 400;
  private static final int MAX_LAST_CALLS = 12;
  private static final int MAX_CALL_CHARS = 200;

  /**
   * A path in the data folder, its kind and that of its directory, such as {@code wal/#.log} and
   * {@code wal}.
   */
  private record Place(String path, String file, String directory) {}

  /** A call for people. It is put into words only if a fault follows. */
  private record Call(String verb, Place place, Supplier<String> detail) {}

  private final DataFolder folder;
  private final Points points;
  private final String node;

  /** By the path that the program sees. Empty for those outside the data folder. */
  private final Map<Path, Optional<Place>> places = new HashMap<>();

  private final Map<String, String> previous = new HashMap<>();
  private final Map<Object, Long> unsynced = new HashMap<>();
  private final Deque<Call> lastCalls = new ArrayDeque<>();
  private long unsyncedBytes;
  private boolean hasUnsyncedNames;
  private String lastLine = "";
  private int lastWriter;

  CallPoints(DataFolder folder, Points points, String node) {
    this.folder = folder;
    this.points = points;
    this.node = node;
  }

  /** Takes a start of the program. The first call on each kind of file comes "after start". */
  void started() {
    places.clear();
    previous.clear();
    lastCalls.clear();
    points.started(node);
  }

  /** Takes a moment at which nothing is unsynced. */
  void synced() {
    unsynced.clear();
    unsyncedBytes = 0;
    hasUnsyncedNames = false;
  }

  /** Returns the trap that holds a call, if one does. */
  Optional<Trap> meet(Held held, List<FileCall> calls) {
    try {
      Optional<Point> point = calls.isEmpty() ? Optional.empty() : ofData(held, calls.getFirst());
      if (point.isEmpty() && points.wants(Point.Kind.LOG)) {
        point = ofOutput(held);
      }
      return point.flatMap(each -> points.reach(node, each));
    } catch (IOException | InvalidPathException e) {
      return Optional.empty(); // The call has a bad path or pointer, or its caller has ended.
    }
  }

  /** Returns the trap that holds another thread of the node, if it also holds these calls. */
  Optional<Trap> freezing(Held held, List<FileCall> calls) {
    return calls.isEmpty()
        ? Optional.empty()
        : points
            .restraining(node)
            .filter(trap ->
                trap.threads() == Trap.Threads.STOP || mayTouchData(held, calls.getFirst()));
  }

  private boolean mayTouchData(Held held, FileCall call) {
    Caller caller = new Caller(held.thread());
    List<Path> paths =
        switch (call) {
          case FileCall.OnFile on -> List.of(on.file().path());
          case FileCall.ChangeNames(List<Path> names) -> names;
          case FileCall.RemoveDirectory(Path name) -> List.of(name);
          default -> List.of();
        };
    try {
      for (Path path : paths) {
        if (place(caller, path).isPresent()) {
          return true;
        }
      }
      return call instanceof FileCall.SyncAll;
    } catch (IOException | InvalidPathException e) {
      return false; // The call will fail, or its caller has ended.
    }
  }

  /** Returns the latest calls on the data folder since the start, the oldest first. */
  List<String> lastCalls() {
    return lastCalls.stream()
        .map(it -> it.verb() + " " + it.place().path() + it.detail().get())
        .map(line ->
            line.replaceAll("\\p{C}", " ").replaceFirst("^(.{" + MAX_CALL_CHARS + "}).+", "$1..."))
        .toList();
  }

  private Optional<Point> ofData(Held held, FileCall call) throws IOException {
    Caller caller = new Caller(held.thread());
    return switch (call) {
      case FileCall.Write write ->
          place(caller, write.file().path()).map(at -> write(at, write, needsSpace(held, write)));
      case FileCall.Resize resize ->
          place(caller, resize.file().path())
              .map(at ->
                  point(
                      "resize",
                      at,
                      false,
                      needsSpace(held, resize),
                      () -> " to " + resize.size() + " bytes"));
      case FileCall.Sync sync -> place(caller, sync.file().path()).map(at -> sync(at, sync));
      case FileCall.ChangeNames(List<Path> names) -> rename(caller, verb(held), names);
      case FileCall.RemoveDirectory(Path name) -> rename(caller, "rmdir", List.of(name));
      case FileCall.MapShared map when map.isWritable() -> {
        place(caller, map.file().path()).ifPresent(_ -> dirty(map.file().key(), 1));
        yield Optional.empty();
      }
      default -> Optional.empty();
    };
  }

  private boolean needsSpace(Held held, FileCall.OnFile call) {
    try {
      return points.wants(Point.Kind.FILE) && SpaceDemand.of(held, call).isPresent();
    } catch (IOException e) {
      return false; // Its caller has ended.
    }
  }

  private Point write(Place place, FileCall.Write write, boolean needsSpace) {
    Point point =
        point(
            "write",
            place,
            write.isSynchronous(),
            needsSpace,
            () -> ", " + (write.to() - write.from()) + " bytes at " + write.from());
    if (write.isSynchronous()) {
      return syncing(point, write.to() - write.from());
    }
    dirty(write.file().key(), write.to() - write.from());
    return point;
  }

  private void dirty(Object file, long bytes) {
    if (unsynced.size() >= MAX_REMEMBERED) {
      synced(); // Deleted files stay in this table, and its total only ranks the points.
    }
    unsynced.merge(file, bytes, Long::sum);
    unsyncedBytes += bytes;
  }

  private Point sync(Place place, FileCall.Sync sync) {
    Point point = point("sync", place, true, false, () -> "");
    long bytes = Optional.ofNullable(unsynced.remove(sync.file().key())).orElse(0L);
    unsyncedBytes -= bytes;
    hasUnsyncedNames = false;
    return syncing(point, bytes);
  }

  private static Point syncing(Point point, long bytes) {
    return new Point(point.name(), true, point.grows(), point.unsyncedBytes(), bytes);
  }

  private static String verb(Held held) {
    return switch (held.call().orElseThrow()) {
      case MKDIR, MKDIRAT -> "mkdir";
      case UNLINK, UNLINKAT -> "unlink";
      case RENAME, RENAMEAT, RENAMEAT2 -> "rename";
      case LINK, LINKAT, SYMLINK, SYMLINKAT -> "link";
      default -> "create";
    };
  }

  private Optional<Point> rename(Caller caller, String verb, List<Path> names) throws IOException {
    boolean adds = List.of("create", "mkdir", "link").contains(verb);
    // Programs often remove or create a name just in case, which changes nothing.
    if (adds == Files.exists(names.getFirst(), LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    List<Place> inside = new ArrayList<>();
    for (Path name : names) {
      place(caller, name).ifPresent(inside::add);
    }
    if (inside.isEmpty()) {
      return Optional.empty();
    }
    Point point =
        point(
            verb,
            inside.getFirst(),
            false,
            adds,
            () -> inside.size() > 1 ? " to " + inside.getLast().path() : "");
    if (!adds) {
      points.kinds().removed(inside.getFirst().path());
    }
    for (Place place : inside) {
      remember(place.file(), verb);
      remember(place.directory(), verb);
    }
    hasUnsyncedNames = true;
    return Optional.of(point);
  }

  private Point point(
      String verb, Place place, boolean syncs, boolean grows, Supplier<String> detail) {
    if (lastCalls.size() == MAX_LAST_CALLS) {
      lastCalls.removeFirst();
    }
    lastCalls.addLast(new Call(verb, place, detail));
    String name =
        verb + " " + place.file() + " after " + previous.getOrDefault(place.file(), "start");
    remember(place.file(), verb);
    return new Point(name, syncs, grows, unsyncedBytes + (hasUnsyncedNames ? 1 : 0));
  }

  private void remember(String kind, String verb) {
    if (previous.size() < MAX_REMEMBERED || previous.containsKey(kind)) {
      previous.put(kind, verb);
    }
  }

  private Optional<Place> place(Caller caller, Path throughProc) throws IOException {
    Optional<Path> path = caller.ownName(throughProc);
    if (path.isEmpty()) {
      return Optional.empty();
    }
    if (places.size() >= MAX_REMEMBERED) {
      places.clear();
    }
    if (!places.containsKey(path.get())) {
      places.put(
          path.get(),
          folder
              .relative(caller, path.get())
              .map(it ->
                  new Place(
                      it.toString().isEmpty() ? "." : it.toString(),
                      kind(it),
                      kind(it.getParent()))));
    }
    return places.get(path.get());
  }

  private String kind(Path relative) {
    return points.kinds().of(relative == null ? "" : relative.toString());
  }

  private Optional<Point> ofOutput(Held held) throws IOException {
    Syscall call = held.call().orElse(Syscall.SYNC);
    int descriptor = (int) held.argument(0);
    if ((call != Syscall.WRITE && call != Syscall.WRITEV) || descriptor < 1 || descriptor > 2) {
      return Optional.empty();
    }
    Caller caller = new Caller(held.thread());
    long[] buffer = {held.argument(1), held.argument(2)};
    if (call == Syscall.WRITEV) {
      caller.read(held.argument(1), 2 * Long.BYTES).asLongBuffer().get(buffer);
    }
    byte[] bytes = caller.read(buffer[0], Math.clamp(buffer[1], 0, MAX_LINE_BYTES)).array();
    String line = new String(bytes, StandardCharsets.UTF_8).strip().lines().findFirst().orElse("");
    // The output of a container is written once more by the process that relays it.
    boolean isRelayed = line.equals(lastLine) && held.thread() != lastWriter;
    lastLine = line;
    lastWriter = held.thread();
    return Optional.of(StableText.of(line))
        .filter(text -> !isRelayed && text.chars().anyMatch(Character::isLetter))
        .map(text -> Point.named("log " + text));
  }
}
