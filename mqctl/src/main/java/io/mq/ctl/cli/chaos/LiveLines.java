package io.mq.ctl.cli.chaos;

import io.mq.ctl.cli.output.Style;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jline.utils.AttributedString;

/**
 * Progress on a terminal: the last steps and the time left, in lines that update in place.
 * Thread-safe.
 */
final class LiveLines implements AutoCloseable {

  private static final int STEPS = 3;

  private final PrintWriter out;
  private final IntSupplier columns;
  private final long endNanos;
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final Deque<String> steps = new ArrayDeque<>();
  private String status = "";
  private int drawn;

  LiveLines(PrintWriter out, IntSupplier columns, long millis) {
    this.out = out;
    this.columns = columns;
    endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    var _ = clock.scheduleWithFixedDelay(this::draw, 1, 1, TimeUnit.SECONDS);
  }

  /** Prints a line that stays. */
  synchronized void print(String line) {
    erase();
    out.println(Style.escaped(line));
    draw();
  }

  synchronized void step(String line) {
    if (steps.size() == STEPS) {
      steps.remove();
    }
    steps.add(line);
    draw();
  }

  synchronized void status(String line) {
    status = line;
  }

  private synchronized void draw() {
    erase();
    long seconds = TimeUnit.NANOSECONDS.toSeconds(endNanos - System.nanoTime());
    List<String> lines = new ArrayList<>(steps);
    lines.add(
        (seconds > 0
                ? "[%d:%02d of --time left] ".formatted(seconds / 60, seconds % 60)
                : "[finishing] ")
            + status);
    int width = Math.max(1, columns.getAsInt() - 1);
    for (String line : clock.isShutdown() ? List.<String>of() : lines) {
      // A line that wrapped would not be erased whole.
      out.println(
          new AttributedString(Style.escaped(line).replaceAll("\\s", " "))
              .columnSubSequence(0, width));
      drawn++;
    }
    out.flush();
  }

  private void erase() {
    out.print(drawn == 0 ? "" : "\r\u001b[" + drawn + "A\u001b[J");
    drawn = 0;
  }

  @Override
  public synchronized void close() {
    clock.shutdown();
    draw();
  }
}
