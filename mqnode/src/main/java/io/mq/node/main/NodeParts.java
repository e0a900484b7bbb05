package io.mq.node.main;

import io.mq.node.raft.Rules;
import io.mq.node.replica.Build;
import io.mq.node.replica.identity.AdmissionRules;
import io.mq.node.replica.link.LinkEvents;
import io.mq.node.replica.link.Links;
import io.mq.node.server.loop.ReplicaPort;
import io.mq.node.server.tls.NodeTls;
import io.mq.node.storage.WriteAheadLog;
import io.mq.node.storage.disk.Disk;
import java.time.Duration;
import picocli.CommandLine.ExitCode;

/**
 * The parts of a node that tests can replace: with broken ones, to check that the tools detect the
 * bug, with those of another version, or with those of a node that has no process of its own.
 */
class NodeParts {

  /** The correct parts. */
  static final NodeParts SOUND = new NodeParts();

  /** Returns what the node's version supports. */
  Build build() {
    return Build.CURRENT;
  }

  /** Returns how often the node reads its certificates. */
  Duration tlsPoll() {
    return NodeTls.POLL;
  }

  /** Prints a line of a node's log. */
  void print(String line) {
    System.err.println(line);
  }

  /** Ends the process at once, after a simulated power loss. */
  void halt() {
    NodeProcess.halt(ExitCode.SOFTWARE);
  }

  Rules rules() {
    return Rules.SOUND;
  }

  AdmissionRules admissionRules() {
    return AdmissionRules.SOUND;
  }

  Disk disk(Disk disk) {
    return disk;
  }

  WriteAheadLog log(WriteAheadLog log) {
    return log;
  }

  Links links(Links links) {
    return links;
  }

  LinkEvents incoming(LinkEvents replica) {
    return replica;
  }

  ReplicaPort replica(ReplicaPort replica) {
    return replica;
  }
}
