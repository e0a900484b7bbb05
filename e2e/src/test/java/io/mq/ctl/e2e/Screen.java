package io.mq.ctl.e2e;

import com.pty4j.PtyProcess;
import com.pty4j.PtyProcessBuilder;
import com.pty4j.WinSize;
import io.mq.ctl.cli.output.TextWidth;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jline.terminal.Size;
import org.jline.utils.ScreenTerminal;

/**
 * Runs a program in a pseudo-terminal: tests type keys and read the screen. {@link #close} hangs
 * up, as closing a terminal window does.
 */
final class Screen implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int COLUMNS = 80;
  private static final int ROWS = 24;

  private final ScreenTerminal emulator = new ScreenTerminal(COLUMNS, ROWS);
  private final StringBuffer written = new StringBuffer();
  private final PtyProcess process;
  private final Thread reader;
  private int columns = COLUMNS;
  private int rows = ROWS;

  /** Runs a program with these variables added to the environment. */
  Screen(Map<String, String> environment, Path program, String... arguments) throws IOException {
    Map<String, String> variables = new HashMap<>(System.getenv());
    variables.putAll(environment);
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(arguments));
    process =
        new PtyProcessBuilder(command.toArray(String[]::new))
            .setEnvironment(variables)
            .setInitialColumns(COLUMNS)
            .setInitialRows(ROWS)
            .start();
    reader = Thread.ofPlatform().daemon().name("screen").start(this::read);
  }

  private void read() {
    char[] buffer = new char[8192];
    try (Reader output = new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8)) {
      for (int count = output.read(buffer); count >= 0; count = output.read(buffer)) {
        written.append(buffer, 0, count);
        emulator.write(new String(buffer, 0, count));
        // Programs ask a terminal where its cursor is and what it can do.
        send(emulator.read());
      }
    } catch (IOException e) {
      // The program has closed the terminal, or close() has.
    }
  }

  private void send(String input) throws IOException {
    process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
  }

  /** Types keys: Enter, Tab, Up, C-c and C-d by these names, anything else literally. */
  void type(String... keys) throws IOException {
    for (String key : keys) {
      send(
          switch (key) {
            case "Enter" -> "\r";
            case "Tab" -> "\t";
            case "Up" -> emulator.pipe("~A");
            case "C-c" -> "\u0003";
            case "C-d" -> "\u0004";
            default -> key;
          });
    }
  }

  /** Resizes the window, which sends SIGWINCH to the program. */
  void resize(int newColumns, int newRows) {
    columns = newColumns;
    rows = newRows;
    emulator.setSize(Size.of(columns, rows));
    process.setWinSize(new WinSize(columns, rows));
  }

  /** Shows a text that the program has not printed, as a terminal that rewraps its lines does. */
  void scribble(String text) {
    emulator.write("\u001b7\u001b[2;1H" + text + "\u001b8");
  }

  /** Waits until the lines on the screen meet a condition. */
  void awaitLines(String what, Predicate<List<String>> condition) throws InterruptedException {
    await(what, () -> condition.test(text().lines().toList()));
  }

  /** Returns the lines on the screen, without trailing spaces. */
  String text() {
    return text(cell -> true);
  }

  /** Returns all that a program has printed line by line, without colors. */
  String transcript() {
    return written.toString().replaceAll("\u001b\\[[0-9;]*m", "").replace("\r\n", "\n");
  }

  /** Returns the lines that the terminal had to break, except for single words such as a path. */
  List<String> overlongLines() {
    return transcript()
        .lines()
        .filter(line -> TextWidth.of(line) > columns && line.contains(" "))
        .toList();
  }

  /** Returns the same with a space for each cell that does not match. */
  private String text(LongPredicate matching) {
    long[] cells = new long[columns * rows];
    emulator.dump(cells, null);
    StringBuilder text = new StringBuilder();
    for (int row = 0; row < rows; row++) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < columns; column++) {
        long cell = cells[row * columns + column];
        line.appendCodePoint(matching.test(cell) ? ScreenTerminal.cellCodePoint(cell) : ' ');
      }
      text.append(line.toString().stripTrailing()).append('\n');
    }
    return text.toString();
  }

  private static boolean isRed(long cell) {
    int rgb = ScreenTerminal.cellForeground(cell);
    return ScreenTerminal.cellHasForeground(cell) && rgb >> 8 > 0 && (rgb & 0xff) == 0;
  }

  /** Waits until the screen shows this text. */
  void await(String shown) throws InterruptedException {
    await(shown, () -> text().contains(shown));
  }

  /** Waits until the screen shows this text in red. */
  void awaitRed(String shown) throws InterruptedException {
    await(shown, () -> text(Screen::isRed).contains(shown));
  }

  /** Waits until this text is the last on the screen. */
  void awaitAtEnd(String shown) throws InterruptedException {
    await(shown, () -> text().stripTrailing().endsWith(shown));
  }

  private void await(String shown, BooleanSupplier isShown) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!isShown.getAsBoolean()) {
      if (System.nanoTime() > deadline) {
        throw new AssertionError(
            "timed out waiting for \"" + shown + "\" on the screen:\n" + text());
      }
      Thread.sleep(50);
    }
  }

  /** Like {@link #awaitExit}, but waits for as long as the program prints further lines. */
  int awaitExitOfScript() throws InterruptedException {
    long lines = 0;
    while (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      long before = lines;
      lines = transcript().lines().count();
      if (lines == before) {
        throw new AssertionError("the script prints no further line:\n" + text());
      }
    }
    return awaitExit();
  }

  /** Waits until the program has exited and all its output is on the screen; returns its status. */
  int awaitExit() throws InterruptedException {
    if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) || !reader.join(TIMEOUT)) {
      throw new AssertionError("timed out waiting for the program to exit:\n" + text());
    }
    return process.exitValue();
  }

  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    process.destroyForcibly();
  }
}
