package io.mq.ctl.chaos.drive.nemesis;

import io.mq.ctl.chaos.drive.nemesis.StormSteps.Missed;
import io.mq.ctl.chaos.faults.DiskFaults;
import io.mq.ctl.chaos.faults.FaultKind;
import io.mq.ctl.chaos.faults.LinkFaults;
import io.mq.ctl.chaos.faults.ProcessFaults;
import io.mq.ctl.chaos.faults.Sight;
import io.mq.ctl.chaos.faults.StormFault;
import io.mq.ctl.chaos.faults.Target;
import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.ClientFeature;
import io.mq.ctl.checker.workload.Habit;
import io.mq.ctl.checker.workload.Session;
import io.mq.shared.check.Sentence;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.BiPredicate;

/** Sends an operator's requests during a storm, if the clients support them. */
record Operator(StormSteps steps, Nemesis nemesis, Target target) {

  private static final Call TRANSFER =
      Call.named(ClientFeature.TRANSFER_LEADER.word()).taking("to");
  private static final Call SNAPSHOT = Call.named(ClientFeature.SNAPSHOT.word());

  /** The first request to a node also starts a client. */
  private static final long ANSWER_MILLIS = 3_000;

  boolean supports(ClientFeature feature) {
    boolean isOrder = feature == ClientFeature.TRANSFER_LEADER || feature == ClientFeature.SNAPSHOT;
    return target.load().supports(feature) || (isOrder && target.system().admin().isPresent());
  }

  /** Asks a leader to hand over to a node, and returns true if it has taken the request. */
  boolean transfer(NodeId leader, NodeId successor) throws Missed, InterruptedException {
    if (!supports(ClientFeature.TRANSFER_LEADER)) {
      return false;
    }
    nemesis.note(
        Sentence.of(
            "%s was asked to transfer the leadership to %s",
            Sentence.node(leader), Sentence.node(successor)));
    return ask(
        List.of(leader),
        (_, client) ->
            target
                .system()
                .admin()
                .map(it -> it.askForTransfer(leader, successor))
                .orElseGet(() -> client.tryOut(TRANSFER, "", successor.toString()).isOk()));
  }

  /** Asks some nodes to take a snapshot, and returns true if all have. */
  boolean snapshot(List<NodeId> nodes) throws Missed, InterruptedException {
    if (!supports(ClientFeature.SNAPSHOT)) {
      return false;
    }
    nodes.forEach(
        it -> nemesis.note(Sentence.of("%s was asked to take a snapshot", Sentence.node(it))));
    return ask(
        nodes,
        (node, client) ->
            target
                .system()
                .admin()
                .map(it -> it.takeSnapshot(node))
                .orElseGet(() -> client.tryOut(SNAPSHOT, "", null).isOk()));
  }

  private boolean ask(List<NodeId> nodes, BiPredicate<NodeId, Session> request)
      throws Missed, InterruptedException {
    List<Future<Boolean>> answers = new ArrayList<>();
    for (NodeId node : nodes) {
      target
          .load()
          .aimed()
          .order(steps.index(node), client -> request.test(node, client))
          .ifPresent(answers::add);
    }
    return steps.within(ANSWER_MILLIS, () -> answers.stream().allMatch(Future::isDone))
        && answers.size() == nodes.size()
        && answers.stream().allMatch(it -> it.state() == Future.State.SUCCESS && it.resultNow());
  }

  /** Begins a write at each node that {@link #repeatWrites} sends again. */
  void writeToRepeat() {
    if (supports(ClientFeature.REPEAT) && target.load().generator().has(Habit.REPEAT)) {
      target.all().forEach(node -> target.load().aimed().writeToRepeat(steps.index(node)));
    }
  }

  void repeatWrites() {
    target
        .load()
        .aimed()
        .repeat(write -> {
          nemesis.sights.add(Sight.REPEATED_WRITE);
          nemesis.note(
              Sentence.data(
                  "the write of %s to %s was sent again, and acknowledged"
                      .formatted(write.argument(), write.key())));
        });
  }

  /** Whether a storm can bring a situation about here, and would notice it. */
  enum Reach {
    POSSIBLE,
    /** The user could add what it needs. */
    LACKING,
    /** This workload or system has no such situation. */
    OUT_OF_PLACE;

    private static Reach of(boolean applies, boolean isPossible) {
      if (!applies) {
        return OUT_OF_PLACE;
      }
      return isPossible ? POSSIBLE : LACKING;
    }
  }

  Reach reach(Sight sight) {
    List<FaultKind> faults = StormFault.supportedSteps(target.system().traits());
    boolean timesSnapshots = supports(ClientFeature.SNAPSHOT) || steps.snapshots.hasSeenAny();
    boolean hasRegisters = target.load().generator().hasRegisters();
    boolean keepsData = target.system().traits().keepsData();
    boolean pads = supports(ClientFeature.PADDING);
    return switch (sight) {
      case LOSSY_CATCH_UP, LOSSY_ELECTION -> Reach.of(true, faults.contains(LinkFaults.RESET));
      case EMPTY_LOG_ELECTION -> Reach.of(true, timesSnapshots);
      case EMPTY_LOG_RESTART ->
          Reach.of(keepsData, timesSnapshots && faults.contains(ProcessFaults.KILL));
      case DEPOSED_RESTART -> Reach.of(keepsData, faults.contains(ProcessFaults.KILL));
      case DISTURBED_TRANSFER, TRANSFER -> Reach.of(true, supports(ClientFeature.TRANSFER_LEADER));
      case TORN_WRITE -> Reach.of(keepsData, faults.contains(DiskFaults.TORN_TAIL));
      // We only know that the nodes report these once we have seen one.
      case INSTALLED_SNAPSHOT, TRUNCATED_LOG -> Reach.LACKING;
      case DELETED_KEY -> Reach.of(hasRegisters, supports(ClientFeature.DELETE));
      case REPEATED_WRITE -> Reach.of(hasRegisters, supports(ClientFeature.REPEAT));
      case LARGE_VALUE -> Reach.of(hasRegisters || pads, pads);
    };
  }
}
