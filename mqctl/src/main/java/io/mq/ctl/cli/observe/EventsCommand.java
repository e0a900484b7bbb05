package io.mq.ctl.cli.observe;

import io.mq.ctl.cli.base.BaseCommand;
import io.mq.ctl.cli.base.ExitCode;
import io.mq.ctl.cluster.Cluster;
import io.mq.ctl.cluster.events.EventFeed;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.json.Json;
import io.mq.shared.wire.NodeEvent;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mqctl events}. */
@Command(
    name = "events",
    description = {
      "Show recent elections, faults and disk errors",
      "",
      "With -o json, prints one object per line: at, node, type, text, role, term,",
      "leader, commit."
    },
    footer = {"  mqctl events -n 20", "  mqctl events -f --type role,fault"})
public final class EventsCommand extends BaseCommand {

  private static final List<String> TYPES =
      List.of("role", "members", "fault", "peer", "storage", "process", "commit");

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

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
          "role, members, fault, peer, storage, process, commit (default: all but commit)")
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
    try (EventFeed feed = new EventFeed(cluster::state)) {
      if (!follow) {
        EventFeed.Past past = feed.recall();
        List<NodeEvent> events = past.events().stream().filter(this::matches).toList();
        events
            .subList(Math.max(0, events.size() - lines), events.size())
            .forEach(event -> print(event, words));
        if (!past.missing().isEmpty()) {
          note(are(past.missing(), "not answering, so some events are missing."));
        }
        return ExitCode.OK;
      }
      feed.follow(
          event -> {
            if (matches(event)) {
              print(event, words);
              out().flush();
            }
          });
      // Wait for Ctrl-C, which ends the process or, in a shell, interrupts this thread.
      var _ = whileRead(new CountDownLatch(1)::await);
      return ExitCode.OK;
    }
  }

  private boolean matches(NodeEvent event) {
    return types == null ? !event.type().equals("commit") : types.contains(event.type());
  }

  private void print(NodeEvent event, Vocabulary words) {
    if (isTable()) {
      String time = TIME.format(Instant.parse(event.at()));
      String name = words.name(event.node());
      String padded = name + " ".repeat(Math.max(0, words.nameWidth() - name.length()));
      String start = String.format(Locale.ROOT, "%s  %s  %-7s  ", time, padded, event.type());
      out().println(start + style().wrapped(style().text(words.text(event)), start.length()));
      return;
    }
    Map<String, Object> item = Json.fields(event);
    item.remove("id");
    item.put("commit", item.remove("commitIndex"));
    printer().item(item);
  }
}
