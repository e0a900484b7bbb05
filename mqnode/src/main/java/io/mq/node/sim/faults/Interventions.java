package io.mq.node.sim.faults;

import io.mq.node.replica.MemberChange;
import io.mq.node.replica.link.MemberAddress;
import io.mq.node.sim.clients.Clients;
import io.mq.node.sim.clients.QueueClient;
import io.mq.node.sim.cluster.SimCluster;
import io.mq.node.sim.cluster.SimNode;
import io.mq.node.sim.journal.Narrator;
import io.mq.node.sim.journal.Narrator.Sentence;
import io.mq.node.sim.machine.Machine;
import io.mq.node.sim.plan.Intervention;
import io.mq.shared.history.Operation;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent.Detail;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Carries out the interventions of a run. They draw from no generator of the run, which therefore
 * stays the same up to the first of them.
 */
public final class Interventions {

  private static final String PERSON = "you";

  private final SimCluster sim;
  private final Clients clients;
  private int requests;

  public Interventions(SimCluster sim, Clients clients) {
    this.clients = clients;
    this.sim = sim;
  }

  public void schedule() {
    for (Intervention each : sim.options.with()) {
      sim.scheduler.at(each.atNanos(), 0, () -> carryOut(each));
    }
  }

  private void carryOut(Intervention what) {
    switch (what.action()) {
      case KILL, POWER_LOSS -> {
        SimNode node = sim.node(what.node());
        boolean powerLost = what.action() == Intervention.Action.POWER_LOSS;
        if (node.isUp()) {
          node.stop(powerLost, powerLost ? "power lost" : "killed", !powerLost);
        }
      }
      case START -> sim.node(what.node()).start();
      case PAUSE -> {
        long until = sim.scheduler.nowNanos() + what.durationNanos();
        told(
            what,
            what.node() + " stands still.",
            new Detail.Impaired(what.arguments().getFirst(), "paused", until));
        sim.node(what.node()).freezeUntil(until);
      }
      case SLOW_DISK -> {
        long until = sim.scheduler.nowNanos() + what.durationNanos();
        told(
            what,
            "The disk of " + what.node() + " hangs.",
            new Detail.Impaired(what.arguments().getFirst(), "disk hangs", until));
        sim.node(what.node()).times.hangUntil(until);
      }
      case ELECT -> {
        SimNode node = sim.node(what.node());
        told(what, "You ask " + node.id() + " to stand for election.", new Detail.Nothing());
        if (node.isUp()) {
          node.process().event(() -> node.replica().startElection(_ -> {}));
        }
      }
      case CUT, DELAY, DROP, PARTITION, HEAL -> changeLinks(what);
      case PUT, GET -> request(what);
      case ADD, PROMOTE, REMOVE, MOVE -> changeMembers(what);
    }
  }

  private void told(Intervention what, String says, Detail detail) {
    sim.recorder.fault(() -> "by hand: " + what.describe(), new Sentence(says, ""), detail);
  }

  private void changeLinks(Intervention what) {
    String first = what.arguments().isEmpty() ? "" : what.arguments().getFirst();
    String says =
        switch (what.action()) {
          case CUT -> {
            sim.links.cutByHand(first);
            yield "No message passes from " + first.replace(">", " to ") + " any more.";
          }
          case DELAY -> {
            sim.links.delayByHand(first, what.durationNanos());
            yield "Messages from " + first.replace(">", " to ") + " are slow.";
          }
          case DROP -> {
            sim.links.dropNext(first);
            yield "The next message from " + first.replace(">", " to ") + " gets lost.";
          }
          case PARTITION -> {
            int bar = what.arguments().indexOf("|");
            List<String> one = what.arguments().subList(0, bar);
            List<String> other = what.arguments().subList(bar + 1, what.arguments().size());
            for (String from : one) {
              for (String to : other) {
                sim.links.cutByHand(from + ">" + to);
                sim.links.cutByHand(to + ">" + from);
              }
            }
            yield "The network splits: "
                + Narrator.and(one)
                + " on one side, "
                + Narrator.and(other)
                + " on the other.";
          }
          default -> {
            sim.links.healByHand();
            yield "All links work again.";
          }
        };
    told(what, says, sim.links.state());
  }

  /** Each request is that of a new client, who waits for the answer and retries if that is safe. */
  private void request(Intervention what) {
    boolean puts = what.action() == Intervention.Action.PUT;
    requests++;
    QueueClient.Step step =
        new QueueClient.Step(
            puts ? Operation.Kind.ENQUEUE : Operation.Kind.DEQUEUE,
            "t0",
            puts ? what.arguments().getFirst() : "",
            false);
    Optional<NodeId> first =
        what.arguments().isEmpty() ? Optional.empty() : NodeId.parse(what.arguments().getLast());
    clients.request(PERSON + requests, step, first);
  }

  private void changeMembers(Intervention what) {
    NodeId node = what.node();
    MemberChange change =
        switch (what.action()) {
          case ADD -> {
            sim.node(node).start();
            TreeMap<NodeId, MemberAddress> added = new TreeMap<>();
            added.put(node, Machine.address(node));
            yield new MemberChange.Add(added);
          }
          case MOVE -> {
            String host = "http://" + node + "-at-" + what.atNanos();
            TreeMap<NodeId, MemberAddress> moved = new TreeMap<>();
            moved.put(node, new MemberAddress(host + ":1", host + ":2"));
            yield new MemberChange.Move(moved);
          }
          case PROMOTE -> new MemberChange.Promote(new TreeSet<>(List.of(node)));
          default -> new MemberChange.Remove(new TreeSet<>(List.of(node)));
        };
    told(what, "You ask the leader to " + what.what() + ".", new Detail.Nothing());
    Optional<SimNode> leader = sim.leader();
    leader.ifPresent(
        to -> SimOperator.changeMembers(to, change, outcome -> sim.trace("op", () -> outcome)));
  }
}
