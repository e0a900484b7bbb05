package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.crash.events.Bytes;
import io.mq.ctl.crash.events.Folder;
import io.mq.ctl.crash.events.Inode;
import io.mq.ctl.crash.events.Intervention;
import io.mq.ctl.crash.events.Recorded;
import io.mq.ctl.crash.events.Recording;
import io.mq.ctl.crash.events.Trees;
import io.mq.ctl.crash.plan.CrashPlan;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Further runs of the command without a fault, which show what one run alone cannot. */
public final class Experiments {

  private final CrashPlan plan;
  private final Worker worker;
  private final long patience;
  private final long deadline;

  public Experiments(CrashPlan plan, Worker worker, long commandNanos, long deadline) {
    this.plan = plan;
    this.worker = worker;
    this.deadline = deadline;
    patience = patience(plan, commandNanos);
  }

  /** Returns after how many nanoseconds a run counts as stuck, given how long the first took. */
  public static long patience(CrashPlan plan, long commandNanos) {
    long least = Math.min(TimeUnit.SECONDS.toNanos(10), plan.time().toNanos() / 4);
    return Math.max(least, 5 * commandNanos);
  }

  /** Returns nothing if the run is incomplete. */
  public Optional<Recorded> on(Folder start) throws IOException, InterruptedException {
    long now = System.nanoTime();
    if (now - deadline >= 0) {
      return Optional.empty();
    }
    Recording run =
        worker.record(start, new Intervention.None(), now + Math.min(patience, deadline - now));
    return Optional.of(Recorded.of(run, Optional.empty()))
        .filter(it -> run.gap().isEmpty() && it.exit().isPresent());
  }

  /** Returns nothing with {@code --writable}, where made-up data could replace real data. */
  public Optional<Recorded> onMadeUp(Folder start) throws IOException, InterruptedException {
    return plan.places().writable().isEmpty() ? on(start) : Optional.empty();
  }

  public static Folder withBytes(Folder folder, String path, Bytes bytes) {
    int number = Trees.find(folder, path).orElseThrow().number();
    return folder.with(number, new Inode.File(bytes, folder.mode(number)));
  }
}
