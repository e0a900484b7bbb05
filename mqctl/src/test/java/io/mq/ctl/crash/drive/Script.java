package io.mq.ctl.crash.drive;

import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.plan.Event;
import io.mq.ctl.os.disk.FileSystemKind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A small program that saves files, with the folder on which it starts. {@link SimulatedWorker}
 * runs it in memory, and {@code crash/script.py}, which explains the steps, runs it for real.
 */
final class Script {

  /**
   * One step.
   *
   * @param isChecked whether the program gives up if it fails
   */
  record Step(String verb, List<String> words, boolean isChecked) {}

  /** The program loads a file, or the journal beside it if that is complete. */
  record Reader(String file, String journal) {}

  /**
   * What a check sees.
   *
   * @param exit empty unless the program had ended
   */
  record Seen(SimulatedKernel folder, String said, String exit) {

    boolean has(String path) {
      return folder.find(path) != Folder.NONE;
    }

    /** Returns "" for a missing file. */
    String text(String path) {
      return has(path) ? folder.text(folder.find(path)) : "";
    }
  }

  final Map<String, String> files = new LinkedHashMap<>();
  final Map<String, String> links = new LinkedHashMap<>();
  final List<Step> steps = new ArrayList<>();

  /** What the user gives to {@code --read}. */
  Optional<Reader> reader = Optional.empty();

  /** What the user gives to {@code --check}. It returns why it rejects a state, or else "". */
  Optional<Function<Seen, String>> check = Optional.empty();

  // The other options of the test.
  boolean isDurable;
  final SortedSet<Event> only = new TreeSet<>();
  final SortedSet<Event> skip = new TreeSet<>();
  List<String> ignored = List.of();
  Set<FileSystemKind> fileSystems = EnumSet.allOf(FileSystemKind.class);
  boolean isPosixBinding;

  /** The time is up when the check gets a state of this kind. */
  Predicate<Seen> takesAllTime = _ -> false;

  /** Returns steps such as "read x f; -sync f" on a folder with the files f and g. */
  static Script of(String steps) {
    Script script = new Script();
    script.files.put("f", "old line\n".repeat(50));
    script.files.put("g", "older line\n");
    for (String step : steps.split("; ", -1)) {
      List<String> words = List.of(step.replaceFirst("^-", "").split(" ", -1));
      script.steps.add(
          new Step(words.getFirst(), words.subList(1, words.size()), !step.startsWith("-")));
    }
    return script;
  }

  Script add(String verb, String... words) {
    return add(true, verb, words);
  }

  Script add(boolean isChecked, String verb, String... words) {
    steps.add(new Step(verb, List.of(words), isChecked));
    return this;
  }

  /** Returns the steps as {@code script.py} takes them. A dash marks those that may fail. */
  List<String> lines() {
    return steps.stream()
        .map(it -> (it.isChecked() ? "" : "-") + it.verb() + " " + String.join(" ", it.words()))
        .toList();
  }

  @Override
  public String toString() {
    return "files %s, links %s: %s".formatted(files.keySet(), links, String.join("; ", lines()));
  }
}
