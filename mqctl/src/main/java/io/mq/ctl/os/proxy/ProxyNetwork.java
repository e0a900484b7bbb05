package io.mq.ctl.os.proxy;

import io.mq.ctl.os.sidecar.FaultTables;
import io.mq.ctl.os.sidecar.Network;
import io.mq.ctl.os.sidecar.Refusal;
import io.mq.ctl.os.sidecar.SidecarConfig;
import io.mq.shared.fault.ActiveFault;
import io.mq.shared.fault.Effect.NetworkEffect;
import io.mq.shared.fault.FaultSpec;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A network of TCP proxies on this machine, which nodes dial instead of each other. */
public final class ProxyNetwork implements Network {

  private static final long BYPASS_MILLIS = 2_000;

  private final String noNetworkFaults;
  private final FaultTables tables;
  private final LinkFaults faults;
  private final Callers callers;
  private final List<LinkProxy> links = new ArrayList<>();
  private final Thread bypassWatch =
      Thread.ofPlatform().daemon().name("bypasses").unstarted(this::watchBypasses);

  /** The faults that were active during all of the last search for bypasses. Guarded by this. */
  private List<ActiveFault> checked = List.of();

  /**
   * Starts all proxies.
   *
   * @throws IOException if a port is in use; no proxy keeps running then
   */
  public ProxyNetwork(SidecarConfig config, FaultTables tables) throws IOException {
    noNetworkFaults = config.noNetworkFaults();
    this.tables = tables;
    faults = new LinkFaults(tables, false);
    callers = new Callers(config.nodes());
    try {
      for (SidecarConfig.Link link : config.links()) {
        links.add(new LinkProxy(link, faults, callers));
      }
    } catch (IOException e) {
      close();
      throw e;
    }
    if (!config.client().isEmpty() || config.nodes().getFirst().probes().isPresent()) {
      bypassWatch.start();
    }
  }

  @Override
  public void requireSupported(List<FaultSpec> specs) throws Refusal {
    if (noNetworkFaults != null) {
      throw new Refusal("network faults are impossible: " + noNetworkFaults);
    }
    if (!faults.carriedTraffic()) {
      throw new Refusal(
          "no traffic between the nodes passes the proxies, so the fault would have no effect;"
              + " mqctl doctor -f FILE finds the right peers_dial");
    }
    specs.forEach(faults::requireSupported);
  }

  @Override
  public boolean carriesPeers() {
    return faults.carriedTraffic();
  }

  /** A fault proves little if the nodes also have connections that no proxy sees. */
  private void watchBypasses() {
    try {
      while (true) {
        long seen = faults.awaitAny();
        List<ActiveFault> active =
            tables.nodes().stream().flatMap(node -> active(node).stream()).toList();
        for (Callers.Bypass bypass : callers.bypasses()) {
          faults.doubt(bypass.from(), bypass.to(), bypass.describe());
        }
        setChecked(active);
        faults.awaitChange(seen, BYPASS_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private List<ActiveFault> active(NodeId node) {
    return tables.of(node).withEffect(NetworkEffect.class);
  }

  private synchronized void setChecked(List<ActiveFault> active) {
    checked = active;
    notifyAll();
  }

  @Override
  public synchronized boolean awaitChecked(NodeId node, long timeoutMillis)
      throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    while (bypassWatch.getState() != Thread.State.NEW && !checked.containsAll(active(node))) {
      if (endNanos - System.nanoTime() <= 0) {
        return false;
      }
      TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
    }
    return true;
  }

  @Override
  public void close() throws IOException {
    bypassWatch.interrupt();
    for (LinkProxy link : links) {
      link.close();
    }
  }
}
