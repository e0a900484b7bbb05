package io.mq.ctl.crash.judge.rule;

import static io.mq.ctl.crash.judge.rule.Contents.file;
import static io.mq.ctl.crash.judge.rule.Contents.isSame;
import static io.mq.ctl.crash.judge.rule.Contents.size;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Trees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the data of one source may be once the source is gone. It survives if all targets are
 * whole, and is lost if none is. An experiment rules out the files that do not get it.
 *
 * @param targets none if the source is simply deleted
 * @param drafts the temporary files through which the data may pass
 */
public record Replacement(List<Target> targets, List<Inode> drafts) {

  static final Replacement NONE = new Replacement(List.of(), List.of());

  /** A checksum, a time or a count changes its length by no more than this. */
  private static final int SLACK = 16;

  /** Each group of words costs a run. */
  private static final int MAX_GROUPS = 12;

  /** A shorter word is in most texts by chance. */
  private static final int MIN_WORD = 3;

  private static final int NOISE_BYTES = 16_411;
  private static final long MAX_DOUBLED_BYTES = 32 << 20;
  private static final String LETTERS =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

  /** No program packs noise into less than this share of its size. */
  private static final double PACKED_NOISE = 0.7;

  /** What was seen of a file and a source. */
  public enum Tie {
    /** It is written only after the source is gone. */
    LATER,
    /** It is written while the command has the source, or it changes with the source. */
    DERIVED,
    /** It gets a part of the data, and no other file gets all of it. */
    NEEDED
  }

  /**
   * A file that should be whole once its source is gone.
   *
   * @param contents what it holds when the command is done with the source; it may grow further
   */
  public record Target(String path, Inode contents, Tie tie) {

    Target as(Tie other) {
      return new Target(path, contents, other);
    }
  }

  /** Returns true if a state in which these targets are not whole has lost the data. */
  public boolean isLostWithout(List<Target> broken) {
    Tie enough = broken.size() == targets.size() ? Tie.DERIVED : Tie.NEEDED;
    return broken.stream().anyMatch(it -> it.tie().compareTo(enough) >= 0);
  }

  /**
   * Runs the command on other contents of the source, and keeps the targets that follow them. A
   * program that rejects noise may still take its input twice over, as gunzip does.
   */
  Replacement narrowed(String source, Recorded clean, Experiments experiments)
      throws IOException, InterruptedException {
    Bytes old = (Bytes) Contents.contents(file(clean.first(), source).orElseThrow());
    Bytes noise = noise(old.size());
    Optional<Recorded> run = runWith(noise, source, clean, experiments);
    if (run.isPresent()) {
      return keeping(following(noise.size(), run.get(), clean, experiments), run.get(), clean);
    } else if (old.size() > MAX_DOUBLED_BYTES) {
      return this;
    }
    run = runWith(old.write(old.size(), old.toArray()), source, clean, experiments);
    List<Target> resized = run.map(doubled -> resized(doubled, clean)).orElse(List.of());
    if (!resized.isEmpty()) {
      return keeping(resized, run.orElseThrow(), clean);
    }
    boolean isPlain = targets.stream().map(Target::tie).toList().equals(List.of(Tie.DERIVED));
    Optional<SourceText> text =
        isPlain ? Optional.empty() : file(clean.first(), source).flatMap(SourceText::of);
    if (text.isEmpty()) {
      return this;
    }
    return text.get().isBinary()
        ? tiedByWords(text.get())
        : narrowedByWords(text.get(), source, clean, experiments);
  }

  /** Without an experiment, no target can be ruled out, but one may visibly have the data. */
  private Replacement tiedByWords(SourceText text) {
    Set<String> words = text.words();
    return new Replacement(
        targets.stream().map(it -> consistsOf(it, words) ? it.as(Tie.DERIVED) : it).toList(),
        drafts);
  }

  /**
   * Makes changes that keep the syntax, for a command with a strict parser. They cannot reach each
   * word, so a target is ruled out only if it visibly has none of the others.
   */
  private Replacement narrowedByWords(
      SourceText text, String source, Recorded clean, Experiments experiments)
      throws IOException, InterruptedException {
    Map<String, Target> kept = new HashMap<>();
    Set<String> unchanged = new HashSet<>();
    int tried = 0;
    for (List<MatchResult> group : text.groups()) {
      boolean isTaken =
          tried++ < MAX_GROUPS && follow(text.lengthened(group), source, clean, experiments, kept);
      if (!isTaken) {
        group.stream()
            .map(MatchResult::group)
            .filter(it -> it.length() >= MIN_WORD)
            .forEach(unchanged::add);
      }
    }
    Optional<Bytes> longer = text.withMoreRecords();
    if (longer.isPresent()) {
      var _ = follow(longer.get(), source, clean, experiments, kept);
    }
    if (kept.isEmpty()) {
      return tiedByWords(text);
    }
    return new Replacement(
        targets.stream()
            .filter(it -> kept.containsKey(it.path()) || mayHold(it, unchanged))
            .map(it -> kept.getOrDefault(it.path(), it))
            .toList(),
        drafts);
  }

  /** Adds the targets that follow a change. Returns false if the command rejects it. */
  private boolean follow(
      Bytes bytes, String source, Recorded clean, Experiments experiments, Map<String, Target> kept)
      throws IOException, InterruptedException {
    Optional<Recorded> run = runWith(bytes, source, clean, experiments);
    List<Target> resized = run.map(it -> resized(it, clean)).orElse(List.of());
    if (!resized.isEmpty()) {
      for (Target target : keeping(resized, run.orElseThrow(), clean).targets()) {
        kept.merge(target.path(), target, (one, other) -> one.tie() == Tie.LATER ? other : one);
      }
    }
    return run.isPresent();
  }

  private static boolean mayHold(Target target, Set<String> words) {
    return SourceText.of(target.contents())
        .map(it -> it.isBinary() || !Collections.disjoint(it.words(), words))
        .orElse(true);
  }

  /** One shared word, such as the pid of a stale lock in a log, says nothing. */
  private static boolean consistsOf(Target target, Set<String> words) {
    Set<String> own = SourceText.of(target.contents()).map(SourceText::words).orElse(Set.of());
    long shared = own.stream().filter(words::contains).count();
    return shared > 1 && 2 * shared > own.size();
  }

  /** A large file that changes is never ruled out: it may take the data into its free pages. */
  private Replacement keeping(List<Target> shown, Recorded run, Recorded clean) {
    Set<String> paths = shown.stream().map(Target::path).collect(Collectors.toSet());
    Stream<Target> large =
        targets.stream()
            .filter(it -> !paths.contains(it.path()) && !endsAlike(it, run, clean))
            .filter(it -> sizeOf(run.last(), it.path()) > NOISE_BYTES / 2);
    return new Replacement(Stream.concat(shown.stream(), large).toList(), drafts);
  }

  /** Returns lines of random letters, which differ in length from a file. */
  static Bytes noise(long unlike) {
    Random random = new Random(0);
    byte[] bytes = new byte[Math.abs(unlike - NOISE_BYTES) < 1024 ? 2 * NOISE_BYTES : NOISE_BYTES];
    for (int i = 0; i < bytes.length; i++) {
      boolean endsLine = (bytes.length - i) % 64 == 1;
      bytes[i] = (byte) (endsLine ? '\n' : LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return Bytes.of(bytes);
  }

  /** Returns nothing unless the command ends as usual, and gives the source up again. */
  private static Optional<Recorded> runWith(
      Bytes bytes, String source, Recorded clean, Experiments experiments)
      throws IOException, InterruptedException {
    return experiments
        .onMadeUp(Trees.withBytes(clean.first(), source, bytes))
        .filter(run -> run.exit().equals(clean.exit()))
        .filter(run -> !isSame(file(run.last(), source), file(run.first(), source)));
  }

  private List<Target> following(long noise, Recorded run, Recorded clean, Experiments experiments)
      throws IOException, InterruptedException {
    List<Target> resized = resized(run, clean);
    if (!resized.isEmpty()) {
      return resized.stream()
          .map(it -> isNeeded(it, resized, run.last(), noise) ? it.as(Tie.NEEDED) : it)
          .toList();
    }
    // No file has grown with the data, but one may hold what the command wanted of it, such as a
    // sum.
    List<Target> changed = targets.stream().filter(it -> !endsAlike(it, run, clean)).toList();
    Optional<Recorded> control =
        changed.isEmpty() ? Optional.empty() : experiments.on(clean.first());
    return control
        .filter(it -> it.exit().equals(clean.exit()))
        .map(again ->
            changed.stream()
                .filter(it -> endsAlike(it, again, clean))
                .map(it -> it.as(Tie.DERIVED))
                .toList())
        .orElse(changed);
  }

  /** Leaves out the targets that the run has written again with their usual size. */
  private List<Target> resized(Recorded run, Recorded clean) {
    List<Target> resized = new ArrayList<>();
    for (Target target : targets) {
      Optional<Inode> found = file(run.last(), target.path());
      if (found.isEmpty()) {
        resized.add(target); // It may just have another name in each run.
      } else if (!endsAlike(target, run, clean)
          && (isSame(found, file(run.first(), target.path()))
              || isResized(target.path(), run, clean))) {
        resized.add(target.as(Tie.DERIVED));
      }
    }
    return resized;
  }

  static boolean isResized(String path, Recorded run, Recorded clean) {
    long size = sizeOf(run.last(), path);
    return size == 0 || Math.abs(size - sizeOf(clean.last(), path)) > SLACK;
  }

  private static boolean isNeeded(Target target, List<Target> all, Folder left, long noise) {
    return sizeOf(left, target.path()) > noise / 4
        && all.stream()
            .filter(other -> !other.equals(target))
            .map(other -> file(left, other.path()))
            .allMatch(other -> other.filter(it -> size(it) < noise * PACKED_NOISE).isPresent());
  }

  private static boolean endsAlike(Target target, Recorded run, Recorded clean) {
    return isSame(file(run.last(), target.path()), file(clean.last(), target.path()));
  }

  private static long sizeOf(Folder folder, String path) {
    return file(folder, path).map(Contents::size).orElse(0L);
  }
}
