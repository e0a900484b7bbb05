package io.mq.ctl.crash.drive;

import io.mq.ctl.crash.drive.worker.Checker;
import io.mq.ctl.crash.events.Outcome;
import io.mq.ctl.crash.events.Question;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.judge.rule.OldOrNew;
import io.mq.ctl.crash.judge.rule.Rule;
import io.mq.ctl.crash.judge.rule.SameReading;
import io.mq.ctl.crash.plan.CrashPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Tries the user's process on what the command leaves without a crash, and derives the rule. */
final class Calibration {

  /** By default, a check hangs if it takes this many times as long as without a crash. */
  private static final int HANG_FACTOR = 20;

  private static final Duration MIN_HANG = Duration.ofSeconds(10);

  /** The process is of no use, even without a crash. */
  static final class Unfit extends Exception {
    private static final long serialVersionUID = 1;

    Unfit(String sentence) {
      super(sentence);
    }
  }

  private final CrashPlan plan;
  private final Checker checker;
  private Duration longest = Duration.ZERO;

  private Calibration(CrashPlan plan, Checker checker) {
    this.plan = plan;
    this.checker = checker;
  }

  static Answers of(CrashPlan plan, Checker checker, Recorded clean, OldOrNew files)
      throws IOException, InterruptedException, Unfit {
    Calibration trial = new Calibration(plan, checker);
    Rule rule =
        switch (plan.criterion().kind()) {
          case OLD_OR_NEW -> files;
          case READ -> trial.ofRead(clean);
          case CHECK, STAYING_CHECK -> trial.ofCheck(clean);
        };
    Duration patience = Collections.max(List.of(trial.longest.multipliedBy(HANG_FACTOR), MIN_HANG));
    return new Answers(
        rule,
        plan.criterion().isDurable(),
        plan.checkTimeout().orElse(patience),
        new ConcurrentHashMap<>());
  }

  private Rule ofCheck(Recorded clean) throws IOException, InterruptedException, Unfit {
    Outcome outcome = run(clean.atEnd());
    if (!outcome.isSuccess()) {
      throw new Unfit("the check must pass without a crash, but it failed: " + outcome.line());
    }
    return Rule.CHECK;
  }

  private Rule ofRead(Recorded clean) throws IOException, InterruptedException, Unfit {
    Outcome after = run(Question.of(clean.last()));
    if (!after.isSuccess()) {
      throw new Unfit("the data must be readable after the command, but " + after.line());
    }
    Outcome before = run(Question.of(clean.first()));
    if (!run(Question.of(clean.last())).equals(after)
        || !run(Question.of(clean.first())).equals(before)) {
      throw new Unfit(
          "--read must print the same whenever it reads the same files, but two runs differed;"
              + " leave out times and random ids, or use --check");
    }
    return new SameReading(before, after);
  }

  private Outcome run(Question question) throws IOException, InterruptedException {
    Duration limit = plan.checkTimeout().orElse(Collections.max(List.of(plan.time(), MIN_HANG)));
    long began = System.nanoTime();
    Optional<Outcome> outcome = checker.check(question, limit);
    if (outcome.isPresent()) {
      longest = Collections.max(List.of(longest, Duration.ofNanos(System.nanoTime() - began)));
    }
    return outcome.orElse(Answers.hangs(limit));
  }
}
