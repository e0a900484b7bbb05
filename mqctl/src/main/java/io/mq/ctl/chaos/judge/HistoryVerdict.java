package io.mq.ctl.chaos.judge;

import io.mq.ctl.checker.workload.LostWrites;
import io.mq.ctl.checker.workload.Workloads;
import io.mq.shared.check.Accounting;
import io.mq.shared.check.CheckReport;
import io.mq.shared.check.CheckSettings;
import io.mq.shared.check.Verdict;
import io.mq.shared.check.Violation;
import io.mq.shared.history.History;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** A history and the result of checking it. */
public record HistoryVerdict(History history, CheckReport report) {

  public static HistoryVerdict check(History history, CheckSettings settings) {
    return new HistoryVerdict(history, Workloads.check(history, settings));
  }

  Optional<Verdict.Undecided> undecided() {
    return report.verdict() instanceof Verdict.Undecided it ? Optional.of(it) : Optional.empty();
  }

  /**
   * Returns a violation of the kind that affects most messages. One that came before the first
   * fault is preferred, because it shows that the faults are not to blame.
   */
  public Optional<Violation> worst() {
    long calmNanos = history.faults().isEmpty() ? 0 : history.faults().getFirst().timeNanos();
    return commonest()
        .map(worst ->
            report.violations().stream()
                .filter(it ->
                    it.kind() == worst.kind()
                        && it.operations().stream().allMatch(each -> each.endNanos() < calmNanos))
                .findFirst()
                .or(() -> lostWriteBeside(worst))
                .orElse(worst));
  }

  /** A later write hides the loss of an earlier one, so only some keys can show it. */
  private Optional<Violation> lostWriteBeside(Violation worst) {
    return report.violations().stream()
        .filter(it -> it.kind() == worst.kind())
        .limit(Violation.MAX_SHOWN)
        .filter(this::isLostWrite)
        .findFirst();
  }

  public boolean isLostWrite(Violation violation) {
    return LostWrites.isShownBy(violation, history);
  }

  /**
   * Returns the kind of a violation. Only the whole history tells a lost write from a stale read.
   */
  public String kindOf(Violation violation) {
    return isLostWrite(violation) ? "LOST_WRITE" : violation.kind().name();
  }

  private Optional<Violation> commonest() {
    Accounting counts = report.accounting();
    Map<Violation.Kind, Long> affected =
        Map.of(
            Violation.Kind.LOST,
            counts.lost(),
            Violation.Kind.DUPLICATE,
            counts.duplicated(),
            Violation.Kind.PHANTOM,
            counts.phantoms(),
            Violation.Kind.REORDERED,
            counts.reordered());
    return report.violations().stream()
        .max(Comparator.comparingLong(violation -> affected.getOrDefault(violation.kind(), 0L)));
  }

  public boolean isOfQueue() {
    return history.header().workload().equals("queue");
  }
}
