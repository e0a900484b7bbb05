package io.mq.node.raft;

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
import java.util.stream.LongStream;

/**
 * Decides who counts. The rule: <b>a member that does not have the storage with which it joined
 * counts for nothing</b> (lesson 26).
 *
 * <p>An empty directory cannot know whether it is new or replaces a lost one, and the peers that
 * know may be down. So it does not wait to be found out: until it has joined, which its disk
 * records, it is treated like a disk that has lost everything. It does not vote, and its
 * acknowledgements do not count. It joins in one of two ways:
 *
 * <ul>
 *   <li><i>A leader repairs it.</i> {@link Repair} shows why that is safe whatever the node has
 *       forgotten, so this does not depend on any peer's memory.
 *   <li><i>It votes in the first election</i>, in which neither it nor the candidate has an entry
 *       from a leader. Only this can go wrong: a majority of empty directories looks like a new
 *       cluster. With {@link Bootstrap#ALL}, it therefore votes only when every other voter has
 *       been empty too since this node started, or has recorded this directory as a founder. A
 *       single surviving disk then prevents a second founding, whether its node is up or not. But
 *       the first voters are those of a file, which may be older than the cluster's growth. So with
 *       {@link Bootstrap#ORDERED}, it also waits for an operator.
 * </ul>
 *
 * <p>Each node also remembers the storage with which a peer joined, and the latest start of it. A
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
final class Standing {

  private final ReplicaState state;
  private final Storage storage;
  private final Bootstrap bootstrap;
  private final boolean startedNew;
  private Founding founding;
  private boolean hasJoined;
  private boolean isOrdered;
  private boolean isAdmitted;
  private Optional<String> refusal = Optional.empty();
  private Optional<String> displacement = Optional.empty();

  /** The peers that have shown that they know no earlier storage of this node. */
  private final SortedSet<NodeId> witnesses = new TreeSet<>();

  private final SortedSet<NodeId> strangers = new TreeSet<>();

  /** From the latest greeting of each peer. */
  private final SortedMap<NodeId, Founding.Claim> claims = new TreeMap<>();

  private final SortedMap<NodeId, Founding.Acquaintance> acquaintances = new TreeMap<>();

  Standing(ReplicaState state, Credentials credentials) {
    this.state = state;
    this.storage = credentials.storage();
    this.bootstrap = credentials.bootstrap();
    this.founding = credentials.founding();
    this.hasJoined = credentials.hasJoined();
    this.startedNew = !hasJoined || state.term().equals(Term.ZERO);
  }

  boolean hasJoined() {
    return hasJoined;
  }

  /** Returns why this node must never count again, if so. */
  Optional<String> refusal() {
    return refusal;
  }

  Optional<String> displacement() {
    return displacement;
  }

  /** Returns true if a message from {@code peer} may have any effect. */
  boolean hears(NodeId peer) {
    return refusal.isEmpty() && state.rules.hears(strangers.contains(peer)) && !isForeign(peer);
  }

  /** Not decided once, because this node may learn its founding while a connection is open. */
  private boolean isForeign(NodeId peer) {
    Founding.Claim claim = claims.get(peer);
    if (claim == null || claim.founding().equals(founding)) {
      return false;
    }
    Founding.Claim own = Founding.Claim.of(founding, hasEntries(), state.configuration());
    return state.rules.conflict(state.self, own, peer, claim, acquaintances.get(peer)).isPresent();
  }

  boolean hasEntries() {
    return !state.log.lastTerm().equals(Term.ZERO);
  }

  /** Returns true if this node has neither joined nor seen that its cluster has had a leader. */
  boolean isBlank() {
    return !hasJoined && !hasEntries();
  }

  boolean awaitsOrder() {
    return isBlank()
        && !isOrdered
        && state.configuration().isVoter(state.self)
        && state.rules.awaitsOrder(bootstrap);
  }

  /** Returns true if this node may vote for a candidate, or itself, with such a log. */
  boolean mayVote(Term candidateLastTerm) {
    if (refusal.isPresent()) {
      return false;
    }
    return state.rules.mayVote(state.repair.isUnderWay())
        || (isBlank()
            && candidateLastTerm.equals(Term.ZERO)
            && state.configuration().isVoter(state.self)
            && !awaitsOrder()
            && state.rules.mayFound(awaited().isEmpty()));
  }

  /** Returns the voters without which this node takes no part in a first election. */
  List<NodeId> awaited() {
    boolean needsAll = bootstrap == Bootstrap.ALL || bootstrap == Bootstrap.ORDERED;
    return state.configuration().voters().stream()
        .filter(node -> needsAll && !node.equals(state.self) && !witnesses.contains(node))
        .toList();
  }

  /** Takes the order to found a cluster, unless it would have to wait for a later moment. */
  void found() {
    Optional<String> objection = Optional.empty();
    if (hasEntries()) {
      objection = Optional.of("the cluster of " + state.self + " is already founded");
    } else if (!state.configuration().isVoter(state.self)) {
      objection = Optional.of(state.self + " was started with --join, so it founds no cluster");
    } else if (isBlank() && !awaited().isEmpty()) {
      objection =
          Optional.of(state.self + " has not met " + awaited() + " with empty data directories");
    }
    isOrdered |= objection.isEmpty();
    state.out.answer(
        objection.isPresent()
            ? new Output.AdminAnswer.Refused(objection.get())
            : new Output.AdminAnswer.Started());
  }

  /** Notes that this node has voted, or was repaired: it counts from now on. */
  void join() {
    if (!hasJoined) {
      hasJoined = true;
      state.repair.cancel();
      state.out.repaired();
    }
  }

  /** Notes that this start takes part in the cluster. */
  void admit() {
    isAdmitted = !storage.starts().isEmpty();
  }

  Optional<Founding> admittedTo() {
    return isAdmitted ? Optional.of(founding) : Optional.empty();
  }

  /** Notes a message from the leader, whose snapshot may replace the first entry. */
  void follow(NodeId leader) {
    admit();
    Founding.Claim claim = claims.get(leader);
    if (claim != null && !claim.founding().equals(founding)) {
      founding = founding.following(claim.founding());
    }
  }

  /** Returns the payload of a new leader's entry if that is the first of the cluster. */
  Optional<ByteBuffer> foundingMark() {
    return hasEntries() || storage.starts().isEmpty()
        ? Optional.empty()
        : Optional.of(
            ByteBuffer.allocate(Long.BYTES).putLong(storage.sighting().start().nonce()).flip());
  }

  /** Takes the id from the first entry once no other leader can replace it. */
  void learnFounding() {
    if (founding.id() == 0 && !state.log.commitIndex().isBefore(state.log.firstIndex())) {
      founding = founding.withId(markInLog());
    }
  }

  /**
   * Returns the id in the first entry, or 0. A directory whose founding an earlier release has
   * erased does not take it from there, because a leader without that entry may be drawing another.
   */
  private long markInLog() {
    if (founding.data() == 0 || !state.log.snapshot().term().equals(Term.ZERO) || !hasEntries()) {
      return 0;
    }
    Entry first = state.log.at(state.log.firstIndex());
    return first.kind() == Entry.Kind.NO_OP && first.payload().remaining() == Long.BYTES
        ? first.payload().getLong()
        : 0;
  }

  /** Returns the id that this node or any member knows, or else a new one. */
  long idToRecord() {
    LongStream ofMembers =
        claims.keySet().stream()
            .filter(peer -> state.configuration().isMember(peer) && hears(peer))
            .mapToLong(peer -> claims.get(peer).founding().id());
    return LongStream.concat(LongStream.of(founding.id(), markInLog()), ofMembers)
        .filter(id -> id != 0)
        .findFirst()
        .orElse(storage.sighting().start().nonce());
  }

  void identify(long id) {
    founding = founding.withId(id);
  }

  boolean isFreshlyRestored() {
    if (!founding.isRestored() || !state.log.snapshot().term().equals(Term.ZERO)) {
      return false;
    }
    LogIndex index = state.log.firstIndex();
    while (!index.isAfter(state.log.lastIndex())
        && state.log.at(index).kind() != Entry.Kind.COMMAND) {
      index = index.next();
    }
    return index.isAfter(state.log.lastIndex());
  }

  /** A disk from the past has no leader, so it never stops the cluster that has replaced it. */
  void met(Input.Rival rival) {
    if (state.rules.yields(Founding.rank(state.leader(), state.configuration()), rival.rank())) {
      displace(rival.peer(), rival.founding(), "which serves too, with more or newer members");
    }
  }

  private void displace(NodeId peer, Founding other, String why) {
    if (displacement.isEmpty()) {
      displacement =
          Optional.of(
              (state.self + " is in a second cluster (" + founding.describeId() + ")")
                  + (" under the same name as that of " + peer + " (" + other.describeId() + "), ")
                  + why
                  + (". So " + state.self + " does not serve or vote, and keeps its data; stop it,")
                  + " save its messages with mqnode backup FILE DIR.., and start it on its right"
                  + (" disk or replace it with mqctl node rejoin " + state.self));
    }
  }

  /** Takes note of a peer that has connected. What a stranger says of this node is not believed. */
  void met(Input.Met met) {
    NodeId peer = met.peer();
    if (met.isStranger()) {
      strangers.add(peer);
      witnesses.remove(peer);
      return;
    }
    strangers.remove(peer);
    claims.remove(peer);
    met.status().ifPresent(status -> claims.put(peer, status.claim()));
    acquaintances.put(peer, met.acquaintance());
    if (met.testimony().filter(said -> said.sighting().id() != storage.id()).isPresent()
        && mayRepeatFoundingOf(peer)) {
      displace(peer, claims.get(peer).founding(), "which remembers another data directory of it");
    } else if (refusal.isEmpty()) {
      refusal =
          met.testimony().flatMap(said -> objection(peer, said)).map(text -> sentence(peer, text));
    }
    if (isForeign(peer)) {
      witnesses.remove(peer);
    } else if (met.testimony().filter(said -> said.sighting().id() == storage.id()).isPresent()
        || met.status().filter(it -> !it.hasJoined() && !it.claim().hasEntries()).isPresent()) {
      witnesses.add(peer);
    }
  }

  /**
   * Returns true if this node's founding may have repeated that of {@code peer} by accident. After
   * an order, or with other data, it was intended, and a disk from before must not stop it.
   */
  private boolean mayRepeatFoundingOf(NodeId peer) {
    Founding.Claim claim = claims.get(peer);
    if (claim == null || (bootstrap != Bootstrap.MAJORITY && bootstrap != Bootstrap.ALL)) {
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
        && (claim == null || (claim.hasEntries() && claim.founding().data() != founding.data()));
  }

  private Optional<String> objection(NodeId peer, Greeting.Testimony testimony) {
    if (testimony.sighting().id() != storage.id()) {
      // An established member stays: the peer may have met only a replacement of this directory.
      // So does one that has joined since its start, if the peer's disk is from another founding,
      // and one that is meant to replace the peer's cluster.
      boolean isPeerOutdated =
          succeeds(peer) || (hasJoined && bootstrap != Bootstrap.NEW && isForeign(peer));
      return Optional.of("has a different data directory than before")
          .filter(_ -> startedNew && !isPeerOutdated);
    }
    boolean lacksEntries =
        !state.repair.isUnderWay()
            && state.rules.lacksAcknowledged(testimony, state.term(), state.log.lastIndex());
    return state.rules.isOldCopy(storage, testimony.sighting()) || lacksEntries
        ? Optional.of("runs on an old copy of its data directory")
        : Optional.empty();
  }

  private String sentence(NodeId peer, String objection) {
    return peer
        + " rejected this node: "
        + state.self
        + " "
        + objection
        + " and may have lost votes and entries; start it on its own disk, or let it rejoin under a"
        + " new name with mqctl node rejoin "
        + state.self;
  }
}
