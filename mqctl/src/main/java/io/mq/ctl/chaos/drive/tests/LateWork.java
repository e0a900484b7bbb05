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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tells a wrong answer from a check that came too early, by sending the GET requests of the failed
 * run again after the recovery. Any test can be too early, whether or not it was seen to sleep.
 *
 * <p>An answer that stays the same was not late. One that changes was late, or else the fault has
 * spoilt that one request. So the request is sent again under the same fault. Work that is done
 * stays done, and only a spoilt request gets the old answer back.
 *
 * <p>The trials of a search share one instance. Thread-safe.
 */
public final class LateWork {

  /** Further failures are asked about in every trial that shows them. */
  private static final int MAX_LASTING = 1_000;

  /** So many pauses let a copy catch up, to which the system may turn when a connection breaks. */
  private static final int SETTLING_PAUSES = 10;

  /** Repeats the fault of the trial, if that was a reset at a point. */
  public interface Reset {
    /** Returns true if the reset strikes while a question is asked, and the answer is yes. */
    boolean confirms(BooleanSupplier question) throws InterruptedException;
  }

  /** Runs the tests without a fault, and returns their answers if they pass. */
  interface Control {
    Optional<HttpAnswers> pass() throws InterruptedException;
  }

  /** The failures whose answers have stayed the same, so that their repeats need not wait again. */
  private final Set<List<List<String>>> lasting = ConcurrentHashMap.newKeySet();

  /** Returns true if the run may only have been too early. */
  boolean mayExplain(
      Suspect run, Recovered system, Control control, Reset reset, Consumer<String> log)
      throws InterruptedException {
    if (run.reads().isEmpty() || lasting.contains(run.failures())) {
      return false;
    }
    log.accept("repeating the GET requests of the failed test, to see whether its work was late");
    List<Step> spoilt = new ArrayList<>();
    if (changesByItself(run, system, control, reset, spoilt)) {
      log.accept("an answer has changed, so the work may only have been late");
      return true;
    }
    if (!spoilt.isEmpty()) {
      // After another fault, the same words may mean late work, so this is not remembered.
      log.accept("the same reset brings the same answer back, so that answer was not late");
    } else if (lasting.size() < MAX_LASTING) {
      lasting.add(run.failures());
    }
    return false;
  }

  /**
   * An answer also changes if it has a timestamp, or if the tests clean up. But then the answer to
   * the same request of a run that passes changes too.
   *
   * @param spoilt receives the requests whose old answers the reset has brought back
   */
  private static boolean changesByItself(
      Suspect run, Recovered system, Control control, Reset reset, List<Step> spoilt)
      throws InterruptedException {
    List<Step> open = new ArrayList<>(run.reads());
    Optional<HttpAnswers> pass = Optional.empty();
    do {
      List<Step> changed = new ArrayList<>();
      for (Step read : open.stream().filter(system::hasChanged).toList()) {
        if (isSpoiltByFault(read, system, reset)) {
          spoilt.add(read);
          open.remove(read);
        } else {
          changed.add(read);
        }
      }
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

  /** Takes a request whose answer has changed since the test got it. */
  private static boolean isSpoiltByFault(Step read, Recovered system, Reset reset)
      throws InterruptedException {
    BooleanSupplier getsOldAnswer =
        () -> system.repeat(read.node(), read.request()).equals(read.reply());
    if (!reset.confirms(getsOldAnswer)) {
      return false;
    }
    int pauses = 0;
    while (pauses < SETTLING_PAUSES && system.pause()) {
      pauses++;
    }
    return system.hasChanged(read) && reset.confirms(getsOldAnswer);
  }
}
