package io.mq.ctl.chaos.drive.tests;

import io.mq.ctl.chaos.judge.tests.HttpAnswers;
import io.mq.ctl.chaos.judge.tests.HttpAnswers.Step;
import io.mq.ctl.chaos.judge.tests.Suspect;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Tells a wrong answer from a check that came too early, by sending the GET requests of the failed
 * run again after the recovery. Any test can be too early, whether or not it was seen to sleep. The
 * trials of a search share one instance. Thread-safe.
 */
public final class LateWork {

  /** Further failures are asked about in every trial that shows them. */
  private static final int MAX_LASTING = 1_000;

  /** Runs the tests without a fault, and returns their answers if they pass. */
  interface Control {
    Optional<HttpAnswers> pass() throws InterruptedException;
  }

  /** The failures whose answers have stayed the same, so that their repeats need not wait again. */
  private final Set<List<List<String>>> lasting = ConcurrentHashMap.newKeySet();

  /** Returns true if the run may only have been too early. */
  boolean mayExplain(Suspect run, Recovered system, Control control, Consumer<String> log)
      throws InterruptedException {
    if (run.reads().isEmpty() || lasting.contains(run.failures())) {
      return false;
    }
    log.accept("repeating the GET requests of the failed test, to see whether its work was late");
    if (changesByItself(run, system, control)) {
      log.accept("an answer has changed, so the work may only have been late");
      return true;
    }
    if (lasting.size() < MAX_LASTING) {
      lasting.add(run.failures());
    }
    return false;
  }

  /**
   * An answer also changes if it has a timestamp, or if the tests clean up. But then the answer to
   * the same request of a run that passes changes too.
   */
  private static boolean changesByItself(Suspect run, Recovered system, Control control)
      throws InterruptedException {
    List<Step> open = new ArrayList<>(run.reads());
    Optional<HttpAnswers> pass = Optional.empty();
    do {
      List<Step> changed = open.stream().filter(system::hasChanged).toList();
      // A test that sleeps expects work to take time, so any change is reason enough to doubt it.
      if (!Collections.disjoint(changed, run.afterSleep())) {
        return true;
      }
      while (!changed.isEmpty() && pass.isEmpty()) {
        pass = control.pass();
        if (pass.isEmpty() && !system.pause()) {
          return true;
        }
      }
      if (pass.isPresent()) {
        HttpAnswers newer = pass.get();
        if (changed.stream()
            .flatMap(it -> run.http().counterpart(it, newer).stream())
            .anyMatch(system::isSame)) {
          return true;
        }
        // Where all runs read the same URL, the control itself may have changed the answer.
        open.removeIf(it -> changed.contains(it) || newer.hasSent(it));
      }
    } while (!open.isEmpty() && system.pause());
    return false;
  }
}
