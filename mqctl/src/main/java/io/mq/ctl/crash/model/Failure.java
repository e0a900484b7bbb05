package io.mq.ctl.crash.model;

import static io.mq.ctl.os.disk.Loss.PAGE;

import io.mq.ctl.os.disk.DiskError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A call to fail in a further run of the command.
 *
 * @param call its index in the log of the run without failures
 * @param earlier how many calls before it can fail with the same error, as {@link #errnoOf} tells.
 *     This finds the call again in a run whose temporary names differ.
 */
public record Failure(DiskError error, int call, int earlier) {

  /** Returns the first form of an error, or the one in which later calls fail too. */
  public static Failure of(Errno errno, int call, int earlier, boolean lasts) {
    DiskError error =
        switch (errno) {
          case ENOSPC -> lasts ? DiskError.STAYS_FULL : DiskError.FULL_ONCE;
          // Bytes that are gone need no run of their own: the states after the run have that loss.
          case EIO -> lasts ? DiskError.READ_ONLY : DiskError.SYNC_KEEPS_BYTES;
        };
    return new Failure(error, call, earlier);
  }

  public Errno errno() {
    return error.failsSync() ? Errno.EIO : Errno.ENOSPC;
  }

  public boolean lasts() {
    return error.lasts();
  }

  public enum Errno {
    /** A write is made short if it can be, and the next write to the file fails. */
    ENOSPC,
    /** A sync fails. The data stays readable, and is lost when the machine goes down. */
    EIO
  }

  /** Returns the error with which a call can fail, or null. */
  public static Errno errnoOf(Call call) {
    return switch (call) {
      case Call.Write write when !write.isStore() && write.room() < write.bytes().length ->
          Errno.ENOSPC;
      case Call.Sync sync when sync.verb().equals("fsync") || sync.verb().equals("fdatasync") ->
          Errno.EIO;
      default -> null;
    };
  }

  /**
   * Returns how many bytes a write gets onto a disk that fills up, or 0 if it fails at once. A
   * write that fails whole would hide the programs that ignore a short one.
   */
  public static int shortLength(long offset, int length, int room) {
    int fitting = room > 0 ? room : PAGE - (int) (offset % PAGE);
    return fitting < length ? fitting : 0;
  }

  /**
   * Returns the calls to fail. Each costs a run, so of the calls with the same neighbours only a
   * few are chosen, spread over the log. One of each kind comes before any second one. Last comes
   * one failure of each kind that lasts, if that makes a difference.
   */
  public static List<Failure> choose(CallLog log) {
    List<Call> calls = log.calls();
    Map<Errno, Integer> counts = new HashMap<>();
    Map<String, List<Failure>> alike = new LinkedHashMap<>();
    for (int i = 0; i < calls.size(); i++) {
      Errno errno = errnoOf(calls.get(i));
      if (errno != null) {
        boolean isShort =
            calls.get(i) instanceof Call.Write write
                && shortLength(write.offset(), write.bytes().length, write.room()) > 0;
        alike
            .computeIfAbsent(isShort + Shapes.around(calls, i), _ -> new ArrayList<>())
            .add(of(errno, i, counts.merge(errno, 1, Integer::sum) - 1, false));
      }
    }
    Set<Failure> chosen = new LinkedHashSet<>();
    // The first of them is often special, since nothing has been promised by then.
    for (int thirds : List.of(1, 2, 0, 3)) {
      alike
          .values()
          .forEach(all -> chosen.add(all.get(Math.ceilDiv((all.size() - 1) * thirds, 3))));
    }
    for (List<Failure> all : alike.values()) {
      Failure one = all.get((all.size() - 1) / 3);
      if (wouldFailLaterCall(log, one)) {
        chosen.add(of(one.errno(), one.call(), one.earlier(), true));
      }
    }
    return List.copyOf(chosen);
  }

  private static boolean wouldFailLaterCall(CallLog log, Failure failure) {
    List<Call> later = log.calls().subList(failure.call() + 1, log.calls().size());
    if (log.calls().get(failure.call()) instanceof Call.Sync sync) {
      return log.initial().inode(sync.inode()) instanceof Inode.Directory
          && later.stream().anyMatch(Failure::needsJournal);
    }
    return later.stream().anyMatch(call -> errnoOf(call) == Errno.ENOSPC);
  }

  /** Returns true for a call that a file system refuses once it could not write its journal. */
  static boolean needsJournal(Call call) {
    return !(call instanceof Call.Print || (call instanceof Call.Write write && write.isStore()));
  }
}
