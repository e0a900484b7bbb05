package io.mq.node.server.api;

import io.mq.node.server.auth.Authenticator;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.http.RequestObserver;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.id.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The client API with a fake replica. */
final class ApiFixture implements AutoCloseable {

  static final int MAX_BODY_BYTES = 2_000;

  final FakeReplica replica = new FakeReplica();
  final List<String> log = Collections.synchronizedList(new ArrayList<>());
  final ClientApi api;
  final HttpCaller http;

  ApiFixture() throws IOException {
    this(120_000);
  }

  ApiFixture(int timeoutMillis) throws IOException {
    this(new NodeLimits(MAX_BODY_BYTES, 4, timeoutMillis));
  }

  ApiFixture(NodeLimits limits) throws IOException {
    this(limits, 256 << 10);
  }

  ApiFixture(NodeLimits limits, int maxTransferBytes) throws IOException {
    api =
        new ClientApi(
            ListeningPort.bind("127.0.0.1", 0),
            Set.of("queue.example"),
            Authenticator.OPEN,
            replica,
            limits,
            maxTransferBytes,
            node ->
                node.equals(new NodeId(2)) ? Optional.of("http://leader:8001") : Optional.empty(),
            FakeReplica.alone(0),
            (_, _, _) -> List.of(),
            RequestObserver.NONE,
            log::add);
    http = new HttpCaller(api.port());
  }

  @Override
  public void close() {
    http.close();
    api.close();
  }
}
