package io.mq.shared.check;

import java.util.List;
import java.util.Map;

/**
 * The result of checking a history.
 *
 * @param violations the first of each kind in each topic, smallest evidence first
 * @param accounting of the messages of a queue; for other objects, only the number of lost elements
 * @param details what else the workload tells programs, as JSON values
 */
public record CheckReport(
    Verdict verdict,
    List<Violation> violations,
    Accounting accounting,
    Map<String, Object> details) {}
