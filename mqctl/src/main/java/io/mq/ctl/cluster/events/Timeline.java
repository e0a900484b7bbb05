package io.mq.ctl.cluster.events;

import io.mq.ctl.cluster.admin.AdminClient;
import io.mq.ctl.cluster.host.ExitFile;
import io.mq.ctl.cluster.host.Host;
import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.cluster.state.NodeRecord;
import io.mq.ctl.support.ClusterException;
import io.mq.ctl.support.NodeNames;
import io.mq.ctl.support.Threads;
import io.mq.shared.client.CallThreads;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.NodeEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The actions of mqctl and the events of all nodes, in the order of their times. */
public final class Timeline implements AutoCloseable {

  /** New events wait so long for earlier ones that are still on their way from other nodes. */
  private static final long HOLD_MILLIS = 100;

  private static final int MAX_WAITING = 16_384;

  /** While nothing else happens, the exits of nodes are looked for only once in so many passes. */
  private static final int QUIET_PASSES = 10;

  /**
   * What has happened so far.
   *
   * @param events oldest first
   * @param gaps what may be missing, one sentence each
   */
  public record Past(List<TimedEvent> events, List<String> gaps) {}

  private final ClusterFolder folder;
  private final Supplier<ClusterState> cluster;
  private final Actions actions;
  private final EventFeed feed;
  private Optional<Thread> follower = Optional.empty();

  /**
   * Opens a timeline.
   *
   * @param cluster returns the cluster as it is now; called by several threads
   */
  public Timeline(ClusterFolder folder, Supplier<ClusterState> cluster) {
    this.folder = folder;
    this.cluster = cluster;
    this.actions = new Actions(folder);
    this.feed = new EventFeed(cluster);
  }

  /** Returns what the nodes remember, and what the cluster's folder holds. */
  public Past read() {
    ClusterState state = cluster.get();
    Map<NodeId, List<NodeEvent>> answers = recall(state);
    Set<TimedEvent> events = new LinkedHashSet<>();
    answers.values().stream().flatMap(List::stream).map(WireEvents::timed).forEach(events::add);
    state.nodeIds().forEach(node -> events.addAll(actions.savedBy(node)));
    // These come last, so that they include the cause of every event above.
    Map<NodeId, List<ExitFile.End>> ends = ends(state);
    events.addAll(exits(ends));
    events.addAll(actions.read());
    return new Past(inOrder(events), gaps(state, answers.keySet(), ends));
  }

  /** Saves the events that only the sidecar of another program has, before it is stopped. */
  public void save() {
    recall(cluster.get()).forEach((node, events) -> folder.events(node).append(events));
  }

  /** Returns the recent events of each node that answers. */
  private static Map<NodeId, List<NodeEvent>> recall(ClusterState state) {
    Map<NodeId, List<NodeEvent>> answers = new ConcurrentSkipListMap<>();
    try (AdminClient admin = new AdminClient(state);
        ExecutorService threads = CallThreads.open()) {
      for (NodeRecord node : state.nodes()) {
        // The port of a stopped mqnode may belong to another cluster by now.
        if (!node.servesAdminApi() || Host.of(state).isAlive(node)) {
          threads.execute(() -> {
            try {
              answers.put(node.id(), admin.events(node));
            } catch (IOException e) {
              // The gaps name it.
            }
          });
        }
      }
    }
    return answers;
  }

  private Map<NodeId, List<ExitFile.End>> ends(ClusterState state) {
    Map<NodeId, List<ExitFile.End>> ends = new TreeMap<>();
    state.nodeIds().forEach(node -> ends.put(node, new ExitFile(folder, node).read(state)));
    return ends;
  }

  private static List<TimedEvent> exits(Map<NodeId, List<ExitFile.End>> ends) {
    return ends.keySet().stream()
        .flatMap(node -> Actions.exits(node, ends.get(node)).stream())
        .toList();
  }

  private static List<TimedEvent> inOrder(Collection<TimedEvent> events) {
    return events.stream().sorted(Comparator.comparingLong(TimedEvent::nanos)).toList();
  }

  private List<String> gaps(
      ClusterState state, Set<NodeId> answering, Map<NodeId, List<ExitFile.End>> ends) {
    List<String> gaps = new ArrayList<>();
    if (state.attachment().isPresent()) {
      gaps.add(
          "An attached node remembers only the events since its start, by its own clock.\n"
              + "Actions are shown only if they were taken from here.");
    } else if (!state.kind().isMqnode()) {
      gaps.add("mqctl polls these nodes, so it may see a change late, or miss a brief one.");
    }
    List<NodeId> missing =
        state.nodeIds().stream()
            .filter(id -> !answering.contains(id) && !isSaved(state, state.node(id)))
            .toList();
    if (!missing.isEmpty()) {
      gaps.add(
          NodeNames.join(", ", missing)
              + (missing.size() == 1 ? " is" : " are")
              + " not answering, so some events are missing.");
    }
    for (NodeId node : state.nodeIds()) {
      switch (UnseenEnd.of(actions, node, ends.get(node))) {
        case NONE -> {}
        case FAILED_START -> gaps.add(node + " has not started; mqctl logs " + node + " says why.");
        case DEATH -> gaps.add(node + " has died at an unknown time; mqctl has not stopped it.");
      }
    }
    return gaps;
  }

  /** mqnode writes its events at once, but those of a sidecar are saved only when it stops. */
  private boolean isSaved(ClusterState state, NodeRecord node) {
    return folder.events(node.id()).size() > 0 && (node.servesAdminApi() || !Host.isRunning(state));
  }

  /**
   * Passes all past events to a listener before it returns, and new ones until this is closed, one
   * at a time. An action always comes before its effects. The events of a node that could not be
   * reached may come late.
   */
  public Past follow(Consumer<TimedEvent> listener) {
    Past past = read();
    past.events().forEach(listener);
    Follower news = new Follower(new HashSet<>(past.events()), listener);
    feed.follow(news::arrived);
    follower = Optional.of(Thread.ofPlatform().daemon().name("timeline").start(news::run));
    return past;
  }

  @Override
  public void close() {
    follower.ifPresent(Thread::interrupt);
    feed.close();
  }

  /** Merges the streams of the nodes with what is appended to the cluster's folder. */
  private final class Follower {

    private final BlockingQueue<TimedEvent> arrivals = new LinkedBlockingQueue<>(MAX_WAITING);
    private final Set<TimedEvent> past;
    private final Consumer<TimedEvent> listener;
    private List<TimedEvent> held = List.of();
    private List<TimedEvent> recorded = List.of();
    private long recordedVersion = -1;
    private Set<TimedEvent> local = Set.of();
    private int quietPasses;

    Follower(Set<TimedEvent> past, Consumer<TimedEvent> listener) {
      this.past = past;
      this.listener = listener;
    }

    void arrived(TimedEvent event) {
      Threads.untilInterrupted(() -> arrivals.put(event));
    }

    void run() {
      try {
        Threads.repeat(HOLD_MILLIS, this::pass);
      } catch (ClusterException e) {
        // The cluster has been removed.
      }
    }

    /** Passes on the events that were held back the last time, and all that are older. */
    private void pass() {
      List<TimedEvent> waiting = new ArrayList<>(held);
      arrivals.drainTo(waiting);
      // An exit may be the cause of an event that waits, and must then come before it.
      if (!waiting.isEmpty()
          || actions.version() != recordedVersion
          || ++quietPasses == QUIET_PASSES) {
        quietPasses = 0;
        waiting.addAll(newLocalEvents());
      }
      waiting.removeIf(past::contains);
      List<TimedEvent> ordered = inOrder(waiting);
      int due = held.isEmpty() ? 0 : ordered.lastIndexOf(held.getLast()) + 1;
      ordered.subList(0, due).forEach(listener);
      held = ordered.subList(due, ordered.size());
    }

    private List<TimedEvent> newLocalEvents() {
      long version = actions.version();
      if (version != recordedVersion) {
        recordedVersion = version;
        recorded = actions.read();
      }
      Set<TimedEvent> before = local;
      local = new LinkedHashSet<>(recorded);
      folder.read().map(state -> exits(ends(state))).ifPresent(local::addAll);
      return local.stream().filter(event -> !before.contains(event)).toList();
    }
  }
}
