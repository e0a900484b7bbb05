package io.mq.ctl.checker.workload;

import static io.mq.shared.check.Findings.at;

import io.mq.shared.check.Findings;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds Kafka transactions that polled each other's messages (G1c). Jepsen forbids or allows that
 * by an option that a history does not record, so the verdict is undecided.
 */
final class PollCycles {

  /** By the number of a step, the first step of its transaction, if that has several. */
  private final Map<Long, Operation> transactions = new HashMap<>();

  /** By transaction, the others whose messages it polled. */
  private final Map<Operation, Set<Operation>> sources = new LinkedHashMap<>();

  /** Takes operations in the order of their calls. Those of a client overlap in a transaction. */
  PollCycles(List<Operation> operations) {
    Map<String, Operation> firsts = new HashMap<>();
    for (Operation step : operations) {
      if (step.outcome() != Outcome.OK) {
        continue;
      }
      Operation first = firsts.get(step.process());
      if (first != null && step.callIndex() < first.returnIndex()) {
        transactions.put(first.op(), first);
        transactions.put(step.op(), first);
      } else {
        firsts.put(step.process(), step);
      }
    }
  }

  /** Notes that a poll returned the message of a send, which is null if it was never sent. */
  void add(Operation send, Operation poll) {
    Operation sender = send == null ? null : transactions.get(send.op());
    Operation poller = transactions.get(poll.op());
    if (sender != null && poller != null && sender.op() != poller.op()) {
      sources.computeIfAbsent(poller, _ -> new LinkedHashSet<>()).add(sender);
    }
  }

  /** Searches depth first, and removes each edge that it follows. */
  void check(Findings findings) {
    for (Operation root : sources.keySet()) {
      Deque<Operation> path = new ArrayDeque<>(List.of(root));
      Set<Operation> onPath = new HashSet<>(path);
      while (!path.isEmpty()) {
        Operation poller = path.getLast();
        Set<Operation> left = sources.getOrDefault(poller, Set.of());
        if (left.isEmpty()) {
          onPath.remove(path.removeLast());
          continue;
        }
        Operation sender = left.iterator().next();
        left.remove(sender);
        if (!onPath.add(sender)) {
          findings.undecided(
              ("the transactions that %s began %s and %s began %s each depend on a message of the"
                      + " other (G1c), which Jepsen allows only with its option ww-deps")
                  .formatted(
                      sender.process(),
                      at(sender.callNanos()),
                      poller.process(),
                      at(poller.callNanos())));
          return;
        }
        path.addLast(sender);
      }
    }
  }
}
