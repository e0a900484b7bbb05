package io.mq.ctl.crash.model;

import static io.mq.ctl.disk.Loss.PAGE;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A call to fail in a further run of the command.
 *
 * @param call its index in the log of the run without failures
 * @param earlier how many calls before it can fail with the same error, as {@link #errnoOf} tells.
 *     This finds the call again in a run whose temporary names differ.
 */
public record Failure(Errno errno, int call, int earlier) {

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
   * Returns every call that can fail. Each costs a run, so those come first whose neighbours differ
   * from the neighbours of all before them.
   */
  public static List<Failure> choose(CallLog log) {
    List<Call> calls = log.calls();
    Map<Errno, Integer> counts = new HashMap<>();
    Map<String, Integer> seen = new HashMap<>();
    List<List<Failure>> rounds = new ArrayList<>();
    for (int i = 0; i < calls.size(); i++) {
      Errno errno = errnoOf(calls.get(i));
      if (errno != null) {
        int round = seen.merge(Shapes.around(calls, i), 1, Integer::sum) - 1;
        if (round == rounds.size()) {
          rounds.add(new ArrayList<>());
        }
        rounds.get(round).add(new Failure(errno, i, counts.merge(errno, 1, Integer::sum) - 1));
      }
    }
    return rounds.stream().flatMap(List::stream).toList();
  }
}
