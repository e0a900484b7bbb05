package io.mq.ctl.crash.drive;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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

  final Map<String, String> files = new LinkedHashMap<>();
  final Map<String, String> links = new LinkedHashMap<>();
  final List<Step> steps = new ArrayList<>();

  /** What the user gives to {@code --read}. */
  Optional<Reader> reader = Optional.empty();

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
