package io.mq.node.tools.offline;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Quorum;
import io.mq.node.raft.SnapshotPoint;
import io.mq.node.storage.Identity;
import io.mq.node.storage.snapshot.SnapshotFile;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The log of a stopped cluster, put together from the directories of its nodes: the newest snapshot
 * that any of them has, and the entries after it.
 *
 * <p>It ends with the entry of the highest term and index. If a quorum of logs is whole, the log
 * that had this entry contains everything that was committed (Raft §5.4.1). Its other entries are
 * found backwards, each by its index and term, which identify an entry on all nodes (Raft §5.3).
 */
public final class CombinedLog {

  /** An entry, and the term of the one before it if some directory knows that. */
  private record Found(Entry entry, Optional<Term> previous) {}

  private record Snapshot(StoppedNode node, SnapshotFile file) {}

  private final List<StoppedNode> nodes;
  private final TreeMap<Long, TreeMap<Term, Found>> candidates = new TreeMap<>();

  /** For each node and term, the highest index that the node has stored. */
  private final Map<NodeId, Map<Term, Long>> stored = new TreeMap<>();

  private final TreeMap<Long, Entry> entries = new TreeMap<>();
  private final List<String> doubts = new ArrayList<>();
  private Optional<Snapshot> snapshot = Optional.empty();
  private Term highestTerm = Term.ZERO;

  /**
   * Reads the directories.
   *
   * @throws IOException if they cannot be read, or are not those of one cluster
   */
  public CombinedLog(List<StoppedNode> nodes) throws IOException {
    this(nodes, OneFounding.SOUND, _ -> {});
  }

  CombinedLog(List<StoppedNode> nodes, OneFounding founding, Consumer<String> findings)
      throws IOException {
    List<StoppedNode> readable = nodes.stream().filter(node -> node.id().isPresent()).toList();
    requireOneCluster(readable);
    this.nodes = founding.select(readable, findings);
    for (StoppedNode node : this.nodes) {
      read(node);
    }
    chooseEntries();
    candidates.clear();
    findGaps();
    checkQuorum();
  }

  private static void requireOneCluster(List<StoppedNode> nodes) throws IOException {
    if (nodes.isEmpty()) {
      throw new IOException("no directory has readable files of a node; check the paths");
    }
    Identity first = nodes.getFirst().remains().identity().orElseThrow();
    for (StoppedNode node : nodes) {
      if (node.hasDiverged() && nodes.size() > 1) {
        throw new IOException(
            "the queues in %s differ from those of other nodes and cannot be combined with them; back up that directory alone, with mqnode backup FILE DIR"
                .formatted(node.path()));
      }
      Identity other = node.remains().identity().orElseThrow();
      if (!other.clusterId().equals(first.clusterId())) {
        throw new IOException(
            "%s belongs to %s, and %s to %s; name the directories of one cluster"
                .formatted(nodes.getFirst().path(), first, node.path(), other));
      }
    }
  }

  private void read(StoppedNode node) throws IOException {
    Map<Term, Long> own = stored.computeIfAbsent(node.id().orElseThrow(), _ -> new TreeMap<>());
    Term term =
        node.remains()
            .readLog((entry, previous) -> {
              own.merge(entry.term(), entry.index().value(), Math::max);
              candidates
                  .computeIfAbsent(entry.index().value(), _ -> new TreeMap<>())
                  .merge(
                      entry.term(),
                      new Found(entry, previous),
                      (a, b) -> a.previous().isPresent() ? a : b);
            });
    highestTerm = term.isAfter(highestTerm) ? term : highestTerm;
    Optional<SnapshotFile> file = node.remains().newestSnapshot();
    if (file.isPresent() && file.get().point().index().isAfter(start().index())) {
      snapshot = Optional.of(new Snapshot(node, file.get()));
    }
  }

  /** Walks backwards. Entries before the snapshot are kept for their messages. */
  private void chooseEntries() {
    long start = start().index().value();
    // The log is known to have `term` at index `known`, and no later term before it.
    long known = start;
    Term term = start().term();
    for (var at : candidates.tailMap(start, false).entrySet()) {
      if (!at.getValue().lastKey().isBefore(term)) {
        known = at.getKey();
        term = at.getValue().lastKey();
      }
    }
    for (var at : candidates.headMap(known, true).descendingMap().entrySet()) {
      long index = at.getKey();
      if (index <= start && known > start) {
        known = start;
        term = start().term();
      }
      Found found = at.getValue().get(term);
      if (found == null && index < known && index > start) {
        found = guess(index, at.getValue().lowerEntry(term));
      }
      if (found != null) {
        entries.put(index, found.entry());
        known = found.previous().isPresent() ? index - 1 : index;
        term = found.previous().orElse(found.entry().term());
      }
    }
  }

  /** Takes the newest candidate where damage hides which term the log had. */
  private Found guess(long index, Map.Entry<Term, Found> older) {
    if (older == null || older.getKey().isBefore(start().term())) {
      return null;
    }
    doubts.add(
        "damage hides whether entry %d and those just before it were replaced; they are included"
            .formatted(index));
    return older.getValue();
  }

  private void findGaps() {
    long next = start().index().value() + 1;
    for (long index : entries.tailMap(next).keySet()) {
      if (index > next) {
        doubts.add("no directory has the " + range(next, index - 1));
      }
      next = index + 1;
    }
  }

  private void checkQuorum() {
    SortedSet<NodeId> whole = new TreeSet<>();
    SnapshotPoint end = end();
    for (StoppedNode node : nodes) {
      // A log is of no use if it continues from a snapshot that is lost.
      if (node.hasWholeLog()
          && nodes.stream().noneMatch(node::isStrangerTo)
          && !node.logStart().isAfter(end.index())) {
        whole.add(node.id().orElseThrow());
      }
    }
    Configuration members = end.configuration();
    if (!members.quorum().has(whole::contains)) {
      String others =
          members.members().stream()
              .filter(node -> members.isVoter(node) && !whole.contains(node))
              .map(NodeId::toString)
              .collect(Collectors.joining(", "));
      doubts.add(
          "too few directories have a whole log: messages acknowledged after entry %s may have been only on %s"
              .formatted(end.index(), others.isEmpty() ? "other nodes" : others));
    }
  }

  private static String range(long first, long last) {
    return first == last ? "log entry " + first : "log entries " + first + " to " + last;
  }

  /** Returns the point of the snapshot, which has index 0 if there is none. */
  public SnapshotPoint start() {
    return snapshot
        .map(newest -> newest.file().point())
        .orElseGet(() -> SnapshotPoint.initial(initialMembers()));
  }

  /** Nodes that joined later do not know them. */
  private Configuration initialMembers() {
    return nodes.stream()
        .flatMap(node -> node.initial().stream())
        .filter(members -> !members.voters().isEmpty())
        .findFirst()
        .orElseGet(() -> Configuration.of(List.of()));
  }

  /** Opens the state in the snapshot, if there is one. The caller closes it. */
  public Optional<InputStream> openSnapshot() throws IOException {
    return snapshot.isEmpty()
        ? Optional.empty()
        : Optional.of(snapshot.get().node().remains().open(snapshot.get().file()));
  }

  /** Returns the entries after the snapshot. They have no gaps if there are no {@link #doubts}. */
  public Collection<Entry> entries() {
    return entries.tailMap(start().index().value(), false).values();
  }

  /** Returns an entry, which may be older than the snapshot, if the log of some node has it. */
  Optional<Entry> entry(long index) {
    return Optional.ofNullable(entries.get(index));
  }

  /** Returns the last entry, with the members at that point. */
  public SnapshotPoint end() {
    SnapshotPoint end = start();
    for (Entry entry : entries()) {
      Configuration members =
          entry.kind() == Entry.Kind.CONFIGURATION
              ? Configuration.decode(entry.payload())
              : end.configuration();
      end = new SnapshotPoint(entry.index(), entry.term(), entry.timeMillis(), members);
    }
    return end;
  }

  /** Returns the directories of which the log is made. */
  List<StoppedNode> nodes() {
    return nodes;
  }

  /** Returns the highest term that any of the nodes has seen. */
  public Term highestTerm() {
    return start().term().isAfter(highestTerm) ? start().term() : highestTerm;
  }

  /** Returns why acknowledged requests may be missing, one sentence each. */
  public List<String> doubts() {
    return List.copyOf(doubts);
  }

  /** Returns a sentence about the last entries if too few directories have them. */
  public Optional<String> uncommittedTail() {
    SnapshotPoint end = end();
    Quorum quorum = end.configuration().quorum();
    long committed = start().index().value();
    for (Entry entry : entries()) {
      if (quorum.has(node -> hasStored(node, entry))) {
        committed = entry.index().value();
      }
    }
    return committed == end.index().value()
        ? Optional.empty()
        : Optional.of(
            "no majority of the nodes is known to have the %s: these requests are included, but may never have been acknowledged"
                .formatted(range(committed + 1, end.index().value())));
  }

  private boolean hasStored(NodeId node, Entry entry) {
    return stored.getOrDefault(node, Map.of()).getOrDefault(entry.term(), 0L)
        >= entry.index().value();
  }
}
