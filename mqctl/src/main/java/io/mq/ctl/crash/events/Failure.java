package io.mq.ctl.crash.events;

import static io.mq.ctl.os.disk.Loss.PAGE;

import io.mq.ctl.os.disk.DiskError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A call to fail in a further run of the command.
 *
 * @param call its index in the log of the run without failures
 * @param earlier how many calls before it {@link #matches} too. This finds the call again in a run
 *     whose temporary names differ.
 * @param aim the shape of the calls that count, or empty for all of its kind
 */
public record Failure(DiskError error, Kind kind, int call, int earlier, String aim) {

  /** In a run with no more calls that can fail than this, each of them does. */
  private static final int FEW_CALLS = 40;

  /** The calls that can fail. Each kind is counted apart. */
  public enum Kind {
    WRITE,
    ALLOCATION,
    /** A new file, folder or link, or a rename to a name that is free. */
    NAME,
    SYNC;

    public String verb() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Returns words such as "write to f", given the path, or the text of a change of names. */
    public String attempt(String subject) {
      return switch (this) {
        case WRITE -> "write to " + subject;
        case ALLOCATION -> "allocation for " + subject;
        case NAME -> subject;
        case SYNC -> "sync of " + subject;
      };
    }
  }

  /** Returns the first form of an error, or the one in which later calls fail too. */
  public static Failure of(Kind kind, int call, int earlier, boolean lasts) {
    // Bytes that are gone need no run of their own: the states after the run have that loss.
    DiskError error =
        kind == Kind.SYNC
            ? lasts ? DiskError.READ_ONLY : DiskError.SYNC_KEEPS_BYTES
            : lasts ? DiskError.STAYS_FULL : DiskError.FULL_ONCE;
    return new Failure(error, kind, call, earlier, "");
  }

  public Errno errno() {
    return error.failsSync() ? Errno.EIO : Errno.ENOSPC;
  }

  public boolean lasts() {
    return error.lasts();
  }

  public enum Errno {
    /** A call that needs space fails. A write is first made short, if it can be. */
    ENOSPC,
    /** A sync fails. The data stays readable, and is lost when the machine goes down. */
    EIO
  }

  /** Returns how a call can fail, or null. */
  public static Kind kindOf(Call call) {
    return switch (call) {
      case Call.Write write when !write.isStore() && write.room() < write.bytes().length ->
          Kind.WRITE;
      case Call.Resize resize when resize.needsSpace() -> Kind.ALLOCATION;
      case Call.Names names when names.needsSpace() -> Kind.NAME;
      case Call.Sync sync when sync.verb().equals("fsync") || sync.verb().equals("fdatasync") ->
          Kind.SYNC;
      default -> null;
    };
  }

  /** Returns the words for a call that can fail, or has failed. */
  public static String attemptOf(Call call) {
    return switch (call) {
      case Call.Write write -> Kind.WRITE.attempt(write.path());
      case Call.Resize resize -> Kind.ALLOCATION.attempt(resize.path());
      case Call.Sync sync -> Kind.SYNC.attempt(sync.path());
      case Call.Failed failed -> failed.attempt();
      default -> call.text();
    };
  }

  /** Returns what these words have in common with those for the same call in another run. */
  public static String shapeOf(Call call) {
    return Shapes.of(attemptOf(call));
  }

  /** Returns true for the calls that {@link #earlier} counts, and the one to fail. */
  public boolean matches(Kind other, String attempt) {
    return other == kind && (aim.isEmpty() || aim.equals(Shapes.of(attempt)));
  }

  public boolean matches(Call other) {
    return kindOf(other) == kind && matches(kind, attemptOf(other));
  }

  /** Returns the same failure for a command whose threads take their files in another order. */
  public Failure aimedAtItsFile(CallLog log) {
    Failure aimed = new Failure(error, kind, call, 0, shapeOf(log.calls().get(call)));
    int before = (int) log.calls().stream().limit(call).filter(aimed::matches).count();
    return new Failure(error, kind, call, before, aimed.aim);
  }

  /**
   * Returns true if a later call fails too, as long as the disk stays full. A directory mostly has
   * room for one more name, unless that is what has failed. A new directory always needs a block.
   */
  public boolean alsoStops(Kind other, String verb) {
    return other == Kind.NAME
        ? kind == Kind.NAME || verb.equals("mkdir")
        : other == Kind.WRITE || other == Kind.ALLOCATION;
  }

  public boolean alsoStops(Call other) {
    return kindOf(other) != null && alsoStops(kindOf(other), other.name());
  }

  /**
   * Returns how many bytes a write gets onto a disk that fills up, or 0 if it fails at once. A
   * write that fails whole would hide the programs that ignore a short one.
   */
  public static int shortLength(long offset, int length, int room) {
    int fitting = room > 0 ? room : PAGE - (int) (offset % PAGE);
    return fitting < length ? fitting : 0;
  }

  /** Returns true for a write of which a disk that fills up takes a part. */
  public static boolean isMadeShort(Call call) {
    return call instanceof Call.Write write
        && shortLength(write.offset(), write.bytes().length, write.room()) > 0;
  }

  /**
   * Returns the calls to fail. Each costs a run, so of many calls with the same neighbours only a
   * few are chosen, spread over the log. One of each kind comes before any second one. Last comes
   * one failure of each kind that lasts, if that makes a difference.
   */
  public static List<Failure> choose(CallLog log) {
    List<Call> calls = log.calls();
    Map<Kind, Integer> counts = new HashMap<>();
    Map<String, List<Failure>> alike = new LinkedHashMap<>();
    for (int i = 0; i < calls.size(); i++) {
      Kind kind = kindOf(calls.get(i));
      if (kind != null) {
        alike
            .computeIfAbsent(
                isMadeShort(calls.get(i)) + Shapes.around(calls, i), _ -> new ArrayList<>())
            .add(of(kind, i, counts.merge(kind, 1, Integer::sum) - 1, false));
      }
    }
    Set<Failure> chosen = new LinkedHashSet<>();
    // The first of them is often special, since nothing has been promised by then.
    for (int thirds : List.of(1, 2, 0, 3)) {
      alike
          .values()
          .forEach(all -> chosen.add(all.get(Math.ceilDiv((all.size() - 1) * thirds, 3))));
    }
    if (alike.values().stream().mapToInt(List::size).sum() <= FEW_CALLS) {
      alike.values().forEach(chosen::addAll);
    }
    for (List<Failure> all : alike.values()) {
      Failure one = all.get((all.size() - 1) / 3);
      if (wouldFailLaterCall(log, one)) {
        chosen.add(of(one.kind(), one.call(), one.earlier(), true));
      }
    }
    return List.copyOf(chosen);
  }

  /**
   * Returns the same failure on a disk that stays full, unless {@link #choose} has thought of that.
   */
  public Optional<Failure> lasting(CallLog log) {
    return wouldFailLaterCall(log, this)
        ? Optional.empty()
        : Optional.of(new Failure(DiskError.STAYS_FULL, kind, call, earlier, aim));
  }

  private static boolean wouldFailLaterCall(CallLog log, Failure failure) {
    List<Call> later = log.calls().subList(failure.call() + 1, log.calls().size());
    if (log.calls().get(failure.call()) instanceof Call.Sync sync) {
      return log.initial().inode(sync.inode()) instanceof Inode.Directory
          && later.stream().anyMatch(Failure::needsJournal);
    }
    return later.stream().anyMatch(failure::alsoStops);
  }

  /** Returns true for a call that a file system refuses once it could not write its journal. */
  public static boolean needsJournal(Call call) {
    return !(call instanceof Call.Print || (call instanceof Call.Write write && write.isStore()));
  }
}
