package io.mq.node.server.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.raft.Configuration;
import io.mq.node.raft.RaftStatus.RoleName;
import io.mq.node.replica.AdminOutcome;
import io.mq.node.server.api.FakeReplica;
import io.mq.node.server.api.HttpCaller;
import io.mq.node.server.fault.ManualTimers;
import io.mq.node.server.http.HttpServer;
import io.mq.node.server.http.Limits;
import io.mq.node.server.http.ListeningPort;
import io.mq.node.server.http.Route;
import io.mq.shared.fault.Effect;
import io.mq.shared.fault.FaultTable;
import io.mq.shared.id.NodeId;
import io.mq.shared.wire.AdminState;
import io.mq.shared.wire.NodeEvent;
import java.lang.reflect.RecordComponent;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manual and the OpenAPI file describe the admin API as it is. */
final class AdminDocsTest {

  private static final NodeId N1 = new NodeId(1);

  private final FakeReplica replica = new FakeReplica();
  private final List<Route> routes =
      AdminFixture.api(
              replica,
              new FaultTable(
                  () -> new TreeSet<>(List.of(new NodeId(2))), new ManualTimers(), _ -> {}),
              new EventLog(N1, Clock.systemUTC()),
              new ArrayList<>(),
              Optional.of("token"))
          .routes();

  @Test
  void the_openapi_file_has_exactly_the_routes_of_the_node() throws Exception {
    Set<String> real =
        routes.stream().map(it -> it.method() + " " + it.path()).collect(Collectors.toSet());

    assertEquals(real, new AdminDocs().routesOfOpenApi());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          GET  | /admin/state             |
          GET  | /admin/log?after=8&max=6 |
          GET  | /admin/events            |
          POST | /admin/pause             |
          POST | /admin/snapshot          |
          POST | /admin/election          | {"afterMillis":0}
          POST | /admin/transfer          | {"target":"n2"}
          POST | /admin/members           | {"promote":["n2"]}
          POST | /admin/faults            | {"renew":["f1"],"leaseMillis":9}
          PUT  | /admin/faults            | {"faults":[{"effect":"drop","rate":0.5,"seed":1,"peers":["n2"]}]}
          """)
  void the_openapi_file_has_the_status_and_the_fields_of_a_call(
      String method, String target, String body) throws Exception {
    replica.role = target.endsWith("election") ? RoleName.FOLLOWER : RoleName.LEADER;
    TreeSet<NodeId> none = new TreeSet<>();
    replica.membersOutcome =
        new AdminOutcome.Done<>(
            new Configuration(
                new TreeSet<>(Set.of(N1)),
                none,
                none,
                new TreeMap<>(Map.of(N1, "http://c1 http://p1"))));

    ListeningPort any = ListeningPort.bind("127.0.0.1", 0);
    try (HttpServer server =
            HttpServer.start("peer", any, Set.of(), routes, Limits.ofPeerPort(), _ -> {});
        HttpCaller http = new HttpCaller(server.port())) {
      HttpResponse<String> response =
          http.call(method, target, body, "Authorization", "Bearer token");

      assertEquals(List.of(), new AdminDocs().undescribed(method, target, body, response));
    }
  }

  @Test
  void the_openapi_file_has_every_effect_and_the_fields_of_each_record() throws Exception {
    AdminDocs docs = new AdminDocs();
    Set<String> effects = new TreeSet<>();
    for (Effect.Type type : Effect.Type.values()) {
      effects.add(type.toString());
      effects.addAll(type.aliases());
    }

    assertEquals(effects, docs.effects());
    for (Class<?> effect : Effect.class.getDeclaredClasses()) {
      assertTrue(
          !effect.isRecord() || docs.fields("Fault").containsAll(fields(effect)), effect.getName());
    }
    for (Class<?> type :
        List.of(AdminState.class, AdminState.Tls.class, AdminState.Users.class, NodeEvent.class)) {
      assertEquals(fields(type), docs.fields(type.getSimpleName()));
    }
  }

  private static Set<String> fields(Class<?> record) {
    return Stream.of(record.getRecordComponents())
        .map(RecordComponent::getName)
        .collect(Collectors.toSet());
  }
}
