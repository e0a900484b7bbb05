package io.mq.ctl.crash.drive;

import io.mq.ctl.crash.drive.worker.Worker;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.judge.rule.Experiments;
import io.mq.ctl.crash.plan.CrashPlan;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Carries out the experiments of the judge on one worker. */
record Reruns(CrashPlan plan, Worker worker, Examination.FirstRun first, long deadline)
    implements Experiments {

  /** Returns after how many nanoseconds a run counts as stuck, given how long the first took. */
  static long patience(CrashPlan plan, long commandNanos) {
    long least = Math.min(TimeUnit.SECONDS.toNanos(10), plan.time().toNanos() / 4);
    return Math.max(least, 5 * commandNanos);
  }

  @Override
  public Optional<Recorded> on(Folder start) throws IOException, InterruptedException {
    long now = System.nanoTime();
    if (now - deadline >= 0) {
      return Optional.empty();
    }
    long patience = patience(plan, first.nanos());
    Recording run =
        worker.record(start, Intervention.NONE, now + Math.min(patience, deadline - now));
    return run.gap().isEmpty() && run.exit().isPresent()
        ? Optional.of(Recorded.of(run, Optional.empty()))
        : Optional.empty();
  }

  @Override
  public Optional<Recorded> inLaterSecond(Folder start) throws IOException, InterruptedException {
    first.awaitLaterSecond();
    return on(start);
  }

  @Override
  public boolean hasPrintedAnError() {
    return worker.hasPrintedAnError();
  }

  /** Returns nothing with {@code --writable}, where made-up data could replace real data. */
  @Override
  public Optional<Recorded> onMadeUp(Folder start) throws IOException, InterruptedException {
    return plan.places().writable().isEmpty() ? on(start) : Optional.empty();
  }
}
