package io.mq.ctl.crash.store;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.judge.rule.OldOrNew;
import io.mq.ctl.crash.judge.rule.Rule;
import io.mq.ctl.crash.plan.CommandInput;
import io.mq.ctl.crash.plan.CrashPlan;
import io.mq.ctl.support.LocalFiles;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What has passed in a test, so that the same command can continue it.
 *
 * @param test a digest of all that must be the same for that
 * @param start the identity of the folder after the setup
 * @param recording the fingerprint of the run without any fault
 * @param passed the keys of the states and failed calls; empty once nothing is left to do
 */
public record Checkpoint(String test, long start, long recording, Set<Long> passed) {

  private static final String FILE = "checkpoint.txt";
  private static final int MAX_SEARCHED_RUNS = 200;
  private static final long MAX_FILE_BYTES = 64 << 20;

  /** Changes whenever keys get another meaning. */
  private static final int FORMAT = 1;

  /**
   * The digests of a test, with and without its input. An input that no run reads is no part of it.
   */
  public record Digests(String withInput, String withoutInput) {

    /** Returns those under which the test may have been saved. */
    public List<String> toFind(CommandInput input) throws IOException {
      return input.mayBeRead() ? List.of(withInput) : List.of(withInput, withoutInput);
    }

    /** Only a run with a failed call may read the input, and that may have passed earlier. */
    public String toSave(CommandInput input, Optional<Checkpoint> earlier) throws IOException {
      return input.mayBeRead() ? withInput : earlier.map(Checkpoint::test).orElse(withoutInput);
    }
  }

  /**
   * Returns the digests for a plan.
   *
   * @param folder the tested folders as they are before the setup
   * @param read what the command has read outside them
   */
  public static Digests digests(CrashPlan plan, Folder folder, Set<Path> read, Rule rule)
      throws IOException {
    List<Object> parts =
        List.of(
            FORMAT,
            System.getProperty("user.dir"),
            plan.places(),
            folder.identity(),
            plan.setup(),
            plan.command(),
            plan.criterion(),
            plan.checkTimeout(),
            plan.events(),
            new TreeSet<>(plan.fileSystems()),
            plan.isPosixBinding(),
            NamedFiles.stamps(plan, read));
    // Saved digests depend on this text, to which these add nothing where they play no part.
    String more =
        String.join("\0", plan.ignored().globs())
            + (rule instanceof OldOrNew files && files.followsData() ? "follows data" : "")
            + (plan.allowsNetwork() ? "network" : "");
    Bytes bytes = plan.input().bytes();
    String input = bytes.size() == 0 ? "" : Long.toString(bytes.hash());
    return new Digests(
        Outcome.digest((parts + input + more).getBytes(StandardCharsets.UTF_8)),
        Outcome.digest((parts + more).getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the checkpoint of the latest run of a test, if that left something to do. */
  public static Optional<Checkpoint> find(Path runs, List<String> digests) throws IOException {
    if (!Files.isDirectory(runs)) {
      return Optional.empty();
    }
    List<File> files =
        LocalFiles.entries(runs).stream()
            .map(folder -> folder.resolve(FILE).toFile())
            .filter(file -> file.isFile() && file.canRead() && file.length() <= MAX_FILE_BYTES)
            .sorted(Comparator.comparingLong(File::lastModified).reversed())
            .limit(MAX_SEARCHED_RUNS)
            .toList();
    for (File file : files) {
      try (Stream<String> lines = Files.lines(file.toPath(), StandardCharsets.ISO_8859_1)) {
        Iterator<String> each = lines.iterator();
        String test = each.hasNext() ? each.next() : "";
        if (digests.contains(test)) {
          long start = Long.parseLong(each.next());
          long recording = Long.parseLong(each.next());
          Set<Long> passed = new HashSet<>();
          each.forEachRemaining(line -> passed.add(Long.parseLong(line)));
          return passed.isEmpty()
              ? Optional.empty()
              : Optional.of(new Checkpoint(test, start, recording, passed));
        }
      } catch (NumberFormatException | NoSuchElementException e) {
        return Optional.empty(); // Starting again is always right.
      }
    }
    return Optional.empty();
  }

  void write(Path folder) throws IOException {
    Stream<Object> lines = Stream.concat(Stream.of(test, start, recording), passed.stream());
    Files.write(folder.resolve(FILE), lines.map(Object::toString).toList());
  }
}
