package io.mq.ctl.os.sidecar;

import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * Carries the traffic between nodes that run another program. It applies the network faults that
 * are active in the {@link FaultTables}, and records on each fault what it has affected. Leases and
 * the requests of mqctl are not its concern. Implementations are thread-safe.
 */
public interface Network extends Closeable {

  /** Creates the network of a {@link Sidecar}, which closes it. */
  interface Factory {

    /**
     * Starts to carry traffic.
     *
     * @throws IOException if that is impossible; nothing keeps running then
     */
    Network open(SidecarConfig config, FaultTables faults) throws IOException;
  }

  /**
   * Checks faults before they are injected, so that none is accepted that would have no effect.
   *
   * @throws IllegalArgumentException if this kind of network does not support one of them
   * @throws Refusal if it does, but cannot inject them into this cluster
   */
  void requireSupported(List<FaultSpec> faults) throws Refusal;

  /**
   * Returns the contacts that a host has opened. They are recorded from the first call on.
   *
   * @throws Refusal if this kind of network does not carry the traffic of clients
   */
  default ContactLog contactsOf(NodeId host) throws Refusal {
    throw new Refusal("only a sandbox sees the connections of clients");
  }

  /** Returns false if nodes can bypass this network, and none has used it so far. */
  default boolean carriesPeers() {
    return true;
  }

  /** Returns what the nodes have sent each other; nothing if this kind of network cannot tell. */
  default List<Conversation> conversations() {
    return List.of();
  }

  /**
   * Waits until the network has looked for traffic that escapes the active faults of a node.
   *
   * @return false if it has not yet, so that their evidence may lack a doubt
   */
  default boolean awaitChecked(NodeId node, long timeoutMillis) throws InterruptedException {
    return true;
  }
}
