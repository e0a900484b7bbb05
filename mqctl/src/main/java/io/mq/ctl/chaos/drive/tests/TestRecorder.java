package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.drive.load.RunClock;
import io.mq.ctl.chaos.events.Course;
import io.mq.ctl.chaos.events.Observation;
import io.mq.ctl.chaos.judge.tests.Detail;
import io.mq.ctl.chaos.judge.tests.TestResult;
import io.mq.ctl.chaos.words.TestText;
import io.mq.ctl.checker.workload.Call;
import io.mq.ctl.checker.workload.TestEnd;
import io.mq.ctl.checker.workload.TestsWorkload;
import io.mq.ctl.checker.workload.TestsWorkload.Phase;
import io.mq.ctl.checker.workload.TestsWorkload.State;
import io.mq.shared.history.HistoryRecorder;
import io.mq.shared.json.Json;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes tests and assertions to the history, and keeps what it writes bounded. Thread-safe. */
final class TestRecorder {

  static final int MAX_ASSERTIONS = 10_000;

  private static final int MAX_DOUBTS = 10;

  /** For each command, phase and way to end. Later runs that end alike are recorded without. */
  private static final int RUNS_WITH_OUTPUT = 3;

  private static final int MAX_LOG_CHARS = 16 << 20;

  private final HistoryRecorder history;
  private final RunClock clock;
  private final Map<TestEnd, Integer> counts = new EnumMap<>(TestEnd.class);
  private final Map<List<Object>, Integer> alike = new HashMap<>();
  private final Map<String, Set<State>> assertions = new HashMap<>();
  private final Set<Long> withFailedAssertion = new HashSet<>();
  private final Set<String> doubts = new HashSet<>();
  private final List<Observation> quotes = new ArrayList<>();
  private final StringBuilder log = new StringBuilder();
  private boolean hasFailedAssertion;
  private boolean isSetUp;

  /** A test that has begun. */
  record Begun(long op, String client, String name, Phase phase, long millis) {}

  TestRecorder(HistoryRecorder history, RunClock clock) {
    this.history = history;
    this.clock = clock;
  }

  /** Returns a recorder for runs that leave nothing in any history. */
  static TestRecorder discarding() {
    return new TestRecorder(new HistoryRecorder(_ -> {}), RunClock.startNow());
  }

  Begun begin(String client, String name, Phase phase) {
    long op = history.invoke(clock.nanos(), client, TestsWorkload.TEST.f(), name, phase.word());
    return new Begun(op, client, name, phase, clock.millis());
  }

  synchronized void end(Begun test, TestResult result) {
    TestEnd end = result.end();
    String detail = TestText.of(result.detail());
    counts.merge(end, 1, Integer::sum);
    boolean isEvidence = withFailedAssertion.contains(test.op());
    boolean keepsOutput =
        alike.merge(List.of(test.name(), test.phase(), end), 1, Integer::sum) <= RUNS_WITH_OUTPUT
            || isEvidence
            || test.phase() != Phase.DURING;
    List<String> tail = TestResult.last(result.output(), keepsOutput ? TestResult.LAST_LINES : 0);
    switch (end) {
      case PASSED ->
          history.ok(
              clock.nanos(), test.op(), isEvidence ? String.join("\n", tail) : null, null, 0);
      case CANCELLED -> history.info(clock.nanos(), test.op(), null, 0, end.error(detail, tail));
      default -> history.fail(clock.nanos(), test.op(), null, 0, end.error(detail, tail));
    }
    if (keepsOutput && !result.quote().message().isEmpty()) {
      quotes.add(
          new Course.TestQuote(
              clock.nanos(), test.op(), result.quote().message(), result.quote().otherKey()));
    } else if (keepsOutput
        && end != TestEnd.PASSED
        && result.detail() instanceof Detail.Exited(int code)) {
      quotes.add(new Course.TestExit(clock.nanos(), test.op(), code));
    }
    if (keepsOutput && (log.length() < MAX_LOG_CHARS || end == TestEnd.FAILED)) {
      log.append(
          "=== %s ran %s from %d ms to %d ms, %s: %s\n"
              .formatted(
                  test.client(), test.name(), test.millis(), clock.millis(), end.word(), detail));
      result.output().forEach(line -> log.append(line).append('\n'));
    }
  }

  /**
   * Returns what records the assertions of a test or a node.
   *
   * @param source the client that runs the test, or the node
   * @param test the number of the test in the history
   */
  AssertionFile.Listener listener(String source, OptionalLong test) {
    return new AssertionFile.Listener() {
      @Override
      public void assertion(Assertion assertion) {
        add(source, test, assertion);
      }

      @Override
      public void setupComplete() {
        synchronized (TestRecorder.this) {
          isSetUp = true;
        }
      }

      @Override
      public void unreadable(String problem) {
        doubt(
            "an assertion of "
                + (test.isPresent() ? "a test" : source)
                + " cannot be read: "
                + problem);
      }
    };
  }

  private synchronized void add(String source, OptionalLong test, Assertion assertion) {
    boolean hasFailed = assertion.state() == State.FAILED;
    // The first failure always fits, since it decides the run.
    if (assertions.size() >= MAX_ASSERTIONS
        && !assertions.containsKey(assertion.id())
        && (!hasFailed || hasFailedAssertion)) {
      doubt("there are more than " + MAX_ASSERTIONS + " different assertions");
      return;
    }
    if (!assertions.computeIfAbsent(assertion.id(), _ -> new HashSet<>()).add(assertion.state())) {
      return;
    }
    Map<String, Object> fields =
        Json.object(
            "type",
            assertion.type(),
            "message",
            assertion.message(),
            "state",
            assertion.state().word());
    if (hasFailed) {
      hasFailedAssertion = true;
      fields.put("location", assertion.location());
      fields.put("details", assertion.details());
      test.ifPresent(op -> fields.put("test", op));
      test.ifPresent(withFailedAssertion::add);
    }
    // The client itself is busy with its test, and a process has one operation at a time.
    note(test.isPresent() ? "test" : source, TestsWorkload.ASSERT, assertion.id(), fields);
  }

  /** Records why the run cannot be OK. */
  synchronized void doubt(String reason) {
    if (doubts.size() < MAX_DOUBTS && doubts.add(reason)) {
      note("mqctl", TestsWorkload.DOUBT, reason, null);
    }
  }

  /** Records that a command of the template does not run. */
  synchronized void skip(String name) {
    note("mqctl", TestsWorkload.SKIP, name, null);
  }

  private void note(String process, Call call, String key, Object value) {
    long nanos = clock.nanos();
    history.ok(nanos, history.invoke(nanos, process, call.f(), key, value), null, null, 0);
  }

  synchronized boolean has(TestEnd end) {
    return counts.containsKey(end);
  }

  /** Returns true if a command has run, if only to be cancelled. */
  synchronized boolean hasBegun(String name) {
    return alike.keySet().stream().anyMatch(key -> key.getFirst().equals(name));
  }

  /** Returns true if a command has ended by itself at least once. */
  synchronized boolean hasEnded(String name) {
    return alike.keySet().stream()
        .anyMatch(key ->
            key.getFirst().equals(name)
                && !key.contains(TestEnd.CANCELLED)
                && !key.contains(TestEnd.HUNG));
  }

  synchronized boolean hasFailedAssertion() {
    return hasFailedAssertion;
  }

  synchronized boolean isSetUp() {
    return isSetUp;
  }

  /** Returns why the runs whose output is kept have failed. */
  synchronized List<Observation> quotes() {
    return List.copyOf(quotes);
  }

  /** Returns the output of the runs whose output is kept. */
  synchronized String log() {
    return log.toString();
  }

  /** Returns a text such as {@code tests: 12 passed, 1 hung}. */
  synchronized String progress() {
    return counts.isEmpty()
        ? "no test has ended yet"
        : counts.entrySet().stream()
            .map(count -> count.getValue() + " " + count.getKey().word())
            .collect(Collectors.joining(", ", "tests: ", ""));
  }
}
