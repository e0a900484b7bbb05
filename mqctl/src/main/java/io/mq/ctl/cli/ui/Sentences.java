package io.mq.ctl.cli.ui;

import io.mq.ctl.cluster.admin.NodeHealth;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.Effect.ClockEffect;
import io.mq.shared.fault.Effect.DiskEffect;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.id.NodeId;
import io.mq.shared.journal.JournalEvent.Detail.LinksChanged;
import io.mq.shared.journal.JournalEvent.NodeState;
import java.util.Collection;
import java.util.List;

/** What the journal says about events, and their causes where these are certain. */
final class Sentences {

  /** The role of a node whose process does not run. */
  static final String STOPPED = "stopped";

  /**
   * What happened, and why.
   *
   * @param says empty if the event needs no words
   */
  record Sentence(String says, String why) {
    static final Sentence NONE = new Sentence("", "");

    /** Returns the sentence for something that began at an unknown time before the page opened. */
    Sentence undated() {
      return says.isEmpty()
          ? this
          : new Sentence(says.replaceFirst("\\.$", " (start time unknown)."), why);
    }
  }

  private Sentences() {}

  static Sentence changed(NodeId node, NodeState last, NodeState now) {
    if (!last.membership().isEmpty() && !last.membership().equals(now.membership())) {
      return membership(node, now.membership());
    }
    if (now.role().equals(last.role()) && (now.term() == last.term() || !leads(now))) {
      return Sentence.NONE;
    }
    if (now.role().equals(STOPPED)) {
      return new Sentence(node + " stops.", "");
    }
    if (last.role().equals(STOPPED)) {
      return new Sentence(
          node + " is back.", now.term() > 0 ? "It gets what it has missed from the leader." : "");
    }
    return switch (now.role()) {
      case "leader" ->
          now.term() == 0
              ? new Sentence(node + " leads.", "")
              : new Sentence(
                  node + " leads term " + now.term() + ".",
                  "A majority has voted for it. No other node can win this term.");
      case "candidate" ->
          new Sentence(
              node + " stands for election in term " + now.term() + ".",
              "It asks the others for their votes.");
      case "pre-candidate" ->
          new Sentence(
              node + " hears from no leader.",
              "It asks the others whether they would vote for it.");
      default ->
          leads(last)
              ? new Sentence(
                  node + " leads no more.",
                  now.term() > last.term() ? "It has learned of term " + now.term() + "." : "")
              : Sentence.NONE;
    };
  }

  private static Sentence membership(NodeId node, String membership) {
    return switch (membership) {
      case "voter" -> new Sentence(node + " is a full member.", "It votes, and counts.");
      case "learner" ->
          new Sentence(node + " joins.", "It gets the log, but does not vote until it has it all.");
      case "removed" -> new Sentence(node + " is no member any more.", "");
      default -> Sentence.NONE;
    };
  }

  private static boolean leads(NodeState node) {
    return node.role().equals("leader");
  }

  /** Returns what is wrong with a node that runs, in a word or two; empty if nothing is. */
  static String trouble(NodeHealth node, Collection<Effect> faults) {
    return switch (node.condition()) {
      case PAUSED, SILENT, UNREACHABLE -> node.condition().word();
      case DOWN -> "";
      case UP ->
          node.isRepairing()
              ? "repairing"
              : faults.stream()
                  .filter(effect -> !(effect instanceof NetworkEffect))
                  .findFirst()
                  .map(Effect::describe)
                  .orElse("");
    };
  }

  static Sentence troubled(NodeHealth node, Collection<Effect> faults) {
    return switch (node.condition()) {
      case PAUSED ->
          new Sentence(
              node.id() + " hangs.",
              "Its process is paused. Its connections stay open, but silent.");
      case SILENT -> new Sentence(node.id() + " hangs.", "It " + node.trouble() + ".");
      case UNREACHABLE ->
          new Sentence(node.id() + " does not answer.", "It may be down, or cut off from here.");
      case DOWN -> Sentence.NONE;
      case UP ->
          node.isRepairing()
              ? new Sentence(
                  node.id() + " has lost data.", "It does not vote until a leader has repaired it.")
              : faults.stream()
                  .map(effect -> broken(node.id(), effect))
                  .filter(sentence -> !sentence.equals(Sentence.NONE))
                  .findFirst()
                  .orElse(Sentence.NONE);
    };
  }

  private static Sentence broken(NodeId node, Effect effect) {
    return switch (effect) {
      case NetworkEffect _ -> Sentence.NONE;
      case Effect.SlowForce _ ->
          new Sentence("The disk of " + node + " is slow.", effect.describe() + ".");
      case Effect.FullDisk _ -> new Sentence("The disk of " + node + " is full.", "");
      case DiskEffect _ -> new Sentence("The disk of " + node + " fails.", effect.describe() + ".");
      case ClockEffect _ ->
          new Sentence("The clock of " + node + " is broken.", effect.describe() + ".");
    };
  }

  /** Says what has become of the network. */
  static Sentence links(Collection<NodeId> nodes, LinksChanged now, boolean hasQueues) {
    if (now.cut().isEmpty()) {
      return now.slow().isEmpty()
          ? new Sentence("All links work again.", "")
          : new Sentence("Messages between nodes are slow or get lost.", ways(now.slow()));
    }
    String[] ends = now.cut().getFirst().split(">", -1);
    if (now.cut().size() == 1) {
      return new Sentence(
          "No message passes from " + ends[0] + " to " + ends[1] + " any more.",
          "The other way still works.");
    }
    if (now.cut().equals(List.of(ends[0] + ">" + ends[1], ends[1] + ">" + ends[0]))) {
      return new Sentence("The link between " + ends[0] + " and " + ends[1] + " breaks.", "");
    }
    // In a partition, the nodes that the first one still reaches are on its side.
    List<String> all = nodes.stream().map(NodeId::toString).toList();
    List<String> other =
        all.stream().filter(node -> now.cut().contains(ends[0] + ">" + node)).toList();
    List<String> own = all.stream().filter(node -> !other.contains(node)).toList();
    boolean isSplit =
        now.cut().size() == 2 * own.size() * other.size()
            && own.stream()
                .allMatch(
                    one ->
                        other.stream()
                            .allMatch(
                                peer ->
                                    now.cut().contains(one + ">" + peer)
                                        && now.cut().contains(peer + ">" + one)));
    return isSplit
        ? new Sentence(
            "The network splits: " + and(own) + " on one side, " + and(other) + " on the other.",
            hasQueues ? "Only a side with a majority can have a leader that commits." : "")
        : new Sentence("Some links lost their connection.", ways(now.cut()));
  }

  private static String ways(List<String> directions) {
    return String.join(", ", directions).replace(">", " to ") + ".";
  }

  private static String and(List<String> names) {
    int last = names.size() - 1;
    return last < 1
        ? String.join("", names)
        : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
  }
}
