package io.mq.ctl.cli.ui;

import io.mq.ctl.cli.watch.Probe.Observation;
import io.mq.ctl.cluster.admin.AdminClient.LogExcerpt;
import io.mq.ctl.cluster.admin.LogEntry;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.ClusterEvent;
import io.mq.ctl.cluster.events.ClusterEvent.RoleChanged;
import io.mq.ctl.cluster.events.ClusterEvent.Type;
import io.mq.ctl.cluster.events.TimedEvent;
import io.mq.ctl.cluster.explain.Diagnosis;
import io.mq.ctl.cluster.explain.EventText;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.FaultSummary;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.fault.FaultView;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent.Cell;
import io.mq.shared.journal.JournalEvent.Detail;
import io.mq.shared.journal.JournalEvent.Detail.LinksChanged;
import io.mq.shared.journal.JournalEvent.NodeState;
import io.mq.shared.json.Json;
import io.mq.shared.wire.AdminState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes the journal of the live page. Its sentences are the events of the cluster's timeline.
 * Polls only tell what to draw, so no sentence is inferred from them. Thread-safe.
 */
final class ClusterObserver implements AutoCloseable {

  /** Maximum age of the first events in the journal. */
  static final Duration PAST = Duration.ofMinutes(5);

  /** The role of a node whose process does not run. */
  private static final String STOPPED = "stopped";

  private static final String FAULT = "!!";
  private static final String PERSON = "you";
  private static final long FOR_EVER = Duration.ofDays(10_000).toNanos();

  /** Has no role, and its negative indexes tell the page that its log and queue are unknown. */
  private static final NodeState UNKNOWN =
      new NodeState("", 0, "", "", "", 0, 0, List.of(), -1, -1, -1, List.of());

  private final Supplier<ClusterState> cluster;
  private final LiveJournal journal;
  private final LogTails logs;
  private final Instant start = Instant.now().minus(PAST);
  private final Map<NodeId, NodeState> nodes = new TreeMap<>();
  private final Map<NodeId, String> troubles = new TreeMap<>();
  private LinksChanged links = new LinksChanged(List.of(), List.of());
  private Vocabulary words;
  private boolean hasPolled;

  /** The page lists it with each later event. */
  private long lastAction;

  /**
   * Starts a journal.
   *
   * @param cluster as it is now; called by several threads
   */
  ClusterObserver(Supplier<ClusterState> cluster, LiveJournal journal) {
    this.cluster = cluster;
    this.journal = journal;
    this.logs = new LogTails(cluster.get());
    this.words = Vocabulary.of(cluster.get());
  }

  /** Notes the next event of the timeline. */
  synchronized void happened(TimedEvent timed) {
    Instant at = timed.at();
    ClusterEvent event = timed.event();
    if (!hasPolled && event instanceof RoleChanged now) {
      // The time before the first poll is drawn from the events.
      String leader = now.leader().map(NodeId::toString).orElse("");
      change(now.node(), with(UNKNOWN, role(now.role()), now.term(), "", leader), at);
    }
    if (at.isBefore(start)) {
      return;
    }
    EventText text = new EventText(words);
    if (event.type() == Type.ACTION) {
      lastAction = add(0, at, PERSON, text.text(timed), new Detail.Nothing());
    } else {
      String gap = event instanceof RoleChanged && words.hasRoles() ? " " : ": ";
      String says = text.who(event) + gap + text.text(timed) + ".";
      String who = event.subject().map(NodeId::toString).orElse(FAULT);
      add(lastAction, at, who, says, new Detail.Nothing());
    }
  }

  /** Notes what the nodes have answered. */
  void polled(Observation found) {
    Map<NodeId, LogExcerpt> tails = logs.read(found.health());
    synchronized (this) {
      Instant now = Instant.now();
      words = found.words();
      List<NodeId> ids = found.health().ids();
      nodes.keySet().retainAll(ids);
      for (NodeHealth node : found.health().nodes()) {
        change(node.id(), state(node, tails.get(node.id())), now);
        changeTrouble(node, found.faults().getOrDefault(node.id(), List.of()), now);
      }
      changeLinks(ids, found.faults(), now);
      hasPolled = true;
      journal.summarize(Json.write(summary(found, ids, now)));
    }
  }

  private NodeState state(NodeHealth node, LogExcerpt tail) {
    NodeState last = nodes.getOrDefault(node.id(), UNKNOWN);
    if (node.condition() == Condition.DOWN) {
      return with(last, STOPPED, last.term(), "", "");
    }
    if (node.condition() == Condition.PAUSED) {
      return with(last, last.role(), last.term(), "", "");
    }
    if (!node.answers()) {
      return last;
    }
    NodeStatus.State now = node.replication().orElseThrow();
    Optional<AdminState> details = node.state();
    long messages = details.map(AdminState::messages).orElse(0L);
    List<String> queue =
        messages == 0
            ? List.of()
            : List.of("of " + messages + (messages == 1 ? " message" : " messages"));
    long after = tail == null ? 0 : tail.after();
    return new NodeState(
        role(now.role()),
        now.term(),
        details.map(ClusterObserver::vote).orElse(""),
        details.map(AdminState::leader).orElse(""),
        details.map(AdminState::membership).orElse(""),
        after,
        after,
        tail == null ? List.of() : tail.entries().stream().map(LogEntry::cell).toList(),
        details.map(AdminState::durableIndex).orElse(-1L),
        now.commitIndex(),
        now.appliedIndex(),
        queue);
  }

  private void change(NodeId node, NodeState now, Instant at) {
    if (!now.equals(nodes.put(node, now))) {
      add(0, at, node.toString(), "", new Detail.NodeChanged(now));
    }
  }

  private void changeTrouble(NodeHealth node, List<FaultView> faults, Instant at) {
    // A node that starts does not answer yet.
    String trouble = nodes.get(node.id()).role().equals(STOPPED) ? "" : trouble(node, faults);
    if (!trouble.equals(troubles.getOrDefault(node.id(), ""))) {
      troubles.put(node.id(), trouble);
      long until = trouble.isEmpty() ? 0 : FOR_EVER;
      add(0, at, FAULT, "", new Detail.Impaired(node.id().toString(), trouble, until));
    }
  }

  /** Returns what is wrong with a node that runs, in a word or two; empty if nothing is. */
  private static String trouble(NodeHealth node, List<FaultView> faults) {
    return switch (node.condition()) {
      case PAUSED, SILENT, UNREACHABLE -> node.condition().word();
      case DOWN -> "";
      case UP ->
          node.isRepairing()
              ? "repairing"
              : faults.stream()
                  .map(fault -> fault.spec().effect())
                  .filter(effect -> !(effect instanceof Effect.NetworkEffect))
                  .findFirst()
                  .map(Effect::describe)
                  .orElse("");
    };
  }

  private void changeLinks(List<NodeId> ids, Map<NodeId, List<FaultView>> faults, Instant at) {
    TreeMap<NodeId, List<FaultSpec>> specs = new TreeMap<>();
    faults.forEach((node, active) -> specs.put(node, Faults.specs(active)));
    FaultPlan plan = new FaultPlan(specs);
    LinksChanged now = new LinksChanged(plan.directions(ids, true), plan.directions(ids, false));
    if (!now.equals(links)) {
      links = now;
      add(0, at, FAULT, "", now);
    }
  }

  /**
   * Returns the time until the first of those faults ends that the page names: the cut links if
   * there are any, else the slow ones, else the disks and clocks. It is 0 without faults.
   */
  static long faultMillis(Map<NodeId, List<FaultView>> faults, List<NodeId> ids) {
    List<FaultView> all = faults.values().stream().flatMap(List::stream).toList();
    return FaultSummary.of(faults, ids).stream()
        .filter(summary -> summary.id().isEmpty())
        .map(FaultSummary::remainingMillis)
        .min(Long::compare)
        .or(() ->
            all.stream()
                .filter(fault -> fault.spec().effect() instanceof Effect.NetworkEffect)
                .map(FaultView::remainingMillis)
                .min(Long::compare))
        .or(() -> all.stream().map(FaultView::remainingMillis).min(Long::compare))
        .orElse(0L);
  }

  private Map<String, Object> summary(Observation found, List<NodeId> ids, Instant now) {
    Diagnosis diagnosis = Diagnosis.of(found.health(), found.faults(), words);
    ClusterState state = cluster.get();
    return Json.object(
        "cluster",
        state.name(),
        "nodes",
        ids,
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
        "faultMillis",
        faultMillis(found.faults(), ids),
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

  private static NodeState with(
      NodeState node, String role, long term, String vote, String leader) {
    return new NodeState(
        role,
        term,
        vote,
        leader,
        node.membership(),
        node.start(),
        node.keeps(),
        node.cells(),
        node.durable(),
        node.commit(),
        node.applied(),
        node.queue());
  }

  private String role(String name) {
    return words.hasRoles() ? name.toLowerCase(Locale.ROOT).replace('_', '-') : "";
  }

  /** Returns the vote while it matters: a node that looks for another leader has taken it back. */
  private static String vote(AdminState node) {
    return node.role().equals("PRE_CANDIDATE") || node.vote() == null ? "" : node.vote();
  }

  @Override
  public void close() {
    logs.close();
  }
}
