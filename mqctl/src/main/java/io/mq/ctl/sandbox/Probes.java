package io.mq.ctl.sandbox;

import io.mq.ctl.sidecar.Sockets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The probes that run as commands on the clients' machine, beside the tests. The switch asks while
 * it holds the first packet of a connection, so the socket still exists. Thread-safe.
 */
final class Probes {

  private final Set<Process> running = ConcurrentHashMap.newKeySet();

  void add(Process probe) {
    running.removeIf(each -> !each.isAlive());
    running.add(probe);
  }

  /** Returns true if one of them has a socket with that port. */
  boolean have(int port) {
    return running.stream()
        .filter(Process::isAlive)
        .flatMap(probe -> Sockets.tree(probe.pid()))
        .anyMatch(process -> Sockets.hasPort(process, port));
  }
}
