package io.mq.ctl.cli.ui;

import io.mq.ctl.cli.ui.Sentences.Sentence;
import io.mq.ctl.cli.watch.Probe.Observation;
import io.mq.ctl.cluster.admin.AdminClient.LogExcerpt;
import io.mq.ctl.cluster.admin.LogEntry;
import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.ctl.cluster.admin.NodeStatus;
import io.mq.ctl.cluster.events.EventFeed;
import io.mq.ctl.cluster.explain.Diagnosis;
import io.mq.ctl.cluster.explain.Vocabulary;
import io.mq.ctl.cluster.fault.FaultPlan;
import io.mq.ctl.cluster.fault.Faults;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.host.Host.RunState;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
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
import io.mq.shared.wire.NodeEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Turns what the nodes of a cluster report into a journal. Events of the nodes come at once; polls
 * tell the rest a little later. Thread-safe.
 */
final class ClusterObserver implements AutoCloseable {

  /** Maximum age of the first events in the journal. */
  static final Duration PAST = Duration.ofMinutes(5);

  private static final String FAULT = "!!";
  private static final String PERSON = "you";
  private static final long FOR_EVER = Duration.ofDays(10_000).toNanos();

  /** Has no role, and its negative indexes tell the page that its log and queue are unknown. */
  private static final NodeState UNKNOWN =
      new NodeState("", 0, "", "", "", 0, 0, List.of(), -1, -1, -1, List.of());

  private final Supplier<ClusterState> cluster;
  private final LiveJournal journal;
  private final LogTails logs;
  private final Instant opened = Instant.now();
  private final Instant start = opened.minus(PAST);
  private final Causes causes = new Causes();
  private final Map<NodeId, NodeState> nodes = new TreeMap<>();
  private final Map<NodeId, String> troubles = new TreeMap<>();

  /** What the last poll found. Only what two polls in a row have found is told. */
  private final Map<NodeId, String> lastTroubles = new TreeMap<>();

  /** When an event told the role of a node. Polls that began earlier do not know it. */
  private final Map<NodeId, Instant> told = new TreeMap<>();

  private final Map<String, Long> lastIds = new TreeMap<>();
  private LinksChanged links = new LinksChanged(List.of(), List.of());
  private boolean linksAreTold = true;
  private Vocabulary words;
  private boolean hasPolled;

  /** The nodes whose trouble the first poll has found, so that nothing tells when it began. */
  private final Set<NodeId> troubledAtFirst = new HashSet<>();

  /**
   * Starts a journal with the recent events of the nodes.
   *
   * @param cluster as it is now; called by several threads
   */
  ClusterObserver(Supplier<ClusterState> cluster, LiveJournal journal) {
    this.cluster = cluster;
    this.journal = journal;
    this.logs = new LogTails(cluster.get());
    this.words = Vocabulary.of(cluster.get());
    try (EventFeed feed = new EventFeed(cluster);
        Faults faults = new Faults(cluster.get())) {
      replay(feed.recall().events(), faults.list().succeeded());
    }
  }

  /** Adds what happened before the start, in order, because a journal never goes back in time. */
  private synchronized void replay(List<NodeEvent> past, Map<NodeId, List<FaultView>> faults) {
    NavigableMap<Instant, Map<NodeId, List<FaultView>>> cuts = EarlierCuts.of(faults, past);
    List<NodeId> ids = cluster.get().nodeIds();
    for (NodeEvent event : past) {
      Instant at = Instant.parse(event.at());
      while (!cuts.isEmpty() && !cuts.firstKey().isAfter(at)) {
        Map.Entry<Instant, Map<NodeId, List<FaultView>>> cut = cuts.pollFirstEntry();
        links = links(ids, cut.getValue());
        Sentence sentence =
            cut.getKey().isAfter(start)
                ? Sentences.links(ids, links, words.hasQueues())
                : Sentence.NONE;
        causes.trouble(add(0, cut.getKey(), FAULT, sentence, links), cut.getKey());
      }
      note(event);
    }
  }

  /** Notes an event of a node. */
  synchronized void happened(NodeEvent event) {
    // A node that was paused or cut off sends its old events late, and they would pass for news.
    if (Instant.parse(event.at()).isAfter(opened)) {
      note(event);
    }
  }

  private void note(NodeEvent event) {
    if (event.id() != 0 && event.id() <= lastIds.getOrDefault(event.node(), 0L)) {
      return;
    }
    lastIds.merge(event.node(), event.id(), Math::max);
    Instant at = Instant.parse(event.at());
    if (at.isAfter(opened)) {
      noteStopped(at);
    }
    NodeId node = NodeId.parse(event.node()).orElseThrow();
    switch (event.type()) {
      case "role" -> changeRole(node, event, at);
      // Polls tell all that.
      case EventFeed.PROCESS, "fault", "members", "commit" -> {}
      default -> {
        if (at.isAfter(start)) {
          add(0, at, event.node(), new Sentence(node + ": " + event.text() + ".", ""));
        }
      }
    }
  }

  private void changeRole(NodeId node, NodeEvent event, Instant at) {
    NodeState last = nodes.getOrDefault(node, UNKNOWN);
    String leader = event.leader() == null ? "" : event.leader();
    told.put(node, Instant.now());
    change(node, with(last, role(event.role()), event.term(), "", leader), at);
  }

  /** Notes dead processes before what followed from their end. */
  private void noteStopped(Instant at) {
    try {
      ClusterState state = cluster.get();
      Map<NodeId, RunState> states = Host.of(state).states(state.nodes());
      for (NodeRecord node : state.nodes()) {
        if (nodes.containsKey(node.id()) && states.get(node.id()) == RunState.DOWN) {
          told.put(node.id(), Instant.now());
          change(node.id(), stopped(nodes.get(node.id())), at);
        }
      }
    } catch (ClusterException e) {
      // The cluster has been removed, which ends all this.
    }
  }

  /** Notes what the nodes have answered. */
  void polled(Observation found) {
    Map<NodeId, LogExcerpt> tails = logs.read(found.health());
    synchronized (this) {
      Instant now = Instant.now();
      words = found.words();
      List<NodeId> ids = found.health().nodes().stream().map(NodeHealth::id).toList();
      nodes.keySet().retainAll(ids);
      for (NodeHealth node : found.health().nodes()) {
        change(node.id(), state(node, found.asked(), tails.get(node.id())), now);
        changeTrouble(node, found.faults().getOrDefault(node.id(), List.of()), now);
      }
      changeLinks(ids, found.faults(), now);
      hasPolled = true;
      journal.summarize(Json.write(summary(found, ids, now)));
    }
  }

  private NodeState state(NodeHealth node, Instant asked, LogExcerpt tail) {
    NodeState last = nodes.getOrDefault(node.id(), UNKNOWN);
    boolean isOld = asked.isBefore(told.getOrDefault(node.id(), Instant.MIN));
    if (node.condition() == Condition.DOWN) {
      return isOld ? last : stopped(last);
    }
    if (node.condition() == Condition.PAUSED) {
      return with(last, last.role(), last.term(), "", "");
    }
    if (!node.answers() || (isOld && last.role().equals(Sentences.STOPPED))) {
      return last;
    }
    NodeStatus.State now = node.replication().orElseThrow();
    Optional<AdminState> details = node.state();
    NodeState known =
        isOld || now.term() < last.term()
            ? last
            : with(
                last,
                role(now.role()),
                now.term(),
                details.map(ClusterObserver::vote).orElse(""),
                details.map(AdminState::leader).orElse(""));
    long messages = details.map(AdminState::messages).orElse(0L);
    List<String> queue =
        messages == 0
            ? List.of()
            : List.of("of " + messages + (messages == 1 ? " message" : " messages"));
    long after = tail == null ? 0 : tail.after();
    return new NodeState(
        known.role(),
        known.term(),
        known.vote(),
        known.leader(),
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
    NodeState last = nodes.put(node, now);
    if (now.equals(last)) {
      return;
    }
    Sentence sentence =
        last == null || at.isBefore(start) ? Sentence.NONE : Sentences.changed(node, last, now);
    if (!hasPolled && now.role().equals(Sentences.STOPPED)) {
      sentence = new Sentence(node + " is down.", "").undated();
    }
    boolean isProcess =
        now.role().equals(Sentences.STOPPED)
            || (last != null && last.role().equals(Sentences.STOPPED));
    long cause = isProcess ? causes.command(at, node.toString()) : causes.ofRole(at, node);
    long id = add(cause, at, node.toString(), sentence, new Detail.NodeChanged(now));
    if (!sentence.equals(Sentence.NONE)) {
      causes.changed(id, at, node, now.role());
    }
  }

  private void changeTrouble(NodeHealth node, List<FaultView> active, Instant at) {
    List<Effect> faults = Faults.specs(active).stream().map(FaultSpec::effect).toList();
    // A node that starts does not answer yet.
    boolean isStopped = nodes.get(node.id()).role().equals(Sentences.STOPPED);
    String trouble = isStopped ? "" : Sentences.trouble(node, faults);
    boolean isNew = !trouble.equals(lastTroubles.put(node.id(), trouble));
    if (!hasPolled && !trouble.isEmpty()) {
      troubledAtFirst.add(node.id());
    } else if (isNew) {
      troubledAtFirst.remove(node.id());
    }
    if (isNew || trouble.equals(troubles.getOrDefault(node.id(), ""))) {
      return;
    }
    troubles.put(node.id(), trouble);
    boolean isOver = trouble.isEmpty();
    Sentence sentence =
        isOver ? new Sentence(node.id() + " works again.", "") : Sentences.troubled(node, faults);
    if (troubledAtFirst.remove(node.id())) {
      sentence = sentence.undated();
    }
    long id =
        add(
            causes.command(at, node.id().toString()),
            at,
            FAULT,
            isStopped ? Sentence.NONE : sentence,
            new Detail.Impaired(node.id().toString(), trouble, isOver ? 0 : FOR_EVER));
    causes.trouble(id, at);
  }

  private static LinksChanged links(Collection<NodeId> ids, Map<NodeId, List<FaultView>> faults) {
    TreeMap<NodeId, List<FaultSpec>> specs = new TreeMap<>();
    faults.forEach((node, active) -> specs.put(node, Faults.specs(active)));
    FaultPlan plan = new FaultPlan(specs);
    return new LinksChanged(plan.directions(ids, true), plan.directions(ids, false));
  }

  private void changeLinks(
      Collection<NodeId> ids, Map<NodeId, List<FaultView>> faults, Instant at) {
    LinksChanged now = links(ids, faults);
    if (!now.equals(links)) {
      links = now;
      linksAreTold = !hasPolled;
      Sentence sentence =
          hasPolled ? Sentence.NONE : Sentences.links(ids, now, words.hasQueues()).undated();
      causes.trouble(add(causes.command(at, ""), at, FAULT, sentence, now), at);
    } else if (!linksAreTold) {
      // Now all nodes have the fault.
      linksAreTold = true;
      causes.trouble(
          add(causes.command(at, ""), at, FAULT, Sentences.links(ids, now, words.hasQueues()), now),
          at);
    }
  }

  private Map<String, Object> summary(Observation found, List<NodeId> ids, Instant now) {
    Diagnosis diagnosis = Diagnosis.of(found.health(), found.faults(), words);
    List<String> reasons = diagnosis.reasonsWithout(found.faults(), words);
    long remaining =
        found.faults().values().stream()
            .flatMap(List::stream)
            .mapToLong(FaultView::remainingMillis)
            .max()
            .orElse(0);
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
        reasons,
        "faultMillis",
        remaining,
        "puts",
        found.traffic().puts().stream().map(Math::round).toList(),
        "gets",
        found.traffic().gets().stream().map(Math::round).toList());
  }

  /**
   * Records a command from the page.
   *
   * @param cell what it does as a client; empty for other commands
   * @return the number for {@link #ended}
   */
  synchronized long began(List<String> words, Optional<Cell> cell) {
    Instant now = Instant.now();
    Sentence sentence = new Sentence(commandLine(words), "");
    long id = add(0, now, PERSON, sentence, new Detail.Nothing());
    if (cell.isPresent()) {
      add(id, now, PERSON, Sentence.NONE, new Detail.Operation(id, cell.get(), "open"));
    } else {
      causes.commanded(id, now, words);
    }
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
    add(number, Instant.now(), PERSON, Sentence.NONE, detail);
  }

  private void add(long cause, Instant at, String who, Sentence sentence) {
    add(cause, at, who, sentence, new Detail.Nothing());
  }

  private long add(long cause, Instant at, String who, Sentence sentence, Detail detail) {
    NodeNames names = words.names();
    long nanos = Math.max(0, Duration.between(start, at).toNanos());
    return journal.add(
        cause, nanos, who, names.in(sentence.says()), names.in(sentence.why()), detail);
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

  private static NodeState stopped(NodeState last) {
    return with(last, Sentences.STOPPED, last.term(), "", "");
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
