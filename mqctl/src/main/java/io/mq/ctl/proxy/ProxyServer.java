package io.mq.ctl.proxy;

import io.mq.shared.client.Http;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** All proxies of a cluster, and the admin API on behalf of its nodes. */
public final class ProxyServer implements AutoCloseable {

  private static final int CONNECT_TIMEOUT_MILLIS = 300;
  private static final int MAX_IDLE_CONNECTIONS = 8;

  private static final long BYPASS_MILLIS = 2_000;

  private final Consumer<String> log;
  private final Http http = new Http(CONNECT_TIMEOUT_MILLIS, MAX_IDLE_CONNECTIONS);
  private final List<ProxiedNode> nodes = new ArrayList<>();
  private final List<LinkProxy> links = new ArrayList<>();
  private LinkFaults faults;
  private SupervisedDisks disks;
  private AdminServer admin;
  private Thread bypassWatch;

  private ProxyServer(Consumer<String> log) {
    this.log = log;
  }

  /**
   * Starts all proxies.
   *
   * @param log receives a line for every fault that begins or ends
   * @throws IOException if a port is in use; no proxy keeps running then
   */
  public static ProxyServer start(ProxyConfig plan, Consumer<String> log) throws IOException {
    ProxyServer server = new ProxyServer(log);
    try {
      server.faults =
          new LinkFaults(
              plan.nodes().stream().map(ProxyConfig.Node::id).toList(), server::logFault);
      Callers callers = new Callers(plan.nodes());
      for (ProxyConfig.Link link : plan.links()) {
        server.links.add(new LinkProxy(link, server.faults, callers));
      }
      for (ProxyConfig.Node node : plan.nodes()) {
        server.nodes.add(
            plan.client().isEmpty()
                ? new ProxiedNode(node, () -> ProxiedNode.ask(node, server.http), () -> {})
                : ProxiedNode.of(
                    node,
                    ClientProgram.of(
                        "mqctl",
                        plan.client(),
                        plan.nodes(),
                        line ->
                            log.accept("client for the status of " + node.id() + ": " + line))));
      }
      server.disks = new SupervisedDisks(plan.nodes(), server.faults, server::logFault);
      server.admin = new AdminServer(plan, server.nodes, server.faults, server.disks);
      if (!plan.client().isEmpty()) {
        server.bypassWatch =
            Thread.ofPlatform()
                .daemon()
                .name("bypasses")
                .start(() -> server.watchBypasses(callers));
      }
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  /** A fault proves little if the nodes also have connections that no proxy sees. */
  private void watchBypasses(Callers callers) {
    try {
      while (true) {
        long seen = faults.awaitAny();
        for (Callers.Bypass bypass : callers.bypasses()) {
          faults.doubt(bypass.from(), bypass.to(), bypass.describe());
        }
        faults.awaitChange(seen, BYPASS_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void logFault(NodeId node, String text) {
    log.accept(node + " " + text);
    nodes.stream()
        .filter(each -> each.id().equals(node))
        .forEach(each -> each.addEvent("fault", text, Optional.empty()));
  }

  @Override
  public void close() throws IOException {
    if (admin != null) {
      admin.close();
    }
    if (disks != null) {
      disks.close();
    }
    if (bypassWatch != null) {
      bypassWatch.interrupt();
    }
    nodes.forEach(ProxiedNode::close);
    for (LinkProxy link : links) {
      link.close();
    }
    faults.close();
    http.close();
  }
}
