package io.mq.ctl.crash.judge;

import static io.mq.ctl.crash.events.Trees.withBytes;
import static io.mq.ctl.crash.judge.rule.Contents.file;
import static io.mq.ctl.crash.judge.rule.Contents.hasData;
import static io.mq.ctl.crash.judge.rule.Contents.isSame;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.judge.rule.Contents;
import io.mq.ctl.crash.judge.rule.Experiments;
import io.mq.ctl.crash.judge.rule.Rule;
import io.mq.ctl.crash.judge.rule.SameReading;
import io.mq.ctl.crash.plan.CrashPlan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Looks for evidence that a command has done its work although it exits with an error.
 *
 * <p>A linter that has mended a file and a program that dies before it saves end alike, and both
 * may have changed files. So the change must be one that the user's {@code --read} or check is
 * about, or a <em>mend</em>: a file has other data than before, a second run leaves it at that, and
 * the command succeeds once nothing is wrong with its files. A log, a counter or a file with a pid
 * changes again, and a new or removed file proves nothing.
 *
 * @param read the inodes that the run has opened for reading
 */
public record FailedCommand(
    CrashPlan plan,
    Recorded clean,
    Set<Integer> read,
    Rule rule,
    Rule.Probe probe,
    Experiments experiments) {

  public boolean hasDoneItsWork() throws IOException, InterruptedException {
    if (rule instanceof SameReading reading) {
      return !reading.isConstant();
    } else if (!plan.criterion().isCheck()) {
      return !mended().isEmpty();
    } else if (isRejected(clean.first())) {
      return true; // The check itself requires the change once the command has ended.
    }
    List<String> mended = mended();
    return !mended.isEmpty()
        && (isRejected(emptied(clean.last(), mended))
            || isRejected(Trees.without(clean.last(), mended)));
  }

  private boolean isRejected(Folder folder) throws IOException, InterruptedException {
    return rule.judge(probe, clean, clean.atEnd().with(folder)).reason().isPresent();
  }

  private List<String> mended() throws IOException, InterruptedException {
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
    Optional<Recorded> again = experiments.inLaterSecond(start);
    List<String> stable = rewritten.stream().filter(path -> endsAlike(again, path)).toList();
    if (stable.isEmpty() || isDone(again)) {
      return stable;
    }
    return listsTheRest(again.orElseThrow(), start, stable)
        ? stable.stream().filter(path -> hasData(clean.last(), path)).toList()
        : List.of();
  }

  private boolean listsTheRest(Recorded again, Folder start, List<String> stable)
      throws IOException, InterruptedException {
    // It fails even with nothing left to mend, and a linter then lists what remains. If the check
    // is only about the files that it has read and rewritten, no save that matters is untested.
    boolean hasOutput = again.atEnd().said().length > 0;
    List<String> inputs =
        read.stream()
            .flatMap(inode -> clean.first().paths(inode).stream())
            .filter(path -> isRegular(clean.first(), path))
            .toList();
    boolean lists =
        plan.criterion().isCheck()
            ? hasOutput || experiments.hasPrintedAnError()
            : hasOutput && !experiments.hasPrintedAnError();
    List<String> others =
        clean.first().entries().stream()
            .map(Folder.Entry::path)
            .filter(path -> isRegular(clean.last(), path) && !stable.contains(path))
            .toList();
    if (lists
        && plan.criterion().isCheck()
        && stable.stream().anyMatch(inputs::contains)
        && !isRejected(emptied(clean.last(), others))) {
      return true;
    }
    // Otherwise it must have nothing to complain of in empty files, unlike one that dies halfway.
    return lists
        && (isDone(experiments.onMadeUp(emptied(start, stable)))
            || isDone(experiments.onMadeUp(emptied(start, inputs))));
  }

  /** Returns true if a run succeeds, and changes no file that the first run did not get to. */
  private boolean isDone(Optional<Recorded> run) {
    Set<String> tested = Trees.differingPaths(clean.first(), clean.last());
    return run.filter(it -> it.exit().orElseThrow() == 0)
        .filter(it ->
            Trees.differingPaths(it.first(), it.last()).stream()
                .filter(path -> hasData(it.first(), path) && !plan.ignored().has(path))
                .allMatch(tested::contains))
        .isPresent();
  }

  private static Folder emptied(Folder folder, List<String> paths) {
    Folder rest = folder;
    for (String path : paths) {
      rest = withBytes(rest, path, Bytes.EMPTY);
    }
    return rest;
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
}
