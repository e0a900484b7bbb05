package io.mq.ctl.crash.drive.worker;

import io.mq.ctl.support.ClusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Runs a task on several workers at once. */
public final class Workers {

  private Workers() {}

  /** Runs a task on threads of its own, so that an interrupt always arrives here. */
  public static <W extends Worker> void each(List<W> workers, Worker.Task<W> work)
      throws IOException, InterruptedException {
    List<Callable<Boolean>> tasks = new ArrayList<>();
    for (W worker : workers) {
      tasks.add(() -> {
        work.run(worker);
        return true;
      });
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(tasks.size())) {
      for (Future<Boolean> task : threads.invokeAll(tasks)) {
        task.get();
      }
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case IOException problem -> throw problem;
        case UncheckedIOException problem -> throw problem.getCause();
        case ClusterException problem -> throw problem;
        case null, default -> throw new IllegalStateException(e.getCause());
      }
    }
  }
}
