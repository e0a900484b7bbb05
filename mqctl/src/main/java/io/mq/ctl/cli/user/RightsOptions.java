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
      paramLabel = "TOPIC",
      description = "Put into TOPIC; 'shop-*' for all that begin so, '*' for all")
  List<String> produce;

  @Option(
      names = "--consume",
      paramLabel = "TOPIC",
      description = "Read, take and acknowledge its messages")
  List<String> consume;

  @Option(
      names = "--manage",
      paramLabel = "TOPIC",
      description = "Create, change, purge and delete it")
  List<String> manage;

  @Option(
      names = "--monitor",
      paramLabel = "TOPIC",
      description = "Only see it, in listings and metrics")
  List<String> monitor;

  /** Returns the topics of the rights that were given. */
  Map<Right, List<String>> topics() {
    Map<Right, List<String>> topics = new EnumMap<>(Right.class);
    for (Right right : Right.values()) {
      List<String> given =
          switch (right) {
            case PRODUCE -> produce;
            case CONSUME -> consume;
            case MANAGE -> manage;
            case MONITOR -> monitor;
          };
      if (given != null) {
        topics.put(right, given.stream().map(text -> entry(right, text)).toList());
      }
    }
    return topics;
  }

  /** Like {@link #topics}, for commands that need at least one. */
  Map<Right, List<String>> required() {
    Map<Right, List<String>> topics = topics();
    if (topics.isEmpty()) {
      throw ClusterException.usage("name a right: --produce, --consume, --manage or --monitor.");
    }
    return topics;
  }

  private static String entry(Right right, String text) {
    Optional<String> mistake = UsersFile.mistakeInTopics(text);
    if (mistake.isPresent()) {
      throw ClusterException.usage("--%s \"%s\" %s.".formatted(right.word(), text, mistake.get()));
    }
    return UsersFile.topics(text)
        .orElseThrow(() ->
            ClusterException.usage(
                "--%s must be %s; got \"%s\"."
                    .formatted(right.word(), UsersFile.TOPICS_RULE, text)));
  }
}
