package io.mq.ctl.os.sandbox.net;

import io.mq.shared.fault.ActiveFault;
import io.mq.shared.id.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * One direction of the link between two hosts, as a row of {@link Stage}s. A packet that one fault
 * has dropped does not reach the next, so it counts once, even if both ends block the link. Not
 * thread-safe.
 */
final class FaultyLink {

  private final NodeId from;
  private final NodeId to;
  private final Budget budget;
  private final BiConsumer<NodeId, Packet> delivery;
  private final List<Stage> stages = new ArrayList<>();
  private List<ActiveFault> faults = List.of();

  /**
   * Creates a link without faults.
   *
   * @param delivery hands a packet to a host
   */
  FaultyLink(NodeId from, NodeId to, Budget ofSwitch, BiConsumer<NodeId, Packet> delivery) {
    this.from = from;
    this.to = to;
    this.budget = ofSwitch.forLink();
    this.delivery = delivery;
  }

  /**
   * Replaces the faults. One that has ended lets its packets go at once and in order, so that no
   * delay lasts longer than its fault.
   */
  void setFaults(List<ActiveFault> active, long now) {
    if (active.equals(faults)) {
      return;
    }
    // Later stages have the older packets.
    for (int i = stages.size() - 1; i >= 0; i--) {
      if (!active.contains(stages.get(i).fault())) {
        release(stages.remove(i), i, Stage.NEVER, now);
      }
    }
    active.stream()
        .filter(fault -> !faults.contains(fault))
        .forEach(fault -> stages.add(new Stage(fault, from, to, budget)));
    stages.sort(Comparator.comparingInt(Stage::rank));
    faults = active;
  }

  boolean hasFaults() {
    return !faults.isEmpty();
  }

  void carry(Packet packet, long now) {
    pass(packet, 0, false, now);
  }

  /** Lets the delayed packets go that are due. */
  void advance(long now) {
    for (int i = 0; i < stages.size(); i++) {
      release(stages.get(i), i + 1, now, now);
    }
  }

  /** Returns when {@link #advance} has work to do, or {@link Stage#NEVER}. */
  long nextDue() {
    long due = Stage.NEVER;
    for (Stage stage : stages) {
      due = Math.min(due, stage.nextDue());
    }
    return due;
  }

  private void release(Stage stage, int next, long dueBy, long now) {
    for (Optional<Packet> packet = stage.release(dueBy);
        packet.isPresent();
        packet = stage.release(dueBy)) {
      if (!isCutOff(packet.get(), now)) {
        pass(packet.get(), next, false, now);
      }
    }
  }

  /** A block that began while a packet was delayed catches it, too. */
  private boolean isCutOff(Packet packet, long now) {
    for (Stage stage : stages) {
      if (stage.blocks() && stage.meet(packet, now) == Stage.Fate.DROPPED) {
        return true;
      }
    }
    return false;
  }

  /** A copy is not copied again, or a row of such faults would multiply packets without limit. */
  private void pass(Packet packet, int first, boolean isCopy, long now) {
    for (int i = first; i < stages.size(); i++) {
      Stage stage = stages.get(i);
      switch (isCopy && stage.copies() ? Stage.Fate.PASSES : stage.meet(packet, now)) {
        case PASSES -> {}
        case COPIED -> pass(packet, i + 1, true, now);
        case RESET -> {
          delivery.accept(to, packet.resetForReceiver());
          delivery.accept(from, packet.resetForSender());
          return;
        }
        case DROPPED, HELD, OVERFLOWED -> {
          return;
        }
      }
    }
    delivery.accept(to, packet);
  }
}
