package io.mq.ctl.crash.run;

import static io.mq.ctl.crash.run.Contents.file;
import static io.mq.ctl.crash.run.Contents.hasData;
import static io.mq.ctl.crash.run.Contents.isSame;
import static java.util.stream.Collectors.partitioningBy;

import io.mq.ctl.crash.model.Bytes;
import io.mq.ctl.crash.model.Folder;
import io.mq.ctl.crash.model.Inode;
import io.mq.ctl.crash.model.Trees;
import io.mq.ctl.crash.record.Intervention;
import io.mq.ctl.crash.record.Recording;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Looks for evidence that a command has done its work although it exits with an error.
 *
 * <p>A linter that has mended a file and a program that dies before it saves end alike, and both
 * may have changed files. So the change must be one that the user's {@code --read} or check is
 * about, or a <em>mend</em>: a file has other data than before, and a second run leaves it at that.
 * A log, a counter or a file with a pid changes again, and a new or removed file proves nothing.
 */
final class FailedCommand {

  private final CrashPlan plan;
  private final Worker worker;
  private final Answers answers;
  private final Recorded clean;
  private final Set<Integer> loaded;
  private final long deadline;

  FailedCommand(
      CrashPlan plan,
      Worker worker,
      Answers answers,
      Recorded clean,
      Set<Integer> loaded,
      long deadline) {
    this.loaded = loaded;
    this.plan = plan;
    this.worker = worker;
    this.answers = answers;
    this.clean = clean;
    this.deadline = deadline;
  }

  /** Returns the doubt about a command without such evidence, given how it has ended. */
  static String doubt(String exit) {
    return "the command may have failed before it did its work, since without any crash it "
        + exit
        + "; fix that, or if it is expected, give --read a command that prints the data that it"
        + " changes";
  }

  /** Takes the end of the first run, by {@link System#nanoTime}. */
  boolean hasDoneItsWork(long recordedAt) throws IOException, InterruptedException {
    if (answers.rule() instanceof SameReading reading) {
      return !reading.isConstant();
    } else if (!plan.criterion().isCheck()) {
      return !mended(recordedAt).isEmpty();
    } else if (isRejected(clean.first())) {
      return true; // The check itself requires the change once the command has ended.
    }
    List<String> mended = mended(recordedAt);
    Folder emptied = clean.last();
    for (String path : mended) {
      emptied = withBytes(emptied, path, Bytes.EMPTY);
    }
    return !mended.isEmpty() && (isRejected(emptied) || isRejected(without(clean.last(), mended)));
  }

  private boolean isRejected(Folder folder) throws IOException, InterruptedException {
    long until = Math.min(deadline, System.nanoTime() + answers.limit().toNanos() * 2);
    return answers
        .ask(worker.checker(), clean, clean.atEnd().with(folder), until)
        .reason()
        .isPresent();
  }

  private List<String> mended(long recordedAt) throws IOException, InterruptedException {
    List<String> rewritten =
        Trees.differingPaths(clean.first(), clean.last()).stream()
            .filter(this::isRewritten)
            .toList();
    if (rewritten.isEmpty()) {
      return rewritten;
    }
    // The second run gets no other change, so that a lock from the first cannot stop it early.
    Folder start = clean.first();
    for (String path : rewritten) {
      Bytes bytes = (Bytes) Contents.contents(file(clean.last(), path).orElseThrow());
      start = withBytes(start, path, bytes);
    }
    // A file with the time of day must change again.
    TimeUnit.NANOSECONDS.sleep(recordedAt + TimeUnit.SECONDS.toNanos(1) - System.nanoTime());
    Optional<Recorded> again = runOn(start);
    List<String> stable = rewritten.stream().filter(path -> endsAlike(again, path)).toList();
    if (again.filter(run -> run.exit().orElseThrow() == 0).isPresent()) {
      return stable;
    }
    // It fails even with nothing left to mend. A linter then lists what remains, as its output. An
    // error may have stopped the program halfway, and so may have left a file empty.
    return worker.hasPrintedAnError()
        ? List.of()
        : withoutCaches(stable.stream().filter(path -> hasData(clean.last(), path)).toList());
  }

  /** A cache is read and refreshed as a mended file is, but comes back if it is removed. */
  private List<String> withoutCaches(List<String> paths) throws IOException, InterruptedException {
    Map<Boolean, List<String>> byRead =
        paths.stream()
            .collect(partitioningBy(path -> loaded.contains(numberOf(clean.first(), path))));
    if (byRead.get(true).isEmpty()) {
      return paths;
    }
    Optional<Recorded> run = runOn(without(clean.first(), byRead.get(true)));
    Stream<String> lost =
        byRead.get(true).stream().filter(path -> run.isPresent() && !endsAlike(run, path));
    return Stream.concat(byRead.get(false).stream(), lost).toList();
  }

  /** Returns nothing if the run is incomplete. */
  private Optional<Recorded> runOn(Folder start) throws IOException, InterruptedException {
    Recording run = worker.record(start, new Intervention.None(), deadline);
    return Optional.of(Recorded.of(run, Optional.empty()))
        .filter(it -> run.gap().isEmpty() && it.exit().isPresent());
  }

  private boolean endsAlike(Optional<Recorded> run, String path) {
    return run.filter(it -> isSame(file(it.last(), path), file(clean.last(), path))).isPresent();
  }

  private boolean isRewritten(String path) {
    return !plan.ignored().has(path)
        && hasData(clean.first(), path)
        && isRegular(clean.first(), path)
        && isRegular(clean.last(), path)
        && !isSame(file(clean.first(), path), file(clean.last(), path));
  }

  private static boolean isRegular(Folder folder, String path) {
    return file(folder, path).filter(it -> !(it instanceof Inode.Symlink)).isPresent();
  }

  private static int numberOf(Folder folder, String path) {
    return Trees.find(folder, path).orElseThrow().number();
  }

  private static Folder without(Folder folder, List<String> paths) {
    Folder rest = folder;
    for (String path : paths) {
      rest = Trees.link(rest, path, Folder.NONE);
    }
    return rest;
  }

  private static Folder withBytes(Folder folder, String path, Bytes bytes) {
    int number = numberOf(folder, path);
    return folder.with(number, new Inode.File(bytes, folder.mode(number)));
  }
}
