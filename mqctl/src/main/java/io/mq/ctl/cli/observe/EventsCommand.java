package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.events.Timeline;
import io.mq.ctl.cluster.explain.Digest;
import io.mq.ctl.cluster.explain.EventText;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.support.ClusterException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl events}. */
@Command(
    name = "events",
    description = {
      "Show what has happened to the cluster, in order",
      "",
      "Shows your kills, pauses, partitions and repairs, and what the nodes did then,",
      "also those that are down. The table leaves out events that repeat another one,",
      "unless --type asks for them.",
      "",
      "With -o json, prints one object per line: at, node, type, text, role, term,",
      "leader, commit."
    },
    footer = {"  mqctl events -n 20", "  mqctl events -f --type action,role"})
public final class EventsCommand extends BaseCommand {

  private static final List<String> TYPES =
      Stream.of(ClusterEvent.Type.values()).map(ClusterEvent.Type::word).toList();

  @Option(
      names = {"-f", "--follow"},
      description = "Follow new events until interrupted")
  boolean follow;

  @Option(
      names = {"-n", "--lines"},
      paramLabel = "N",
      description = "Number of recent events, without -f (default: 100)")
  int lines = 100;

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      split = ",",
      description =
          "action, role, members, fault, peer, storage, process, commit (default: all but commit)")
  List<String> types;

  @Override
  protected ExitCode run() throws InterruptedException {
    requireLines(lines);
    if (types != null) {
      for (String type : types) {
        if (!TYPES.contains(type)) {
          throw ClusterException.usage(
              "there are no events of type " + type + "; use " + String.join(", ", TYPES) + ".");
        }
      }
    }
    Cluster cluster = cluster();
    Vocabulary words = Vocabulary.of(cluster.currentState());
    Predicate<TimedEvent> isShown =
        isTable() && types == null ? new Digest(words)::shows : this::matches;
    EventText text = new EventText(words);
    try (Timeline timeline = cluster.timeline()) {
      if (!follow) {
        Timeline.Past past = timeline.read();
        List<TimedEvent> events = past.events().stream().filter(isShown).toList();
        events
            .subList(Math.max(0, events.size() - lines), events.size())
            .forEach(event -> print(event, text));
        past.gaps().stream().flatMap(String::lines).forEach(this::note);
        return ExitCode.OK;
      }
      Timeline.Past past =
          timeline.follow(event -> {
            if (isShown.test(event)) {
              print(event, text);
              out().flush();
            }
          });
      past.gaps().stream().flatMap(String::lines).forEach(this::note);
      // Wait for Ctrl-C, which ends the process or, in a shell, interrupts this thread.
      var _ = whileRead(new CountDownLatch(1)::await);
      return ExitCode.OK;
    }
  }

  private boolean matches(TimedEvent event) {
    ClusterEvent.Type type = event.event().type();
    return types == null ? type != ClusterEvent.Type.COMMIT : types.contains(type.word());
  }

  private void print(TimedEvent event, EventText words) {
    if (isTable()) {
      String start = words.margin(event);
      out().println(start + style().wrapped(style().text(words.text(event)), start.length()));
      return;
    }
    printer().item(EventText.fields(event));
  }
}
