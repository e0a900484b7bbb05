package io.mq.ctl.checker.workload;

import io.mq.ctl.support.ClusterException;
import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Findings;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** The table of all workloads. */
public final class Workloads {

  private static final List<Workload> ALL =
      new CopyOnWriteArrayList<>(
          List.of(
              QueueWorkload.QUEUE,
              QueueWorkload.SQS,
              new AtLeastOnceQueueWorkload(),
              new RegisterWorkload(),
              SetWorkload.G_SET,
              SetWorkload.SET_FULL,
              SetWorkload.BROADCAST,
              CounterWorkload.G_COUNTER,
              CounterWorkload.PN_COUNTER,
              new UniqueIdWorkload(),
              new EchoWorkload(),
              new LockWorkload(),
              new BankWorkload(),
              TransactionWorkload.LIST_APPEND,
              TransactionWorkload.RW_REGISTER,
              new LogWorkload(Map.of())));

  /** Chosen by giving a command, so it is not among the {@link #names}. */
  private static final Workload TESTS = new TestsWorkload();

  private Workloads() {}

  private static Stream<Workload> known() {
    return Stream.concat(ALL.stream(), Stream.of(TESTS));
  }

  /** Adds a workload for a test, and returns what removes it. */
  static Runnable register(Workload workload) {
    ALL.add(workload);
    return () -> ALL.remove(workload);
  }

  /** Returns the names of the workloads. */
  public static List<String> names() {
    return ALL.stream().map(Workload::name).toList();
  }

  /**
   * Returns a workload. Ignores case, and takes an underscore for a dash.
   *
   * @throws ClusterException if there is none of that name
   */
  public static Workload named(String name) {
    return known()
        .filter(each -> each.name().equalsIgnoreCase(name.replace('_', '-')))
        .findFirst()
        .orElseThrow(() ->
            ClusterException.usage(
                "the workload is one of %s; got \"%s\"."
                    .formatted(String.join(", ", names()), name)));
  }

  private static Optional<Workload> of(History.Header header) {
    return known().filter(each -> each.name().equals(header.workload())).findFirst();
  }

  /** Returns the {@link Workload#compactStore} for a history. */
  public static Optional<List<Operation>> compactStore(History.Header header) {
    return of(header).flatMap(Workload::compactStore);
  }

  /** Returns a line about one operation of a history, in the words of its workload. */
  public static String describe(History history, Operation operation) {
    return of(history.header())
        .map(workload -> workload.describe(operation))
        .orElseGet(operation::describe);
  }

  /** Returns the words of its workload for what an operation asked for and got. */
  public static Operation.Phrase phrase(History history, Operation operation) {
    return of(history.header())
        .map(workload -> workload.phrase(operation))
        .orElseGet(operation::phrase);
  }

  /** Checks a history. The verdict is undecided if its workload is unknown. */
  public static CheckReport check(History history, CheckSettings settings) {
    CheckReport report = checkStrictly(history, settings);
    if (report.violations().isEmpty()) {
      return report;
    }
    return SecondOpinion.of(history)
        .map(other -> other.weigh(report, checkStrictly(other.history(), settings), settings))
        .orElse(report);
  }

  private static CheckReport checkStrictly(History history, CheckSettings settings) {
    Findings findings = new Findings(settings);
    Optional<Workload> workload = of(history.header());
    Optional<String> problem =
        workload.isEmpty()
            ? Optional.of("cannot check the workload " + history.header().workload())
            : foreignOperation(history, workload.get());
    if (problem.isPresent()) {
      findings.undecided(problem.get());
      return findings.report(history.operations(), "");
    }
    workload.get().check(history, findings);
    if (!workload.get().has(Workload.Feature.COMPLETE_PROOFS)) {
      findings.revise(new Witnesses(workload.get(), history, settings)::addTo);
    }
    workload.get().checkAvailability(history, findings);
    return findings.report(history.operations(), workload.get().promise);
  }

  /** Finds a misspelled operation. In format 1, all workloads shared one list of operations. */
  private static Optional<String> foreignOperation(History history, Workload workload) {
    List<String> known = workload.calls.stream().map(Call::f).toList();
    return history.operations().stream()
        .map(Operation::f)
        .filter(f -> history.header().version() > 1 && !known.contains(f))
        .findFirst()
        .map(f ->
            "the workload %s has the operations %s; got \"%s\""
                .formatted(workload.name(), String.join(", ", known), f));
  }
}
