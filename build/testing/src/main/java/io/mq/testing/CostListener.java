package io.mq.testing;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends the {@link Cost} of each class of tests to a file in the folder that the property {@code
 * mq.costs} names. JUnit finds it as a service.
 */
public final class CostListener implements TestExecutionListener {

  private static final String FOLDER = System.getProperty("mq.costs", "");
  private static final String VARIABLE = "TEST_JVM";

  /** About as long as the shortest command of mqctl takes. Each look costs a millisecond. */
  private static final long LOOK_MILLIS = 250;

  /** Surefire makes a listener for each class. The JVM keeps one account, from its first class. */
  private static final class Account {
    private static final Account OF_THIS_JVM = new Account();

    private final Offspring offspring = new Offspring(VARIABLE + "=" + System.getenv(VARIABLE));
    private final Path file = Path.of(FOLDER, ProcessHandle.current().pid() + ".tsv");
    private final List<String> skips = new ArrayList<>();
    private Offspring.Totals charged = offspring.look();
    private long chargedNanos = System.nanoTime();

    private Account() {
      var _ =
          Executors.newSingleThreadScheduledExecutor(
                  Thread.ofPlatform().name("test-costs").daemon().factory())
              .scheduleWithFixedDelay(offspring::look, 0, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    synchronized void skip(String reason) {
      skips.add(reason.replaceFirst("^Assumption failed: ", ""));
    }

    /** Charges a class with all that was used since the last one ended, so nothing counts twice. */
    synchronized void charge(String name) {
      Offspring.Totals now = offspring.look();
      long nanos = System.nanoTime();
      Cost cost =
          new Cost(
              name,
              (nanos - chargedNanos) / 1e9,
              now.cpuSeconds() - charged.cpuSeconds(),
              now.jvms() - charged.jvms(),
              List.copyOf(skips));
      charged = now;
      chargedNanos = nanos;
      skips.clear();
      try {
        Files.createDirectories(file.getParent());
        Files.write(file, List.of(cost.line()), CREATE, APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private final Optional<Account> account =
      FOLDER.isEmpty() ? Optional.empty() : Optional.of(Account.OF_THIS_JVM);

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    account.ifPresent(it -> it.skip(reason));
    chargeIfClass(test);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
      String reason = result.getThrowable().map(Throwable::getMessage).orElse("aborted");
      account.ifPresent(it -> it.skip(reason));
    }
    chargeIfClass(test);
  }

  private void chargeIfClass(TestIdentifier test) {
    if (test.getSource().orElse(null) instanceof ClassSource type
        && type.getJavaClass().getEnclosingClass() == null) {
      account.ifPresent(it -> it.charge(type.getClassName()));
    }
  }
}
