package io.mq.ctl.os.disk;

import io.mq.ctl.os.disk.FileCall.AsynchronousIo;
import io.mq.ctl.os.disk.FileCall.ChangeMappings;
import io.mq.ctl.os.disk.FileCall.ChangeNames;
import io.mq.ctl.os.disk.FileCall.Extent;
import io.mq.ctl.os.disk.FileCall.MapShared;
import io.mq.ctl.os.disk.FileCall.OnFile;
import io.mq.ctl.os.disk.FileCall.RemoveDirectory;
import io.mq.ctl.os.disk.FileCall.Resize;
import io.mq.ctl.os.disk.FileCall.Scope;
import io.mq.ctl.os.disk.FileCall.Shift;
import io.mq.ctl.os.disk.FileCall.Sync;
import io.mq.ctl.os.disk.FileCall.SyncAll;
import io.mq.ctl.os.disk.FileCall.Trace;
import io.mq.ctl.os.disk.FileCall.Write;
import io.mq.ctl.os.linux.Linux;
import io.mq.ctl.os.trace.Caller;
import io.mq.ctl.os.trace.Caller.Mapping;
import io.mq.ctl.os.trace.Caller.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Applies system calls to the model in two steps. Before a call runs, what it may destroy is saved,
 * which changes no outcome of a later fault. When it returns, the model learns what it did. A
 * thread has at most one call. Not thread-safe.
 */
final class RunningCalls {

  /** The second step. It may run twice: first without a result, and then with it. */
  interface Completion {

    /** Takes the call's result, which is empty if the call may or may not have run. */
    void complete(OptionalLong result) throws IOException;
  }

  /** A system call between its entry and its exit. */
  static final class Running {
    private final List<Completion> completions = new ArrayList<>();
    private final List<FileCall> calls;
    private boolean isAlone = true;

    /** Whether the power failed before it returned, so that it has synced nothing for certain. */
    private boolean isCutOff;

    private Running(List<FileCall> calls) {
      this.calls = calls;
    }

    /** Adds a step for when the call returns. */
    void then(Completion completion) {
      completions.add(completion);
    }

    /** Returns true if no other call on the same file has run at the same time. */
    boolean isAlone() {
      return isAlone;
    }

    boolean isFollowed() {
      return !completions.isEmpty();
    }

    private boolean concerns(Object key) {
      return calls.stream()
          .anyMatch(call ->
              call instanceof SyncAll
                  || (call instanceof OnFile on && on.file().key().equals(key)));
    }

    private boolean meets(Running other) {
      return calls.stream()
          .anyMatch(call -> call instanceof OnFile on && other.concerns(on.file().key()));
    }

    private void complete(OptionalLong result) throws IOException {
      for (Completion completion : completions) {
        completion.complete(result);
      }
    }
  }

  private static final OptionalLong CUT_OFF = OptionalLong.of(-Linux.EIO);

  private final PageCache cache;
  private final Journal journal;
  private final Map<Integer, Running> running = new HashMap<>();

  RunningCalls(PageCache cache, Journal journal) {
    this.cache = cache;
    this.journal = journal;
  }

  static boolean hasFailed(OptionalLong result) {
    return result.isPresent() && result.getAsLong() < 0;
  }

  /** Takes the first step for the call of a thread. */
  Running begin(int thread, List<FileCall> calls) throws IOException {
    Running call = new Running(calls);
    for (Running other : running.values()) {
      if (call.meets(other) || other.meets(call)) {
        call.isAlone = false;
        other.isAlone = false;
      }
    }
    running.put(thread, call);
    for (FileCall each : calls) {
      begin(new Caller(thread), call, each);
    }
    return call;
  }

  /** Returns the call of a thread, or a new one that does nothing. */
  Running of(int thread) {
    return running.computeIfAbsent(thread, _ -> new Running(List.of()));
  }

  private void begin(Caller caller, Running running, FileCall call) throws IOException {
    switch (call) {
      case Write write -> {
        if (cache.beforeWrite(caller, write.file(), write.from(), write.to())) {
          running.then(result -> written(write, running, result));
        }
      }
      case Resize(Target file, long size, boolean isSynchronous) -> {
        if (cache.beforeResize(caller, file, size)) {
          running.then(_ -> cache.afterResize(file.key()));
          unlessFailed(running, _ -> resized(file, size));
          if (isSynchronous) {
            ifSynced(running, _ -> synced(file.key(), 0, Long.MAX_VALUE, Scope.INODE));
          }
        }
      }
      case Shift(Target file) -> {
        if (cache.beforeResize(caller, file, file.size())) {
          unlessFailed(running, _ -> cache.afterShift(file.key()));
          unlessFailed(running, _ -> journal.allocated(file.key()));
        }
      }
      case MapShared map ->
          running.then(result -> {
            if (result.orElse(-1) >= 0) {
              cache.mapped(caller, map);
            }
          });
      case ChangeMappings(boolean makesWritable) -> {
        // Even a call that fails can have changed some mappings, so /proc is asked.
        if (makesWritable ? cache.hasReadOnlyMappings() : cache.hasMappings()) {
          running.then(result -> remapped(caller, result));
        }
      }
      case Sync sync -> beginSync(running, sync);
      case SyncAll() ->
          ifSynced(
              running,
              _ -> {
                cache.noteSyncOfAll();
                syncAll();
              });
      case ChangeNames(List<Path> paths) -> {
        if (paths.size() == 1 && !Files.exists(paths.getFirst(), LinkOption.NOFOLLOW_LINKS)) {
          unlessFailed(running, _ -> created(paths.getFirst()));
        }
        journal.beforeChange(paths).ifPresent(running::then);
      }
      case RemoveDirectory(Path path) when journal.follows(path) ->
          running.then(journal::commitUnlessFailed);
      case RemoveDirectory _, AsynchronousIo _, Trace _ -> {}
    }
  }

  private void beginSync(Running running, Sync sync) throws IOException {
    Object key = sync.file().key();
    boolean isDirectory = Files.isDirectory(sync.file().path());
    if (cache.mayStoreInHole(key, sync.from(), sync.to())) {
      journal.allocated(key);
    }
    Completion ofData = cache.beginSync(key, sync.from(), sync.to());
    running.then(result -> ofData.complete(running.isCutOff ? CUT_OFF : result));
    ifSynced(running, _ -> journal.synced(key, isDirectory, sync.syncs()));
  }

  private void created(Path name) {
    try {
      Map<String, Object> file =
          Files.readAttributes(name, "unix:nlink,fileKey", LinkOption.NOFOLLOW_LINKS);
      if (file.get("nlink").equals(1)) {
        cache.created(file.get("fileKey"));
      }
    } catch (IOException e) {
      // It is gone again, or its creator is.
    }
  }

  private void resized(Target file, long size) throws IOException {
    Optional<Contents> contents = cache.contents(file.key());
    // Only the real size counts: fallocate can leave it as it is, a call that was killed may not
    // have run, and another thread may have appended and synced since.
    if (size != file.size() && contents.isPresent() && contents.get().size() != file.size()) {
      journal.resized(file.key(), cache.resized(file.key(), contents.get().size()));
    }
  }

  private void synced(Object key, long from, long to, Scope scope) throws IOException {
    cache.synced(key, from, to);
    journal.synced(key, false, scope);
  }

  private static void ifSynced(Running running, Completion completion) {
    unlessFailed(
        running,
        result -> {
          if (!running.isCutOff) {
            completion.complete(result);
          }
        });
  }

  private static void unlessFailed(Running running, Completion completion) {
    running.then(result -> {
      if (!hasFailed(result)) {
        completion.complete(result);
      }
    });
  }

  private void written(Write write, Running running, OptionalLong result) throws IOException {
    boolean isWhole = result.isEmpty() || write.extent() == Extent.WHOLE_RANGE;
    long to = isWhole ? write.to() : write.from() + result.getAsLong();
    if (hasFailed(result) || to == write.from()) {
      return;
    }
    Object key = write.file().key();
    if (write.extent() == Extent.WHOLE_RANGE) {
      // Like a new size, this goes through the journal, and cannot be lost while later names stay.
      journal.resized(key, cache.replacedBlocks(key, write.from(), to));
      resized(write.file(), Math.max(to, write.file().size()));
    } else if (to > write.file().size() || cache.mayFillHole(key, write.from(), to)) {
      journal.allocated(key);
    }
    cache.afterWrite(key, write.from(), to);
    if (write.isSynchronous() && !running.isCutOff) {
      boolean isExact = write.extent() != Extent.AT_POSITION || running.isAlone();
      synced(key, isExact ? write.from() : 0, isExact ? to : Long.MAX_VALUE, write.syncs());
    }
  }

  private void remapped(Caller caller, OptionalLong result) throws IOException {
    if (result.isPresent()) {
      for (Mapping mapping : caller.sharedMappings()) {
        cache.remapped(mapping);
      }
    }
  }

  /** Counts all files and names as synced. */
  void syncAll() throws IOException {
    journal.commit();
    cache.syncedAll();
  }

  /** Takes the second step for the call of a thread, if it has one. */
  void end(int thread, OptionalLong result) throws IOException {
    Running call = running.remove(thread);
    if (call != null) {
      call.complete(result);
    }
  }

  /** Counts the running calls on a file as done, so that a fault spares what they may sync. */
  void settle(Object key) throws IOException {
    for (Running call : running.values()) {
      if (call.concerns(key)) {
        call.isAlone = false;
        call.complete(OptionalLong.empty());
      }
    }
  }

  /** Ends all calls after a power loss. A sync that had not returned has promised nothing. */
  void cutOff() throws IOException {
    for (Running call : running.values()) {
      call.isCutOff = true;
    }
    for (int thread : List.copyOf(running.keySet())) {
      end(thread, OptionalLong.empty());
    }
  }
}
