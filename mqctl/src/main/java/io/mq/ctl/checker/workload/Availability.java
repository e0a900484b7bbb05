package io.mq.ctl.checker.workload;

import io.mq.shared.check.Findings;
import io.mq.shared.check.Sentence;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import io.mq.shared.history.Operation;
import io.mq.shared.history.Operation.Outcome;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks that a system served enough requests: one that refuses them all breaks no other rule. */
public final class Availability {

  /** The option of a history with the share of the requests that must succeed. */
  public static final String OPTION = "availability";

  /**
   * The option of a history whose nodes were written for Maelstrom, which expects them to serve.
   */
  public static final String MAELSTROM = "maelstrom";

  public static final Violation.Kind UNAVAILABLE =
      new Violation.Kind("UNAVAILABLE", "too many requests failed");

  /** The clients that poll until the system serves, or only peek. Their failures are expected. */
  private static final Pattern PROBES =
      Pattern.compile("(setup|recovery|drain|early-drain|r)[0-9.]*");

  /** Fewer failures may be chance. */
  private static final int MIN_FAILURES = 10;

  private static final int MAX_EVIDENCE = 5;

  private Availability() {}

  /** Parses {@code total} or a number from 0 to 1; returns empty for anything else. */
  public static Optional<BigDecimal> parse(String text) {
    String number = text.equals("total") ? "1" : text;
    return number.matches("[01]|[01]?\\.[0-9]{1,18}")
        ? Optional.of(new BigDecimal(number)).filter(share -> share.compareTo(BigDecimal.ONE) <= 0)
        : Optional.empty();
  }

  static void check(History history, Workload workload, Findings findings) {
    String demanded = history.header().options().get(OPTION);
    if (demanded != null) {
      parse(demanded)
          .ifPresentOrElse(
              share -> requireShare(history, share, findings),
              () ->
                  findings.undecided(
                      "availability is total or a number from 0 to 1; got \"" + demanded + '"'));
    }
    if (history.header().options().containsKey(MAELSTROM)) {
      if (demanded == null) {
        requireHealthyNodes(history, workload, findings);
      }
      requireEachOperation(history, 1, findings);
    } else if (history.header().options().containsKey(Options.JEPSEN)) {
      requireEachOperation(history, MIN_FAILURES, findings);
    }
  }

  private static List<Operation> load(History history) {
    return history.operations().stream()
        .filter(operation -> !PROBES.matcher(operation.process()).matches())
        .toList();
  }

  private static void requireShare(History history, BigDecimal share, Findings findings) {
    List<Operation> load = load(history);
    List<Operation> failed = load.stream().filter(o -> o.outcome() != Outcome.OK).toList();
    BigDecimal succeeded = BigDecimal.valueOf(load.size() - failed.size());
    if (succeeded.compareTo(share.multiply(BigDecimal.valueOf(load.size()))) < 0) {
      findings.violation(
          new Violation(
              UNAVAILABLE,
              history.header().workload(),
              Sentence.of(
                  "%d of %d requests failed, but %s%% must succeed.",
                  failed.size(),
                  load.size(),
                  share.movePointRight(2).stripTrailingZeros().toPlainString()),
              failed.stream().limit(MAX_EVIDENCE).toList()));
    }
  }

  /** Withholds OK if a node failed a quarter of its requests before the first fault. */
  static void requireHealthyNodes(History history, Workload workload, Findings findings) {
    long firstFaultNanos =
        history.faults().isEmpty() ? Operation.NEVER : history.faults().getFirst().timeNanos();
    List<Operation> calm =
        load(history).stream().filter(o -> o.callNanos() < firstFaultNanos).toList();
    group(calm, operation -> operation.node() == null ? "the system" : operation.node())
        .forEach((node, requests) -> {
          List<Operation> failed = requests.stream().filter(o -> isFailure(o, workload)).toList();
          if (failed.size() >= MIN_FAILURES && 4 * failed.size() >= requests.size()) {
            findings.undecided(
                Sentence.of(
                    "%s failed %d of %d requests without any fault%s",
                    Sentence.node(node), failed.size(), requests.size(), firstError(failed)));
          }
        });
  }

  private static boolean isFailure(Operation operation, Workload workload) {
    return switch (operation.outcome()) {
      case OK -> false;
      case UNKNOWN -> true;
      case FAIL ->
          workload
              .call(operation.f())
              .filter(call -> call.traits().contains(Call.Trait.MAY_BE_REFUSED))
              .isEmpty();
    };
  }

  /** Withholds OK if an operation never succeeded, as Jepsen's checker stats does. */
  private static void requireEachOperation(History history, int minAttempts, Findings findings) {
    Set<String> successes = new HashSet<>();
    List<Operation> failures = new ArrayList<>();
    for (Operation operation : history.operations()) {
      if (operation.outcome() == Outcome.OK) {
        successes.add(operation.f());
      } else if (!successes.contains(operation.f())) {
        failures.add(operation);
      }
    }
    group(failures, Operation::f)
        .forEach((f, all) -> {
          if (!successes.contains(f)
              && all.stream().filter(o -> !isMismatch(o)).count() >= minAttempts) {
            findings.undecided(
                "no %s succeeded, of %d%s".formatted(f, all.size(), firstError(all)));
          }
        });
  }

  /** A compare-and-set that is refused without an error has been served: the value differed. */
  private static boolean isMismatch(Operation failed) {
    return failed.kind() == Operation.Kind.CAS
        && failed.outcome() == Outcome.FAIL
        && failed.error() == null;
  }

  private static Map<String, List<Operation>> group(
      List<Operation> operations, Function<Operation, String> name) {
    return operations.stream()
        .collect(Collectors.groupingBy(name, LinkedHashMap::new, Collectors.toList()));
  }

  private static String firstError(List<Operation> failed) {
    return failed.getFirst().error() == null ? "" : " (" + failed.getFirst().error() + ")";
  }
}
