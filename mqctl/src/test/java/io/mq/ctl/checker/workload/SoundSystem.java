package io.mq.ctl.checker.workload;

import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Values;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** A correct system for each workload. Its nodes refuse some requests, and many time out. */
final class SoundSystem extends SimulatedObject {

  private static final String KEY = "k";

  private final History.Header header;
  private final boolean repeatsValues;
  private final Deque<Object> queue = new ArrayDeque<>();
  private final List<Object> elements = new ArrayList<>();
  private final Map<Object, Object> cells = new HashMap<>();
  private final Set<String> holders = new HashSet<>();
  private final Long[] balances = {50L, 30L, 20L};
  private long values;
  private long number;

  private SoundSystem(RandomGenerator random, History.Header header, boolean repeatsValues) {
    super(random, 0);
    this.header = header;
    this.repeatsValues = repeatsValues;
  }

  /**
   * Returns the history of a run, with its final reads.
   *
   * @param repeatsValues whether clients write only 0 to 4, as those of Jepsen do
   */
  static History history(RandomGenerator random, History.Header header, boolean repeatsValues) {
    SoundSystem system = new SoundSystem(random, header, repeatsValues);
    HistoryBuilder builder = new HistoryBuilder(header);
    HistoryRecorder recorder = new HistoryRecorder(builder);
    if (header.workload().equals("bank")) {
      long op = recorder.invoke(0, "setup", "open", KEY, List.of(system.balances));
      recorder.ok(0, op, null, "n1", 0);
    }
    int clients = random.nextInt(2, 7);
    // With repeated values, the search is exponential in the unknown outcomes. And each unknown get
    // that acknowledges excuses a loss.
    boolean excusesLosses = header.options().containsKey(Options.GETS_ACKNOWLEDGE);
    double unknown = random.nextDouble(0.05, repeatsValues ? 0.25 : 0.5) / (excusesLosses ? 10 : 1);
    new SimulatedClients(random, recorder, system, clients, unknown)
        .run(random.nextInt(40, repeatsValues || excusesLosses ? 100 : 250));
    long nanos = 1_000_000_000;
    for (Request request : system.finalReads()) {
      long op = recorder.invoke(nanos++, "drain", request.f(), KEY, request.value());
      recorder.ok(nanos++, op, system.perform(request, "drain").orElseThrow().value(), "n1", 0);
    }
    return builder.build();
  }

  private List<Request> finalReads() {
    Request read = request("final-read", null);
    return switch (header.workload()) {
      case "g-set", "set-full", "broadcast", "g-counter", "pn-counter", "bank" ->
          List.of(read, read);
      case "queue", "at-least-once-queue" -> {
        if (header.workload().equals("at-least-once-queue") && header.options().isEmpty()) {
          queue.addAll(elements); // The messages that no client has acknowledged come again.
        }
        List<Request> gets = new ArrayList<>();
        queue.forEach(_ -> gets.add(request("dequeue", null)));
        gets.add(header.workload().equals("queue") ? request("dequeue", null) : read);
        yield gets;
      }
      case "kafka" -> List.of(request("final-poll", Map.of(KEY, 0L)));
      default -> List.of();
    };
  }

  @Override
  Request next(String process) {
    boolean reads = random.nextBoolean();
    Request read = request("read", null);
    long value = repeatsValues ? random.nextInt(5) : ++values;
    return switch (header.workload()) {
      case "lin-kv" -> reads ? read : update(value);
      case "queue", "at-least-once-queue" ->
          reads ? request("dequeue", null) : request("enqueue", "m" + value);
      case "g-set", "set-full", "broadcast" -> reads ? read : request("add", value);
      case "g-counter" -> reads ? read : request("add", random.nextLong(5));
      case "pn-counter" -> reads ? read : request("add", random.nextLong(-5, 5));
      case "unique-ids" -> request("generate", null);
      case "echo" -> request("echo", "text " + value);
      case "lock" -> request(holders.contains(process) ? "release" : "acquire", null);
      case "bank" -> reads ? read : request("transfer", List.of(value % 3, (value + 1) % 3, 5L));
      case "kafka" ->
          reads
              ? request("poll", Map.of(KEY, random.nextLong(elements.size() + 1)))
              : request("send", List.of(KEY, value));
      default -> request("txn", transaction());
    };
  }

  private static Request request(String f, Object value) {
    return new Request(f, KEY, value);
  }

  private Request update(long value) {
    return random.nextBoolean() || !cells.containsKey(KEY)
        ? request("write", value)
        : request("cas", List.of(cells.get(KEY), value));
  }

  private List<Object> transaction() {
    String write = header.workload().equals("txn-list-append") ? "append" : "w";
    List<Object> steps = new ArrayList<>();
    for (int i = random.nextInt(1, 5); i > 0; i--) {
      long key = values / 12 + random.nextInt(3);
      steps.add(
          random.nextBoolean() ? Arrays.asList("r", key, null) : List.of(write, key, ++values));
    }
    return steps;
  }

  @Override
  Optional<Result> execute(Request request, String process) {
    boolean isRefused = !request.f().equals("release") && random.nextInt(10) == 0;
    return isRefused ? Optional.empty() : perform(request, process);
  }

  private Optional<Result> perform(Request request, String process) {
    Object value = request.value();
    List<?> parts = Values.elements(value);
    return switch (request.f()) {
      case "read", "final-read" -> Result.of(content());
      case "write" -> done(() -> cells.put(KEY, value));
      case "cas" -> Result.DONE.filter(_ -> cells.replace(KEY, parts.getFirst(), parts.getLast()));
      case "enqueue" -> done(() -> queue.add(value));
      case "dequeue" -> {
        Optional.ofNullable(queue.peek()).ifPresent(elements::add);
        yield Result.of(queue.poll());
      }
      case "add" -> done(() -> elements.add(value));
      case "generate" -> Result.of(++number);
      case "echo" -> Result.of(value);
      case "acquire" -> Result.DONE.filter(_ -> acquire(process));
      case "release" -> done(() -> holders.remove(process));
      case "transfer" -> Result.DONE.filter(_ -> transfer(parts));
      case "send" -> {
        elements.add(List.of((long) elements.size(), parts.getLast()));
        yield Result.of(elements.size() - 1);
      }
      case "poll", "final-poll" -> {
        long from = (Long) ((Map<?, ?>) value).get(KEY);
        int limit = request.f().equals("poll") ? 5 : elements.size();
        yield Result.of(Map.of(KEY, elements.stream().skip(from).limit(limit).toList()));
      }
      default -> Result.of(parts.stream().map(Values::elements).map(this::step).toList());
    };
  }

  private static Optional<Result> done(Runnable effect) {
    effect.run();
    return Result.DONE;
  }

  private Object content() {
    return switch (header.workload()) {
      case "lin-kv" -> cells.get(KEY);
      case "g-counter", "pn-counter" -> elements.stream().mapToLong(Long.class::cast).sum();
      case "bank" -> List.of(balances);
      case "at-least-once-queue" -> null;
      default -> List.copyOf(elements);
    };
  }

  private boolean acquire(String process) {
    return holders.isEmpty() && holders.add(process);
  }

  private boolean transfer(List<?> parts) {
    int from = ((Long) parts.get(0)).intValue();
    long amount = (Long) parts.get(2);
    if (balances[from] < amount) {
      return false;
    }
    balances[from] -= amount;
    balances[((Long) parts.get(1)).intValue()] += amount;
    return true;
  }

  private List<?> step(List<?> step) {
    Object key = step.get(1);
    if (step.getFirst().equals("r")) {
      return Arrays.asList("r", key, cells.get(key));
    }
    List<Object> longer = new ArrayList<>(Values.elements(cells.get(key)));
    longer.add(step.getLast());
    cells.put(key, step.getFirst().equals("w") ? step.getLast() : longer);
    return step;
  }
}
