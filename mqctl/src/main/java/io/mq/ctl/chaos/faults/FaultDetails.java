package io.mq.ctl.chaos.faults;

import io.mq.ctl.support.NodeNames;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * What a fault has done to its victims.
 *
 * @param words such as {@code delay 40 ms}. They are only ever shown, and never read for the others
 * @param groups those into which a partition has split the nodes
 * @param callers the nodes that were started while the victims were away
 * @param port the only port that it has affected, or 0
 */
public record FaultDetails(
    String words, List<List<String>> groups, List<String> callers, int port) {

  /** Returns the details of a fault that has no groups, callers or port. */
  public static FaultDetails of(String words) {
    return new FaultDetails(words, List.of(), List.of(), 0);
  }

  FaultDetails between(List<List<NodeId>> all) {
    return new FaultDetails(words, all.stream().map(NodeNames::ids).toList(), callers, port);
  }

  FaultDetails whileStarting(List<NodeId> nodes) {
    return new FaultDetails(words, groups, NodeNames.ids(nodes), port);
  }

  FaultDetails onPort(int number) {
    return new FaultDetails(words, groups, callers, number);
  }

  /** Returns all of it in the words of a history, such as {@code separated (n1 | n2 n3)}. */
  public String describe() {
    return describe(node -> node);
  }

  /** Does the same with other names for the nodes. */
  public String describe(UnaryOperator<String> name) {
    Function<List<String>, String> named =
        some -> String.join(" ", some.stream().map(name).toList());
    return words
        + (groups.isEmpty()
            ? ""
            : " (" + String.join(" | ", groups.stream().map(named).toList()) + ")")
        + (callers.isEmpty() ? "" : " while " + named.apply(callers) + " started")
        + (port == 0 ? "" : " (port " + port + ")");
  }
}
