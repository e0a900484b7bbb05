package io.mq.node.replica.identity;

import io.mq.node.raft.Eligibility;
import io.mq.node.raft.Entry;
import io.mq.node.raft.Output;
import io.mq.node.raft.RaftCore;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.Restored;
import io.mq.node.raft.Rules;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Decides who counts. The rule: <b>a member that does not have the directory with which it joined
 * counts for nothing</b> (lesson 26).
 *
 * <p>An empty directory cannot know whether it is new or replaces a lost one, and the peers that
 * know may be down. So it does not wait to be found out: until it has joined, which its disk
 * records, it is treated like a disk that has lost everything. It does not vote, and its
 * acknowledgements do not count. It joins in one of two ways:
 *
 * <ul>
 *   <li><i>A leader repairs it.</i> {@code raft.Repair} shows why that is safe whatever the node
 *       has forgotten, so this does not depend on any peer's memory.
 *   <li><i>It votes in the first election</i>, in which neither it nor the candidate has an entry
 *       from a leader. Only this can go wrong: a majority of empty directories looks like a new
 *       cluster. With {@link Bootstrap#ALL}, it therefore votes only when every other voter has
 *       been empty too since this node started, or has recorded this directory as a founder. A
 *       single surviving disk then prevents a second founding, whether its node is up or not. But
 *       the first voters are those of a file, which may be older than the cluster's growth. So with
 *       {@link Bootstrap#ORDERED}, it also waits for an operator.
 * </ul>
 *
 * <p>Each node also remembers the directory with which a peer joined, and the latest start of it. A
 * peer that comes with another one, or with an old copy, is a stranger: its messages are ignored,
 * like those of a peer from another {@link Founding}. A node that learns from a peer that it is
 * such a stranger is refused for good.
 *
 * <p>A node of a second founding is not refused but <i>displaced</i>: it has acknowledged messages
 * of its own, so it keeps running, to say how they can be saved.
 *
 * <p>A start must leave no trace until it is <i>admitted</i>, which is when the node first votes or
 * follows a leader. Otherwise an old copy that the leader refuses would make the right disk look
 * like the stranger.
 */
public final class Standing implements Eligibility {

  private final DirectoryId directory;
  private final Bootstrap bootstrap;
  private final AdmissionRules rules;

  // Set by start().
  private NodeId self;
  private RaftCore core;
  private boolean startedNew;

  private Founding founding;
  private boolean hasJoined;
  private boolean isOrdered;
  private boolean isAdmitted;
  private Optional<String> refusal = Optional.empty();
  private Optional<String> displacement = Optional.empty();

  // What report() has told so far.
  private boolean toldJoined;
  private boolean toldRefusal;
  private Optional<Founding> toldFounding = Optional.empty();

  /** The peers that have shown that they know no earlier directory of this node. */
  private final SortedSet<NodeId> witnesses = new TreeSet<>();

  private final SortedSet<NodeId> strangers = new TreeSet<>();

  /** From the latest greeting of each peer. */
  private final SortedMap<NodeId, Founding.Claim> claims = new TreeMap<>();

  private final SortedMap<NodeId, Founding.Acquaintance> acquaintances = new TreeMap<>();

  /**
   * Takes what a data directory says about itself.
   *
   * @param directory with the current start
   * @param hasJoined false from the creation of the directory until it has taken part in the first
   *     election of a cluster, or a leader has given it the log
   */
  public Standing(
      DirectoryId directory,
      boolean hasJoined,
      Bootstrap bootstrap,
      Founding founding,
      AdmissionRules rules) {
    this.directory = directory;
    this.hasJoined = hasJoined;
    this.toldJoined = hasJoined;
    this.bootstrap = bootstrap;
    this.founding = founding;
    this.rules = rules;
  }

  /**
   * Creates the Raft core that asks this standing. A directory that has not joined needs repair.
   */
  public RaftCore start(
      NodeId node, RaftSettings settings, Restored found, RandomGenerator random, Rules raft) {
    boolean mayHaveForgotten = found.repair().isEmpty() && rules.mayHaveForgotten(hasJoined);
    Restored restored = mayHaveForgotten ? found.damaged(nonce()) : found;
    self = node;
    core = new RaftCore(node, settings, restored, random, raft, this);
    startedNew = !hasJoined || core.term().equals(Term.ZERO);
    return core;
  }

  /** Returns the random number of the current start. */
  private long nonce() {
    return directory.sighting().start().nonce();
  }

  /** Tells each new decision once. Comes after each step of the core, before its messages leave. */
  public void report(Consumer<Decision> observer) {
    if (founding.id() == 0 && core.commitIndex().isAfter(core.logStart())) {
      // The first entry is committed, so no other leader can replace the id in it.
      identify(markInLog());
    }
    if (hasJoined && !toldJoined) {
      toldJoined = true;
      observer.accept(new Decision.Joined(!hasEntries()));
    }
    if (isAdmitted && !toldFounding.equals(Optional.of(founding))) {
      toldFounding = Optional.of(founding);
      observer.accept(new Decision.Admitted(founding));
    }
    if (refusal.isPresent() && !toldRefusal) {
      toldRefusal = true;
      observer.accept(new Decision.Refused(refusal.get()));
    }
  }

  /** Returns false while this node's directory is new and does not count. */
  public boolean hasJoined() {
    return hasJoined;
  }

  /** Returns why this node's cluster must stop serving in favor of another founding, if so. */
  public Optional<String> displacement() {
    return displacement;
  }

  @Override
  public boolean hears(NodeId peer) {
    return refusal.isEmpty() && !strangers.contains(peer) && !isForeign(peer);
  }

  /** Returns the peers that this node has met and does not hear. */
  public List<NodeId> ignored() {
    return Stream.concat(strangers.stream(), claims.keySet().stream())
        .filter(peer -> !hears(peer))
        .toList();
  }

  /** Not decided once, because this node may learn its founding while a connection is open. */
  private boolean isForeign(NodeId peer) {
    Founding.Claim claim = claims.get(peer);
    if (claim == null || claim.founding().equals(founding)) {
      return false;
    }
    Founding.Claim own = Founding.Claim.of(founding, hasEntries(), core.configuration());
    return rules.conflict(self, own, peer, claim, acquaintances.get(peer)).isPresent();
  }

  private boolean hasEntries() {
    return !core.lastTerm().equals(Term.ZERO);
  }

  @Override
  public boolean isBlank() {
    return !hasJoined && !hasEntries();
  }

  /** Returns true if this node's directory is new, and only an operator lets it found a cluster. */
  public boolean awaitsOrder() {
    return isBlank()
        && !isOrdered
        && core.configuration().isVoter(self)
        && rules.awaitsOrder(bootstrap);
  }

  @Override
  public boolean mayVote(boolean isWhole, Term candidateLastTerm) {
    if (refusal.isPresent()) {
      return false;
    }
    return isWhole
        || (isBlank()
            && candidateLastTerm.equals(Term.ZERO)
            && core.configuration().isVoter(self)
            && !awaitsOrder()
            && rules.mayFound(awaitedFounders().isEmpty()));
  }

  /** Returns the voters that must connect before this node takes part in a first election. */
  public List<NodeId> awaitedFounders() {
    boolean needsAll = isBlank() && (bootstrap == Bootstrap.ALL || bootstrap == Bootstrap.ORDERED);
    return core.configuration().voters().stream()
        .filter(node -> needsAll && !node.equals(self) && !witnesses.contains(node))
        .toList();
  }

  /** Takes the order to found a cluster, unless it would have to wait for a later moment. */
  public Output.AdminAnswer found() {
    String objection;
    if (hasEntries()) {
      objection = "the cluster of " + self + " is already founded";
    } else if (!core.configuration().isVoter(self)) {
      objection = self + " was started with --join, so it founds no cluster";
    } else if (!awaitedFounders().isEmpty()) {
      objection = self + " has not met " + awaitedFounders() + " with empty data directories";
    } else {
      isOrdered = true;
      return new Output.AdminAnswer.Started();
    }
    return new Output.AdminAnswer.Refused(objection);
  }

  @Override
  public void voted() {
    hasJoined = true;
    isAdmitted = true;
  }

  @Override
  public void repaired() {
    hasJoined = true;
  }

  /** Takes the founding from the leader, whose snapshot may replace the first entry. */
  @Override
  public void follows(NodeId leader) {
    isAdmitted = true;
    Founding.Claim claim = claims.get(leader);
    if (claim != null && !claim.founding().equals(founding)) {
      founding = founding.following(claim.founding());
    }
  }

  /** The first entry of a cluster has the id of its founding. */
  @Override
  public ByteBuffer leaderEntry() {
    return hasEntries()
        ? ByteBuffer.allocate(0)
        : ByteBuffer.allocate(Long.BYTES).putLong(nonce()).flip();
  }

  /**
   * Returns the id in the first entry, or 0. A directory whose founding an earlier release has
   * erased does not take it from there, because a leader without that entry may be drawing another.
   */
  private long markInLog() {
    if (founding.data() == 0 || !core.logStartTerm().equals(Term.ZERO) || !hasEntries()) {
      return 0;
    }
    Entry first = core.entry(core.logStart().next());
    return first.kind() == Entry.Kind.NO_OP && first.payload().remaining() == Long.BYTES
        ? first.payload().getLong()
        : 0;
  }

  /** Returns the id for the queues: one that this node or any member knows, or else a new one. */
  public long idToRecord() {
    LongStream ofMembers =
        claims.keySet().stream()
            .filter(peer -> core.configuration().isMember(peer) && hears(peer))
            .mapToLong(peer -> claims.get(peer).founding().id());
    return LongStream.concat(LongStream.of(founding.id(), markInLog()), ofMembers)
        .filter(id -> id != 0)
        .findFirst()
        .orElse(nonce());
  }

  /** Takes the id of the founding from the committed state. */
  public void identify(long id) {
    founding = founding.withId(id);
  }

  /** Returns true if the cluster was founded from a backup, and its log has no command yet. */
  public boolean isFreshlyRestored() {
    if (!founding.isRestored() || !core.logStartTerm().equals(Term.ZERO)) {
      return false;
    }
    LogIndex index = core.logStart().next();
    while (!index.isAfter(core.lastIndex()) && core.entry(index).kind() != Entry.Kind.COMMAND) {
      index = index.next();
    }
    return index.isAfter(core.lastIndex());
  }

  /**
   * Takes note of a peer of another founding. A disk from the past has no leader, and so no rank:
   * it never stops the cluster that has replaced it.
   */
  public void metRival(NodeId peer, Greeting.Status rival) {
    if (rules.yields(Founding.rank(core.leader(), core.configuration()), rival.rank())) {
      displace(peer, rival.claim().founding(), "which serves too, with more or newer members");
    }
  }

  private void displace(NodeId peer, Founding other, String why) {
    if (displacement.isEmpty()) {
      displacement =
          Optional.of(
              (self + " is in a second cluster (" + founding.describeId() + ")")
                  + (" under the same name as that of " + peer + " (" + other.describeId() + "), ")
                  + why
                  + (". So " + self + " does not serve or vote, and keeps its data; stop it,")
                  + " save its messages with mqnode backup FILE DIR.., and start it on its right"
                  + (" disk or replace it with mqctl node rejoin " + self));
    }
  }

  /** Takes note of a peer that has connected. What a stranger says of this node is not believed. */
  public void met(Meeting met) {
    NodeId peer = met.peer();
    if (met.isStranger()) {
      strangers.add(peer);
      witnesses.remove(peer);
      return;
    }
    strangers.remove(peer);
    claims.put(peer, met.status().claim());
    acquaintances.put(peer, met.acquaintance());
    if (met.testimony().filter(said -> said.sighting().id() != directory.id()).isPresent()
        && mayRepeatFoundingOf(peer)) {
      displace(peer, claims.get(peer).founding(), "which remembers another data directory of it");
    } else if (refusal.isEmpty()) {
      refusal =
          met.testimony().flatMap(said -> objection(peer, said)).map(text -> sentence(peer, text));
    }
    if (isForeign(peer)) {
      witnesses.remove(peer);
    } else if (met.testimony().filter(said -> said.sighting().id() == directory.id()).isPresent()
        || (!met.status().hasJoined() && !met.status().claim().hasEntries())) {
      witnesses.add(peer);
    }
  }

  /**
   * Returns true if this node's founding may have repeated that of {@code peer} by accident. After
   * an order, or with other data, it was intended, and a disk from before must not stop it.
   */
  private boolean mayRepeatFoundingOf(NodeId peer) {
    Founding.Claim claim = claims.get(peer);
    if (bootstrap != Bootstrap.MAJORITY && bootstrap != Bootstrap.ALL) {
      return false;
    }
    long data = claim.founding().data();
    boolean hasSameStart =
        data == 0
            ? claim.hasEntries() && founding.data() == Founding.NO_BACKUP
            : data == founding.data() && claim.founding().isOtherThan(founding);
    return hasSameStart && founding.id() != 0 && founding.id() != claim.founding().id();
  }

  /** Returns true if this node was restored from a backup, and the peer did not start from it. */
  private boolean succeeds(NodeId peer) {
    Founding.Claim claim = claims.get(peer);
    return founding.isRestored()
        && claim.hasEntries()
        && claim.founding().data() != founding.data();
  }

  private Optional<String> objection(NodeId peer, Greeting.Testimony testimony) {
    if (testimony.sighting().id() != directory.id()) {
      // An established member stays: the peer may have met only a replacement of this directory.
      // So does one that has joined since its start, if the peer's disk is from another founding,
      // and one that is meant to replace the peer's cluster.
      boolean isPeerOutdated =
          succeeds(peer) || (hasJoined && bootstrap != Bootstrap.NEW && isForeign(peer));
      return Optional.of("has a different data directory than before")
          .filter(_ -> startedNew && !isPeerOutdated);
    }
    boolean lacksEntries =
        hasJoined
            && !core.isRepairing()
            && rules.lacksAcknowledged(testimony, core.term(), core.lastIndex());
    return rules.isOldCopy(directory, testimony.sighting()) || lacksEntries
        ? Optional.of("runs on an old copy of its data directory")
        : Optional.empty();
  }

  private String sentence(NodeId peer, String objection) {
    return peer
        + " rejected this node: "
        + self
        + " "
        + objection
        + " and may have lost votes and entries; start it on its own disk, or let it rejoin under a"
        + " new name with mqctl node rejoin "
        + self;
  }
}
