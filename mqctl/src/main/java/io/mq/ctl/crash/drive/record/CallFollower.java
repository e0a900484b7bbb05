package io.mq.ctl.crash.drive.record;

import static java.lang.Integer.MAX_VALUE;

import io.mq.ctl.crash.drive.record.LiveFolder.Node;
import io.mq.ctl.crash.events.Call;
import io.mq.ctl.crash.events.Failure;
import io.mq.ctl.crash.events.Failure.Kind;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.os.disk.Blocks;
import io.mq.ctl.os.disk.CallDecoder;
import io.mq.ctl.os.disk.FailedSyncs;
import io.mq.ctl.os.disk.FileCall;
import io.mq.ctl.os.disk.PinnedFile;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Mapping;
import io.mq.ctl.os.trace.Caller.Target;
import io.mq.ctl.os.trace.Syscall;
import io.mq.ctl.os.trace.Tracer.Answer;
import io.mq.ctl.os.trace.Tracer.Held;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Turns the system calls of a command into those of the log, and fails the one that is to fail. */
final class CallFollower {

  /** The start of a call that concerns the folder or the output. No other such call is running. */
  interface Step {
    Answer begin() throws IOException;
  }

  private interface Completion {
    void complete(OptionalLong result) throws IOException;
  }

  private record Name(Node directory, String name) {}

  /** The folder is thrown away, so its syncs succeed without running. */
  private static final Answer SKIP = new Answer.Fail(0);

  /** Stands for the step of a call that would block. It stays held, and keeps no other waiting. */
  static final Step WAIT =
      () -> {
        throw new IllegalStateException("the call must wait");
      };

  /** The decoder needs a folder only for {@code syncfs}, which is decoded here. */
  private static final Path ROOT = Path.of("/");

  private final LiveFolder folder;
  private final Surroundings surroundings;
  private final PinnedFile output;
  private final Object outputKey;
  private final FailingCalls failing;
  private final Set<Node> mapped = new LinkedHashSet<>();
  private final Set<Node> writable = new LinkedHashSet<>();
  private final Set<String> refused = new LinkedHashSet<>();
  private final Supplier<Set<Long>> processes;
  private final FailedSyncs failedSyncs = new FailedSyncs();

  /** The processes that had a file mapped when its sync failed, until their next msync of it. */
  private final Map<Long, Node> unreportedToMappings = new HashMap<>();

  private Completion completion;
  private boolean isErrorUnseenBySyncfs;

  /** A file system that could not write its journal refuses all further changes. */
  private boolean isReadOnly;

  CallFollower(
      LiveFolder folder,
      Surroundings surroundings,
      PinnedFile output,
      Optional<Failure> failure,
      Supplier<Set<Long>> processes)
      throws IOException {
    this.folder = folder;
    this.surroundings = surroundings;
    this.output = output;
    failing = new FailingCalls(folder, failure);
    this.processes = processes;
    outputKey = Caller.target(output.path()).orElseThrow().key();
  }

  boolean hasFailed() {
    return failing.hasFailed();
  }

  List<String> refused() {
    return List.copyOf(refused);
  }

  /** Returns true from the start of a step until its call has returned. */
  boolean isBusy() {
    return completion != null;
  }

  void returned(OptionalLong result) throws IOException {
    Completion last = completion;
    completion = null;
    if (last != null) {
      last.complete(result);
    }
  }

  /** Logs the stores to mappings since the last call. */
  void followStores() throws IOException {
    for (Node file : writable) {
      folder.followPages(file, true);
    }
  }

  /** Returns the step for a call; empty if it changes no file. */
  Optional<Step> stepOf(Held held) throws IOException {
    Syscall call = held.call().orElse(null);
    if (call == Syscall.SYNCFS) {
      return unlessReadOnly(syncFileSystem(held));
    }
    boolean isLink = call == Syscall.LINK || call == Syscall.LINKAT;
    List<Surroundings.Name> names = Surroundings.namesOf(CallDecoder.pathsOf(held), isLink);
    List<Path> paths = names.stream().map(Surroundings.Name::path).toList();
    if (paths.isEmpty()) {
      return stepInFolder(held);
    }
    String verb = verb(call);
    Optional<Path> tested = paths.stream().filter(surroundings::holdsTested).findFirst();
    if (tested.isPresent() && !verb.contains("chmod")) {
      return Optional.of(() -> then(result -> requireInPlace(tested.get(), result)));
    }
    if (verb.equals("rename")) {
      surroundings.noteRename(paths.getFirst(), paths.getLast());
    }
    Optional<Step> step = stepInFolder(held);
    return paths.stream().allMatch(surroundings::isTested)
        ? step
        : Optional.of(() -> watch(step, verb, names));
  }

  /** The model has no name for a tested folder, and so no state without it. */
  private void requireInPlace(Path folder, OptionalLong result) throws IOException {
    // If only the test's mounts are in the way, the call would have worked.
    long outcome = result.orElse(0);
    if (outcome >= 0
        || outcome == -Linux.EXDEV
        || (outcome == -Linux.EBUSY && !surroundings.isMountPoint(folder))) {
      throw new IOException(
          "the command renames or removes %s itself; name the folder above it with --data"
              .formatted(folder));
    }
  }

  /** Runs a call with a name outside, whose result may show that the test stands in its way. */
  private Answer watch(Optional<Step> step, String verb, List<Surroundings.Name> names)
      throws IOException {
    Answer answer = step.isPresent() ? step.get().begin() : then(_ -> {});
    if (answer instanceof Answer.Fail) {
      return answer;
    }
    Completion inFolder = completion;
    completion =
        result -> {
          surroundings.noteResult(verb, names, result.orElse(0));
          inFolder.complete(result);
        };
    return answer;
  }

  /** Asks this machine which file system is meant, because the command sees only overlays. */
  private Optional<Step> syncFileSystem(Held held) throws IOException {
    Caller caller = new Caller(held.thread());
    Path path = Files.readSymbolicLink(caller.descriptor(held.argument(0)));
    if (!path.isAbsolute()
        || (caller.openFile(held.argument(0)).flags() & Linux.O_PATH) != 0
        || !surroundings.testedDevices().contains(surroundings.deviceOf(path))) {
      return Optional.empty();
    }
    return Optional.of(() -> {
      folder.syncedFileSystem();
      boolean reportsError = isErrorUnseenBySyncfs;
      isErrorUnseenBySyncfs = false;
      return reportsError ? new Answer.Fail(Linux.EIO) : SKIP;
    });
  }

  private Optional<Step> stepInFolder(Held held) throws IOException {
    Optional<Target> chmod = CallDecoder.targetOfChmod(held);
    if (chmod.isPresent()) {
      return unlessReadOnly(
          folder.find(chmod.get()).map(node -> () -> then(_ -> folder.followMode(node))));
    }
    List<FileCall> calls = CallDecoder.decode(held, ROOT, this::fileOf);
    return switch (calls.isEmpty() ? null : calls.getFirst()) {
      case null -> Optional.empty();
      case FileCall.Write write when write.file().key().equals(outputKey) ->
          Optional.of(CopySource.available(held).isEmpty() ? WAIT : () -> print(write));
      case FileCall.AsynchronousIo(String name) -> Optional.of(() -> refuse(name, held));
      default -> unlessReadOnly(stepOfChange(calls, held));
    };
  }

  private Optional<Step> unlessReadOnly(Optional<Step> step) {
    return isReadOnly ? step.map(_ -> () -> new Answer.Fail(Linux.EROFS)) : step;
  }

  private Optional<Step> stepOfChange(List<FileCall> calls, Held held) throws IOException {
    Syscall call = held.call().orElseThrow();
    return switch (calls.getFirst()) {
      case FileCall.Write write -> stepOfWrite(write, held);
      case FileCall.Resize resize ->
          folder.findChanged(resize.file()).map(file -> () -> resize(file, resize, held));
      case FileCall.Shift(Target target) ->
          folder.findChanged(target).map(file -> () -> changeRange(file, held));
      case FileCall.Sync _ when call == Syscall.MSYNC ->
          Optional.of(() -> syncMappings(calls, held));
      case FileCall.Sync sync -> folder.find(sync.file()).map(node -> () -> sync(node, sync, held));
      case FileCall.SyncAll() -> Optional.of(this::syncAll);
      case FileCall.ChangeNames(List<Path> paths) -> changeNames(verb(call), paths);
      case FileCall.RemoveDirectory(Path path) -> changeNames("rmdir", List.of(path));
      case FileCall.MapShared map -> {
        folder.findChanged(map.file()).ifPresent(file -> noteMapping(file, map.isWritable()));
        yield Optional.empty();
      }
      case FileCall.ChangeMappings(boolean makesWritable) -> {
        if (makesWritable && writable.size() < mapped.size()) {
          noteProtection(held);
        }
        yield Optional.empty();
      }
      case FileCall.AsynchronousIo _, FileCall.Trace _ -> Optional.empty();
    };
  }

  private Answer then(Completion next) {
    completion = next;
    return new Answer.Run(true);
  }

  private Answer print(FileCall.Write write) {
    return then(result -> {
      if (result.orElse(0) > 0) {
        folder.printed(output, write.from(), result.getAsLong());
      }
    });
  }

  private Optional<Step> stepOfWrite(FileCall.Write write, Held held) throws IOException {
    Node file = folder.findChanged(write.file()).orElse(null);
    if (file == null) {
      return Optional.empty();
    } else if (write.extent() == FileCall.Extent.WHOLE_RANGE) {
      return Optional.of(() ->
          needsBlocks(file, write, held) && failing.refuses(Kind.ALLOCATION, file)
              ? new Answer.Fail(Linux.ENOSPC)
              : changeRange(file, held));
    }
    OptionalLong available = CopySource.available(held);
    long length = Math.min(write.to() - write.from(), available.orElse(0));
    return Optional.of(
        available.isEmpty() ? WAIT : () -> write(file, write, Math.clamp(length, 0, MAX_VALUE)));
  }

  private Answer write(Node file, FileCall.Write write, int length) throws IOException {
    int room = folder.room(file, write.from(), length);
    if (room > 0 && room < length && failing.isFullFor(file)) {
      completion = result -> written(file, write, result);
      return new Answer.Shorten(room);
    }
    if (room < length && failing.refuses(Kind.WRITE, file)) {
      return new Answer.Fail(Linux.ENOSPC);
    }
    if (room == length || !failing.begins(Kind.WRITE, file)) {
      return then(result -> written(file, write, result));
    }
    int fitting = Failure.shortLength(write.from(), length, room);
    if (fitting == 0 && failing.refuses(Kind.WRITE, file)) {
      return new Answer.Fail(Linux.ENOSPC);
    }
    completion =
        result -> {
          written(file, write, result);
          failing.log(Kind.WRITE, file);
        };
    return new Answer.Shorten(fitting);
  }

  private static boolean needsBlocks(Node file, FileCall call, Held held) throws IOException {
    return Blocks.neededBy(held, call)
        .filter(it -> file.blocks.room(it.from(), it.length()) < it.length())
        .isPresent();
  }

  private void written(Node file, FileCall.Write write, OptionalLong result) throws IOException {
    if (result.isEmpty()) {
      compare(file);
    } else if (result.getAsLong() > 0) {
      folder.wrote(file, write.from(), result.getAsLong());
      if (write.isSynchronous()) {
        long end = write.from() + result.getAsLong();
        syncedByFlag(file, write.from(), end, write.syncs() == FileCall.Scope.DATA);
      }
    }
  }

  private void syncedByFlag(Node file, long from, long to, boolean isDataOnly) throws IOException {
    String verb = isDataOnly ? "O_DSYNC" : "O_SYNC";
    folder.add(new Call.Sync(verb, file.number, folder.path(file), from, to, isDataOnly));
  }

  private Answer changeRange(Node file, Held held) throws IOException {
    Caller.OpenFile open = new Caller(held.thread()).openFile(held.argument(0));
    if ((open.flags() & Linux.O_ACCMODE) == 0) {
      return new Answer.Fail(Linux.EBADF);
    }
    int errno = new RangeCalls(folder, surroundings, file, held).run();
    if (errno == 0 && open.isSynchronous()) {
      syncedByFlag(file, 0, Long.MAX_VALUE, (open.flags() & Linux.O_SYNC) != Linux.O_SYNC);
    }
    return new Answer.Fail(errno);
  }

  /** Logs the effect of a call whose result does not tell what it has changed. */
  private void compare(Node file) throws IOException {
    folder.followSize(file, false);
    folder.followPages(file, false);
  }

  private Answer resize(Node file, FileCall.Resize resize, Held held) throws IOException {
    boolean allocates = held.call().orElseThrow() == Syscall.FALLOCATE;
    boolean needsSpace = needsBlocks(file, resize, held);
    // The log has only the allocations that change the size, so only those can be the first.
    if (needsSpace
        && held.argument(2) + held.argument(3) > folder.bytes(file).size()
        && (held.argument(1) & RangeCalls.KEEP_SIZE) == 0) {
      var _ = failing.begins(Kind.ALLOCATION, file);
    }
    if (needsSpace && failing.refuses(Kind.ALLOCATION, file)) {
      return new Answer.Fail(Linux.ENOSPC);
    }
    return then(result -> {
      folder.followSize(file, needsSpace);
      if (allocates && result.orElse(-1) == 0) {
        file.reserve(held.argument(2), held.argument(2) + held.argument(3));
      }
      if (resize.isSynchronous() && allocates && result.orElse(-1) == 0) {
        folder.add(new Call.Sync("O_DSYNC", file.number, folder.path(file), 0, 0, false));
      }
    });
  }

  private Answer sync(Node node, FileCall.Sync sync, Held held) throws IOException {
    if (failing.begins(Kind.SYNC, node)) {
      failing.log(Kind.SYNC, node);
      isReadOnly = failing.lasts();
      isErrorUnseenBySyncfs = true;
      failedSyncs.add(sync.file().key(), processes.get());
      noteFailedMappings(node);
      var _ = failedSyncs.report(new Caller(held.thread()), sync.file());
      return new Answer.Fail(Linux.EIO);
    }
    if (failedSyncs.report(new Caller(held.thread()), sync.file())) {
      return new Answer.Fail(Linux.EIO);
    }
    String path = folder.path(node);
    folder.add(
        sync.syncs() == FileCall.Scope.INODE
            ? Call.Sync.fsync(node.number, path)
            : Call.Sync.fdatasync(node.number, path));
    return SKIP;
  }

  private void noteFailedMappings(Node file) throws IOException {
    for (long process : mapped.contains(file) ? processes.get() : Set.<Long>of()) {
      Caller caller = new Caller(process);
      try {
        for (Mapping mapping : caller.sharedMappings()) {
          folder
              .find(mapping, List.of(file))
              .ifPresent(it -> unreportedToMappings.put(process, it));
        }
      } catch (IOException e) {
        if (!caller.isEnding()) {
          throw e;
        }
      }
    }
  }

  private Answer syncAll() throws IOException {
    folder.add(Call.Sync.all());
    return SKIP;
  }

  private Answer syncMappings(List<FileCall> calls, Held held) throws IOException {
    long process = unreportedToMappings.isEmpty() ? 0 : new Caller(held.thread()).process();
    for (FileCall call : calls) {
      if (call instanceof FileCall.Sync(Target target, long from, long to, _)) {
        Node file = folder.find(target).orElseThrow();
        if (file.equals(unreportedToMappings.get(process))) {
          unreportedToMappings.remove(process);
          return new Answer.Fail(Linux.EIO);
        }
        folder.add(new Call.Sync("msync", file.number, folder.path(file), from, to, true));
      }
    }
    return SKIP;
  }

  private static String verb(Syscall call) {
    return switch (call) {
      case OPEN, CREAT, OPENAT, OPENAT2 -> "create";
      default -> call.name().toLowerCase(Locale.ROOT).replaceFirst("at2?$", "");
    };
  }

  private Optional<Step> changeNames(String verb, List<Path> paths) throws IOException {
    List<Name> names = new ArrayList<>();
    for (Path path : paths) {
      Optional<Node> directory = folder.parentOf(path);
      if (directory.isPresent()) {
        names.add(new Name(directory.get(), FolderReader.text(path.getFileName())));
      }
    }
    boolean mayAdd =
        !List.of("unlink", "rmdir").contains(verb) && folder.parentOf(paths.getLast()).isPresent();
    return names.isEmpty() ? Optional.empty() : Optional.of(() -> beginChange(verb, names, mayAdd));
  }

  private Answer beginChange(String verb, List<Name> names, boolean mayAdd) throws IOException {
    for (Name each : names) {
      folder.prepareChange(each.directory(), each.name());
    }
    String text =
        names.stream()
            .map(each -> folder.path(each.directory(), each.name()))
            .collect(Collectors.joining(" to ", verb + " ", ""));
    boolean needsSpace =
        mayAdd && isFree(names.getLast()) && (names.size() == 1 || !isFree(names.getFirst()));
    if (needsSpace && failing.refusesName(names.getLast().directory(), verb, text)) {
      return new Answer.Fail(Linux.ENOSPC);
    }
    return then(result -> {
      List<Call.Name> changes = new ArrayList<>();
      for (Name each : result.orElse(0) < 0 ? List.<Name>of() : names) {
        int inode = folder.lookUp(each.directory(), each.name());
        if (inode != folder.logged(each.directory(), each.name())) {
          changes.add(new Call.Name(each.directory().number, each.name(), inode));
        }
      }
      if (!changes.isEmpty()) {
        folder.changed(new Call.Names(verb, text, changes, needsSpace));
      }
    });
  }

  private boolean isFree(Name name) {
    return folder.logged(name.directory(), name.name()) == Folder.NONE;
  }

  private void noteMapping(Node file, boolean isWritable) {
    mapped.add(file);
    if (isWritable) {
      writable.add(file);
    }
  }

  private void noteProtection(Held held) throws IOException {
    long start = held.argument(0);
    for (Mapping mapping : new Caller(held.thread()).sharedMappings()) {
      if (mapping.start() < start + held.argument(1) && start < mapping.end()) {
        folder.find(mapping, mapped).ifPresent(writable::add);
      }
    }
  }

  private Optional<Target> fileOf(Mapping mapping) throws IOException {
    Optional<Node> file = folder.find(mapping, mapped);
    return file.isEmpty() ? Optional.empty() : Caller.target(file.get().pin.path());
  }

  /**
   * Denies a way to write that bypasses the tracer, as an old kernel would. Node.js asks for a ring
   * at every start, but by default uses it only for epoll.
   */
  private Answer refuse(String name, Held held) throws IOException {
    Path program = Files.readSymbolicLink(Path.of("/proc/" + held.thread() + "/exe"));
    if (!program.endsWith("node") || "1".equals(System.getenv("UV_USE_IO_URING"))) {
      refused.add(name);
    }
    return new Answer.Fail(Linux.ENOSYS);
  }
}
