package io.mq.ctl.cli.ui;

import io.mq.shared.id.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Connects events with what led to them: an election with the trouble before it, and trouble with
 * the command that made it. Confined to one thread at a time.
 */
final class Causes {

  /** Nothing later follows from a command or from trouble. */
  private static final Duration LATEST = Duration.ofSeconds(5);

  private static final long UNKNOWN = 0;

  private long command;
  private Instant commandAt = Instant.MIN;
  private String words = "";
  private long trouble;
  private Instant troubleAt = Instant.MIN;

  /** The last event of each node that tries to be elected. */
  private final Map<NodeId, Long> campaigns = new TreeMap<>();

  void commanded(long event, Instant at, List<String> command) {
    this.command = event;
    this.commandAt = at;
    this.words = String.join(" ", command);
  }

  /** Returns the last command if it names {@code subject}. */
  long command(Instant at, String subject) {
    return isRecent(commandAt, at) && words.contains(subject) ? command : UNKNOWN;
  }

  /** Returns what led to a new role of a node. */
  long ofRole(Instant at, NodeId node) {
    long recent = isRecent(troubleAt, at) ? trouble : command(at, node.toString());
    return campaigns.getOrDefault(node, recent);
  }

  void trouble(long event, Instant at) {
    trouble = event;
    troubleAt = at;
    campaigns.clear();
  }

  /** Notes the event that told a new role of a node. */
  void changed(long event, Instant at, NodeId node, String role) {
    switch (role) {
      case "pre-candidate", "candidate" -> campaigns.put(node, event);
      case "leader" -> campaigns.clear();
      default -> trouble(event, at);
    }
  }

  private static boolean isRecent(Instant event, Instant now) {
    return event.isAfter(now.minus(LATEST));
  }
}
