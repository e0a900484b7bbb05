package io.mq.ctl.checker.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Model;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.HistoryBuilder;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Kind;
import io.mq.shared.history.Operation.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares the checker with {@link BruteForceChecker} on random histories of each workload; {@code
 * -Dhistories=1000000} compares more than the build does.
 */
class WorkloadComparisonTest {

  private static final int HISTORIES = Integer.getInteger("histories", 5_000);
  private static final CheckSettings SETTINGS =
      new CheckSettings(0, Long.MAX_VALUE, Long.MAX_VALUE);

  /** The simulated objects, and what makes a history of them valid. */
  @SuppressWarnings("ImmutableEnumChecker") // constructors are stateless
  enum Workload {
    LIN_KV(random -> new SimulatedObject.Registers(random, 0.15, 1, 3)) {
      @Override
      boolean isValid(List<Operation> history) {
        return BruteForceChecker.linearizable(history, Model.Register.EMPTY);
      }
    },
    G_SET(SimulatedObject.GrowingSet::new) {
      @Override
      boolean isValid(List<Operation> history) {
        return history.stream().allMatch(o -> new HashSet<>(o.values()).size() == o.values().size())
            && elementsOf(history)
                .allMatch(element ->
                    BruteForceChecker.linearizable(history, new Element(element, false)));
      }
    },
    PN_COUNTER(SimulatedObject.Counter::new) {
      @Override
      boolean isValid(List<Operation> history) {
        return history.stream()
            .filter(o -> o.f().equals("final-read") && o.outcome() == Outcome.OK)
            .allMatch(read ->
                canMake(
                    (Long) read.value(),
                    history.stream()
                        .filter(o -> o.f().equals("add") && o.outcome() != Outcome.FAIL)
                        .filter(o -> o.callIndex() < read.returnIndex())
                        .toList(),
                    read));
      }

      private static boolean canMake(long sum, List<Operation> additions, Operation read) {
        if (additions.isEmpty()) {
          return sum == 0;
        }
        Operation first = additions.getFirst();
        List<Operation> rest = additions.subList(1, additions.size());
        return canMake(sum - (Long) first.value(), rest, read)
            || (first.returnIndex() > read.callIndex() && canMake(sum, rest, read));
      }
    },
    AT_LEAST_ONCE_QUEUE(SimulatedObject.RedeliveringQueue::new) {
      @Override
      boolean isValid(List<Operation> history) {
        List<Operation> known =
            history.stream()
                .filter(o -> o.kind() != Kind.DEQUEUE || o.outcome() == Outcome.OK)
                .toList();
        return elementsOf(known)
            .allMatch(message ->
                BruteForceChecker.linearizable(known, new Message(message, false, false)));
      }
    },
    UNIQUE_IDS(SimulatedObject.Ids::new) {
      @Override
      boolean isValid(List<Operation> history) {
        return BruteForceChecker.linearizable(history, new Ids(Set.of()));
      }
    },
    LOCK(SimulatedObject.Lock::new) {
      @Override
      boolean isValid(List<Operation> history) {
        return BruteForceChecker.linearizable(history, new Mutex(null));
      }
    };

    private final Function<SplittableRandom, SimulatedObject> object;

    Workload(Function<SplittableRandom, SimulatedObject> object) {
      this.object = object;
    }

    abstract boolean isValid(List<Operation> history);

    private static Stream<Object> elementsOf(List<Operation> history) {
      return history.stream().<Object>flatMap(o -> o.values().stream()).distinct();
    }

    private History history(SplittableRandom random) {
      String name = name().toLowerCase(Locale.ROOT).replace('_', '-');
      HistoryBuilder builder = new HistoryBuilder(History.Header.of(name, 1));
      new SimulatedClients(
              random,
              new HistoryRecorder(builder),
              object.apply(random),
              random.nextInt(2, 5),
              random.nextBoolean() ? 0 : 0.3)
          .run(random.nextInt(2, 8));
      return builder.build();
    }
  }

  /** One element of a set that only grows. */
  private record Element(Object element, boolean isPresent) implements Model {
    @Override
    public Optional<Model> after(Operation operation) {
      boolean isFound = operation.values().contains(element);
      return switch (operation.f()) {
        case "add" -> Optional.of(isFound ? new Element(element, true) : this);
        case "read" -> Optional.<Model>of(this).filter(_ -> isPresent || !isFound);
        default -> Optional.<Model>of(this).filter(_ -> isPresent == isFound);
      };
    }
  }

  private record Message(Object message, boolean isPut, boolean isDelivered) implements Model {
    @Override
    public Optional<Model> after(Operation operation) {
      boolean isSame = message.equals(operation.value());
      return switch (operation.f()) {
        case "enqueue" -> Optional.of(isSame ? new Message(message, true, isDelivered) : this);
        case "dequeue" ->
            isSame
                ? Optional.<Model>of(new Message(message, true, true)).filter(_ -> isPut)
                : Optional.of(this);
        default -> Optional.<Model>of(this).filter(_ -> isDelivered || !isPut);
      };
    }
  }

  private record Ids(Set<Object> generated) implements Model {
    @Override
    public Optional<Model> after(Operation operation) {
      Set<Object> more = new HashSet<>(generated);
      return more.add(operation.value()) || operation.outcome() == Outcome.UNKNOWN
          ? Optional.of(new Ids(more))
          : Optional.empty();
    }
  }

  private record Mutex(String holder) implements Model {
    @Override
    public Optional<Model> after(Operation operation) {
      String expected = operation.f().equals("acquire") ? null : operation.process();
      String next = operation.f().equals("acquire") ? operation.process() : null;
      return Optional.<Model>of(new Mutex(next)).filter(_ -> Objects.equals(holder, expected));
    }
  }

  @ParameterizedTest
  @EnumSource
  void checker_agrees_with_brute_force(Workload workload) {
    SplittableRandom random = new SplittableRandom(workload.name().hashCode());
    int valid = 0;
    for (int i = 0; i < HISTORIES; i++) {
      History history = workload.history(random);
      boolean isValid = workload.isValid(history.operations());
      CheckReport report = Workloads.check(history, SETTINGS);
      assertEquals(isValid, report.violations().isEmpty(), () -> describe(history, report));
      for (Violation violation : report.violations()) {
        assertTrue(
            !workload.isValid(violation.subHistory()),
            () -> "valid evidence\n" + describe(history, report));
      }
      valid += isValid ? 1 : 0;
    }
    assertTrue(valid > HISTORIES / 5 && valid < HISTORIES * 19 / 20, "valid: " + valid);
  }

  private static String describe(History history, CheckReport report) {
    return history.operations().stream()
        .map(o -> o.describe() + " " + o.callIndex() + "-" + o.returnIndex())
        .collect(Collectors.joining("\n", report.violations() + "\n", "\n"));
  }
}
