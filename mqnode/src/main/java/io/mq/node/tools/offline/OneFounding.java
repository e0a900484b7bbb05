package io.mq.node.tools.offline;

import io.mq.node.queue.command.CommandCodec;
import io.mq.node.raft.Entry;
import io.mq.node.replica.identity.Founding;
import io.mq.node.replica.identity.Founding.Acquaintance;
import io.mq.node.replica.identity.KnownPeers;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Makes sure that directories have one history before their logs are combined. In two foundings,
 * the same index and term stand for different entries, so a mix would look whole and lack messages.
 *
 * <p>The ids of the foundings decide. Where a directory of an earlier release has none, the records
 * of peers and the entries themselves do. Not final, so that tests can plant a bug.
 */
public class OneFounding {

  /** The check without a planted bug. */
  public static final OneFounding SOUND = new OneFounding();

  private record Position(long index, Term term) {}

  /**
   * An entry, reduced to what a comparison needs.
   *
   * @param isRequest false for the entries that two new clusters may well have in common
   */
  private record Digest(int checksum, boolean isRequest) {}

  /**
   * What a directory has of a log.
   *
   * @param hasSnapshot not counting one that was restored from a backup
   */
  private record History(StoppedNode node, Map<Position, Digest> entries, boolean hasSnapshot) {

    static History of(StoppedNode node) throws IOException {
      Map<Position, Digest> entries = new HashMap<>();
      node.remains()
          .readLog((entry, _) ->
              entries.put(
                  new Position(entry.index().value(), entry.term()),
                  new Digest(
                      entry.checksum(),
                      entry.kind() == Entry.Kind.COMMAND
                          && CommandCodec.newFormat(entry.payload()) == 0)));
      boolean hasSnapshot =
          node.remains()
              .newestSnapshot()
              .filter(file -> !file.point().term().equals(Term.ZERO))
              .isPresent();
      return new History(node, entries, hasSnapshot);
    }

    boolean hasEntries() {
      return hasSnapshot || !entries.isEmpty();
    }

    boolean hasServed() {
      return hasSnapshot || entries.values().stream().anyMatch(Digest::isRequest);
    }

    NodeId id() {
      return node.id().orElseThrow();
    }

    Founding founding() {
      return node.peers().founding();
    }

    Optional<Boolean> recognizes(History other) {
      return other
          .node
          .storage()
          .flatMap(storage ->
              id().equals(other.id())
                  ? node.storage().map(own -> own.id() == storage.id())
                  : node.peers().recognizes(other.id(), storage));
    }
  }

  /**
   * Returns the directories to combine.
   *
   * @param findings gets a line for each directory that is left out, because it never had a leader
   *     and starts from other data than the rest
   * @throws IOException if they may be of two foundings
   */
  public List<StoppedNode> select(List<StoppedNode> nodes, Consumer<String> findings)
      throws IOException {
    List<Long> ids = nodes.stream().map(node -> node.peers().founding().id()).distinct().toList();
    if (nodes.size() < 2 || (ids.size() == 1 && ids.getFirst() != 0)) {
      return nodes;
    }
    List<History> histories = new ArrayList<>();
    for (StoppedNode node : nodes) {
      histories.add(History.of(node));
    }
    List<StoppedNode> selected = new ArrayList<>(nodes);
    for (History one : histories) {
      for (History other : histories) {
        if (one.node().equals(other.node()) || !differ(one, other)) {
          continue;
        }
        if (one.hasEntries() == other.hasEntries()) {
          throw new IOException(
              "%s and %s belong to two clusters that were founded under one name; back up the directories of one at a time"
                  .formatted(one.node().path(), other.node().path()));
        }
        if (!one.hasEntries() && selected.remove(one.node())) {
          findings.accept(one.node().path() + ": left out, because it starts from other data");
        }
      }
    }
    return selected;
  }

  private static boolean differ(History one, History other) {
    Acquaintance acquaintance =
        KnownPeers.acquaintance(
            one.node().peers().hasJoined() && other.node().peers().hasJoined(),
            one.recognizes(other),
            other.recognizes(one));
    Founding.Claim ofOne = new Founding.Claim(one.founding(), one.hasEntries(), false);
    Founding.Claim ofOther = new Founding.Claim(other.founding(), other.hasEntries(), false);
    if (Founding.conflict(one.id(), ofOne, other.id(), ofOther, acquaintance).isPresent()) {
      return true;
    }
    boolean shareARequest = false;
    for (Map.Entry<Position, Digest> entry : one.entries().entrySet()) {
      Digest same = other.entries().get(entry.getKey());
      if (same != null && !same.equals(entry.getValue())) {
        return true;
      }
      shareARequest |= same != null && same.isRequest();
    }
    // A directory that replaced a lost one has its log from the others, or has founded a cluster.
    boolean shareAnId = one.founding().id() != 0 && other.founding().id() != 0;
    return acquaintance == Acquaintance.REPLACED
        && one.hasServed()
        && other.hasServed()
        && !shareARequest
        && !shareAnId;
  }
}
