package io.mq.ctl.cli.ui;

import io.mq.ctl.cli.watch.Probe.Observation;
import io.mq.ctl.cluster.admin.AdminClient.LogExcerpt;
import io.mq.ctl.cluster.admin.LogEntry;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.Polled;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.explain.Diagnosis;
import io.mq.ctl.cluster.explain.EventText;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.fault.FaultList;
import io.mq.ctl.cluster.picture.ClusterPicture;
import io.mq.ctl.cluster.picture.ClusterPicture.Sighting;
import io.mq.ctl.cluster.picture.ClusterPicture.Stroke;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent.Cell;
import io.mq.shared.journal.JournalEvent.Detail;
import io.mq.shared.journal.JournalEvent.NodeState;
import io.mq.shared.json.Json;
import io.mq.shared.wire.AdminState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the journal of the live page. Its sentences are the events of the cluster's timeline. The
 * same events draw its picture, to which polls add the logs and queues. Thread-safe.
 */
final class LiveView implements AutoCloseable {

  /** Maximum age of the first events in the journal. */
  static final Duration PAST = Duration.ofMinutes(5);

  private static final String PERSON = "you";

  private final Supplier<ClusterState> cluster;
  private final LiveJournal journal;
  private final LogTails logs;
  private final Instant start = Instant.now().minus(PAST);
  private final ClusterPicture picture;
  private Vocabulary words;

  /** Polls follow each other, so none can have begun before the last one has ended. */
  private long lastPollNanos = TimedEvent.epochNanos(Instant.now());

  /** The page lists it with each later event. */
  private long lastAction;

  /**
   * Starts a journal.
   *
   * @param cluster as it is now; called by several threads
   */
  LiveView(Supplier<ClusterState> cluster, LiveJournal journal) {
    this.cluster = cluster;
    this.journal = journal;
    this.logs = new LogTails(cluster.get());
    this.words = Vocabulary.of(cluster.get());
    this.picture =
        new ClusterPicture(ClusterPicture.Page.LIVE, words.hasRoles(), cluster.get().nodeIds());
  }

  /** Notes the next event of the timeline. */
  synchronized void happened(TimedEvent timed) {
    Instant at = timed.at();
    ClusterEvent event = timed.event();
    draw(picture.draw(timed));
    if (at.isBefore(start)) {
      return;
    }
    EventText text = new EventText(words);
    if (event.type() == ClusterEvent.Type.ACTION) {
      lastAction = add(0, at, PERSON, text.text(timed), new Detail.Nothing());
    } else {
      String gap = event instanceof RoleChanged && words.hasRoles() ? " " : ": ";
      String says = text.who(event) + gap + text.text(timed) + ".";
      String who = event.subject().map(NodeId::toString).orElse(ClusterPicture.NOBODY);
      add(lastAction, at, who, says, new Detail.Nothing());
    }
  }

  /** Notes what the nodes have answered. */
  void polled(Observation found) {
    Map<NodeId, LogExcerpt> tails = logs.read(found.health());
    synchronized (this) {
      Instant now = Instant.now();
      words = found.words();
      List<Sighting> sightings =
          found.health().nodes().stream().map(it -> sighting(it, tails.get(it.id()))).toList();
      long nanos = TimedEvent.epochNanos(now);
      draw(picture.poll(lastPollNanos, nanos, sightings, found.list().parts()));
      lastPollNanos = nanos;
      journal.summarize(Json.write(summary(found, now)));
    }
  }

  private void draw(List<Stroke> strokes) {
    strokes.forEach(it -> add(0, Instant.EPOCH.plusNanos(it.nanos()), it.who(), "", it.detail()));
  }

  private static Sighting sighting(NodeHealth node, LogExcerpt tail) {
    Optional<NodeStatus.State> state = node.answers() ? node.replication() : Optional.empty();
    Optional<NodeId> leader = node.state().map(AdminState::leader).flatMap(NodeId::parse);
    return new Sighting(
        new Polled(new NodeStatus(node.id(), node.condition(), state), leader),
        state.map(now -> details(now, node.state(), tail)),
        node.isRepairing());
  }

  private static NodeState details(
      NodeStatus.State now, Optional<AdminState> own, LogExcerpt tail) {
    long messages = own.map(AdminState::messages).orElse(0L);
    long after = tail == null ? 0 : tail.after();
    return new NodeState(
        now.role(),
        now.term(),
        own.map(AdminState::vote).orElse(""),
        own.map(AdminState::leader).orElse(""),
        own.map(AdminState::membership).orElse(""),
        after,
        after,
        tail == null ? List.of() : tail.entries().stream().map(LogEntry::cell).toList(),
        own.map(AdminState::durableIndex).orElse(-1L),
        now.commitIndex(),
        now.appliedIndex(),
        messages == 0
            ? List.of()
            : List.of("of " + messages + (messages == 1 ? " message" : " messages")));
  }

  /** Returns the rows of {@code fault list}, in groups that one command repairs. */
  private List<Map<String, Object>> repairs(FaultList list) {
    List<Map<String, Object>> repairs = new ArrayList<>();
    for (String command : List.of("start", "resume")) {
      List<FaultList.Absence> absent =
          list.absences().stream().filter(it -> it.isPaused() == command.equals("resume")).toList();
      List<String> line = new ArrayList<>(List.of(command));
      absent.forEach(it -> line.add(it.node().toString()));
      repairs.add(
          Json.object("words", line, "lines", lines(absent.stream().map(FaultList.Absence::row))));
    }
    List<FaultList.Row> others = new ArrayList<>(list.rows());
    list.absences().forEach(it -> others.remove(it.row()));
    repairs.add(Json.object("words", List.of("heal"), "lines", lines(others.stream())));
    repairs.removeIf(repair -> repair.get("lines").equals(List.of()));
    return repairs;
  }

  private List<String> lines(Stream<FaultList.Row> rows) {
    return rows.map(FaultList.Row::line).map(words.renamer()::in).toList();
  }

  private Map<String, Object> summary(Observation found, Instant now) {
    Diagnosis diagnosis = Diagnosis.of(found.health(), found.faults(), words);
    ClusterState state = cluster.get();
    return Json.object(
        "cluster",
        state.name(),
        "nodes",
        found.health().ids(),
        "hasLogs",
        words.hasQueues(),
        "names",
        words.names().byNode(),
        "openedAt",
        PAST.toMillis(),
        "at",
        Duration.between(start, now).toMillis(),
        "startedAt",
        start.toEpochMilli(),
        "serves",
        diagnosis.serves(),
        "verdict",
        diagnosis.verdict(),
        "reasons",
        diagnosis.reasons(),
        "repairs",
        repairs(found.list()),
        "puts",
        found.traffic().puts().stream().map(Math::round).toList(),
        "gets",
        found.traffic().gets().stream().map(Math::round).toList());
  }

  /** Records a put or a get from the page, and returns the number for {@link #ended}. */
  synchronized long began(List<String> words, Cell cell) {
    Instant now = Instant.now();
    long id = add(0, now, PERSON, commandLine(words), new Detail.Nothing());
    add(id, now, PERSON, "", new Detail.Operation(id, cell, "open"));
    return id;
  }

  /** Returns what a person would type. */
  private static String commandLine(List<String> words) {
    return words.stream()
        .filter(word -> !word.equals("--"))
        .map(word -> word.contains(" ") ? '"' + word + '"' : word)
        .collect(Collectors.joining(" ", "mqctl ", ""));
  }

  /** Notes the outcome of what a client did. */
  synchronized void ended(long number, Cell cell, String outcome) {
    Detail detail = new Detail.Operation(number, cell, outcome);
    add(number, Instant.now(), PERSON, "", detail);
  }

  private long add(long cause, Instant at, String who, String says, Detail detail) {
    long nanos = Math.max(0, Duration.between(start, at).toNanos());
    return journal.add(cause, nanos, who, says, detail);
  }

  @Override
  public void close() {
    logs.close();
  }
}
