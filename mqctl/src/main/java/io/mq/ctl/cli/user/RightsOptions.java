package io.mq.ctl.cli.user;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.Right;
import io.mq.shared.config.UsersFile;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that name rights. Each may be repeated. */
final class RightsOptions {

  @Option(
      names = "--produce",
      paramLabel = "PREFIX",
      description = "Put into topics that begin with PREFIX; '*' for all")
  List<String> produce;

  @Option(
      names = "--consume",
      paramLabel = "PREFIX",
      description = "Read, take and acknowledge their messages")
  List<String> consume;

  @Option(
      names = "--manage",
      paramLabel = "PREFIX",
      description = "Create, change, purge and delete them")
  List<String> manage;

  @Option(
      names = "--monitor",
      paramLabel = "PREFIX",
      description = "Only see them, in listings and metrics")
  List<String> monitor;

  /** Returns the prefixes of the rights that were given. */
  Map<Right, List<String>> prefixes() {
    Map<Right, List<String>> prefixes = new EnumMap<>(Right.class);
    for (Right right : Right.values()) {
      List<String> given =
          switch (right) {
            case PRODUCE -> produce;
            case CONSUME -> consume;
            case MANAGE -> manage;
            case MONITOR -> monitor;
          };
      if (given != null) {
        prefixes.put(right, given.stream().map(text -> prefix(right, text)).toList());
      }
    }
    return prefixes;
  }

  /** Like {@link #prefixes}, for commands that need at least one. */
  Map<Right, List<String>> required() {
    Map<Right, List<String>> prefixes = prefixes();
    if (prefixes.isEmpty()) {
      throw ClusterException.usage("name a right: --produce, --consume, --manage or --monitor.");
    }
    return prefixes;
  }

  private static String prefix(Right right, String text) {
    Optional<String> mistake = UsersFile.mistakeInPrefix(text);
    if (mistake.isPresent()) {
      throw ClusterException.usage("--%s \"%s\" %s.".formatted(right.word(), text, mistake.get()));
    }
    return UsersFile.prefix(text)
        .orElseThrow(
            () ->
                ClusterException.usage(
                    "--%s must be %s; got \"%s\"."
                        .formatted(right.word(), UsersFile.PREFIX_RULE, text)));
  }
}
