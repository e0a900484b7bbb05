package io.mq.node.queue;

import static io.mq.node.queue.Queues.inGroup;
import static io.mq.node.queue.Queues.plain;
import static io.mq.node.queue.Queues.withId;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.node.queue.QueueState.DamagedException;
import io.mq.node.queue.command.Command;
import io.mq.node.queue.command.Message;
import io.mq.node.queue.command.Receipt;
import io.mq.node.queue.command.Result;
import io.mq.shared.wire.Formats;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openjdk.jol.info.GraphStats;

/** Compares the memory that the queues count with the objects that they really hold. */
class QueueMemoryIT {

  private static final int COUNT = 400;
  private static final long LEASE_MILLIS = 1_000;
  private static final String LONG_NAME = "ä€".repeat(49);

  /** Counting more than this many times the real size would waste the heap. */
  private static final int MAX_FACTOR = 5;

  /** What is not counted because it does not grow: empty tables and shared constants. */
  private static final int FIXED_BYTES = 4_000;

  static {
    System.setProperty("jol.magicFieldOffset", "true"); // Without it, JOL cannot read records.
    System.setProperty("jol.skipDynamicAttach", "true");
    System.setProperty("jol.skipHotspotSAAttach", "true");
  }

  static List<Named<Consumer<Queues>>> kinds() {
    return Stream.of(topics(), messages(), leases(), ids(), sessions())
        .flatMap(List::stream)
        .toList();
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void the_count_covers_the_heap_before_and_after_a_restart(Consumer<Queues> fill)
      throws DamagedException {
    Queues queues = new Queues(Formats.NEWEST);
    fill.accept(queues);

    compare(queues.state());
    queues.restart();
    compare(queues.state());
  }

  private static void compare(QueueState state) {
    long real = GraphStats.parseInstance(state).totalSize();
    long counted = state.memoryBytes() + state.memoryUse().retriablePuts();
    String both = counted + " bytes counted, " + real + " on the heap";
    assertTrue(real > 5 * FIXED_BYTES, "too little to mean anything: " + both);
    assertTrue(real <= counted + FIXED_BYTES && counted <= MAX_FACTOR * real, both);
  }

  @ParameterizedTest
  @ValueSource(longs = {41, 42, 43, 44, 45, 46})
  void no_command_adds_more_than_its_estimate(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    RandomCommands commands = new RandomCommands(random.split());
    PutBodies bodies = new PutBodies();
    QueueState state = new QueueState();
    for (int index = 1; index <= 10_000; index++) {
      Command command = commands.next();
      long before = state.memoryBytes();
      long estimate = state.maxGrowthBytes(command, _ -> List.of());

      Result result = bodies.apply(state, command, index, 7L * index);

      commands.saw(result);
      if (command instanceof Command.InSession && result instanceof Result.Messages answer) {
        estimate += answer.messages().size() * HeapSizes.deadLetter("t0");
      }
      long added = state.memoryBytes() - before;
      assertTrue(added <= estimate, command + " added " + added + " bytes, not " + estimate);
    }
  }

  private static List<Named<Consumer<Queues>>> topics() {
    return List.of(
        kind("topics", q -> times(i -> q.create("t" + i))),
        kind("long names", q -> times(i -> q.create(LONG_NAME + i, "ordered=true"))),
        kind(
            "settings",
            q ->
                times(i ->
                    q.create(
                        "t" + i,
                        "source=" + LONG_NAME + i,
                        "maxMessages=1",
                        "maxDeliveries=1",
                        "deadLetterTopic=" + LONG_NAME))),
        kind(
            "tags",
            q ->
                q.create(
                    "t",
                    IntStream.range(0, COUNT)
                        .mapToObj(i -> "attribute." + i + "=€" + i)
                        .toArray(String[]::new))),
        kind("copies", q -> copies(q, "deduplication=BY_CONTENT")),
        kind("ordered copies", q -> copies(q, "ordered=true")),
        kind(
            "topics that were full once",
            q -> {
              for (int i = 0; i < 20; i++) {
                q.create("t" + i, "ordered=true", "deduplication=BY_CONTENT");
                put(q, "t" + i, number -> inGroup("g" + number, "m" + number));
                q.pass(1);
                q.put("t" + i, plain("last"));
                q.apply(new Command.Get("t" + i, COUNT));
              }
              q.pass(RecentIds.WINDOW_MILLIS - 2);
            }));
  }

  private static List<Named<Consumer<Queues>>> messages() {
    return List.of(
        kind(
            "waiting messages",
            q -> {
              q.create("t");
              IntStream.range(0, 100).forEach(_ -> put(q, "t", _ -> plain("m")));
            }),
        kind("groups", q -> groups(q, "t", 1)),
        kind("groups of two", q -> groups(q, "t", 2)),
        kind("delayed messages", q -> groups(q, "t", 1, "delayMillis=1000")),
        kind(
            "groups after their delay",
            q -> {
              groups(q, "t", 1, "delayMillis=1000");
              q.pass(1_000);
            }),
        kind("dead letters", q -> deadLetters(q, "ordered=false")),
        kind("ordered dead letters", q -> deadLetters(q, "ordered=true")));
  }

  private static List<Named<Consumer<Queues>>> leases() {
    return List.of(
        kind(
            "leases with request ids",
            q -> {
              groups(q, "t", 1);
              times(i -> q.apply(new Command.Lease("t", 1, LEASE_MILLIS).withRequestId("r" + i)));
            }),
        kind("a few leases among many messages", QueueMemoryIT::leaseOneOfEachChunk),
        kind(
            "a few expired leases among many messages",
            q -> {
              leaseOneOfEachChunk(q);
              q.pass(LEASE_MILLIS);
            }),
        kind(
            "groups with expired leases",
            q -> {
              groups(q, "t", 1);
              q.apply(new Command.Lease("t", COUNT, LEASE_MILLIS));
              q.pass(LEASE_MILLIS);
            }));
  }

  private static List<Named<Consumer<Queues>>> ids() {
    return List.of(
        kind(
            "deduplication ids, most of which have expired",
            q -> {
              q.create("t", "deduplication=BY_ID", "publishesOnly=true");
              for (int second = 0; second < 10; second++) {
                String prefix = second + "/";
                put(q, "t", i -> withId(prefix + i, "m"));
                q.pass(1_000);
              }
              q.pass(RecentIds.WINDOW_MILLIS - 6_000);
            }),
        kind(
            "retriable puts",
            q -> {
              q.create("t", "publishesOnly=true");
              for (int i = 0; i < 2 * COUNT; i++) {
                q.apply(
                    new Command.RetriablePut(new Command.Put("t", List.of(withId("r" + i, "m")))));
              }
            }));
  }

  private static List<Named<Consumer<Queues>>> sessions() {
    return List.of(
        kind("sessions", q -> times(_ -> q.openSession())),
        kind("small answers", q -> times(i -> inSession(q, new Command.Purge("t" + i)))),
        kind(
            "answers with messages",
            q -> {
              deadLetters(q, "ordered=false");
              inSession(q, new Command.Get("dead", COUNT));
            }),
        kind(
            "answers with receipts",
            q -> {
              q.create("t");
              inSession(
                  q,
                  new Command.Return(
                      "t",
                      IntStream.range(0, 2 * COUNT).mapToObj(i -> new Receipt(i, 1)).toList()));
            }),
        kind(
            "answers with duplicates",
            q -> {
              q.create("t", "deduplication=BY_ID", "publishesOnly=true");
              List<Message> messages =
                  IntStream.range(0, COUNT).mapToObj(i -> withId("" + i, "m")).toList();
              IntStream.range(0, 5).forEach(_ -> inSession(q, new Command.Put("t", messages)));
            }));
  }

  private static void copies(Queues queues, String setting) {
    queues.create("t");
    times(i -> queues.create("s" + i, "source=t", setting));
    queues.put("t", plain("a"), plain("b"), inGroup("g", "c"));
  }

  private static void groups(Queues queues, String topic, int messagesEach, String... settings) {
    queues.create(
        topic,
        Stream.concat(Stream.of("ordered=true"), Stream.of(settings)).toArray(String[]::new));
    for (int round = 0; round < messagesEach; round++) {
      put(queues, topic, i -> inGroup("g" + i, "m"));
    }
  }

  private static void deadLetters(Queues queues, String setting) {
    queues.create("dead", setting);
    groups(queues, LONG_NAME, 1, "deadLetterTopic=dead", "maxDeliveries=1");
    queues.apply(new Command.Lease(LONG_NAME, COUNT, LEASE_MILLIS));
    queues.pass(LEASE_MILLIS);
    queues.apply(new Command.Get(LONG_NAME, 1));
  }

  private static void leaseOneOfEachChunk(Queues queues) {
    queues.create("t");
    for (int i = 0; i < 200; i++) {
      queues.put("t", IntStream.range(0, 40).mapToObj(_ -> plain("m")).toArray(Message[]::new));
      queues.apply(new Command.Lease("t", 1, LEASE_MILLIS).withRequestId("r" + i));
      queues.apply(new Command.Get("t", 39));
    }
  }

  private static void inSession(Queues queues, Command.TopicCommand command) {
    queues.apply(new Command.InSession(queues.openSession(), 1, 0, Long.MAX_VALUE, command));
  }

  private static void put(Queues queues, String topic, IntFunction<Message> message) {
    queues.put(topic, IntStream.range(0, COUNT).mapToObj(message).toArray(Message[]::new));
  }

  private static void times(IntConsumer action) {
    IntStream.range(0, COUNT).forEach(action);
  }

  private static Named<Consumer<Queues>> kind(String name, Consumer<Queues> fill) {
    return Named.of(name, fill);
  }
}
