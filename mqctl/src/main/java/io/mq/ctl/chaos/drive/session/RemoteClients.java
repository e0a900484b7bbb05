package io.mq.ctl.chaos.drive.session;

import io.mq.ctl.chaos.drive.adapters.base.Messages;
import io.mq.ctl.chaos.drive.adapters.program.LeaderClient;
import io.mq.ctl.chaos.drive.load.Connector;
import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.Reply;
import io.mq.ctl.checker.workload.Request;
import io.mq.ctl.cluster.config.Fields;
import io.mq.shared.history.Operation.Outcome;
import io.mq.shared.id.NodeId;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The clients of a chaos run, whose operations a test performs. They behave like client programs:
 * each stays with its node, and is replaced after a timeout.
 */
final class RemoteClients implements Connector {

  private static final long CONNECT_MILLIS = 20_000;

  private final Channel test;
  private final long run;
  private final Nodes nodes;
  private final AtomicLong lastConnection = new AtomicLong();

  /** Creates the clients of the run that the request with the id {@code run} has started. */
  RemoteClients(Channel test, long run, Nodes nodes) {
    this.test = test;
    this.run = run;
    this.nodes = nodes;
  }

  @Override
  public Client connect(String name, int firstNode, boolean withSession) {
    List<NodeId> all = nodes.cluster().state().nodeIds();
    NodeId own = all.get(firstNode % all.size());
    Connection first = new Connection(own);
    var _ = first.open(); // After a failure, the first request tries again and reports the reason.
    if (!isLeaderOnly()) {
      return first;
    }
    Map<String, Client> connections = new ConcurrentHashMap<>(Map.of(own.toString(), first));
    return new LeaderClient(
        own.toString(),
        node -> connections.computeIfAbsent(node, _ -> new Connection(NodeId.parse(node).get())),
        () -> nodes.cluster().pollHealth().leader().map(leader -> leader.id().toString()),
        () -> connections.values().forEach(Client::close));
  }

  @Override
  public boolean isLeaderOnly() {
    return nodes.cluster().state().description().get(Fields.LEADER_ONLY);
  }

  /** An object of the test that calls one node. */
  private final class Connection implements Client {

    private final NodeId node;
    private final Map<String, Object> description;

    /** Its number while it is open, else 0. */
    private volatile long number;

    Connection(NodeId node) {
      this.node = node;
      this.description = nodes.describe(node);
    }

    /** Returns why the test could not connect, if so. */
    Optional<String> open() {
      if (number != 0) {
        return Optional.empty();
      }
      number = lastConnection.incrementAndGet();
      Optional<String> problem =
          test.ask(message("connect", "node", description), CONNECT_MILLIS)
              .map(answer ->
                  Optional.ofNullable(answer.text("refused", answer.text("unknown", null))))
              .orElse(Optional.of(noAnswer(CONNECT_MILLIS)));
      problem.ifPresent(_ -> close());
      return problem;
    }

    @Override
    public Reply invoke(Request request, int timeoutMillis) {
      Optional<String> problem = open();
      if (problem.isPresent()) {
        return Reply.unavailable(node.toString(), "cannot connect: " + problem.get());
      }
      Optional<JsonObject> answer =
          test.ask(message("perform", "request", Messages.toClient(request)), timeoutMillis);
      if (answer.isEmpty()) {
        close();
        return unknown(noAnswer(timeoutMillis));
      }
      if (answer.get().has("refused")) {
        return Reply.unavailable(node.toString(), answer.get().text("refused", ""));
      }
      if (!answer.get().fields().containsKey("value")) {
        return unknown(answer.get().text("unknown", "the answer has no value"));
      }
      String field = request.call().result().map(Call.Result::field).orElse("value");
      JsonObject body = new JsonObject(Json.object(field, answer.get().fields().get("value")));
      return Messages.fromClient(request.call(), node.toString(), body);
    }

    private Reply unknown(String reason) {
      return new Reply(Outcome.UNKNOWN, null, node.toString(), 0, reason);
    }

    private Map<String, Object> message(String type, Object... fields) {
      Map<String, Object> message = Json.object("type", type, "run", run, "connection", number);
      message.putAll(Json.object(fields));
      return message;
    }

    @Override
    public void close() {
      if (number != 0) {
        test.send(message("disconnect"));
        number = 0;
      }
    }
  }

  private static String noAnswer(long millis) {
    return "no answer within " + millis + " ms";
  }
}
