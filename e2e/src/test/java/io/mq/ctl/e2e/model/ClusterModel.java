package io.mq.ctl.e2e.model;

import io.mq.ctl.e2e.model.Step.Term;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What the manual promises: who is up, who reaches whom, and what the topic holds. */
public final class ClusterModel {

  private static final int MIN_NODES = 3;
  private static final int MAX_NODES = 5;

  /** The states of a node, as {@code status} calls them in lower case. */
  public enum Life {
    UP,
    PAUSED,
    DOWN
  }

  /** One direction between two nodes. */
  public record Way(NodeId from, NodeId to) {
    @Override
    public String toString() {
      return from + ">" + to;
    }
  }

  /** A message in the topic. One whose put has failed may be there, or not. */
  public record Message(String text, boolean isCertain) {}

  private final Map<NodeId, Life> lives = new TreeMap<>();
  private final Map<NodeId, Term> timers = new TreeMap<>();
  private final Set<Way> blocked = new HashSet<>();
  private final List<Set<Way>> delays = new ArrayList<>();
  private final List<Message> topic = new ArrayList<>();
  private int lastNumber;

  public ClusterModel(int nodes) {
    IntStream.rangeClosed(1, nodes).forEach(number -> lives.put(new NodeId(number), Life.UP));
    lastNumber = nodes;
  }

  public List<NodeId> nodes() {
    return List.copyOf(lives.keySet());
  }

  public List<NodeId> nodes(Life life) {
    return nodes().stream().filter(node -> life(node) == life).toList();
  }

  public Life life(NodeId node) {
    return lives.get(node);
  }

  /** Returns the time after which a node comes back by itself, if it does. */
  public Optional<Term> timer(NodeId node) {
    return Optional.ofNullable(timers.get(node));
  }

  public Set<Way> blocked() {
    return Set.copyOf(blocked);
  }

  /** Returns how many delays add up on a link. */
  public long delays(Way way) {
    return delays.stream().filter(links -> links.contains(way)).count();
  }

  public boolean hasLinkFaults() {
    return !blocked.isEmpty() || delays.stream().anyMatch(links -> !links.isEmpty());
  }

  public List<Message> topic() {
    return List.copyOf(topic);
  }

  /** Returns the links between different nodes that pass a test. */
  public Set<Way> ways(BiPredicate<NodeId, NodeId> test) {
    return nodes().stream()
        .flatMap(from -> nodes().stream().map(to -> new Way(from, to)))
        .filter(way -> !way.from().equals(way.to()) && test.test(way.from(), way.to()))
        .collect(Collectors.toCollection(HashSet::new));
  }

  private boolean passes(NodeId from, NodeId to) {
    return !blocked.contains(new Way(from, to));
  }

  /** Returns the groups between which nothing passes, whether or not their nodes run. */
  public List<List<NodeId>> sides() {
    return groups(nodes(), (one, other) -> passes(one, other) || passes(other, one));
  }

  private static List<List<NodeId>> groups(List<NodeId> nodes, BiPredicate<NodeId, NodeId> joined) {
    Set<List<NodeId>> groups = new TreeSet<>(Comparator.comparing(List::getFirst));
    for (NodeId first : nodes) {
      Set<NodeId> group = new TreeSet<>(Set.of(first));
      for (int round = 0; round < nodes.size(); round++) {
        group.addAll(
            nodes.stream()
                .filter(it -> group.stream().anyMatch(in -> joined.test(in, it)))
                .toList());
      }
      groups.add(List.copyOf(group));
    }
    return List.copyOf(groups);
  }

  /** Returns the running nodes that can talk, directly or not, if they are a majority. */
  public Optional<List<NodeId>> connectedMajority() {
    return groups(nodes(Life.UP), (one, other) -> passes(one, other) && passes(other, one)).stream()
        .filter(group -> 2 * group.size() > lives.size())
        .findFirst();
  }

  /** Returns such a majority if all of its links work, so that it is certain to serve. */
  public Optional<List<NodeId>> quorum() {
    return connectedMajority()
        .filter(group -> blocked.stream().noneMatch(way -> group.containsAll(ends(way))));
  }

  private static List<NodeId> ends(Way way) {
    return List.of(way.from(), way.to());
  }

  /** Returns true if the model knows the result of a step in its present state. */
  public boolean allows(Step step) {
    boolean runs = nodes(Life.DOWN).size() < lives.size();
    return switch (step) {
      case Step.End(_, NodeId node, _) -> has(node) && life(node) != Life.DOWN;
      case Step.Pause(NodeId node, _) -> life(node) == Life.UP;
      case Step.Start(NodeId node) -> life(node) == Life.DOWN;
      case Step.Resume(NodeId node) -> life(node) == Life.PAUSED;
      case Step.Restart(NodeId node) -> has(node);
      case Step.OnLinks fault -> runs && namesMembers(fault) && !linksOf(fault).isEmpty();
      case Step.Unblock(NodeId one, NodeId other) ->
          runs && has(one) && has(other) && !one.equals(other);
      case Step.Heal(boolean all) -> runs || all;
      case Step.Add() -> quorum().isPresent() && lives.size() < MAX_NODES;
      case Step.Remove(NodeId node) -> has(node) && lives.size() > MIN_NODES && servesWithout(node);
      case Step.Put _ -> quorum().isPresent() || (connectedMajority().isEmpty() && runs);
      case Step.Get() -> quorum().isPresent();
      case Step.DownAndUp(Optional<NodeId> taken) -> taken.stream().allMatch(this::has);
    };
  }

  private boolean has(NodeId node) {
    return lives.containsKey(node);
  }

  private boolean namesMembers(Step.OnLinks fault) {
    return !(fault instanceof Step.Partition(List<NodeId> side, _)) || nodes().containsAll(side);
  }

  private boolean servesWithout(NodeId node) {
    return quorum()
        .filter(
            group -> 2 * group.stream().filter(it -> !it.equals(node)).count() > lives.size() - 1)
        .isPresent();
  }

  private Set<Way> linksOf(Step.OnLinks fault) {
    return switch (fault) {
      case Step.Isolate(NodeId node, _) -> ways((from, to) -> from.equals(node) || to.equals(node));
      case Step.Block(NodeId one, NodeId other, _) -> between(one, other);
      case Step.BlockOneWay(NodeId sender, NodeId receiver, _) ->
          ways((from, to) -> from.equals(sender) && to.equals(receiver));
      case Step.Partition(List<NodeId> side, _) ->
          ways((from, to) -> side.contains(from) != side.contains(to));
      case Step.Delay(Optional<NodeId> sender, Optional<NodeId> receiver, _) ->
          ways((from, to) -> sender.orElse(from).equals(from) && receiver.orElse(to).equals(to));
    };
  }

  private Set<Way> between(NodeId one, NodeId other) {
    return ways(
        (from, to) -> List.of(from, to).containsAll(List.of(one, other)) && !one.equals(other));
  }

  /** Takes a step that the model {@link #allows}. */
  public void apply(Step step) {
    switch (step) {
      case Step.End(_, NodeId node, Term term) -> set(node, Life.DOWN, term);
      case Step.Pause(NodeId node, Term term) -> set(node, Life.PAUSED, term);
      case Step.Start(NodeId node) -> bringUp(List.of(node));
      case Step.Resume(NodeId node) -> bringUp(List.of(node));
      case Step.Restart(NodeId node) -> bringUp(List.of(node));
      case Step.OnLinks fault when fault.term() == Term.BRIEF -> {}
      case Step.Delay delay -> delays.add(linksOf(delay));
      case Step.OnLinks cut -> blocked.addAll(linksOf(cut));
      case Step.Unblock(NodeId one, NodeId other) -> blocked.removeAll(between(one, other));
      case Step.Heal(boolean all) -> heal(all);
      case Step.Add() -> add(new NodeId(++lastNumber));
      case Step.Remove(NodeId node) -> remove(node);
      case Step.Put(String message) -> topic.add(new Message(message, quorum().isPresent()));
      case Step.Get() -> topic.clear();
      case Step.DownAndUp _ -> heal(true);
    }
  }

  private void set(NodeId node, Life life, Term term) {
    bringUp(List.of(node));
    if (term != Term.BRIEF) {
      lives.put(node, life);
    }
    if (term == Term.HALF_HOUR || term == Term.DAY) {
      timers.put(node, term);
    }
  }

  private void bringUp(Collection<NodeId> nodes) {
    nodes.forEach(node -> lives.put(node, Life.UP));
    nodes.forEach(timers::remove);
  }

  private void heal(boolean all) {
    blocked.clear();
    delays.clear();
    bringUp(all ? nodes() : List.of());
  }

  /** A new node joins the side that adds it, and shares a fault of all links from or to a node. */
  private void add(NodeId added) {
    NodeId voter = quorum().orElseThrow().getFirst();
    List<NodeId> side = sides().stream().filter(it -> it.contains(voter)).findFirst().orElseThrow();
    extend(blocked, added);
    delays.forEach(links -> extend(links, added));
    for (NodeId node : nodes()) {
      if (!side.contains(node)) {
        blocked.addAll(List.of(new Way(node, added), new Way(added, node)));
      }
    }
    lives.put(added, Life.UP);
  }

  private void extend(Set<Way> links, NodeId added) {
    for (NodeId node : nodes()) {
      if (links.containsAll(ways((from, _) -> from.equals(node)))) {
        links.add(new Way(node, added));
      }
      if (links.containsAll(ways((_, to) -> to.equals(node)))) {
        links.add(new Way(added, node));
      }
    }
  }

  private void remove(NodeId node) {
    lives.remove(node);
    timers.remove(node);
    blocked.removeIf(way -> ends(way).contains(node));
    delays.forEach(links -> links.removeIf(way -> ends(way).contains(node)));
  }
}
