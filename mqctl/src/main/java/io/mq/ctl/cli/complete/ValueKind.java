package io.mq.ctl.cli.complete;

import java.util.List;
import java.util.Locale;
import java.util.stream.StreamSupport;
import picocli.CommandLine.Model.ArgSpec;

/**
 * How to complete the value of an option or parameter. Derived from its label in the help, so that
 * new commands need no extra code.
 */
enum ValueKind {
  /** Nodes or selectors, separated by commas. */
  NODES,
  TOPICS,
  CLUSTERS,
  /** A cluster, or a dash for the previous one. */
  CLUSTERS_TO_USE,
  COMMANDS,
  FILES,
  /** One of the words of {@link #words}. */
  WORDS,
  ANYTHING;

  static ValueKind of(ArgSpec argument) {
    if (argument.completionCandidates() != null) {
      return WORDS;
    }
    return switch (argument.paramLabel()) {
      case "NODE", "GROUPS" -> NODES;
      case "TOPIC" -> TOPICS;
      case "CLUSTER" -> CLUSTERS;
      case "CLUSTER|-" -> CLUSTERS_TO_USE;
      case "COMMAND" -> COMMANDS;
      case "FILE", "SCRIPT", "DIR", "RUN" -> FILES;
      default -> ANYTHING;
    };
  }

  /** Returns the possible values of an enum or of an option with completion candidates. */
  static List<String> words(ArgSpec argument) {
    return StreamSupport.stream(argument.completionCandidates().spliterator(), false)
        .map(word -> word.toLowerCase(Locale.ROOT))
        .toList();
  }
}
