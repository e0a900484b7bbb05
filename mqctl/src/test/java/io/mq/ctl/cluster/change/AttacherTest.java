package io.mq.ctl.cluster.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.mq.ctl.cluster.Clusters;
import io.mq.ctl.cluster.admin.ClusterHealth;
import io.mq.ctl.cluster.host.FreePorts;
import io.mq.ctl.cluster.state.AddressMapping;
import io.mq.ctl.cluster.state.Attachment;
import io.mq.ctl.cluster.state.ClusterAccess;
import io.mq.ctl.cluster.state.ClusterState;
import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Attaches a stand-in for a node, whose advertised addresses lead nowhere. */
class AttacherTest {

  private static final String LOGIN_PAGE = "<html>Log in</html>";

  @TempDir private Path home;

  private final List<HttpServer> servers = new ArrayList<>();
  private final List<String> tokensAtLoginPage = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<Integer> unused = FreePorts.find(2, Set.of("127.0.0.1"), Set.of());

  @AfterEach
  void stopServers() {
    servers.forEach(server -> server.stop(0));
  }

  @Test
  void the_host_that_a_gateway_names_does_not_get_the_admin_token() throws IOException {
    String gateway = serve(307, "http://" + serve(401, LOGIN_PAGE) + "/admin/state");

    assertThrows(ClusterException.class, () -> attach(List.of(), gateway));

    assertEquals(Set.of("Bearer none"), Set.copyOf(tokensAtLoginPage));
  }

  @Test
  void the_urls_of_tunnels_become_mappings_in_any_order() throws IOException {
    String internal = serve(200, state("blue", "127.0.0.1"));
    String clients = serve(307, "http://127.0.0.1:" + unused.get(1) + "/admin/state");

    ClusterHealth health = attach(List.of(), clients, internal);

    assertTrue(health.leader().isPresent());
    assertEquals(List.of(), warnings);
    assertEquals(
        List.of(
            "127.0.0.1:" + unused.get(1) + "=" + internal,
            "127.0.0.1:" + unused.get(0) + "=" + clients),
        saved().attachment().orElseThrow().mappings().stream().map(Object::toString).toList());
  }

  @Test
  void a_mapped_name_need_not_resolve_and_a_port_without_a_way_is_reported() throws IOException {
    String internal = serve(200, state("blue", "mq1.invalid"));
    String advertised = "mq1.invalid:" + unused.get(1);

    ClusterHealth health =
        attach(List.of(advertised + "=" + internal, "mq1.invalid=127.0.0.1"), advertised);

    assertEquals("http://" + advertised, health.requireLeader().node().adminUrl());
    assertEquals(1, warnings.size());
    assertTrue(
        warnings.getFirst().startsWith("n1 at mq1.invalid:" + unused.get(0)), warnings.getFirst());
  }

  @Test
  void urls_of_two_clusters_and_the_name_of_another_are_refused() throws IOException {
    String blue = serve(200, state("blue", "127.0.0.1"));
    String red = serve(200, state("red", "127.0.0.1"));

    assertRefused("the URLs lead to two clusters", blue, red);
    attach(List.of(), blue);
    assertRefused("the name prod belongs to another cluster", red);
    assertEquals("blue", saved().clusterId());
  }

  @Test
  void another_server_is_not_taken_for_a_node() throws IOException {
    assertRefused("is not the internal port of an mqnode", serve(200, "<html>"));
    assertRefused("is not the internal port of an mqnode", serve(200, "{}"));
  }

  private void assertRefused(String reason, String... addresses) {
    String message =
        assertThrows(ClusterException.class, () -> attach(List.of(), addresses)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  private ClusterHealth attach(List<String> mappings, String... addresses) {
    Attachment how =
        new Attachment(
            false,
            mappings.stream().map(text -> AddressMapping.parse(text).orElseThrow()).toList());
    return new Attacher(clusters(), "prod", ClusterAccess.PLAIN.with(how), "token", warnings::add)
        .attach(Stream.of(addresses).map(address -> "http://" + address).toList());
  }

  private Clusters clusters() {
    return new Clusters(Map.of("XDG_STATE_HOME", home.toString()));
  }

  private ClusterState saved() {
    return clusters().home().folder("prod").read().orElseThrow();
  }

  private String state(String cluster, String host) {
    return """
    {"node":"n1","clusterId":"%s","role":"LEADER","members":[{"node":"n1","suffrage":"voter",
     "clientUrl":"http://%s:%d","peerUrl":"http://%2$s:%4$d"}]}
    """
        .formatted(cluster, host, unused.get(0), unused.get(1));
  }

  /** Answers every request with a body, or a redirect to it, and returns its address. */
  private String serve(int status, String text) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = text.getBytes(StandardCharsets.UTF_8);
          if (status == 307) {
            exchange.getResponseHeaders().add("Location", text);
          }
          String token = exchange.getRequestHeaders().getFirst("Authorization");
          if (text.equals(LOGIN_PAGE)) {
            tokensAtLoginPage.add(token);
          } else if (token.equals("Bearer none")) {
            exchange.getResponseHeaders().add("Mq-Error", "UNAUTHORIZED");
          }
          exchange.sendResponseHeaders(status, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    servers.add(server);
    return "127.0.0.1:" + server.getAddress().getPort();
  }
}
