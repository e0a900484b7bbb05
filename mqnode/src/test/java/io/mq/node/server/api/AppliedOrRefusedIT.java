package io.mq.node.server.api;

import static io.mq.node.server.api.DescribedChange.Place.BODY;
import static io.mq.node.server.api.DescribedChange.Place.HEADER;
import static io.mq.node.server.api.DescribedChange.Place.QUERY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.command.Body;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.TopicSettings;
import io.mq.node.server.api.DescribedChange.Part;
import io.mq.shared.config.NodeLimits;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.Headers;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Each part of a request that changes anything takes effect, or the request is refused and nothing
 * has changed. The cases come from {@code openapi.yaml}. The effect of a request is what it asks of
 * the replica, whose own model checks the rest.
 */
final class AppliedOrRefusedIT {

  private static final long SEED = Long.getLong("seed", 1);
  private static final String JSON = "application/json";

  /** They choose the way of a request, and a header of its response. */
  private static final Set<String> OF_THE_EXCHANGE = Set.of(Headers.FORWARD, Headers.SHOW_ENTRY);

  /** One request to a route, by its parts and their values. */
  private record Call(DescribedChange route, Map<Part, Object> parts) {

    Call with(Part part, Object value) {
      Map<Part, Object> more = new LinkedHashMap<>(parts);
      more.put(part, value);
      return new Call(route, more);
    }

    Call with(Part part) {
      return with(part, part.value());
    }

    Call without(Part part) {
      Map<Part, Object> fewer = new LinkedHashMap<>(parts);
      fewer.remove(part);
      return new Call(route, fewer);
    }
  }

  /** The effect is empty if the request was refused. */
  private record Outcome(List<Object> effect, String response) {
    boolean isRefused() {
      return effect.isEmpty();
    }
  }

  /** A part, in a request that is served. */
  private record Case(Call call, Part part, Outcome outcome) {}

  private static ApiFixture node;
  private static List<DescribedChange> routes;
  private static final List<Case> CASES = new ArrayList<>();

  private final Random random = new Random(SEED);
  private final Set<String> dropped = new TreeSet<>();

  @BeforeAll
  static void findServedRequests() throws Exception {
    node = new ApiFixture(NodeLimits.DEFAULT);
    JsonObject description = Json.parse(node.http.call("GET", "/v1/openapi.json", null).body());
    routes = DescribedChange.all(description, SEED);
    for (DescribedChange route : routes) {
      for (Part part : route.parts()) {
        Optional<Call> served = completed(new Call(route, route.required()).with(part));
        if (served.isPresent()) {
          CASES.add(new Case(served.get(), part, send(served.get(), JSON)));
        }
      }
    }
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void nothing_was_dropped() {
    assertEquals("", String.join("\n", dropped));
  }

  @Test
  void each_described_part_is_served_in_some_request() {
    Set<String> unserved = new TreeSet<>();
    routes.forEach(it -> it.parts().forEach(part -> unserved.add(it.method() + it.path() + part)));
    CASES.forEach(
        it -> unserved.remove(it.call().route().method() + it.call().route().path() + it.part()));

    assertEquals(Set.of(), unserved);
    assertTrue(CASES.size() > 100, "only " + CASES.size());
  }

  @Test
  void a_part_that_is_set_or_changed_makes_a_difference() throws Exception {
    for (Case each : CASES) {
      if (!needsNoEffect(each)) {
        for (Call call :
            List.of(
                each.call().without(each.part()),
                each.call().with(each.part(), each.part().other()))) {
          if (send(call, JSON).effect().equals(each.outcome().effect())) {
            drop(each.call(), each.part() + " has no effect");
          }
        }
      }
    }
  }

  private static boolean needsNoEffect(Case each) {
    String route = each.call().route().name();
    String name = each.part().name();
    boolean isForTheTakesOfBatch =
        name.equals(Headers.ONLY_TEXT) && route.matches("batch (?!take).*");
    // Closing a session takes effect once anyway.
    return OF_THE_EXCHANGE.contains(name) || isForTheTakesOfBatch || route.equals("closeSession");
  }

  @Test
  void a_part_that_is_misspelled_repeated_or_of_another_type_is_refused() throws Exception {
    for (Case each : CASES) {
      Part part = each.part();
      if (isStrict(each.call(), part)) {
        int at = 3 + random.nextInt(Math.max(1, part.name().length() - 3));
        StringBuilder typo = new StringBuilder(part.name());
        Part misspelled = part.named(typo.insert(Math.min(at, typo.length()), 'z').toString());
        expectRefusal(each.call().without(part).with(misspelled), misspelled);
      }
      if (isRead(each) && (!(part.value() instanceof String) || part.place() == BODY)) {
        Object wrong = part.value() instanceof String ? (Object) 1L : "yes";
        expectRefusal(each.call().with(part, wrong), part + " of another type");
      }
      if (part.place() != BODY) {
        Part again = new Part(part.place(), List.of(), part.name(), part.other(), part.value());
        expectRefusal(each.call().with(again), part + " repeated");
      }
    }
  }

  /**
   * A stream reads its numbers only if its topic exists, and closing needs no session's headers.
   */
  private static boolean isRead(Case each) {
    return switch (each.call().route().name()) {
      case "subscribe" -> each.part().place() == HEADER;
      case "closeSession" -> OF_THE_EXCHANGE.contains(each.part().name());
      default -> true;
    };
  }

  @Test
  void a_part_in_another_place_is_refused() throws Exception {
    for (Case each : CASES) {
      Part part = each.part();
      Part plain = part.named(part.name().replace("Mq-", ""));
      List<Part> moved = new ArrayList<>(List.of(plain.in(QUERY, List.of())));
      moved.add(part.named("Mq-" + plain.name()).in(HEADER, List.of()));
      Stream.concat(
              Stream.of(List.<String>of()),
              each.call().parts().keySet().stream().map(Part::parents))
          .distinct()
          .forEach(parents -> moved.add(plain.in(BODY, parents)));
      for (Part other : moved) {
        if (!each.call().route().has(other) && isStrict(each.call(), other)) {
          expectRefusal(each.call().without(part).with(other), other);
        }
      }
    }
  }

  @Test
  void a_header_of_responses_or_of_other_routes_is_refused() throws Exception {
    for (DescribedChange route : routes) {
      Call plain = completed(new Call(route, route.required())).orElseThrow();
      for (Field constant : Headers.class.getFields()) {
        Part header = new Part(HEADER, List.of(), (String) constant.get(null), true, false);
        boolean holdsAnyway =
            route.name().equals("rrmqTake") && header.name().equals(Headers.ONLY_TEXT);
        if (!route.has(header) && !holdsAnyway) {
          expectRefusal(plain.with(header), header);
        }
      }
    }
  }

  @Test
  void json_under_another_label_has_the_same_effect_or_is_refused() throws Exception {
    for (Case each : CASES) {
      if (each.part().place() == BODY) {
        for (String type : List.of("", "text/plain;charset=UTF-8")) {
          Outcome outcome = send(each.call(), type);
          if (!outcome.isRefused() && !outcome.effect().equals(each.outcome().effect())) {
            drop(each.call(), "has another effect with the type '" + type + "'");
          }
        }
      }
    }
  }

  @Test
  void null_removes_a_setting_and_a_misspelled_null_is_refused() throws Exception {
    for (Case each : CASES) {
      if (each.call().route().name().equals("changeTopic") && each.part().place() == BODY) {
        String name = each.part().name();
        send(each.call(), JSON);
        Map<String, Object> before = settings();

        int misspelled = patch(name + "z");
        if (misspelled != 400 || !settings().equals(before)) {
          drop(each.call(), "a misspelled null gets " + misspelled);
        }
        assertEquals(200, patch(name));
        if (before.get(name).equals(settings().get(name))) {
          drop(each.call(), name + " stays after null");
        }
      }
    }
  }

  private static int patch(String removed) throws Exception {
    return node.http.call("PATCH", "/v1/topics/plain", "{\"" + removed + "\":null}").statusCode();
  }

  private static Map<String, Object> settings() throws Exception {
    String topic = node.http.call("GET", "/v1/topics/plain", null).body();
    return Json.parse(topic).object("settings").fields();
  }

  /** The RRMQ API ignores unknown fields and parameters, as its course demands. */
  private static boolean isStrict(Call call, Part part) {
    return part.place() == HEADER || call.route().path().startsWith("/v1/");
  }

  private void expectRefusal(Call call, Object mistake) throws Exception {
    if (!send(call, JSON).isRefused()) {
      drop(call, "ignores " + mistake);
    }
  }

  private void drop(Call call, String what) {
    dropped.add(call.route() + ": " + what);
  }

  /** Adds the parts that the refusals ask for, as a user would, until the request is served. */
  private static Optional<Call> completed(Call call) throws Exception {
    Outcome outcome = send(call, JSON);
    if (!outcome.isRefused()) {
      return Optional.of(call);
    }
    String detail = outcome.response().replaceFirst("(?s).*\"detail\"", "");
    if (!call.route().path().startsWith("/v1/")) {
      detail = Headers.SESSION + " " + Headers.SEQUENCE; // The errors of RRMQ say nothing.
    }
    if (detail.contains("unknown field")) {
      return Optional.empty();
    }
    for (Part part : call.route().parts()) {
      boolean isAskedFor =
          Pattern.compile("\\b" + part.name() + "\\b").matcher(detail).find()
              || part.name().matches("topic|message");
      if (isAskedFor && !call.parts().containsKey(part)) {
        Optional<Call> served = completed(call.with(part));
        if (served.isPresent()) {
          return served;
        }
      }
    }
    return Optional.empty();
  }

  private static Outcome send(Call call, String type) throws Exception {
    resetTopics();
    List<String> query = new ArrayList<>();
    List<String> headers =
        new ArrayList<>(type.isEmpty() ? List.of() : List.of("Content-Type", type));
    Map<String, Object> body = new LinkedHashMap<>();
    call.parts()
        .forEach((part, value) -> {
          switch (part.place()) {
            case QUERY -> query.add(part.name() + "=" + value.toString().replaceAll("[^\\w-]", ""));
            case HEADER -> headers.addAll(List.of(part.name(), value.toString()));
            case BODY -> objectIn(body, part.parents()).put(part.name(), value);
          }
        });
    String topic =
        switch (call.route().name()) {
          case "createTopic", "subscribe" -> "missing"; // A stream would never end.
          case "changeTopic" -> "plain";
          default -> "a";
        };
    String path = call.route().path().replace("{topic}", topic).replace("{session}", "1");
    String response =
        node.http.answer(
            call.route().method(),
            path + (query.isEmpty() ? "" : "?" + String.join("&", query)),
            Json.write(body),
            headers.toArray(String[]::new));
    List<Object> effect = new ArrayList<>(node.replica.commands);
    effect.addAll(node.replica.waits);
    if (call.route().name().equals("subscribe") && response.contains("TOPIC_UNKNOWN")) {
      effect.add(query); // It has got as far as the topic. The tests of subscriptions do the rest.
    }
    boolean saysRefused = response.matches("(?s)4(00|13|15) .*|.*\"status\":400.*");
    assertEquals(saysRefused, effect.isEmpty(), call + " got " + response);
    return new Outcome(effect, response);
  }

  @SuppressWarnings("unchecked") // Only this method fills these lists.
  private static Map<String, Object> objectIn(Map<String, Object> body, List<String> parents) {
    Map<String, Object> object = body;
    for (String parent : parents) {
      Object list = object.computeIfAbsent(parent, _ -> List.of(new LinkedHashMap<>()));
      object = ((List<Map<String, Object>>) list).getFirst();
    }
    return object;
  }

  private static void resetTopics() {
    TopicSettings honoursAll =
        TopicSettings.DEFAULT.with("ordered", true).with("deduplication", "BY_ID");
    for (String topic : List.of("missing", "plain", "a", "b", "c")) {
      var _ = node.replica.execute(new Command.DeleteTopic(topic));
    }
    var _ = node.replica.execute(new Command.CreateTopic("plain"));
    for (String topic : List.of("a", "b", "c")) {
      var _ = node.replica.execute(new Command.CreateTopic(topic, honoursAll));
      var _ = node.replica.execute(Command.Put.of(topic, List.of(Body.of("m"))));
    }
    node.replica.commands.clear();
    node.replica.waits.clear();
  }
}
