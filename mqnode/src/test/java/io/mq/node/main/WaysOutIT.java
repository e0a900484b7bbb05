package io.mq.node.main;

import static io.mq.node.Waits.waitFor;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.main.WaysOut.Carries;
import io.mq.node.main.WaysOut.Way;
import io.mq.node.replica.Build;
import io.mq.node.server.api.HttpCaller;
import io.mq.shared.client.ClientSettings;
import io.mq.shared.client.MqClient;
import io.mq.shared.client.Outcome;
import io.mq.shared.json.Json;
import io.mq.shared.wire.Formats;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tries each way out of the queue with each kind of message, in random sequences, against this law:
 * a message that mq removes has reached its reader byte for byte. Any other stays, blocks no
 * message behind it, and has not used up a delivery.
 *
 * <p>Each seed has a topic of its own, which lives through the formats of earlier releases.
 */
final class WaysOutIT {

  private static final int SEEDS = Integer.getInteger("ways.seeds", 24);
  private static final int STEPS = 12;
  private static final String[] JSON = {"Content-Type", "application/json"};

  /** A kind of message, with the end of its body. A binary one has a character for each byte. */
  private record Kind(Carries needs, String end, Map<String, String> attributes) {
    Kind(Carries needs, String end) {
      this(needs, end, Map.of());
    }

    byte[] body(int number) {
      return (number + ":" + end).getBytes(needs == Carries.BYTES ? ISO_8859_1 : UTF_8);
    }
  }

  private static final List<Way> WAYS = List.of(Way.values());

  private static final List<Kind> KINDS =
      List.of(
          new Kind(Carries.XML, "plain"),
          new Kind(Carries.XML, " <a>&amp;\"\\ ]]> ä😀\ufffd\u0085\u2028 "),
          new Kind(Carries.XML, "\n\ndata: a\r\nb\r\t\n"),
          new Kind(Carries.TEXT, "\u001b[31m"),
          new Kind(Carries.TEXT, "\0"),
          new Kind(Carries.TEXT, "\uffff"),
          new Kind(Carries.TEXT, "", Map.of("color", "\u001b")),
          new Kind(Carries.XML, "", Map.of("\u001b", "SQS leaves out such a name")),
          new Kind(Carries.BYTES, "\u00ff\u00fe\0"),
          new Kind(Carries.BYTES, "\u00c3"),
          new Kind(Carries.BYTES, "\u00ed\u00a0\u0080"));

  private record Stored(String body, Carries needs, String group) {}

  @TempDir private Path folder;
  private WaysOut ways;
  private final List<String> violations = new ArrayList<>();

  @Test
  void a_message_is_handed_over_unchanged_or_left_alone() throws Exception {
    List<Topic> topics = IntStream.range(0, SEEDS).mapToObj(Topic::new).toList();
    try (TestCluster cluster = new TestCluster(folder, 1)) {
      run(cluster, Formats.BINARY_MESSAGES - 1, topics, Topic::create);
      run(cluster, Formats.BINARY_MESSAGES, topics, Topic::useBeforeUpgrade);
      run(cluster, Formats.NEWEST, topics, Topic::use);
    }
    assertEquals("", String.join("\n", violations));
  }

  private interface Phase {
    void run(Topic topic) throws Exception;
  }

  private void run(TestCluster cluster, int format, List<Topic> topics, Phase phase)
      throws Exception {
    cluster.parts = upTo(format);
    cluster.startAll();
    cluster.awaitLeader();
    waitFor("format " + format)
        .until(() -> Formats.parse(cluster.state(1).version()).orElseThrow().current() == format);
    List<String> urls = List.of("http://127.0.0.1:" + cluster.address(1).port());
    try (HttpCaller http = cluster.client(1);
        MqClient client = new MqClient(urls, ClientSettings.DEFAULT.withDeadlineMillis(60_000))) {
      ways = new WaysOut(http, client, client.session());
      for (Topic topic : topics) {
        try {
          phase.run(topic);
        } catch (AssertionError | Exception e) {
          violations.add("seed " + topic.seed + " after " + topic.steps + ": " + e);
        }
      }
      assertEquals(List.of(), ways.peek("dead"), violations::toString);
    }
    cluster.stopAll();
  }

  private static NodeParts upTo(int format) {
    return new NodeParts() {
      @Override
      Build build() {
        return new Build() {
          @Override
          public int newestFormat() {
            return format;
          }
        };
      }
    };
  }

  /** A topic, and the messages that it must hold. */
  private final class Topic {
    private final int seed;
    private final SplittableRandom random;
    private final boolean isOrdered;
    private final String name;
    private final List<Stored> stored = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private int puts;

    Topic(int seed) {
      this.seed = seed;
      this.random = new SplittableRandom(seed);
      this.isOrdered = seed % 3 == 0;
      this.name = "t" + seed + (isOrdered ? ".fifo" : "");
    }

    /** One lost delivery makes a dead letter. */
    void create() throws Exception {
      ways.session().createTopic("dead");
      Map<String, Object> settings =
          Map.of("ordered", isOrdered, "deadLetterTopic", "dead", "maxDeliveries", 1);
      assertEquals(
          201,
          ways.http().call("PUT", "/v1/topics/" + name, Json.write(settings), JSON).statusCode());
      put(random.nextInt(8));
    }

    /** In this format, a receive in XML marks all that it cannot carry as binary. */
    void useBeforeUpgrade() throws Exception {
      put(random.nextInt(4));
      if (random.nextInt(3) == 0) {
        read(Way.SQS_XML);
      }
    }

    void use() throws Exception {
      for (int step = 0; step < STEPS; step++) {
        put(random.nextInt(4));
        read(WAYS.get(random.nextInt(WAYS.size())));
      }
      putInJava();
      // These two go on until they are closed, so they come last.
      boolean subscribes = random.nextBoolean();
      steps.add(subscribes ? "subscribe" : "consume");
      remove(
          subscribes ? ways.subscribe(name, stored.size()) : ways.consume(name, stored.size()),
          Carries.BYTES);
      assertEquals(0, Json.parse(show()).number("bytes"));
    }

    private String show() throws Exception {
      return ways.http().call("GET", "/v1/topics/" + name, null).body();
    }

    /** Bodies differ, so that a reader's bytes identify a message. The third one is empty. */
    private void put(int count) throws Exception {
      List<Map<String, Object>> messages = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        puts++;
        Kind kind = puts == 3 ? KINDS.getFirst() : KINDS.get(random.nextInt(KINDS.size()));
        byte[] body = puts == 3 ? new byte[0] : kind.body(puts);
        String group = isOrdered ? "g" + random.nextInt(3) : "";
        stored.add(new Stored(WaysOut.hex(body), kind.needs(), group));
        String base64 = Base64.getEncoder().encodeToString(body);
        messages.add(
            isOrdered
                ? Map.of("messageBase64", base64, "attributes", kind.attributes(), "group", group)
                : Map.of("messageBase64", base64, "attributes", kind.attributes()));
      }
      if (count > 0) {
        String put = Json.write(Map.of("messages", messages));
        assertEquals(201, ways.http().call("POST", WaysOut.path(name), put, JSON).statusCode());
      }
    }

    private void putInJava() {
      byte[] body = {0, -1};
      String group = isOrdered ? "g0" : "";
      stored.add(new Stored(WaysOut.hex(body), Carries.BYTES, group));
      assertInstanceOf(
          Outcome.Done.class,
          isOrdered
              ? ways.session().put(name, body, Map.of("group", group))
              : ways.session().put(name, body));
    }

    private void read(Way way) throws Exception {
      steps.add(way.name());
      List<Stored> offered = offeredTo(way.carries);
      List<String> seen = ways.read(way, name, 1 + random.nextInt(3));

      assertTrue(offered.isEmpty() || !seen.isEmpty(), () -> "got none of " + offered);
      remove(seen, way.carries);
      assertEquals(stored.stream().map(Stored::body).toList(), ways.peek(name), "what stays");
    }

    private void remove(List<String> seen, Carries carries) {
      for (String body : seen) {
        List<Stored> offered = offeredTo(carries);
        stored.remove(
            offered.stream()
                .filter(message -> message.body().equals(body))
                .findFirst()
                .orElseThrow(() -> new AssertionError("got " + body + ", not one of " + offered)));
      }
    }

    /** Returns the messages that may come next. Only the order of a group makes any wait. */
    private List<Stored> offeredTo(Carries carries) {
      List<Stored> offered = new ArrayList<>();
      Set<String> decided = new HashSet<>();
      for (Stored message : stored) {
        boolean fits = message.needs().compareTo(carries) <= 0;
        if ((fits || isOrdered) && decided.add(message.group()) && fits) {
          offered.add(message);
        }
      }
      return offered;
    }
  }
}
