package io.mq.node.main;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.replica.identity.Bootstrap;
import io.mq.node.server.auth.NodeSecrets;
import io.mq.node.server.tls.TlsSettings;
import io.mq.shared.config.NodeConfigReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** When a node without users may start. No test listens. */
final class NodeUsersTest {

  private static final String CONFIG =
      "{\"addresses\": [{\"ip\": \"192.0.2.1\", \"port\": 4001, \"internal_port\": 5001}]}";

  private Optional<String> key = Optional.empty();
  private Optional<TlsSettings> tls = Optional.empty();
  private boolean mayBeOpen;

  private NodeUsers load(boolean isLoopback) throws Exception {
    Node.Options options =
        new Node.Options(
            NodeConfigReader.parse(CONFIG, 0),
            Path.of("data"),
            false,
            false,
            false,
            Optional.empty(),
            NodeSecrets.read(_ -> null),
            key,
            tls,
            MonitorOptions.DEFAULT,
            Optional.empty(),
            mayBeOpen,
            Bootstrap.NEW);
    return NodeUsers.load(options, isLoopback, _ -> {});
  }

  private void useTls(TlsSettings.Mode mode) {
    tls = Optional.of(new TlsSettings(Path.of("cert"), Path.of("key"), Path.of("ca"), mode));
  }

  @Test
  void other_machines_are_served_without_credentials_only_on_request() throws Exception {
    assertTrue(load(true).authenticator().isOpen());
    String refusal = assertThrows(IOException.class, () -> load(false)).getMessage();
    assertTrue(refusal.contains("192.0.2.1:4001") && refusal.contains("MQ_OPEN=true"), refusal);

    mayBeOpen = true;

    assertTrue(load(false).isOpenToAll());
  }

  @Test
  void tls_is_enough_only_if_clients_need_a_certificate() throws Exception {
    useTls(TlsSettings.Mode.REQUIRED);
    assertThrows(IOException.class, () -> load(false));

    useTls(TlsSettings.Mode.MUTUAL);
    assertFalse(load(false).isOpenToAll());
  }

  @Test
  void a_key_for_sqs_closes_all_routes() throws Exception {
    key = Optional.of("key:secret");
    mayBeOpen = true;

    assertFalse(load(true).authenticator().isOpen());
    assertFalse(load(false).authenticator().isOpen());
  }
}
