package io.mq.ctl.cli.chaos;

import io.mq.ctl.cli.output.StandardStream;
import io.mq.ctl.cli.output.Style;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jline.utils.AttributedString;

/** Progress on a terminal, in one line that is rewritten. Thread-safe. */
final class LiveLine implements AutoCloseable {

  private final StandardStream out;
  private final IntSupplier columns;
  private final long endNanos;
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

  private String status = "";
  private boolean isDrawn;

  LiveLine(StandardStream out, IntSupplier columns, long millis) {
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

  synchronized void status(String line) {
    status = line;
  }

  private synchronized void draw() {
    erase();
    if (!clock.isShutdown()) {
      long seconds = TimeUnit.NANOSECONDS.toSeconds(endNanos - System.nanoTime());
      String time =
          seconds > 0 ? "[%d:%02d left] ".formatted(seconds / 60, seconds % 60) : "[finishing] ";
      // A line that wrapped would not be erased whole.
      out.println(
          new AttributedString(Style.escaped(time + status).replaceAll("\\s", " "))
              .columnSubSequence(0, Math.max(1, columns.getAsInt() - 1)));
      isDrawn = true;
    }
    out.flush();
  }

  private void erase() {
    if (isDrawn) {
      out.eraseLastLine();
    }
    isDrawn = false;
  }

  @Override
  public synchronized void close() {
    clock.shutdown();
    draw();
  }
}
