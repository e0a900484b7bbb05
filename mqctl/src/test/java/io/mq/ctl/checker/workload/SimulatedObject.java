package io.mq.ctl.checker.workload;

import io.mq.shared.history.Values;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** What {@link SimulatedClients} use. Some of its results can be wrong. */
abstract class SimulatedObject {

  record Request(String f, String name, Object value) {}

  record Result(Object value) {
    static final Optional<Result> DONE = Optional.of(new Result(null));

    static Optional<Result> of(Object value) {
      return Optional.of(
          new Result(value instanceof Integer number ? (Object) number.longValue() : value));
    }
  }

  final RandomGenerator random;
  private final double errors;

  /** Creates an object that makes this share of errors. */
  SimulatedObject(RandomGenerator random, double errors) {
    this.random = random;
    this.errors = errors;
  }

  final boolean errs() {
    return errors > 0 && random.nextDouble() < errors;
  }

  /** What a client does next. */
  abstract Request next(String process);

  /** Takes effect; returns empty if the request is refused. */
  abstract Optional<Result> execute(Request request, String process);

  static final class Queue extends SimulatedObject {

    private final Deque<Object> messages = new ArrayDeque<>();
    private int puts;

    Queue(RandomGenerator random) {
      super(random, 0);
    }

    @Override
    Request next(String process) {
      return random.nextInt(100) < 49
          ? new Request("enqueue", "orders", "message-" + puts++)
          : new Request("dequeue", "orders", null);
    }

    @Override
    Optional<Result> execute(Request request, String process) {
      if (request.f().equals("enqueue")) {
        messages.addLast(request.value());
        return Result.DONE;
      }
      return Result.of(messages.pollFirst());
    }
  }

  static final class Registers extends SimulatedObject {

    private final int keys;
    private final int values;
    private final Map<String, Object> contents = new HashMap<>();
    private boolean deletes;

    Registers(RandomGenerator random, double errors, int keys, int values) {
      super(random, errors);
      this.keys = keys;
      this.values = values;
    }

    Registers withDeletes() {
      deletes = true;
      return this;
    }

    @Override
    Request next(String process) {
      String key = "k" + random.nextInt(keys);
      String value = anyValue();
      if (deletes && random.nextInt(4) == 0) {
        return new Request("delete", key, null);
      }
      return switch (random.nextInt(3)) {
        case 0 -> new Request("read", key, null);
        case 1 -> new Request("write", key, value);
        default -> new Request("cas", key, List.of(contents.getOrDefault(key, anyValue()), value));
      };
    }

    private String anyValue() {
      return Integer.toString(random.nextInt(values));
    }

    @Override
    Optional<Result> execute(Request request, String process) {
      Object content = errs() ? anyValue() : contents.get(request.name());
      if (request.f().equals("read")) {
        return Result.of(content);
      }
      if (request.f().equals("delete")) {
        contents.computeIfPresent(request.name(), (_, old) -> errs() ? old : null);
        return Result.DONE;
      }
      List<?> change = Values.elements(request.value());
      if (request.f().equals("cas") && !change.getFirst().equals(content)) {
        return Optional.empty();
      }
      contents.put(request.name(), change.getLast());
      return Result.DONE;
    }
  }

  static final class GrowingSet extends SimulatedObject {

    private final List<Object> elements = new ArrayList<>();
    private int added;

    GrowingSet(RandomGenerator random) {
      super(random, 0.1);
    }

    @Override
    Request next(String process) {
      return switch (random.nextInt(4)) {
        case 0, 1 -> new Request("add", "set", "e" + added++);
        case 2 -> new Request("read", "set", null);
        default -> new Request("final-read", "set", null);
      };
    }

    @Override
    Optional<Result> execute(Request request, String process) {
      if (request.f().equals("add")) {
        elements.add(request.value());
        return Result.DONE;
      }
      List<Object> found = new ArrayList<>(elements);
      if (errs()) {
        found.add("e" + random.nextInt(5));
      }
      if (errs() && !found.isEmpty()) {
        found.remove(random.nextInt(found.size()));
      }
      return Result.of(found);
    }
  }

  static final class Counter extends SimulatedObject {

    private long sum;

    Counter(RandomGenerator random) {
      super(random, 0.2);
    }

    @Override
    Request next(String process) {
      return random.nextInt(3) == 0
          ? new Request("final-read", "counter", null)
          : new Request("add", "counter", random.nextInt(10) - 5L);
    }

    @Override
    Optional<Result> execute(Request request, String process) {
      if (request.f().equals("add")) {
        sum += (Long) request.value();
        return Result.DONE;
      }
      return Result.of(errs() ? sum + random.nextInt(5) : sum);
    }
  }

  /** Delivers messages at random, and refuses the final read until all have been delivered. */
  static final class RedeliveringQueue extends SimulatedObject {

    private final List<Object> messages = new ArrayList<>();
    private final Set<Object> delivered = new HashSet<>();
    private int puts;

    RedeliveringQueue(RandomGenerator random) {
      super(random, 0.2);
    }

    @Override
    Request next(String process) {
      return switch (random.nextInt(5)) {
        case 0, 1 -> new Request("enqueue", "jobs", "m" + puts++);
        case 2, 3 -> new Request("dequeue", "jobs", null);
        default -> new Request("final-read", "jobs", null);
      };
    }

    @Override
    Optional<Result> execute(Request request, String process) {
      return switch (request.f()) {
        case "enqueue" -> {
          messages.add(request.value());
          yield Result.DONE;
        }
        case "dequeue" -> {
          Object message =
              messages.isEmpty() ? null : messages.get(random.nextInt(messages.size()));
          delivered.add(message);
          yield errs() ? Result.of("m" + random.nextInt(4)) : Result.of(message);
        }
        default -> errs() || delivered.containsAll(messages) ? Result.DONE : Optional.empty();
      };
    }
  }

  static final class Ids extends SimulatedObject {

    private int generated;

    Ids(RandomGenerator random) {
      super(random, 0.2);
    }

    @Override
    Request next(String process) {
      return new Request("generate", "ids", null);
    }

    @Override
    Optional<Result> execute(Request request, String process) {
      generated++;
      return Result.of(errs() ? random.nextInt(generated) : generated);
    }
  }

  static final class Lock extends SimulatedObject {

    private String holder;
    private final Set<String> believers = new HashSet<>();

    Lock(RandomGenerator random) {
      super(random, 0.2);
    }

    @Override
    Request next(String process) {
      return new Request(believers.remove(process) ? "release" : "acquire", "lock", null);
    }

    @Override
    Optional<Result> execute(Request request, String process) {
      if (request.f().equals("release")) {
        holder = null;
        return Result.DONE;
      }
      if (holder != null && !errs()) {
        return Optional.empty();
      }
      holder = process;
      believers.add(process);
      return Result.DONE;
    }
  }
}
